using System;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;

namespace ScoutFs.Integration.Tests.SelfTest;

/// <summary><c>selftest</c> on correct filesystems, and what it refuses.</summary>
internal sealed class SelfTestCommandTests
{
    private string _directory = null!;

    [SetUp]
    public void MakeDirectory() => _directory = Directory.CreateTempSubdirectory("scoutfs-test-").FullName;

    [TearDown]
    public void Remove() => Directory.Delete(_directory, recursive: true);

    [Test]
    [Platform("Linux")]
    public async Task SelfTest_FilesystemOfTheHost_PassesAndLeavesOtherFilesAlone()
    {
        string other = Path.Combine(_directory, "other");
        await File.WriteAllTextAsync(other, "kept");
        var run = await CliRun.RunAsync("selftest", "--json", "--no-speed", _directory);
        var output = new SelfTestOutput(run.Expect(0));
        var listed = (await CliRun.RunAsync("selftest", "--list", "--no-speed", _directory)).Expect(0).OutputLines;
        Assert.That(output.Checks.Keys, Is.EqualTo(listed));
        Assert.That(output.NamesOf("passed"), Has.Count.GreaterThan(40));
        Assert.That(output.Root.GetProperty("speed").GetArrayLength(), Is.Zero);
        Assert.That(Directory.GetFileSystemEntries(_directory), Is.EqualTo(new[] { other }));
        Assert.That(await File.ReadAllTextAsync(other), Is.EqualTo("kept"));
    }

    [TestCase(1, "--no-speed")]
    [TestCase(2, "--only=coherence")]
    [Platform("Linux")]
    public async Task SelfTest_MountedVolume_PassesEveryCheck(int nodes, string selection)
    {
        TestDisk.RequireRoot();
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        string volume = Path.Combine(_directory, "volume");
        string[] mounts = nodes == 1 ? [volume] : [Path.Combine(volume, "1"), Path.Combine(volume, "2")];
        var up = CliSession.Start(["up", volume, "--size", "4G", .. nodes == 1 ? [] : new[] { "--nodes", "2" }]);
        await up.WaitForAsync("unmounts.");
        try
        {
            string report = Path.Combine(_directory, "report.json");
            var run = await CliRun.RunAsync(["selftest", "--json", "--report", report, selection, .. mounts]);
            var output = new SelfTestOutput(run.Expect(0));
            Assert.That(output.NamesOf("skipped"), Is.Empty);
            Assert.That(output.NamesOf("passed"), Does.Contain(nodes == 1 ? "data.mapped" : "coherence.mapped"));
            Assert.That(Directory.GetFileSystemEntries(mounts[0]), Is.Empty);
            var reported = JsonNode.Parse(await File.ReadAllTextAsync(report))!["mounts"]!.AsArray();
            Assert.That(reported.Select(mount => (string?)mount!["directory"]), Is.EqualTo(mounts));
            Assert.That(reported.Select(mount => (string?)mount!["options"]!["memory_mib"]), Has.None.Null);
        }
        finally
        {
            up.Interrupt();
            _ = await up.EndAsync();
            Array.ForEach(mounts, CliSession.DeleteLog);
        }
    }

    [Test]
    public async Task SelfTest_OnlyAndSkip_PrintsATableOfThoseChecks()
    {
        var run = await CliRun.RunAsync(
            "selftest", "--only", "data.append,data.sizes", "--only", "rename.file", "--skip", "rename", "--seed", "7",
            _directory);
        Assert.That(run.Expect(0).Output, Does.Match(
            @"^passed +data\.sizes +[\d.]+ s\npassed +data\.append +[\d.]+ s\n"
            + @"skipped +rename\.file +[\d.]+ s  excluded by --skip\n\n"
            + @"2 passed, 0 failed, 1 skipped in [\d.]+ s \(--seed 7\)\n$"));
    }

    [Test]
    public async Task SelfTest_Report_HasVersionsAndResultsAndReplacesNoFile()
    {
        string path = Path.Combine(_directory, "report.json");
        string[] line = ["selftest", "--only=data.sizes,rename.file", "--skip=rename", "--report", path, _directory];
        Assert.That((await CliRun.RunAsync(line)).Expect(0).Output, Does.EndWith($"Report: {path}\n"));
        string text = await File.ReadAllTextAsync(path);
        var report = JsonNode.Parse(text)!;
        Assert.That((string?)report["version"], Does.Match(@"^\d+\.\d+"));
        Assert.That((bool?)report["complete"], Is.True);
        Assert.That(
            report["checks"]!.AsArray().Select(check => $"{check!["name"]} {check["result"]}"),
            Is.EqualTo(["data.sizes passed", "rename.file skipped"]));

        Assert.That((await CliRun.RunAsync(line)).Expect(2).Error, Does.Contain("the name of a new file"));
        Assert.That(await File.ReadAllTextAsync(path), Is.EqualTo(text));
    }

    [TestCase("--only=dta", "there is no check or group 'dta'. Groups: data, names,")]
    [TestCase("--skip=data,", "there is no check or group ''")]
    [TestCase("--only=coherence", "coherence.names needs DIR2")]
    [TestCase("--only=speed --no-speed", "leave no check to run")]
    [TestCase("--only=data --skip=data", "leave no check to run")]
    [TestCase("--timeout=0", "--timeout must be between 1 and 86400 seconds")]
    [TestCase("--timeout=soon", "soon")]
    [TestCase("second third", "third")]
    public async Task SelfTest_BadArguments_AreAUsageErrorAndCreateNothing(string arguments, string message)
    {
        var run = (await CliRun.RunAsync(["selftest", _directory, .. arguments.Split(' ')])).Expect(64);
        Assert.That(run.Error, Does.Contain(message));
        Assert.That(Directory.GetFileSystemEntries(_directory), Is.Empty);
    }

    [TestCase("missing", "is not an accessible directory")]
    [TestCase("file", "is not an accessible directory")]
    [TestCase("a missing", "is not an accessible directory")]
    [TestCase("a a", "DIR and DIR2 are both")]
    [TestCase("a b", "DIR2 must be the same directory through a second mount")]
    public async Task SelfTest_UnusableDirectories_ExitsWith2AndLeavesNothing(string operands, string message)
    {
        _ = Directory.CreateDirectory(Path.Combine(_directory, "a"));
        _ = Directory.CreateDirectory(Path.Combine(_directory, "b"));
        await File.WriteAllTextAsync(Path.Combine(_directory, "file"), string.Empty);
        var paths = operands.Split(' ').Select(name => Path.Combine(_directory, name));
        var run = (await CliRun.RunAsync(["selftest", "--json", .. paths])).Expect(2);
        Assert.That(run.Error, Does.StartWith("Cannot run the self-test: ").And.Contains(message));
        Assert.That(run.Output, Is.Empty);
        string[] entries = Directory.GetFileSystemEntries(_directory, "*", SearchOption.AllDirectories);
        Assert.That(entries, Has.Length.EqualTo(3));
    }
}
