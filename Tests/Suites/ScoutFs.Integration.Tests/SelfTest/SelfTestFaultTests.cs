using System;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Integration.Tests.SelfTest;

/// <summary>The real program on a filesystem with planted faults (faults.c): the right check must name each.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.Children)]
internal sealed class SelfTestFaultTests
{
    private DirectoryInfo _directory = null!;

    private string Library => Path.Combine(_directory.FullName, "faults.so");

    [OneTimeSetUp]
    public async Task CompileAsync()
    {
        _directory = Directory.CreateTempSubdirectory("scoutfs-test-");
        if (!File.Exists("/usr/bin/gcc"))
            Assert.Ignore("gcc is missing: apt-get install gcc libc6-dev");
        string source = Path.Combine(AppContext.BaseDirectory, "SelfTest", "faults.c");
        _ = (await ExecuteAsync(new("gcc", ["-shared", "-fPIC", "-o", Library, source, "-ldl"]))).Expect(0);
    }

    [OneTimeTearDown]
    public void Remove() => _directory.Delete(recursive: true);

    [TestCase("lost-write", "data.overwrite", "after overwriting 2 bytes at 4095")]
    [TestCase("rare-lost-write", "data.random-operations", "of --seed 1")]
    [TestCase("stale-tail", "data.truncate", "byte 70001 is 0x5c, expected 0x00")]
    [TestCase("32-bit-offset", "data.large-offset", "size after a write across 4 GiB")]
    [TestCase("no-append", "concurrency.appends", "size after concurrent appends")]
    [TestCase("flush-error", "data.flush", "Input/output error")]
    [TestCase("rename-keeps-target", "rename.replace", "replaced file")]
    [TestCase("rename-always-replaces", "rename.no-replace", "but it succeeded")]
    [TestCase("missing-entry", "listing.large", "1 missing")]
    [TestCase("unlink-frees-data", "delete.open-file", "deleted file")]
    [TestCase("no-exclusive", "concurrency.exclusive-create", "expected 1, found 4")]
    [TestCase("coarse-times", "times.set", "06.1234567Z, found")]
    [TestCase("no-locks", "locks.flock", "but it succeeded")]
    [TestCase("no-fallocate", "allocation.punch-hole", "after punching a hole")]
    [TestCase("short-xattr", "attributes.xattrs", "expected 2000 bytes, found 255")]
    [TestCase("stale-data", "coherence.data", "DIR to DIR2: read through an open handle")]
    [TestCase("stale-names", "coherence.names", "DIR to DIR2: created file")]
    public async Task SelfTest_PlantedFault_FailsTheCheckForIt(string fault, string check, string detail)
    {
        var output = new SelfTestOutput((await RunAsync(fault, "--only", $"names.length,{check}")).Expect(1));
        Assert.That(output.NamesOf("failed"), Is.EqualTo(new[] { check }));
        Assert.That(output.NamesOf("passed"), Is.EqualTo(new[] { "names.length" }));
        Assert.That(output.Checks[check].Detail, Does.Contain(detail));
        Assert.That(Directory.GetFileSystemEntries(FirstOf(fault)), Is.Empty);
    }

    [Test]
    public async Task SelfTest_MissingFeature_IsSkippedWithTheReason()
    {
        var output = new SelfTestOutput((await RunAsync("no-xattrs", "--only", "attributes.xattrs")).Expect(0));
        Assert.That(output.NamesOf("passed"), Is.Empty);
        Assert.That(output.Checks["attributes.xattrs"].Detail, Does.Contain("does not support setxattr"));
    }

    [Test]
    public async Task SelfTest_VolumeHangs_NamesTheCheckAndSkipsTheRest()
    {
        var run = await RunAsync("hang", "--only", "data.flush,rename.file", "--timeout", "3");
        var output = new SelfTestOutput(run.Expect(1));
        Assert.That(output.Checks["data.flush"], Is.EqualTo(("failed", "timed out after 3 s")));
        Assert.That(output.Checks["rename.file"], Is.EqualTo(("skipped", "not run: the volume hung in data.flush")));
        Assert.That(Directory.GetFileSystemEntries(FirstOf("hang")), Is.Empty);
    }

    [Test]
    public async Task SelfTest_Terminated_RemovesItsDirectory()
    {
        Assert.That((await RunAsync("terminate")).Expect(130).Output, Is.Empty);
        Assert.That(Directory.GetFileSystemEntries(FirstOf("terminate")), Is.Empty);
    }

    [Test]
    public async Task SelfTest_CleanupFails_FailsAndNamesTheDirectory()
    {
        var output = new SelfTestOutput((await RunAsync("undeletable", "--only", "data.append")).Expect(1));
        string left = Directory.GetDirectories(FirstOf("undeletable"))[0];
        Assert.That(output.NamesOf("failed"), Is.EqualTo(new[] { "cleanup" }));
        Assert.That(output.Checks["cleanup"].Detail, Does.Contain($"{left}/data.append/f: Input/output error"));
    }

    [TestCase("lost-write", 1)]
    [TestCase("none", 0)]
    public async Task SelfTest_WithoutOptions_WritesAReportOnlyAfterAFailure(string fault, int failures)
    {
        string temporary = _directory.CreateSubdirectory($"report-{fault}").FullName;
        string program = Path.Combine(AppContext.BaseDirectory, "scoutfs");
        var run = await ExecuteAsync(new(program, ["selftest", "--only", "data.overwrite", temporary])
        {
            Environment = { ["LD_PRELOAD"] = Library, ["FAULT"] = fault, ["TMPDIR"] = temporary },
        });
        string[] reports = Directory.GetFiles(temporary, "*.json");
        Assert.That((run.ExitCode, reports.Length), Is.EqualTo((failures, failures)));
        foreach (string report in reports)
        {
            Assert.That(run.Output, Does.EndWith($"Report: {report}\n"));
            Assert.That(await File.ReadAllTextAsync(report), Does.Contain("after overwriting 2 bytes at 4095"));
        }
    }

    private static async Task<CliRun> ExecuteAsync(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        try
        {
            var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
            return new CliRun(process.ExitCode, await output, await error);
        }
        finally
        {
            process.Kill();
        }
    }

    private string FirstOf(string fault) => Path.Combine(_directory.FullName, fault, "first");

    private Task<CliRun> RunAsync(string fault, params string[] options)
    {
        string first = Directory.CreateDirectory(FirstOf(fault)).FullName;
        string second = Directory.CreateSymbolicLink(Path.Combine(first, "..", "second"), first).FullName;
        string program = Path.Combine(AppContext.BaseDirectory, "scoutfs");
        return ExecuteAsync(new(program, ["selftest", "--json", "--seed", "1", .. options, first, second])
        {
            Environment = { ["LD_PRELOAD"] = Library, ["FAULT"] = fault },
        });
    }
}
