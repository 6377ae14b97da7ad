using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>Bandwidth limits, on a clock that stands still and notes the delays.</summary>
internal sealed class BandwidthLimitTests
{
    private const int Rate = 1 << 16;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Recall_BehindOtherTransfers_WaitsOnlyForItselfAndDelaysThem()
    {
        var time = new NotedDelays();
        var limit = new BandwidthLimit(Rate, time);
        await limit.PayAsync(100 * Rate, isUrgent: false, None);
        await limit.PayAsync(2 * Rate, isUrgent: true, None);
        Assert.That(time.Last.TotalSeconds, Is.EqualTo(2));
        await limit.PayAsync(Rate, isUrgent: false, None);
        Assert.That(time.Last.TotalSeconds, Is.EqualTo(103));
    }

    [Test]
    public async Task Store_WithALimit_DelaysFileDataOnly([Values] bool isData)
    {
        var time = new NotedDelays();
        using var inner = new SimulatedStore();
        using var store = new ThrottledStore(inner, new BandwidthLimit(Rate, time), isUrgent: false);
        string key = isData ? ArchiveKeys.OfContents(1, 2, 3) : ArchiveKeys.Movers(1) + "one.json";
        await store.WriteTextAsync(key, new string('x', Rate), None);
        await using var stream = await store.OpenAsync(key, 0, null, None);
        await stream.CopyToAsync(Stream.Null);
        Assert.That(time.Last.TotalSeconds, Is.EqualTo(isData ? 2 : 0));
    }

    private sealed class NotedDelays : TimeProvider
    {
        public TimeSpan Last { get; private set; }

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Last = dueTime;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
