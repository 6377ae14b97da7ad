using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Hosting;
using ScoutFs.Service.FrontEnds;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Observability;

/// <summary>Samples what a node does, for one client of <c>WatchActivity</c>. Not thread-safe.</summary>
/// <remarks>Processes and locks are counted only while a sampler exists. No sample waits long for the mount, because a
/// mount that hangs is when one is needed most.</remarks>
internal sealed class ActivitySampler : IDisposable
{
    private static readonly TimeSpan WaitsTimeout = TimeSpan.FromMilliseconds(250);

    private readonly VolumeNode _node;
    private readonly TimeProvider _time;
    private readonly int _rows;
    private readonly ProcessTally _processes;
    private readonly LockTally? _locks;
    private readonly InodePaths? _paths;
    private readonly BoundedRefresh<List<LockWait>> _pending;
    private readonly Dictionary<LatencyHistogram, LatencySnapshot> _latencies = [];
    private FrontEndCounts _counts;
    private long _sampledAt;

    /// <summary>Starts the first interval.</summary>
    /// <param name="node">The node.</param>
    /// <param name="rows">Maximum number of processes, and of locks, in a sample.</param>
    /// <param name="findsPaths">Whether to look up the paths of inodes.</param>
    /// <param name="time">Clock.</param>
    /// <exception cref="NodeException">The volume is not mounted yet.</exception>
    public ActivitySampler(VolumeNode node, int rows, bool findsPaths, TimeProvider time)
    {
        if (node.Mounted is not var (_, frontEnd) || node.Mount is not { } mount)
            throw new NodeException($"{node.MountPoint} is not mounted yet; try again when it is.");
        (_node, _rows, _time) = (node, rows, time);
        _pending = new([], () => Task.FromResult(mount.Locks.ListWaits()), WaitsTimeout, time);
        _paths = findsPaths ? new InodePaths(node, time) : null;
        _ = TakeTotals();
        _processes = new ProcessTally(frontEnd.Statistics);

        // A standalone mount waits for each lock once, but only for itself.
        _locks = node.Fences is null ? null : new LockTally(mount.Locks);
    }

    /// <summary>Ends the interval and starts the next one.</summary>
    public async Task<ActivitySample> TakeAsync(CancellationToken cancellationToken)
    {
        var sample = TakeTotals();
        _processes.MoveTo(sample, _rows);
        if (_locks is null)
            return sample;
        bool isCurrent = await _pending.RefreshAsync(cancellationToken) == TimeSpan.Zero;
        _locks.MoveTo(sample, isCurrent ? _pending.Value : [], _rows);
        if (_paths is not null)
            await _paths.FillAsync([.. sample.Locks.SelectMany(static one => one.Files)], cancellationToken);
        return sample;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _processes.Dispose();
        _locks?.Dispose();
    }

    private static ulong NsOf(double seconds) => (ulong)Math.Round(seconds * 1e9);

    private ActivitySample TakeTotals()
    {
        var (counts, now) = (_node.Counts, _time.GetTimestamp());
        var sample = new ActivitySample
        {
            MountPoint = _node.MountPoint,
            IsCluster = _node.Fences is not null,
            TimeMs = _time.GetUtcNow().ToUnixTimeMilliseconds(),
            DurationNs = NsOf(_time.GetElapsedTime(_sampledAt, now).TotalSeconds),
            Operations = counts.Operations - _counts.Operations,
            ReadBytes = counts.ReadBytes - _counts.ReadBytes,
            WrittenBytes = counts.WrittenBytes - _counts.WrittenBytes,
        };
        (sample.State, sample.Message) = _node.Condition;
        (_counts, _sampledAt) = (counts, now);
        foreach (var family in LatencyFamily.All)
        {
            foreach (var (labels, histogram) in family.List(_node))
            {
                var total = histogram.Read();
                var change = total.Since(_latencies.GetValueOrDefault(histogram));
                _latencies[histogram] = total;
                if (change.Count == 0)
                    continue;
                sample.Latencies.Add(new Latency
                {
                    Kind = family.Kind,
                    Name = string.Join(' ', labels),
                    Count = (ulong)change.Count,
                    TotalNs = NsOf(change.TotalSeconds),
                    P50Ns = NsOf(change.QuantileSeconds(0.5)),
                    P99Ns = NsOf(change.QuantileSeconds(0.99)),
                });
            }
        }

        return sample;
    }
}
