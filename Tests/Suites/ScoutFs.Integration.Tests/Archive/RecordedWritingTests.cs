using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Integration.Tests.Archive;

/// <summary>The script that was recorded on a Linux mount does the same here, and is told the same.</summary>
internal sealed partial class RecordedWritingTests : MountedVolumeFixture
{
    private const int ArchiveBytes = 1_100_000;

    [Test]
    [Category(TestCategories.Large)]
    public async Task Commands_ThatWrite_SayWhatLinuxSays()
    {
        string[] folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        if (!folders.Any(static folder => File.Exists(Path.Combine(folder, "setfattr"))))
            Assert.Ignore("setfattr is missing: apt-get install attr");
        byte[] contents = new byte[ArchiveBytes];
        new Random(1).NextBytes(contents);
        _ = Directory.CreateDirectory(At("w"));
        await File.WriteAllBytesAsync(At("w/archive"), contents);
        var said = GoldenCommand.Parse(await RunScriptAsync());
        var recorded = GoldenCommand.ReadAll("writing");

        Assert.That(said.Select(command => Mask(command.Line)), Is.EqualTo(recorded.Select(
            command => Mask(command.Line))));
        using (Assert.EnterMultipleScope())
        {
            foreach (var (here, there) in said.Zip(recorded))
            {
                Assert.That(here.ExitCode, Is.EqualTo(there.ExitCode), there.Line);
                string text = Mask(there.Text);
                Assert.That(WithoutOurs(Mask(here.Text), text), Is.EqualTo(text), there.Line);
                Assert.That(Mask(here.Rest), Is.EqualTo(Mask(there.Rest)), $"after {there.Line}");
            }
        }
    }

    protected override Task<CliImages> MakeAsync() => CliImages.FormattedAsync();

    /// <summary>What was said of a failure, without the sentences before Linux's text. Linux, which writes to a pipe
    /// here, prints its output behind the diagnostics.</summary>
    private static string WithoutOurs(string said, string expected)
    {
        bool isSame = (expected.Length > 0 && said.EndsWith('\n' + expected, StringComparison.Ordinal))
            || said.Split('\n').Order().SequenceEqual(expected.Split('\n').Order());
        return isSame ? expected : said;
    }

    private async Task<string> RunScriptAsync()
    {
        var start = new ProcessStartInfo("bash", ["-c", "exec 2>&1; . \"$0\"", GoldenCommand.PathOf("writing.sh")])
        {
            WorkingDirectory = Mount,
            RedirectStandardOutput = true,
        };
        start.Environment["PATH"] = $"{AppContext.BaseDirectory}:{start.Environment["PATH"]}";
        start.Environment["LC_ALL"] = "C";
        start.Environment["TZ"] = "UTC";
        using var bash = Process.Start(start)!;
        string output = await bash.StandardOutput.ReadToEndAsync();
        await bash.WaitForExitAsync();
        return output;
    }

    /// <summary>Leaves out what depends on contents and on what went before, and how the shell names its script. Of
    /// versions it leaves whether there is one: Linux counts them up for moves that it refuses, too.</summary>
    private static string Mask(string text) => Varying().Replace(ScriptName().Replace(text, ""), "(varies)");

    [GeneratedRegex("(?<=-V )[0-9]{2,}|(?<=(?:_seq|_version):? +)[1-9][0-9]*|[0-9a-f]{64}")]
    private static partial Regex Varying();

    [GeneratedRegex("^.*: line [0-9]+: ", RegexOptions.Multiline)]
    private static partial Regex ScriptName();
}
