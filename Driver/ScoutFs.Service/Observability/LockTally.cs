using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Service.Observability;

/// <summary>Sums up the waits for cluster locks by lock and inode, until it is disposed. Thread-safe.</summary>
internal sealed class LockTally : IDisposable
{
    private const int MaxEntries = 8192;
    private const int MaxFilesPerLock = 3;

    private readonly LockClient _locks;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private Dictionary<(LockRange Range, ulong Ino), Totals> _entries = [];
    private ulong _untracked;

    /// <summary>Starts counting.</summary>
    public LockTally(LockClient locks)
    {
        _locks = locks;
        locks.WaitEnded += Add;
    }

    /// <summary>Adds the locks with the longest waits since the previous call to a sample, without paths, and starts
    /// again.</summary>
    /// <param name="sample">The sample.</param>
    /// <param name="pending">The waits in progress.</param>
    /// <param name="rows">Maximum number of locks.</param>
    public void MoveTo(ActivitySample sample, IEnumerable<LockWait> pending, int rows)
    {
        Dictionary<(LockRange Range, ulong Ino), Totals> entries;
        lock (_mutex)
        {
            (entries, _entries) = (_entries, []);
            (sample.UntrackedLockWaits, _untracked) = (_untracked, 0);
        }

        foreach (var wait in pending)
        {
            ref var totals = ref CollectionsMarshal.GetValueRefOrAddDefault(entries, (wait.Range, wait.Ino), out _);
            totals.Waiting++;
            totals.PendingNs += wait.DurationNs;
            totals.LongestNs = Math.Max(totals.LongestNs, wait.DurationNs);
        }

        sample.Locks.AddRange(entries
            .GroupBy(static entry => entry.Key.Range)
            .OrderByDescending(static inodes => inodes.Sum(static entry => entry.Value.Weight))
            .Take(rows)
            .Select(static inodes => new LockActivity
            {
                Covers = HeldLocks.Describe(inodes.Key),
                Waits = (ulong)inodes.Sum(static entry => entry.Value.Waits),
                Waiting = (uint)inodes.Sum(static entry => entry.Value.Waiting),
                TotalNs = (ulong)inodes.Sum(static entry => entry.Value.TotalNs),
                LongestNs = (ulong)inodes.Max(static entry => entry.Value.LongestNs),
                Files =
                {
                    inodes.Where(static entry => entry.Key.Ino != 0)
                        .OrderByDescending(static entry => entry.Value.Weight)
                        .Take(MaxFilesPerLock)
                        .Select(static entry => new AwaitedFile
                        {
                            Ino = entry.Key.Ino,
                            Waits = (ulong)(entry.Value.Waits + entry.Value.Waiting),
                        }),
                },
            }));
    }

    /// <inheritdoc/>
    public void Dispose() => _locks.WaitEnded -= Add;

    private void Add(LockWait wait)
    {
        var key = (wait.Range, wait.Ino);
        lock (_mutex)
        {
            if (_entries.Count == MaxEntries && !_entries.ContainsKey(key))
            {
                _untracked++;
                return;
            }

            ref var totals = ref CollectionsMarshal.GetValueRefOrAddDefault(_entries, key, out _);
            totals.Waits++;
            totals.TotalNs += wait.DurationNs;
            totals.LongestNs = Math.Max(totals.LongestNs, wait.DurationNs);
        }
    }

    private struct Totals
    {
        public long Waits;
        public long TotalNs;
        public int Waiting;
        public long PendingNs;
        public long LongestNs;

        public readonly double Weight => (double)TotalNs + PendingNs;
    }
}
