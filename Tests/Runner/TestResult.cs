namespace ScoutFs.Runner;

public enum TestOutcome
{
    Passed,
    Failed,
    Skipped,
}

/// <summary>The result of one test case.</summary>
/// <param name="Details">Why the test failed, with its stack trace and output, or why it was skipped.</param>
public sealed record TestResult(string Name, TestOutcome Outcome, string Details);
