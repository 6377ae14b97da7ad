using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Serves the waits that <c>scoutfs forward-recalls</c> publishes for other nodes.</summary>
/// <remarks>Each becomes a wait on this node, which <see cref="RecallServer"/> serves like any other. The stage call
/// wakes the other node by itself, so only failures need a response. All state is in the notices.</remarks>
internal sealed class ForwardedRecalls(IArchiveVolume volume, MoverReport report, TimeProvider time)
{
    private const int Read = 1;
    private const int Write = 2;
    private const int Resize = 4;

    // The leader may be a "run --once", or hang. A recall by two archivers only repeats work.
    private const long TakeOverMs = 30_000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    // A wait that has ended stays in its notice until the forwarder's next poll.
    private static readonly TimeSpan RepeatDelay = TimeSpan.FromSeconds(2);

    // The time in each mount's notice, and when this process first read that time.
    private readonly Dictionary<ulong, (long TimeMs, long Seen)> _beats = [];

    // Replaced as a whole.
    private volatile IReadOnlyList<(ulong Rid, ForwardedWait Wait)> _waits = [];

    /// <summary>Serves them until it is canceled. One caller.</summary>
    /// <param name="isLeader">Whether this archiver serves new waits. The others serve only old ones.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task RunAsync(Func<bool> isLeader, CancellationToken cancellationToken)
    {
        using var requests = volume.OpenRequests();
        if (requests is null)
            return;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = new Dictionary<Need, Task>();
        try
        {
            while (true)
            {
                bool hasForwarders = await PollAsync(requests, cancellationToken);
                foreach (var (need, recall) in running.Where(entry => entry.Value.IsCompleted).ToList())
                {
                    _ = running.Remove(need);
                    await recall;
                }

                long latestMs = isLeader() ? long.MaxValue : time.GetUtcNow().ToUnixTimeMilliseconds() - TakeOverMs;
                foreach (var need in _waits.Where(one => one.Wait.SinceMs <= latestMs).SelectMany(NeedsOf))
                {
                    if (!running.ContainsKey(need))
                        running[need] = RecallAsync(requests, need, ending.Token);
                }

                await Task.Delay(hasForwarders ? PollInterval : IdleInterval, time, cancellationToken);
            }
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(running.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static IEnumerable<Need> NeedsOf((ulong Rid, ForwardedWait Wait) one) =>
        from operation in (int[])[Read, Write, Resize]
        where (one.Wait.Operations & operation) != 0
        select new Need(one.Wait.Ino, operation, operation == Write ? 0 : one.Wait.Block);

    // Returns whether any forwarder is running.
    private async Task<bool> PollAsync(IRecallRequests requests, CancellationToken cancellationToken)
    {
        var names = await requests.ListRootXattrsAsync(cancellationToken);
        var notices = await Forwarders.ReadNoticesAsync(requests, names, cancellationToken);
        if (notices.Count > 1 && !notices.Keys.All(_beats.ContainsKey))
            await RemoveEndedAsync(requests, notices.Keys, cancellationToken);
        foreach (var (rid, notice) in notices)
        {
            if (!_beats.TryGetValue(rid, out var beat) || beat.TimeMs != notice.TimeMs)
                _beats[rid] = (notice.TimeMs, time.GetTimestamp());
        }

        // By this node's clock, so that a wrong one cannot stop recalls.
        var live = notices.Where(entry =>
            !entry.Value.IsStopped && time.GetElapsedTime(_beats[entry.Key].Seen) < ForwarderNotice.Lifetime).ToList();
        _waits = [.. live.SelectMany(entry => entry.Value.Waits.Select(wait => (entry.Key, wait)))];
        var wanted = _waits.Select(one => ForwarderNotice.ErrorNameOf(one.Rid, one.Wait.Ino));
        foreach (string name in names.Where(ForwarderNotice.IsErrorName).Except(wanted))
            await volume.RemoveXattrAsync(InodeState.RootIno, name, cancellationToken);
        return live.Count > 0;
    }

    // One notice always remains, which shows that the volume depends on forwarders.
    private async Task RemoveEndedAsync(
        IRecallRequests requests, IEnumerable<ulong> rids, CancellationToken cancellationToken)
    {
        var isMounted = rids.ToLookup((await requests.ListMountsAsync(cancellationToken)).ContainsKey);
        foreach (ulong rid in isMounted.Contains(true) ? isMounted[false] : [])
            await volume.RemoveXattrAsync(InodeState.RootIno, ForwarderNotice.NameOf(rid), cancellationToken);
    }

    private async Task RecallAsync(IRecallRequests requests, Need need, CancellationToken cancellationToken)
    {
        const ulong BlockBytes = ForwarderNotice.BlockBytes;

        // The new size is unknown, but a resize waits for the next block until it has all that remain.
        ulong end = need.Operation == Write ? ulong.MaxValue : (need.Block + 1) * BlockBytes;
        int errno = need.Operation == Read
            ? await requests.RecallAsync(need.Ino, end - BlockBytes, BlockBytes, cancellationToken)
            : await WholeRecall.RunAsync(volume, requests, need.Ino, end, cancellationToken);
        foreach (var waits in _waits.Where(one => errno != 0 && one.Wait.Ino == need.Ino).GroupBy(one => one.Rid))
        {
            report.Warn(
                $"{await volume.NameAsync(need.Ino, cancellationToken)} cannot be recalled for mount {waits.Key:x16}"
                + (errno == WholeRecall.Enospc ? ": it does not fit on the volume. Unpin or delete other files" : "")
                + $". Waiting processes there get errno {errno}.");
            byte[] error = ForwarderNotice.FormatError(errno, waits.Max(one => one.Wait.SinceMs));
            await volume.SetXattrAsync(
                InodeState.RootIno, ForwarderNotice.ErrorNameOf(waits.Key, need.Ino), error, cancellationToken);
        }

        await Task.Delay(RepeatDelay, time, cancellationToken);
    }

    private readonly record struct Need(ulong Ino, int Operation, ulong Block);
}
