using System;
using System.Collections.Generic;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>How a check ended. The lower-case names appear in the output.</summary>
internal enum CheckOutcome
{
    Passed,
    Failed,
    Skipped,
}

/// <summary>One figure of the speed section.</summary>
internal sealed record Measurement(string Name, double Value, string Unit);

/// <summary>The result of one check.</summary>
/// <param name="Name">The check.</param>
/// <param name="Outcome">How it ended.</param>
/// <param name="Detail">Why it failed or was skipped; empty if it passed.</param>
internal sealed record CheckResult(string Name, CheckOutcome Outcome, string Detail)
{
    /// <summary>How long it ran.</summary>
    public TimeSpan Elapsed { get; init; }

    /// <summary>What it measured.</summary>
    public IReadOnlyList<Measurement> Measurements { get; init; } = [];
}
