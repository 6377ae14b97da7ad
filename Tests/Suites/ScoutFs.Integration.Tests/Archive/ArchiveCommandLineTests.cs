using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Integration.Tests.Archive;

/// <summary>Command lines of scoutfs(8), which scripts have: as Linux reads them, and its complaints.</summary>
internal sealed class ArchiveCommandLineTests
{
    [TestCase("release", "must provide file path")]
    [TestCase("stage", "must provide archive file path")]
    [TestCase("stage archive", "must provide file path")]
    [TestCase("stat", "missing operand")]
    [TestCase("search-xattrs", "must provide xattr containing .srch. scoutfs tag")]
    [TestCase("quota-list", "must provide file path")]
    [TestCase("setattr -s 1000 -o e", "must provide data-version if using --size option")]
    [TestCase("setattr -V 0 -s 1000 -o e", "data version must not be 0")]
    [TestCase("set-attr-x -V 9 e", "invalid option -- 'V'")]
    [TestCase("walk-inodes meta_seq 0 -1", "invalid option -- '1'")]
    [TestCase("stat --nonsense f", "unrecognized option '--nonsense'")]
    [TestCase("data-waiting -I", "option requires an argument -- 'I'")]
    public async Task Usage_Wrong_IsSaidAsLinuxDoes(string line, string message)
    {
        string[] words = line.Split(' ');
        var run = (await CliRun.RunAsync(words)).Expect(64);
        Assert.That(run.Output, Is.Empty);
        Assert.That(run.Error, Is.EqualTo(
            $"{words[0]}: {message}\nTry `{words[0]} --help' or `{words[0]} --usage' for more information.\n"));
    }

    [TestCase("walk-inodes foo 0 1 -p .", "unknown index 'foo', try 'meta_seq' or 'data_seq'")]
    [TestCase(
        "walk-inodes -- data_seq 3.5 9.-1", "bad index pos at '5'\ninvalid first position '3', try '1.2.3' or '-1'")]
    [TestCase("release -V 5x f", "unknown suffix: 'x'")]
    [TestCase("release -V x5 f", "invalid 64bit value: 'x5'")]
    [TestCase("stat missing", "failed to open 'missing': No such file or directory (2)")]
    public async Task Failure_BeforeAnyCall_IsSaidAsLinuxDoes(string line, string message)
    {
        var run = (await CliRun.RunAsync(line.Split(' '))).Expect(1);
        Assert.That(run.Error, Does.Contain($"{message}\nscoutfs: {line.Split(' ')[0]} failed: "));
    }

    [TestCase("-V5 -o 1 f", "--data-version=5 --offset=1 -- f")]
    [TestCase("f --data=5 -- -x", "--data-version=5 -- f -x")]
    [TestCase("-V -1 f --off 2 -V 3", "--offset=2 --data-version=3 -- f")]
    [TestCase("--usage", "--help")]
    public void Arrange_WordsInAnyOrder_AreThoseOfTheLibrary(string typed, string arranged)
    {
        var command = Program.CreateRoot().Parse("release f").CommandResult.Command;
        Assert.That(GnuArguments.TryArrange(command, typed.Split(' '), out string[] words), Is.Null);
        Assert.That(string.Join(' ', words), Is.EqualTo(arranged));
    }

    [Test]
    [Platform("Linux")]
    public async Task Stat_OfNoVolume_SaysSoAndSucceedsAsOnLinux()
    {
        var run = (await CliRun.RunAsync("stat", "/")).Expect(0);
        Assert.That(run.Error, Does.Contain("not a file or directory on a scoutfs volume")
            .And.EndsWith("\nioctl failed: Inappropriate ioctl for device (25)\n"));
    }
}
