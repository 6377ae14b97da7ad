using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <summary>The result of a lookup.</summary>
/// <param name="Error">None, or an error of <see cref="FileSystem.LookupAsync"/>; then no reference is held.</param>
/// <param name="Ino">Inode.</param>
/// <param name="Item">The inode. With NotFound, the directory's inode, if the directory exists.</param>
/// <param name="NextPos">The readdir position that the directory's next new entry will get.</param>
public readonly record struct NameFound(FsError Error, ulong Ino, InodeItem Item, ulong NextPos);

/// <summary>The result of a create.</summary>
/// <param name="Error">None, an error of <see cref="FileSystem.CreateAsync"/>, or a failed precondition.</param>
/// <param name="Ino">Inode.</param>
/// <param name="Item">The inode.</param>
/// <param name="DirectoryVersion">The directory's change counter after the create.</param>
public readonly record struct CreatedInode(FsError Error, ulong Ino, InodeItem Item, ulong DirectoryVersion);

/// <content>Calls that take a reference on an inode atomically with finding or creating it. A caller that identifies
/// inodes by number, as kernels do, must not see one deleted in between. <see cref="Close"/> drops each
/// reference.</content>
public sealed partial class FileSystem
{
    /// <summary>Whether the mount is isolated from the volume, so that every operation fails.</summary>
    public bool IsIsolated => _mount.Transaction.IsIsolated;

    /// <summary>Whether the mount's lease has expired, so that operations wait.</summary>
    public bool IsSuspended => _mount.Lease.IsExpired;

    /// <summary>Share modes between mounts; null in standalone mode.</summary>
    public IShareModes? Shares { get; }

    /// <summary>Notices between mounts; null in standalone mode.</summary>
    public ChangeNotices? Notices { get; internal init; }

    /// <summary>File locks between mounts; null in standalone mode.</summary>
    public IFileLocks? FileLocks { get; internal init; }

    /// <summary>Unchanged as long as every path of directories resolves as before, no xattr was set on a
    /// directory, and none was removed from the root.</summary>
    public long PathStamp => _runner.Items.PathStamp;

    /// <inheritdoc cref="Transactions.OperationRunner.ChangeStamp"/>
    public long ChangeStamp => _runner.ChangeStamp;

    /// <summary>Isolates the mount immediately, after an internal error.</summary>
    /// <param name="reason">The error message for the user, as a full sentence.</param>
    public void Isolate(string reason) => _mount.Isolate(reason);

    /// <summary>Calls <see cref="ChangeNotices.ReportAsync"/>; does nothing in standalone mode.</summary>
    public ValueTask ReportAsync(NoticeKind kind, ulong ino, ulong sizeBytes = 0) =>
        Notices?.ReportAsync(new ChangeNotice(kind, ino, sizeBytes)) ?? default;

