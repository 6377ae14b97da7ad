using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>Copies of recently read inodes, which any number of threads can read without the mount-wide lock.</summary>
/// <remarks>A copy is used only if an operation would return the same. Thread-safe.</remarks>
/// <param name="runner">Runs operations.</param>
internal sealed class RecentInodes(OperationRunner runner)
{
    private readonly SeqLocked<Copy>[] _slots = new SeqLocked<Copy>[InodeStamps.Count];

    /// <summary>Reads an existing inode, but only if no wait is needed.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="inode">The inode, with any pending atime. The caller is not a user of its lock.</param>
    /// <param name="lockGeneration">The refresh generation of that lock.</param>
    public bool TryGet(ulong ino, out InodeHandle inode, out ulong lockGeneration)
    {
        if (_slots[InodeStamps.IndexOf(ino)].TryRead(out var known) && known.Stamp.Ino == ino
            && known.Stamp.IsCurrent(runner) && runner.IsServing)
        {
            inode = known.Inode;
            lockGeneration = known.LockGeneration;
            return true;
        }

        var copy = new CopyOperation(this, ino);
        bool isRead = runner.TryRead(ref copy) && copy.Error == FsError.None;
        inode = copy.Inode;
        lockGeneration = copy.LockGeneration;
        return isRead;
    }

    private void Store(in InodeHandle inode) => _slots[InodeStamps.IndexOf(inode.Ino)].Write(
        new Copy(InodeCopyStamp.Of(runner, inode), inode, inode.Lock.RefreshGeneration));

    private readonly record struct Copy(InodeCopyStamp Stamp, InodeHandle Inode, ulong LockGeneration);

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
