using System.Threading;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>Copies of recently read inodes, which any number of threads can read without the mount-wide lock.</summary>
/// <remarks>A copy is used only if an operation would return the same: the inode has the same stamp, no other mount
/// wants its cluster lock, and the mount is neither suspended nor isolated. Each slot is a seqlock whose writer holds
/// the mount-wide lock, so readers write no shared memory. Thread-safe.</remarks>
/// <param name="runner">Runs operations.</param>
internal sealed class RecentInodes(OperationRunner runner)
{
    private readonly InodeStamps _stamps = runner.Items.InodeStamps;
    private readonly Slot[] _slots = new Slot[InodeStamps.Count];

    /// <summary>Reads an existing inode, but only if no wait is needed.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="inode">The inode, with any pending atime. The caller is not a user of its lock.</param>
    /// <param name="lockGeneration">The refresh generation of that lock.</param>
    public bool TryGet(ulong ino, out InodeHandle inode, out ulong lockGeneration)
    {
        ref var slot = ref _slots[InodeStamps.IndexOf(ino)];
        long sequence = Volatile.Read(ref slot.Sequence);
        long stamp = slot.Stamp;
        inode = slot.Inode;
        lockGeneration = slot.LockGeneration;
        bool isHeld = inode.Ino == ino && inode.Lock is { Mode: LockMode.Read or LockMode.Write, IsContended: false };

        // The stamp is read last: it shows a lock that was released and granted again.
        Volatile.ReadBarrier();
        if (isHeld && sequence % 2 == 0 && slot.Sequence == sequence && _stamps.Of(ino) == stamp
            && !runner.Transaction.IsIsolated && runner.Lease is not { IsExpired: true })
        {
            return true;
        }

        var copy = new CopyOperation(this, ino);
        bool isRead = runner.TryRead(ref copy) && copy.Error == FsError.None;
        inode = copy.Inode;
        lockGeneration = copy.LockGeneration;
        return isRead;
    }

    private void Store(in InodeHandle inode)
    {
        ref var slot = ref _slots[InodeStamps.IndexOf(inode.Ino)];
        Volatile.Write(ref slot.Sequence, slot.Sequence + 1);
        Volatile.WriteBarrier();
        slot.Stamp = _stamps.Of(inode.Ino);
        slot.LockGeneration = inode.Lock.RefreshGeneration;
        slot.Inode = inode;
        Volatile.Write(ref slot.Sequence, slot.Sequence + 1);
    }

    private struct Slot
    {
        // Odd while the slot is being written.
        public long Sequence;
        public long Stamp;
        public ulong LockGeneration;
        public InodeHandle Inode;
    }

    private struct CopyOperation(RecentInodes owner, ulong ino) : IOperation
    {
        public InodeHandle Inode;
        public ulong LockGeneration;

        public FsError Error { get; private set; }

        public bool Attempt(OperationContext context)
        {
            if (!InodeAccess.Load(context, ino, LockMode.Read, out Inode, out var error))
                return false;
            Error = error;
            LockGeneration = Inode.Lock.RefreshGeneration;
            if (error == FsError.None)
                owner.Store(Inode);
            return true;
        }
    }
}