    /// <summary>Looks up a name, and also returns the directory's next readdir position.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="name">Name.</param>
    /// <param name="isOpening">True to take a reference on the inode.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    public async ValueTask<NameFound> FindNameAsync(
        ulong directory, ReadOnlyMemory<byte> name, bool isOpening, CancellationToken cancellationToken)
    {
        var error = FsError.None;
        var lookup = new LookupOperation(directory, name, isOpening ? _mount.OpenInodes : null) { Recent = _lookups };
        if (!lookup.TryRepeat())
            (error, lookup) = await _runner.RunAsync(lookup, cancellationToken);
        return new NameFound(error, lookup.Ino, lookup.Item, lookup.NextPos);
    }

    /// <summary>Like <see cref="FindNameAsync"/>, but only if no wait is needed.</summary>
    /// <returns>False if nothing was done.</returns>
    public bool TryFindName(ulong directory, ReadOnlyMemory<byte> name, bool isOpening, out LookupOperation found)
    {
        found = new LookupOperation(directory, name, isOpening ? _mount.OpenInodes : null) { Recent = _lookups };
        return found.TryRepeat() || _runner.TryRead(ref found);
    }

    /// <summary>Reads a directory entry without taking the cluster lock of its inode.</summary>
    /// <returns>None, NotFound, NotDirectory, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, FindEntryOperation Found)> FindEntryAsync(
        ulong directory, ReadOnlyMemory<byte> name, CancellationToken cancellationToken) =>
        _runner.RunAsync(new FindEntryOperation(directory, name), cancellationToken);

    /// <summary>Finds the entry at a position of a directory.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="pos">Position.</param>
    /// <param name="name">Receives the name; must hold at least 255 bytes.</param>
    /// <param name="isOpening">True to take a reference on the inode.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, NotFound, NotDirectory, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, LookupAtOperation Found)> FindAtAsync(
        ulong directory, ulong pos, Memory<byte> name, bool isOpening, CancellationToken cancellationToken) =>
        _runner.RunAsync(
            new LookupAtOperation(directory, pos, name, isOpening ? _mount.OpenInodes : null), cancellationToken);

    /// <summary>Repeats an earlier lookup without searching.</summary>
    /// <param name="stamp"><see cref="ChangeStamp"/> from before that lookup.</param>
    /// <param name="ino">Inode that it found.</param>
    /// <param name="isOpening">True to take a reference on the inode.</param>
    /// <returns>False: its result may be stale, and nothing was done.</returns>
    public bool TryRepeatLookup(long stamp, ulong ino, bool isOpening)
    {
        if (!isOpening)
            return stamp == ChangeStamp && _runner.IsServing;
        lock (_runner.Gate)
        {
            if (stamp != ChangeStamp || !_runner.IsServing)
                return false;
            _mount.OpenInodes.Open(ino);
            return true;
        }
    }

    /// <summary>Like <see cref="CreateAsync"/>, and takes a reference on the new inode.</summary>
    /// <remarks>An unnamed file is deleted when its last reference is dropped, unless it was linked.</remarks>
    /// <param name="directory">Directory.</param>
    /// <param name="name">Name; empty for an unnamed file.</param>
    /// <param name="mode">Type and permissions, before the umask.</param>
    /// <param name="rdev">Device number of a device.</param>
    /// <param name="target">Target of a symlink.</param>
    /// <param name="creator">The caller's credentials.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="terms">Additional inputs and preconditions, or null.</param>
    public async ValueTask<CreatedInode> CreateInUseAsync(
        ulong directory,
        ReadOnlyMemory<byte> name,
        uint mode,
        uint rdev,
        ReadOnlyMemory<byte> target,
        Creator creator,
        CancellationToken cancellationToken,
        CreationOptions? terms = null)
    {
        ulong grantCount = Notices?.GrantCount ?? 0;
        var (error, done) = await _runner.RunAsync(
            new CreateOperation(
                directory, name, mode, rdev, target, creator, NumbersFor(mode), _mount.OpenInodes, terms),
            cancellationToken);
        if (error == FsError.None && InodeAccess.IsRegular(done.Item))
            Notices?.OnCreated(done.Ino, grantCount);
        return new CreatedInode(error, done.Ino, done.Item, done.ParentVersion);
    }

    /// <summary>Lists directory entries with their inodes (readdirplus) and takes a reference on each inode.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="fromPos">First position. The caller handles "." and "..".</param>
    /// <param name="entries">Cleared, then filled. Empty at the end of the directory, or if no entry fits.</param>
    /// <param name="budget">Buffer space available for the entries.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, even if an error followed some entries; NotFound, NotDirectory, Corrupt, Io. Also the position of
    /// the next entry, or 0 if there is none.</returns>
    public async ValueTask<(FsError Error, ulong NextPos)> ListInUseAsync(
        ulong directory,
        ulong fromPos,
        List<EntryInUse> entries,
        ReaddirBudget budget,
        CancellationToken cancellationToken)
    {
        entries.Clear();
        var (error, done) = await _runner.RunAsync(
            new ListInUseOperation(directory, fromPos, entries, budget, _mount.OpenInodes),
            cancellationToken);
        return (entries.Count > 0 ? FsError.None : error, done.NextPos);
    }

    /// <summary>Lists the inodes in use, ascending.</summary>
    public ulong[] ListOpen() => _mount.OpenInodes.List();

    /// <summary>Whether the front end uses an inode. The references of archive agents do not count.</summary>
    public bool IsInUse(ulong ino) => _mount.OpenInodes.IsOpenInFrontEnd(ino);

    /// <summary>Registers the OS caches to invalidate when locks are released. Call before the first
    /// operation.</summary>
    public void SetCaches(IInodeCaches caches) => _mount.InodeCaches = caches;

    /// <summary>Takes a page cache lease, which blocks other nodes from changing a file (Read) or from accessing it at
    /// all (Write) until the holder has given up the pages that it is about to read.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="mode">Read, or Write if the pages may be modified without notice (a shared writable
    /// mapping).</param>
    /// <param name="borrower">The lease holder; the same for all leases of the mount.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None and the lease; Isolated or Cancelled. With a lease, the caller must read without waiting for
    /// staging and then call <see cref="EndFetch"/>.</returns>
    public ValueTask<(FsError Error, PageCacheLease? Lease)> BorrowAsync(
        ulong ino, LockMode mode, IPageCacheLeaseHolder borrower, CancellationToken cancellationToken) =>
        _mount.Locks.LeaseAsync(LockRange.InodeGroup(ino), mode, borrower, cancellationToken, ino);

    /// <summary>Identifies the grant of an inode's write lock; 0: this mount does not hold it.</summary>
    /// <remarks>While the result stays the same, no other mount has read or changed the inode.</remarks>
    public ulong WriteGrantOf(ulong ino)
    {
        lock (_runner.Gate)
            return _mount.Locks.WriteGrantOf(LockRange.InodeGroup(ino));
    }

    /// <summary>Signals that the lease holder has finished or abandoned its read.</summary>
    public void EndFetch(PageCacheLease lease) => _mount.Locks.EndFetch(lease);

    private InodeNumbers NumbersFor(uint mode) =>
        (mode & FileMode.TypeMask) == FileMode.Directory ? _mount.DirectoryNumbers : _mount.FileNumbers;
}
