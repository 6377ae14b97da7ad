using System;
using System.Threading;
using ScoutFs.Archiver.Sharing;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>How far a rebuild is. One thread may begin phases while others count and describe.</summary>
internal sealed class RebuildProgress(TimeProvider time)
{
    private long _readCount;
    private long _stepCount;
    private volatile Work? _work;

    /// <summary>Inodes that were read from the catalogue, in all passes.</summary>
    public long ReadCount => Volatile.Read(ref _readCount);

    /// <summary>Changes with any progress.</summary>
    public long Activity => ReadCount + Volatile.Read(ref _stepCount);

    /// <summary>Counts an inode of the catalogue.</summary>
    public void Read() => Interlocked.Increment(ref _readCount);

    /// <summary>Starts the estimate, given the steps in all and those that earlier runs have finished.</summary>
    public void Begin(long totalCount, long doneCount) => _work = new Work(totalCount, doneCount, time.GetTimestamp());

    /// <summary>Counts steps that any node has finished since.</summary>
    public void Advance(long count) => Interlocked.Add(ref _stepCount, count);

    /// <summary>The share that is done, and the time left.</summary>
    public string Describe()
    {
        if (_work is not var (total, before, since))
            return $"reading the catalogue: {ReadCount} inodes";
        long steps = Volatile.Read(ref _stepCount);
        double done = Math.Min(total, before + steps);
        return SharedPass.TextOf(
            done / Math.Max(total, 1), steps == 0 ? null : time.GetElapsedTime(since) * ((total - done) / steps));
    }

    private sealed record Work(long TotalCount, long DoneCount, long Since);
}
