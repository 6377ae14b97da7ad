using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Transactions;

/// <summary>Tracks by how much a mount's free data blocks and inodes differ from the leader's counts.</summary>
/// <remarks>Guarded by the mount lock.</remarks>
/// <param name="space">Counts the allocated blocks.</param>
internal sealed class UncommittedCounts(DataSpace space)
{
    // Counted since the mount began: up to now, as of the last freeze, and as of the last durable commit.
    private long _freedBlocks;
    private long _inodes;
    private (long FreeBlocks, long Inodes) _frozen;
    private (long FreeBlocks, long Inodes) _durable;

    private long FreeBlocks => _freedBlocks - space.AllocatedBlocks;

    /// <summary>Counts freed data blocks.</summary>
    public void AddFreedBlocks(long count) => _freedBlocks += count;

    /// <summary>Counts created or deleted inodes.</summary>
    public void AddInodes(long delta) => _inodes += delta;

    /// <summary>Begins a commit. Returns the change in inodes since the last one began.</summary>
    public long Freeze()
    {
        long delta = _inodes - _frozen.Inodes;
        _frozen = (FreeBlocks, _inodes);
        return delta;
    }

    /// <summary>Ends a commit: the leader's counts now include it.</summary>
    public void CommitDone() => _durable = _frozen;

    /// <summary>Adds the uncommitted changes to the leader's counts.</summary>
    public WireStatFs AddTo(WireStatFs counts)
    {
        long free = (long)counts.FreeDataBlocks.Value + FreeBlocks - _durable.FreeBlocks;
        counts.FreeDataBlocks = Math.Min((ulong)Math.Max(free, 0), counts.TotalDataBlocks.Value);
        counts.InodeCount = (ulong)Math.Max((long)counts.InodeCount.Value + _inodes - _durable.Inodes, 0);
        return counts;
    }
}
