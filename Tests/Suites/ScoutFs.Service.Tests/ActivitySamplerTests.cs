using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver;
using ScoutFs.Service.Observability;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Service.Tests;

[Platform("Linux", Reason = "Sockets have names in the tree of files.")]
[CancelAfter(60_000)]
public sealed class ActivitySamplerTests
{
    [Test]
    public async Task Take_ThreadsOfProcesses_AreSummedAndOrderedByTime(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        bool hasExited = false;
        var requests = service.FrontEnd.Statistics = new RequestStatistics(
            TimeProvider.System, caller => hasExited ? null : (caller / 10 * 10, "a\u001b[2J\nb"));
        requests[FileOperation.Read].Record(1_000_000_000);
        using (var sampler = new ActivitySampler(service.Node, rows: 2, findsPaths: true, TimeProvider.System))
        {
            requests[FileOperation.Read].Record(32_000);
            requests.Report(new CompletedRequest(11, FileOperation.Read, 100, 4));
            requests.Report(new CompletedRequest(12, FileOperation.Write, 7, 4));
            requests.Report(new CompletedRequest(21, FileOperation.Lookup, 0, 9));
            requests.Report(new CompletedRequest(31, FileOperation.Lookup, 0, 1));
            hasExited = true;
            var sample = await sampler.TakeAsync(cancellationToken);
            Assert.That(
                sample.Processes.Select(one => (one.ProcessId, one.Operations, one.ReadBytes, one.WrittenBytes)),
                Is.EqualTo([(20, 1UL, 0UL, 0UL), (10, 2UL, 100UL, 7UL)]));
            Assert.That(sample.Processes[0].Name, Is.EqualTo(@"a\x1b[2J\x0ab"));
            var read = sample.Latencies.Single(latency => latency.Name == "read");
            Assert.That((read.Count, read.TotalNs, read.P99Ns), Is.EqualTo((1UL, 32_000UL, 32_000UL)));

            for (int caller = 1; caller <= ProcessTally.MaxCallers + 5; caller++)
                requests.Report(new CompletedRequest(caller, FileOperation.Lookup, 0, 1));
            Assert.That((await sampler.TakeAsync(cancellationToken)).UntrackedOperations, Is.EqualTo(5));
            Assert.That((await sampler.TakeAsync(cancellationToken)).Processes, Is.Empty);
        }

        Assert.That(requests.IsWatched, Is.False);
    }

    [Test]
    public async Task MoveTo_WaitsInProgress_ComeFirstIfTheyAreLonger(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        ulong ino = await ArchiveServiceTests.MakeFileAsync(service, "a\nb", [], cancellationToken);
        using var tally = new LockTally(service.Node.Mount!.Locks);
        _ = await service.FrontEnd.Fs.GetAttributesAsync(1_024_005, cancellationToken);
        var sample = new ActivitySample();
        tally.MoveTo(sample, [new LockWait(LockRange.InodeGroup(ino), ino, 3_600_000_000_000)], rows: 100);
        Assert.That((sample.Locks[0].Waiting, sample.Locks[0].Files[0].Ino), Is.EqualTo((1U, ino)));
        var ended = sample.Locks.Single(one => one.Covers == "inodes 1024000 to 1025023");
        Assert.That((ended.Waits, ended.Files.Single().Ino), Is.EqualTo((1UL, 1_024_005UL)));

        var paths = new InodePaths(service.Node, TimeProvider.System);
        AwaitedFile[] files = [sample.Locks[0].Files[0], ended.Files[0], new() { Ino = 1 }];
        while (files[0].Path.Length == 0 || files[2].Path.Length == 0)
        {
            await paths.FillAsync(files, cancellationToken);
            await Task.Delay(10, cancellationToken);
        }

        Assert.That(files.Select(file => file.Path), Is.EqualTo([@"/mnt/test/a\x0ab", "", "/mnt/test"]));
    }

    [Test]
    public async Task WatchActivity_ClientLeaves_StopsCounting(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var request = new ActivityRequest { IntervalMs = 100, Rows = 1 };
        await foreach (var sample in service.Client.WatchActivityAsync(request, cancellationToken))
        {
            Assert.That((sample.MountPoint, service.FrontEnd.Statistics.IsWatched), Is.EqualTo(("/mnt/test", true)));
            break;
        }

        while (service.FrontEnd.Statistics.IsWatched)
            await Task.Delay(10, cancellationToken);
    }

    [TestCase(99u, 1u, StatusCode.InvalidArgument)]
    [TestCase(100u, 0u, StatusCode.InvalidArgument)]
    [TestCase(100u, 101u, StatusCode.InvalidArgument)]
    [TestCase(100u, 1u, StatusCode.FailedPrecondition)]
    public async Task WatchActivity_BadRequestOrNotMounted_IsRefused(uint intervalMs, uint rows, StatusCode code)
    {
        await using var service = await TestService.ListenAsync();
        var request = new ActivityRequest { IntervalMs = intervalMs, Rows = rows };
        var failure = await Assert.ThrowsAsync<NodeAdminException>(
            async () => await service.Client.WatchActivityAsync(request, CancellationToken.None).FirstAsync());
        Assert.That(failure!.Code, Is.EqualTo(code));
    }
}
