using System;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;

namespace ScoutFs.Integration.Tests.Archive;

/// <summary>Each command that was recorded on a Linux mount of the archive volume says the same here.</summary>
internal sealed partial class RecordedReadingTests : MountedVolumeFixture
{
    // Linux takes the number of -i for a path when there is no -p behind it.
    private const string Misread = "get-allocated-inos";

    [Test]
    public async Task Commands_ThatRead_SayWhatLinuxSays()
    {
        string before = Environment.CurrentDirectory;
        Environment.CurrentDirectory = Mount;
        try
        {
            using (Assert.EnterMultipleScope())
            {
                foreach (var recorded in GoldenCommand.ReadAll("reading"))
                {
                    if (!recorded.Line.StartsWith(Misread, StringComparison.Ordinal))
                        await CompareAsync(recorded);
                }
            }
        }
        finally
        {
            Environment.CurrentDirectory = before;
        }
    }

    [TestCase("-i 1 -s", "1")]
    [TestCase("-i 1025", "1025 1026 1027 1028 1029 1030 1031 1032 1033")]
    public async Task AllocatedInos_WhichLinuxMisreads_AreListed(string options, string inos) => Assert.That(
        await PrintAsync([Misread, .. options.Split(' '), "-p", Mount]), Is.EqualTo(inos.Replace(' ', '\n') + "\n"));

    protected override Task<CliImages> MakeAsync() => CliImages.GoldenAsync("g4-archive");

    private static async Task CompareAsync(GoldenCommand recorded)
    {
        var run = await CliRun.RunAsync(recorded.Line.Split(' '));
        Assert.That(run.ExitCode, Is.EqualTo(recorded.ExitCode), recorded.Line);

        // Ours comes first, and the whole of Linux's text last.
        Assert.That(run.Error.Length == 0, Is.EqualTo(run.ExitCode == 0), run.Error);
        string said = Mask(recorded.Line, run.Output + run.Error);
        string expected = Mask(recorded.Line, recorded.Text);
        Assert.That(
            run.ExitCode != 0 && said.EndsWith('\n' + expected, StringComparison.Ordinal) ? expected : said,
            Is.EqualTo(expected),
            recorded.Line);
    }

    /// <summary>Leaves out what depends on the mount: its number, what is free, and how far it has committed.</summary>
    private static string Mask(string line, string text) => line switch
    {
        "statfs" => MountNumbers().Replace(text, "$1 (of the mount)"),
        "statfs -s committed_seq" => Number().Replace(text, "(of the mount)"),
        "df" or "df -h" => FreeCounts().Replace(text, "$1 (used, free)"),
        _ => text,
    };

    [GeneratedRegex("^(rid|committed_seq) +[0-9a-f]+$", RegexOptions.Multiline)]
    private static partial Regex MountNumbers();

    [GeneratedRegex("^[0-9]+$", RegexOptions.Multiline)]
    private static partial Regex Number();

    [GeneratedRegex(@"^( *\w+ +\d+KB +[\d.GB]+) +[\d.MGB]+ +[\d.MGB]+ +\d+  $", RegexOptions.Multiline)]
    private static partial Regex FreeCounts();
}
