using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Recordings;

namespace ScoutFs.Driver.Tests.WinFsp.Recordings;

/// <summary>Programs get from a volume what they got from the file system that WinFsp was recorded with.</summary>
internal sealed partial class RecordedResultsTests
{
    // Scenarios in which a volume gives other results, and why that is right.
    private static readonly ImmutableDictionary<string, string> Differing = new Dictionary<string, string>
    {
        ["create/no-type-dir-supersede"] = "a directory has nothing to overwrite",
        ["create/no-type-dir-overwrite"] = "likewise",
        ["create/no-type-dir-overwrite_if"] = "likewise",
        ["info/set-attributes"] = "OFFLINE and REPARSE_POINT follow from the file and cannot be set",
        ["list/root"] = "in the order in which names were made",
        ["list/change-then-list"] = "a listing ends with what was there when it began",
        ["overwrite/overwrite-link"] = "who overwrites a link itself gets a file",
        ["overwrite/overwrite_if-link"] = "likewise",
        ["overwrite/supersede-link"] = "likewise",
        ["overwrite/supersede-plain"] = "what was written is to be archived",
        ["reparse/set-invalid"] = "0 is no kind of reparse point",
        ["security/sacl"] = "what is audited is kept",
        ["size/negative"] = "nothing can be as large",
        ["size/directory"] = "directories have no size to set",
        ["volume/control"] = "calls of archive agents are others",
        ["volume/control-right"] = "likewise",
        ["volume/control-size"] = "likewise",
        ["win32/driveinfo"] = "the volume has another size",
    }.ToImmutableDictionary();

    private static IEnumerable<TestCaseData> Groups =>
        RecordedFiles.Groups.Select(static group => new TestCaseData(group).SetArgDisplayNames(group));

    [TestCaseSource(nameof(Groups))]
    public async Task Program_OfARecording_GetsTheSameResults(string group)
    {
        var differences = new List<string>();
        foreach (var scenario in RecordedFiles.Scenarios(group).Where(static scenario => CanPlay(scenario)))
        {
            string? difference = await FindDifferenceAsync(scenario);
            string name = $"{group}/{scenario.Name}";
            bool isKnown = Differing.ContainsKey(name.Replace("cached-", "", StringComparison.Ordinal));
            if (difference is null && isKnown && !scenario.Tags.Contains("cached"))
                differences.Add($"{name}: does not differ any more");
            else if (difference is not null && !isKnown)
                differences.Add($"{name}: {difference}");
        }

        Assert.That(string.Join("\n", differences), Is.Empty);
    }

    // What is done to the recorded file system itself cannot be done to another one.
    private static bool CanPlay(Scenario scenario) => !scenario.Lines.Any(
        static line => line[0] is '!' or '?' && !line.StartsWith("! privilege", StringComparison.Ordinal));

    // The first call with another result; null: there is none.
    private static async Task<string?> FindDifferenceAsync(Scenario scenario)
    {
        await using var volume = await RecordedVolume.MakeAsync(
            scenario.Tags.Contains("sensitive"), scenario.Tags.Contains("cached"));
        var player = new CallPlayer(volume.Calls, new Transcript());
        foreach (string line in scenario.Lines)
        {
            string[] parts = line.Split(' ', 3);
            if (parts[0] == "!")
                Enable(player, new RecordedLine(line));
            if (parts[0] != ">")
                continue;
            string played = player.Play(parts[2]);
            volume.Calls.Activity.WaitUntilSettled();
            string recorded = scenario.Lines.First(
                next => next.StartsWith($"< {parts[1]} ", StringComparison.Ordinal)).Split(' ', 3)[2];
            if (Comparable(recorded) != Comparable(played))
                return $"{line}\n  recorded {recorded}\n  played   {played}";
        }

        return null;
    }

    private static void Enable(CallPlayer player, RecordedLine privilege)
    {
        if (privilege.Words[1] == "privileges")
            player.Limit((uint)privilege.Number("mask"));
        else
            player.Enable(privilege.Words[2], privilege.Flag("enabled"));
    }

    // Without numbers that every volume has of its own, and times: the recorded one sets them later.
    private static string Comparable(string result) => Entries().Replace(
        Numbers().Replace(result, ""),
        static list => list.Groups[1].Value
            + string.Join('|', list.Groups[2].Value.Split('|').Order(StringComparer.OrdinalIgnoreCase)));

    [GeneratedRegex(
        " (index|total|free|callerfree|serial|label|flags|created|accessed|written|changed)=[^ ]+")]
    private static partial Regex Numbers();

    [GeneratedRegex("(entries=[0-9]+:)(.*)$")]
    private static partial Regex Entries();
}
