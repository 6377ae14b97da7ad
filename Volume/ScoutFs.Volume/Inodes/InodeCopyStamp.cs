using System.Threading;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Tells, without the mount-wide lock, whether a copy of an inode or of its directory entries is current.
/// </summary>
/// <param name="Ino">Inode number.</param>
/// <param name="Lock">The cluster lock under which the copy was made.</param>
/// <param name="Stamp">The inode's change stamp at that time.</param>
internal readonly record struct InodeCopyStamp(ulong Ino, ClusterLock? Lock, long Stamp)
{
    /// <summary>Describes an inode that the running attempt has loaded.</summary>
    public static InodeCopyStamp Of(OperationRunner runner, in InodeHandle inode) =>
        new(inode.Ino, inode.Lock, runner.Items.InodeStamps.Of(inode.Ino));

    /// <summary>Whether the inode is unchanged, and no other mount wants its cluster lock.</summary>
    public bool IsCurrent(OperationRunner runner)
    {
        bool isHeld = Lock is { Mode: LockMode.Read or LockMode.Write, IsContended: false };

        // The stamp is read last: it shows a lock that was released and granted again.
        Volatile.ReadBarrier();
        return isHeld && runner.Items.InodeStamps.Of(Ino) == Stamp;
    }
}
