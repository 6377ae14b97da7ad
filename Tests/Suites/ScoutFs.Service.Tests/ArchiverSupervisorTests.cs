using System;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Service.Supervision;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Time;

namespace ScoutFs.Service.Tests;

[Platform("Linux", Reason = "The archiver is a shell script here.")]
[SupportedOSPlatform("linux")]
[CancelAfter(60_000)]
public sealed class ArchiverSupervisorTests
{
    private DirectoryInfo _folder;

    private string Program => Path.Combine(_folder.FullName, "archiver");

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("scoutfs-");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [Test]
    public async Task Run_ArchiverFailsOnce_IsRestartedAndLogged(CancellationToken cancellationToken)
    {
        WriteProgram(
            "mkdir \"$0.ran\" 2>/dev/null && { echo No store. >&2; exit 1; }\n"
            + "echo \"<4>Asked: $SCOUTFS_LOG_PRIORITIES\"\necho \"$@\"\nexec cat");
        var log = new ListLog();
        using var stop = new CancellationTokenSource();
        var time = new SteppedTime();
        var running = new ArchiverSupervisor(Program, "/a.json", time, log).RunAsync(stop.Token);
        await time.ExpireAsync(TimeSpan.FromSeconds(5), cancellationToken);
        while (!log.Lines.Any(static line => line.Contains("run --config /a.json --until-eof")))
            await Task.Delay(5, cancellationToken);
        await stop.CancelAsync();
        await running.WaitAsync(cancellationToken);
        Assert.That(log.Lines, Has.Exactly(1).Contains("It exited with status 1. No store."));
        Assert.That(log.Lines, Has.Exactly(1).EndsWith("Warning: scoutfs-archiver: Asked: 1"));
    }

    [TestCase(false, 2)]
    [TestCase(true, 20)]
    public async Task Stop_ArchiverWaitsForADrive_LetsItFinish(
        bool isShutdown, int seconds, CancellationToken cancellationToken)
    {
        WriteProgram("cat\ntimeout 30 sh -c \"until [ -e '$0.idle' ]; do sleep 0.01; done\"\ntouch \"$0.released\"");
        var (log, time) = (new ListLog(), new SteppedTime());
        var running = new ArchiverSupervisor(Program, "/a.json", time, log) { HostShutdown = new(isShutdown) }
            .RunAsync(new CancellationToken(canceled: true));
        await time.ExpireAsync(TimeSpan.FromSeconds(seconds), cancellationToken);
        await running.WaitAsync(cancellationToken);
        await File.WriteAllTextAsync($"{Program}.idle", "", cancellationToken);
        Assert.That(() => File.Exists($"{Program}.released"), Is.True.After(20_000, 10));
        Assert.That(log.Lines, Has.Exactly(1).Contains("still waits for a tape drive"));
    }

    [Test]
    public async Task Run_WhileTheStopFileExists_KeepsTheArchiverStopped(CancellationToken cancellationToken)
    {
        WriteProgram(
            "echo Began.\ncat\ntimeout 30 sh -c \"until [ -e '$0.idle' ]; do sleep 0.01; done\"\necho Ended.");
        var (log, time, stopFile) = (new ListLog(), new SteppedTime(), $"{Program}.json.stop");
        using var stop = new CancellationTokenSource();
        await File.WriteAllTextAsync(stopFile, "", cancellationToken);
        var running = new ArchiverSupervisor(Program, $"{Program}.json", time, log).RunAsync(stop.Token);
        Assert.That(log.Lines, Has.Exactly(1).Contains($"is stopped. Delete {stopFile}"));
        File.Delete(stopFile);
        await ReachAsync("Began.", 1);

        // A restart waits for the tape drives of the old process.
        await File.WriteAllTextAsync(stopFile, "", cancellationToken);
        await ReachAsync("Stopping scoutfs-archiver", 1);
        File.Delete(stopFile);
        time.Advance(TimeSpan.FromMinutes(4));
        await File.WriteAllTextAsync($"{Program}.idle", "", cancellationToken);
        await ReachAsync("Began.", 2);

        await File.WriteAllTextAsync(stopFile, "", cancellationToken);
        await ReachAsync("is stopped", 2);
        time.Advance(TimeSpan.FromHours(1));
        await stop.CancelAsync();
        await running.WaitAsync(cancellationToken);
        string[] output = [.. log.Lines.Where(static line => line.Contains("scoutfs-archiver: "))];
        Assert.That(output.Select(static line => line[^6..]), Is.EqualTo(["Began.", "Ended.", "Began.", "Ended."]));
        Assert.That(log.Lines, Has.None.Contains("restarting"));

        Task ReachAsync(string text, int count) =>
            time.StepUntilAsync(() => log.Lines.Count(line => line.Contains(text)) == count, cancellationToken);
    }

    [Test]
    public async Task Run_StopFileThatOthersControl_IsIgnored(CancellationToken cancellationToken)
    {
        Assume.That(Environment.IsPrivilegedProcess);
        WriteProgram("echo Began.\nexec cat");
        var (log, time, stopFile) = (new ListLog(), new SteppedTime(), $"{Program}.json.stop");
        await File.WriteAllTextAsync(stopFile, "", cancellationToken);
        File.SetUnixFileMode(stopFile, UnixFileMode.OtherWrite);
        using var stop = new CancellationTokenSource();
        var running = new ArchiverSupervisor(Program, $"{Program}.json", time, log).RunAsync(stop.Token);
        await time.StepUntilAsync(() => log.Lines.Any(static line => line.Contains("Began.")), cancellationToken);
        await stop.CancelAsync();
        await running.WaitAsync(cancellationToken);
        Assert.That(log.Lines, Has.Exactly(1).Contains("is ignored"));
    }

    private void WriteProgram(string script)
    {
        File.WriteAllText(Program, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(Program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }
}
