using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Service.Tests.Network;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Probes of another node's port, over real sockets.</summary>
[Platform("Linux", Reason = "Uses addresses of 127.0.0.0/8.")]
internal sealed class PortProbesTests
{
    private const ulong Fsid = 7;
    private const ulong Rid = 2;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Test]
    public async Task Probe_OfANodeThatReported_IsAcceptedUntilItExits([Values] bool hasSlot)
    {
        var log = new ListLog();
        using var slots = new LoopbackSlots(2);
        using var limit = new CancellationTokenSource(Limit);
        await using var watcher = new GrpcNodeNetwork(slots.All[0], Fsid, null, log);
        await using var watched = new GrpcNodeNetwork(hasSlot ? slots.All[1] : null, Fsid, null, log);
        watcher.FenceReportHandler = static _ => new FenceReport { Rid = 1 };
        await watcher.ListenAsync(limit.Token);
        await watched.ListenAsync(limit.Token);

        // An earlier release announces no port.
        var report = new FenceReport { Rid = Rid };
        Assert.That(await watched.ExchangeFenceReportsAsync(slots.All[0], report, Limit), Is.Not.Null);
        Assert.That(await watcher.ProbeAsync(Rid), Is.EqualTo(ProbeResult.NoAnswer));

        report.ProbePort = (uint)watched.ProbePort;
        while (!watcher.CanProbe(Rid))
        {
            _ = await watched.ExchangeFenceReportsAsync(slots.All[0], report, Limit);
            await Task.Delay(200, limit.Token);
        }

        Assert.That(await ProbeAsync(), Is.EqualTo(ProbeResult.Accepted));
        await watched.DisposeAsync();
        Assert.That(await ProbeAsync(), Is.EqualTo(ProbeResult.Refused));

        // A probe can time out on a busy host.
        async Task<ProbeResult> ProbeAsync()
        {
            ProbeResult result;
            while ((result = await watcher.ProbeAsync(Rid)) == ProbeResult.NoAnswer)
                limit.Token.ThrowIfCancellationRequested();
            return result;
        }
    }
}
