using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Volume.Inodes;

/// <summary>Decides when a cluster mount starts a new lock group, so that inodes which other nodes are likely to write
/// do not share a lock (docs/internals/locking.md).</summary>
/// <remarks>Guarded by the mount-wide lock.</remarks>
/// <param name="items">The mount's item cache.</param>
/// <param name="locks">The mount's locks.</param>
/// <param name="time">Clock.</param>
/// <param name="budget">Groups that may be started early in one burst, and per ten minutes; at least 1.</param>
public sealed class InodeSpreading(ItemCache items, LockClient locks, TimeProvider time, int budget)
{
    // The readdir position of a directory's first entry.
    private const ulong FirstPos = 2;

    private static readonly TimeSpan RefillTime = TimeSpan.FromMinutes(10);

    private readonly long _start = time.GetTimestamp();

    // When the budget is whole again, counted from _start.
    private TimeSpan _refilledAt;

    /// <summary>Whether the next inode goes into a new group, which is then charged to the budget.</summary>
    /// <param name="previous">The inode number that was taken last from the same pool.</param>
    public bool TryLeaveGroupOf(ulong previous)
    {
        var now = time.GetElapsedTime(_start);
        var refilledAt = (_refilledAt > now ? _refilledAt : now) + TimeSpan.FromTicks(RefillTime.Ticks / budget);
        if (refilledAt - now > RefillTime || !IsForAnotherNode(previous))
            return false;
        _refilledAt = refilledAt;
        return true;
    }

    // Programs that copy or unpack fill each inode before they create the next. Job launchers leave them empty.
    private bool IsForAnotherNode(ulong ino)
    {
        if (locks.WriteGrantOf(LockRange.InodeGroup(ino)) == 0)
            return true;
        if (items.Find(Keys.Inode(ino), out var value) != ItemLookup.Found
            || !InodeAccess.TryParse(value, out var item) || item.Nlink == 0U)
        {
            return false;
        }

        return (item.Mode & FileMode.TypeMask) switch
        {
            FileMode.Regular => item.OnlineBlocks == 0UL && item.OfflineBlocks == 0UL,
            FileMode.Directory => item.NextReaddirPos == FirstPos,
            _ => false,
        };
    }
}
