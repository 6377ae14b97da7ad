using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Archiver.Alerting;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Tests.Alerting;

/// <summary>Each lasting problem is raised once and cleared once.</summary>
internal sealed class AlertStateTests
{
    // One character for each 5 seconds: a and b are problems, x is both, and ? is no verdict.
    [TestCase("aaaaaa....", ExpectedResult = "3+a 8-a")]
    [TestCase("aa.aa.aa....", ExpectedResult = "")]
    [TestCase("aaaa.a.a....", ExpectedResult = "3+a 10-a")]
    [TestCase("aaaaxxxxbbbb", ExpectedResult = "3+a 7+b 10-a")]
    [TestCase("aaaa???????a", ExpectedResult = "3+a")]
    [TestCase("?????????????....", ExpectedResult = "12+health-unknown 15-health-unknown")]
    public string Update_Always_AnnouncesOnlyLastingChanges(string verdicts)
    {
        var (state, events) = (new AlertState(), new List<string>());
        foreach (var (step, verdict) in verdicts.Index())
        {
            string[] codes = verdict switch
            {
                '.' => [],
                'x' => ["a", "b"],
                '?' => [HealthMonitor.Unchecked],
                _ => [$"{verdict}"],
            };
            var (raised, cleared) =
                state.Update(codes.Select(code => new Problem(code, $"{step} files")), TimeSpan.FromSeconds(5 * step));
            events.AddRange(raised.Select(problem => $"{step}+{problem.Code}"));
            events.AddRange(cleared.Select(problem => $"{step}-{problem.Code}"));
        }

        return string.Join(' ', events);
    }
}
