using System;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>Ends a check as failed or skipped.</summary>
internal sealed class CheckStoppedException : Exception
{
    private CheckStoppedException(CheckOutcome outcome, string message)
        : base(message) => Outcome = outcome;

    /// <summary>Failed or skipped.</summary>
    public CheckOutcome Outcome { get; }

    /// <summary>The volume did not behave as the standard requires.</summary>
    public static CheckStoppedException Fail(string detail) => new(CheckOutcome.Failed, detail);

    /// <summary>The check cannot run here.</summary>
    public static CheckStoppedException Skip(string reason) => new(CheckOutcome.Skipped, reason);

    /// <summary>The volume differs from the standard in exactly the way that the manual describes.</summary>
    public static CheckStoppedException Limit(string limit) => Skip($"documented limit: {limit}");
}
