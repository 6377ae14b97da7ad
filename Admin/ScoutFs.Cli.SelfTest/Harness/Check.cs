using System;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>One named check.</summary>
/// <param name="Name">"group.name". Scripts select checks and read results by it.</param>
/// <param name="Run">Returns if the check passes. Any exception but a skip is a failure.</param>
internal sealed record Check(string Name, Action<CheckContext> Run)
{
    /// <summary>The name up to its dot.</summary>
    public string Group => Name[..Name.IndexOf('.', StringComparison.Ordinal)];

    /// <summary>It runs only with DIR2.</summary>
    public bool NeedsSecondMount => Group == "coherence";

    /// <summary>It belongs to the speed section.</summary>
    public bool IsSpeed => Group == "speed";

    /// <summary>Whether a word of the command line names this check or its group.</summary>
    public bool IsNamedBy(string word) => word == Name || word == Group;
}
