using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Storage;

/// <summary>Tells a storage failure of this host from one of the array, and isolates the node in the first case.
/// </summary>
/// <remarks>
/// <para>A node whose I/O hangs or fails asks other nodes to test theirs. It isolates itself only after they have
/// proven for <see cref="NodeTiming.Storage"/> that they can continue without it. In every other case it waits, so an
/// outage of the whole array costs no node. A healthy node does no I/O and sends nothing for this.</para>
/// <para>Thread-safe. Call <see cref="RunAsync"/> once.</para>
/// </remarks>
/// <param name="context">The node.</param>
internal sealed class StorageMonitor(NodeEnvironment context)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A shorter fault is a slow request or a single error. A verification and a report stay valid for as long.
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(3);

    private readonly StorageProbe _probe = new(context);

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private string _fault = "";
    private long _faultSince;
    private long? _sampledAt;
    private long? _outageAt;
    private TimeSpan _faultTime;
    private (long At, string Notice)? _asked;

    // Used only by the loop.
    private TimeSpan _aloneTime;

    private volatile string _notice = "";

    /// <summary>A message that names the host or the array whose storage fails; empty if none is known to.</summary>
    public string Notice => _notice;

    /// <summary>Whether this node's I/O hung or failed at the last check.</summary>
    public bool HasFault
    {
        get
        {
            lock (_mutex)
                return _fault.Length > 0;
        }
    }

    /// <summary>A clock that stops while this node's I/O hangs or fails, or another node reports that of its own.
    /// Timeouts for other nodes use it: without its storage, a node cannot reconnect or step down. One that reports to
    /// a healthy leader recovers or isolates itself within <see cref="NodeTiming.Storage"/>.</summary>
    public TimeSpan HealthyTime
    {
        get
        {
            lock (_mutex)
                return context.Time.GetElapsedTime(0) - _faultTime;
        }
    }

    /// <summary>Whether this node had a lasting fault within this time.</summary>
    public bool HadOutageWithin(TimeSpan time)
    {
        lock (_mutex)
            return _outageAt is { } at && context.Time.GetElapsedTime(at) < time;
    }

    /// <summary>Whether this node has been unable to work for this time: its I/O fails, or its threads are stuck.
    /// </summary>
    public bool HasBeenUnfitFor(TimeSpan time)
    {
        lock (_mutex)
            return (_fault.Length > 0 ? _faultSince : _sampledAt) is { } at && context.Time.GetElapsedTime(at) > time;
    }

    /// <summary>Responds to the report of another node, and has the disks tested for its next one.</summary>
    /// <param name="report">The other node's report.</param>
    /// <param name="address">Its address, for messages.</param>
    /// <param name="isLeader">Whether this node is the leader.</param>
    public StorageReport Respond(StorageReport report, string address, bool isLeader)
    {
        bool isVerified = _probe.HasSucceededWithin(Settled);
        string who = report.IsLeader ? "The leader's host" : "The host";
        lock (_mutex)
        {
            isVerified &= _fault.Length == 0;
            string notice = !isVerified ? _asked?.Notice ?? ""
                : $"{who} {address} has lost its storage: {report.Fault}. This host's storage works. Calls that need "
                    + "that node wait until it recovers or isolates itself; check its paths to the array.";
            _asked = (context.Time.GetTimestamp(), notice);
            return new StorageReport(_fault, isVerified, isLeader);
        }
    }

    /// <summary>Watches the devices until it is canceled.</summary>
    /// <param name="findPeers">Returns the slots of the user-mode nodes that this node is in contact with.</param>
    /// <param name="isLeader">Returns whether this node is the leader.</param>
    /// <param name="writeDisks">Writes to both disks, and returns whether that succeeded.</param>
    /// <param name="isolate">Isolates the node with a message.</param>
    /// <param name="cancellationToken">Ends the loop.</param>
    public async Task RunAsync(
        Func<IEnumerable<QuorumSlot>> findPeers,
        Func<bool> isLeader,
        Func<Task<bool>> writeDisks,
        Action<string> isolate,
        CancellationToken cancellationToken)
    {
        while (await context.Time.DelayAsync(Interval, cancellationToken))
        {
            long start = context.Time.GetTimestamp();
            var (fault, isSettled, asked) = Sample();
            if (asked is not null)
                _probe.Start(writeDisks);
            if (!isSettled)
            {
                _aloneTime = default;
                Announce(asked ?? "");
                continue;
            }

            var own = new StorageReport(fault, IsVerified: false, isLeader());
            QuorumSlot[] peers = [.. findPeers()];
            var replies = await Task.WhenAll(
                peers.Select(peer => context.Network.ExchangeStorageReportsAsync(peer, own)));
            var verdict = StorageVerdict.Of(own, [.. peers.Zip(replies)], context.Slots, context.Timing.Storage);
            if (verdict.IsArrayDown)
                _aloneTime = default;
            else if (verdict.IsDispensable)
                _aloneTime += Interval + TimeSpan.FromTicks(Math.Min(Age(start).Ticks, Interval.Ticks));
            Announce(verdict.Notice);
            if (verdict.IsDispensable && context.Timing.Storage > TimeSpan.Zero && _aloneTime >= context.Timing.Storage)
            {
                isolate(string.Create(
                    CultureInfo.InvariantCulture,
                    $"This host has lost its storage: {fault}, while other nodes could use the disks for "
                    + $"{context.Timing.Storage.TotalSeconds:0} seconds (storage_timeout_ms). They continue without "
                    + $"this node. The last commit is safe. Repair this host's paths to the array, then mount again."));
                break;
            }
        }

        _notice = "";
        await _probe.Running;
    }

    private TimeSpan Age(long timestamp) => context.Time.GetElapsedTime(timestamp);

    // Asked is the notice about a node that has recently sent a report, and null if none has.
    private (string Fault, bool IsSettled, string? Asked) Sample()
    {
        string[] faults = [context.MetaHealth.Sample(context.Meta.Name), context.DataHealth.Sample(context.Data.Name)];
        string fault = faults.FirstOrDefault(static one => one.Length > 0, "");
        long now = context.Time.GetTimestamp();
        lock (_mutex)
        {
            if (_fault.Length == 0)
                _faultSince = now;
            if ((fault.Length > 0 || _asked is not null) && _sampledAt is { } last)
                _faultTime += context.Time.GetElapsedTime(last, now);
            bool isSettled = fault.Length > 0 && Age(_faultSince) >= Settled;
            if (isSettled)
                _outageAt = now;
            if (_asked is { } asked && Age(asked.At) > Settled)
                _asked = null;
            (_fault, _sampledAt) = (fault, now);
            return (fault, isSettled, _asked?.Notice);
        }
    }

    private void Announce(string notice)
    {
        if (notice == _notice)
            return;
        _notice = notice;
        context.Report(new(ClusterEventKind.Storage, 0, notice));
    }
}
