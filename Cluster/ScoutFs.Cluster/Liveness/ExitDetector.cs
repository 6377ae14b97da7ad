using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Liveness;

/// <summary>Detects that the process of a missing mount has exited, so that no timeout has to expire first.</summary>
/// <remarks>
/// <para>A host accepts connections for a process that is overloaded or paused, and refuses them once it has exited.
/// A firewall can refuse them too, so a voter that lacks a connection keeps rewriting its quorum block.</para>
/// <para>The result only decides when to elect and to fence. It never replaces a fence. Thread-safe.</para>
/// </remarks>
/// <param name="context">The node.</param>
internal sealed class ExitDetector(NodeEnvironment context)
{
    // A paused process accepts nothing, and Windows refuses connections once the backlog is full.
    private const int MaxAccepted = 4;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(250);

    // Less than another node needs to take over a slot and be elected.
    private static readonly TimeSpan MaxReadTime = TimeSpan.FromSeconds(1);

    // A watch ends this long after the last query.
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(1);

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, Watch> _watches = [];
    private readonly List<Task> _running = [];
    private bool _isStopped;

    /// <summary>Whether a missing mount's process has exited. The first call starts to watch it, and the caller polls
    /// for as long as the mount is missing. Does not block.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="hasSlot">Whether it has a quorum slot.</param>
    public bool HasExited(ulong rid, bool hasSlot)
    {
        if (rid == context.Rid)
            return false;
        lock (_mutex)
        {
            foreach (var (stale, _) in _watches.Where(entry => IsStale(entry.Value)).ToArray())
                _ = _watches.Remove(stale);
            if (!_watches.TryGetValue(rid, out var watch))
            {
                _watches.Add(rid, watch = new Watch(hasSlot));
                _ = _running.RemoveAll(static task => task.IsCompletedSuccessfully);
                _running.Add(WatchAsync(rid, watch));
            }

            watch.QueriedAt = context.Time.GetTimestamp();
            return watch.HasExited;
        }
    }

    /// <summary>Ends the watch of a mount, and discards its evidence.</summary>
    public void Unwatch(ulong rid)
    {
        lock (_mutex)
            _ = _watches.Remove(rid);
    }

    /// <summary>Ends all watches, and completes when they no longer use the device or the network.</summary>
    public Task StopAsync()
    {
        lock (_mutex)
        {
            _isStopped = true;
            return Task.WhenAll(_running);
        }
    }

    private bool IsStale(Watch watch) => context.Time.GetElapsedTime(watch.QueriedAt) > Retention;

    private bool IsWanted(ulong rid, Watch watch)
    {
        lock (_mutex)
            return !_isStopped && _watches.GetValueOrDefault(rid) == watch && !IsStale(watch);
    }

    private async Task WatchAsync(ulong rid, Watch watch)
    {
        await Task.Yield();
        using var records = context.OpenRecords();
        while (IsWanted(rid, watch))
        {
            if (context.Fencing.IsDeadWithoutClaim(rid) || await CheckAsync(rid, watch, records))
            {
                watch.HasExited = true;
                return;
            }

            var left = watch.Since is { } since
                ? context.Timing.Exit - context.Time.GetElapsedTime(since)
                : ProbeInterval;
            await Task.Delay(
                TimeSpan.FromTicks(Math.Clamp(left.Ticks, TimeSpan.TicksPerMillisecond, ProbeInterval.Ticks)),
                context.Time,
                CancellationToken.None);
        }
    }

    // True once every check for the whole exit timeout has found the process gone.
    private async ValueTask<bool> CheckAsync(ulong rid, Watch watch, QuorumRecords records)
    {
        long start = context.Time.GetTimestamp();
        if (!context.Network.CanProbe(rid) || !await IsGoneAsync(rid, watch, records))
        {
            watch.Since = null;
            return false;
        }

        watch.Since ??= context.Time.GetTimestamp();
        return context.Time.GetElapsedTime(watch.Since.Value, start) >= context.Timing.Exit;
    }

    private async ValueTask<bool> IsGoneAsync(ulong rid, Watch watch, QuorumRecords records)
    {
        long start = context.Time.GetTimestamp();
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: false, CancellationToken.None);
        if (error != FsError.None)
            return false;
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (QuorumSnapshot.Event(block, QuorumEventKind.Begin).Rid != rid)
            {
                // Its successor listens at its port now.
                if (watch.Slot == slot.Nr)
                    return true;
                continue;
            }

            // A running voter rewrites its block several times per exit timeout, so it never stays gone for that long.
            if (watch.WriteNr != block.WriteNr)
                watch.Since = null;
            (watch.Slot, watch.WriteNr) = (slot.Nr, block.WriteNr);
        }

        // Call a slot only while its block names the mount. A kernel-module node may have taken it over, and as the
        // leader it would treat a connection without a greeting as a lost node.
        bool isUncertain = watch.HasSlot && (watch.Slot < 0 || context.Time.GetElapsedTime(start) > MaxReadTime);
        if (isUncertain || watch.ProbesLeft == 0)
            return false;
        var result = await context.Network.ProbeAsync(rid);
        if (result == ProbeResult.Accepted)
            watch.ProbesLeft--;

        // A host that was silent may be rebooting. It refuses connections until its daemon starts and vouches.
        if (result == ProbeResult.NoAnswer)
            watch.ProbesLeft = 0;
        return result == ProbeResult.Refused;
    }

    private sealed class Watch(bool hasSlot)
    {
        private volatile bool _hasExited;

        public bool HasSlot => hasSlot;

        public bool HasExited { get => _hasExited; set => _hasExited = value; }

        // Guarded by _mutex. Only the watch's own loop uses the rest.
        public long QueriedAt { get; set; }

        public long? Since { get; set; }

        public int Slot { get; set; } = -1;

        public ulong WriteNr { get; set; }

        public int ProbesLeft { get; set; } = MaxAccepted;
    }
}
