using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cli.SelfTest;
using ScoutFs.Cli.SelfTest.Checks;
using ScoutFs.Cli.SelfTest.Harness;
using ScoutFs.Testing.Time;

namespace ScoutFs.Integration.Tests.SelfTest;

/// <summary>The scratch directory, timeouts and measurements, with checks and a clock that the test supplies.</summary>
[Platform("Linux")]
internal sealed class SelfTestRunTests
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(60);

    private string _directory = null!;

    private string Tested => Path.Combine(_directory, "tested");

    private string Outside => Path.Combine(_directory, "outside");

    [SetUp]
    public void MakeDirectories()
    {
        _directory = Directory.CreateTempSubdirectory("scoutfs-test-").FullName;
        _ = Directory.CreateDirectory(Tested);
        _ = Directory.CreateDirectory(Outside);
        File.WriteAllText(Path.Combine(Outside, "precious"), "kept");
    }

    [TearDown]
    public void Remove() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Run_FailedCheckLeftLinksToOutside_RemovesOnlyTheLinks()
    {
        var results = await RunAsync(new FakeTimeProvider(), new Check("test.links", test =>
        {
            _ = Directory.CreateDirectory(test.PathOf("d"));
            _ = Directory.CreateSymbolicLink(test.PathOf("d/directory"), Outside);
            _ = File.CreateSymbolicLink(test.PathOf("file"), Path.Combine(Outside, "precious"));
            _ = File.ReadAllText(test.PathOf("missing"));
        }));
        Assert.That(results.Select(result => result.Outcome), Is.EqualTo(new[] { CheckOutcome.Failed }));
        Assert.That(results[0].Detail, Does.Contain($"{Tested}/scoutfs-selftest-").And.Not.Contains("/proc/"));
        Assert.That(Directory.GetFileSystemEntries(Tested), Is.Empty);
        Assert.That(await File.ReadAllTextAsync(Path.Combine(Outside, "precious")), Is.EqualTo("kept"));
    }

    [Test]
    public async Task Run_ScratchDirectoryReplacedByALink_TouchesNothingOutside()
    {
        var swap = new Check("test.swap", test =>
        {
            string scratch = Directory.GetDirectories(Tested)[0];
            Directory.Move(scratch, Path.Combine(Tested, "moved"));
            _ = Directory.CreateSymbolicLink(scratch, Outside);
        });
        var write = new Check("test.write", test =>
        {
            File.WriteAllText(test.PathOf("f"), "written");
            Expect.Listing(Outside, ["precious"], "outside");
        });
        var results = await RunAsync(new FakeTimeProvider(), swap, write);
        Assert.That(
            results.Where(result => result.Outcome != CheckOutcome.Passed).Select(result => result.Name),
            Is.EqualTo(new[] { "cleanup" }));
        Assert.That(Directory.GetFileSystemEntries(Outside), Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Run_OneCheckTimesOut_FailsItAndRunsTheNext()
    {
        var time = new SteppedTime();
        var expiring = Task.CompletedTask;
        Check[] checks = [new("test.slow", test => test.Token.WaitHandle.WaitOne()), new("test.next", _ => { })];
        var results = await RunAsync(time, checks, progress: index =>
        {
            if (index > 0)
                return;
            time.SkipTimers();
            expiring = time.ExpireAsync(CheckTimeout, CancellationToken.None);
        });
        await expiring;
        Assert.That(
            results.Select(result => (result.Outcome, result.Detail)),
            Is.EqualTo(new[] { (CheckOutcome.Failed, "timed out after 60 s"), (CheckOutcome.Passed, string.Empty) }));
        Assert.That(Directory.GetFileSystemEntries(Tested), Is.Empty);
    }

    [Test]
    public async Task Speed_ClockAdvancesATenthPerReading_ReportsRatesByThatClock()
    {
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMilliseconds(100) };
        var results = await RunAsync(time, SpeedChecks.All);
        var figures = results.SelectMany(result => result.Measurements).ToDictionary(figure => figure.Name);
        Assert.That(figures.Keys, Is.EqualTo(new[]
        {
            "create", "open", "stat", "list", "delete", "sequential_write", "sequential_read", "random_read",
            "random_write", "fsync", "fsync_median", "fsync_max",
        }));

        // Seven steps fit into 0.7 s, and the clock is read once more at the end.
        Assert.That(figures["create"].Value, Is.EqualTo(7 / 0.8).Within(0.01));
        Assert.That(figures["list"].Value, Is.EqualTo(7 * 7 / 0.8).Within(0.01));
        Assert.That(figures["fsync_median"].Value, Is.EqualTo(100).Within(0.01));
    }

    private Task<List<CheckResult>> RunAsync(TimeProvider time, params Check[] checks) =>
        RunAsync(time, checks, progress: _ => { });

    private async Task<List<CheckResult>> RunAsync(TimeProvider time, Check[] checks, Action<int> progress)
    {
        var results = new List<CheckResult>();
        var settings = new SelfTestSettings(Tested, null, CheckTimeout, Seed: 1, AllowsDiskFull: false);
        var run = new SelfTestRun(settings, time, results.Add, warning => Assert.Fail(warning));
        await run.RunAsync(checks, progress, CancellationToken.None);
        return results;
    }
}
