using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Recordings;

namespace ScoutFs.WinFsp;

/// <summary>The simulated host does what WinFsp's own code was recorded to do, line for line.</summary>
public sealed class RecordingsTests
{
    private readonly FakeTimeProvider _time = new();

    private static IEnumerable<TestCaseData> Groups
        => RecordedFiles.Groups.Select(group => new TestCaseData(group).SetArgDisplayNames(group));

    [OneTimeSetUp]
    public void InstallHost()
    {
        SimulatedHost.Install(_time);
    }

    [TestCaseSource(nameof(Groups))]
    public async Task Host_Recording_IsReplayed(string group)
    {
        var differences = new List<string>();
        foreach (Scenario scenario in RecordedFiles.Scenarios(group))
        {
            if (await FindDifferenceAsync(scenario) is { } difference)
                differences.Add($"{scenario.Group}/{scenario.Name}: {difference}");
        }

        Assert.That(string.Join("\n", differences), Is.Empty);
    }

    [Test]
    public void Recordings_Packed_AreComplete()
        => Assert.That(RecordedFiles.Groups.SelectMany(RecordedFiles.Scenarios).Count(), Is.EqualTo(746));

    /// <summary>The first line that is not as recorded; null when all are.</summary>
    private async Task<string?> FindDifferenceAsync(Scenario scenario)
    {
        List<string> played;
        try
        {
            played = await new ScenarioPlayer(scenario, _time).PlayAsync();
        }
        catch (Exception exception) when (exception is NotSupportedException or TimeoutException)
        {
            return exception.Message;
        }

        int at = 0;
        while (at < played.Count && at < scenario.Lines.Length && played[at] == scenario.Lines[at])
            at++;
        if (at == played.Count && at == scenario.Lines.Length)
            return null;
        string expected = at < scenario.Lines.Length ? scenario.Lines[at] : "the end";
        return $"line {at + 1}\n  recorded {expected}\n  played   {(at < played.Count ? played[at] : "the end")}";
    }
}
