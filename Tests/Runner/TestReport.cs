using System;
using System.Collections.Generic;
using System.Linq;
using static System.FormattableString;

namespace ScoutFs.Runner;

/// <summary>The lines that the runner prints. <c>.ci/run</c> reads the counts of the summary.</summary>
public static class TestReport
{
    /// <summary>True if no test failed and the filter selected at least one.</summary>
    public static bool HasPassed(IReadOnlyList<SuiteResult> results)
        => Count(results, TestOutcome.Failed) == 0 && results.Any(result => result.Tests.Count > 0);

    /// <summary>The failures of a suite in full, and one line with its counts.</summary>
    public static IEnumerable<string> Outcome(SuiteResult result)
    {
        foreach (var test in result.Tests.Where(test => test.Outcome == TestOutcome.Failed))
        {
            yield return $"failed {test.Name}";
            foreach (string line in test.Details.ReplaceLineEndings("\n").Split('\n'))
                yield return $"  {line}";
        }

        yield return Invariant($"{result.Name,-32}{result.Count(TestOutcome.Passed),5} passed, ")
            + Invariant($"{result.Count(TestOutcome.Failed)} failed, {result.Count(TestOutcome.Skipped)} skipped ")
            + Invariant($"in {result.Elapsed.TotalSeconds:F0} s");
    }

    /// <summary>The totals, then one line for each reason to skip tests, such as a missing program.</summary>
    public static IEnumerable<string> Summary(IReadOnlyList<SuiteResult> results)
    {
        var tests = results.SelectMany(result => result.Tests).ToList();
        string verdict = HasPassed(results) ? "Passed!"
            : tests.Count > 0 ? "Failed!"
            : "No test matches the filter. Tests of the category Large need SCOUTFS_TEST_SIZE=full.";
        yield return $"Test run summary: {verdict}";
        yield return Invariant($"  total: {tests.Count}");
        yield return Invariant($"  failed: {Count(results, TestOutcome.Failed)}");
        yield return Invariant($"  succeeded: {Count(results, TestOutcome.Passed)}");
        yield return Invariant($"  skipped: {Count(results, TestOutcome.Skipped)}");
        var reasons = tests.Where(test => test.Outcome == TestOutcome.Skipped)
            .CountBy(test => test.Details.ReplaceLineEndings(" "))
            .OrderBy(reason => reason.Key, StringComparer.Ordinal);
        foreach (var (reason, count) in reasons)
            yield return Invariant($"skipped {count} {(count == 1 ? "test" : "tests")}: {reason}");
    }

    /// <summary>The elapsed time of each fixture, longest first.</summary>
    public static IEnumerable<string> FixtureTimes(IReadOnlyList<SuiteResult> results)
        => results.SelectMany(result => result.Fixtures)
            .OrderByDescending(fixture => fixture.Seconds)
            .Select(fixture => Invariant($"{fixture.Seconds,7:F1} s  {fixture.Name}"));

    private static int Count(IReadOnlyList<SuiteResult> results, TestOutcome outcome)
        => results.Sum(result => result.Count(outcome));
}
