using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <summary>What a name leads to.</summary>
/// <param name="Error">None; else as <see cref="FileSystem.LookupAsync"/>, and nothing is in use.</param>
/// <param name="Ino">Inode.</param>
/// <param name="Item">The inode; with NotFound the directory, unless that is gone itself.</param>
/// <param name="NextPos">Position that the directory gives to the next name.</param>
public readonly record struct NameFound(FsError Error, ulong Ino, InodeItem Item, ulong NextPos);

/// <summary>What was created.</summary>
/// <param name="Error">None; else as <see cref="FileSystem.CreateAsync"/>, or the terms were not met.</param>
/// <param name="Ino">Inode.</param>
/// <param name="Item">The inode.</param>
/// <param name="DirectoryVersion">The directory's count of changes, this one included.</param>
public readonly record struct InodeMade(FsError Error, ulong Ino, InodeItem Item, ulong DirectoryVersion);

/// <content>Calls that take an inode into use in the same step in which they find or make it (engine §6.3): whoever
/// names inodes by number, as kernels do, must not see them deleted in between. Each use ends with
/// <see cref="Close"/>.</content>
public sealed partial class FileSystem
{
    /// <summary>Whether the mount was cut off from the volume: nothing works any more.</summary>
    public bool IsIsolated => _mount.Transaction.IsIsolated;

    /// <summary>Share modes between mounts; null: the node has the volume alone.</summary>
    public IShareModes? Shares { get; internal init; }

    /// <summary>Notices between mounts; null in standalone mode.</summary>
    public IChangeNotices? Notices { get; internal init; }

    /// <summary>Number of cluster locks that were granted to this mount so far.</summary>
    public ulong GrantCount
    {
        get
        {
            lock (_runner.Gate)
                return _mount.Locks.GrantStamp;
        }
    }

    /// <summary>Stays the same as long as every path of directories leads where it did, and no directory has got
    /// xattrs.</summary>
    public long PathStamp => _runner.Items.PathStamp;

    /// <summary>Stays the same as long as every lookup would give the same result as before.</summary>
    public long ChangeStamp => _runner.Items.ChangeStamp + _runner.AccessTimes.ChangeStamp;

    /// <summary>Cuts the mount off at once, because something in it is broken (engine §11.6, §11.7).</summary>
    /// <param name="reason">A full sentence, for the user.</param>
    public void Isolate(string reason) => _mount.Isolate(reason);

    /// <summary>Looks a name up, and says where the directory goes on.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="name">Name.</param>
    /// <param name="isOpening">Takes the inode into use.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    public async ValueTask<NameFound> FindNameAsync(
        ulong directory, ReadOnlyMemory<byte> name, bool isOpening, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new LookupOperation(directory, name, isOpening ? _mount.OpenInodes : null), cancellationToken);
        return new NameFound(error, done.Ino, done.Item, done.NextPos);
    }

    /// <summary>As <see cref="FindNameAsync"/>, if that needs no wait.</summary>
    /// <returns>False: nothing was done.</returns>
    public bool TryFindName(ulong directory, ReadOnlyMemory<byte> name, bool isOpening, out LookupOperation found)
    {
        found = new LookupOperation(directory, name, isOpening ? _mount.OpenInodes : null);
        return _runner.TryRead(ref found);
    }

    /// <summary>Finds the entry at a position of a directory.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="pos">Position.</param>
    /// <param name="name">Receives its name; 255 bytes at least.</param>
    /// <param name="isOpening">Takes the inode into use.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>None, NotFound, NotDirectory, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, LookupAtOperation Found)> FindAtAsync(
        ulong directory, ulong pos, Memory<byte> name, bool isOpening, CancellationToken cancellationToken) =>
        _runner.RunAsync(
            new LookupAtOperation(directory, pos, name, isOpening ? _mount.OpenInodes : null), cancellationToken);

    /// <summary>Repeats an earlier lookup without searching.</summary>
    /// <param name="stamp"><see cref="ChangeStamp"/> from before that lookup.</param>
    /// <param name="ino">Inode that it found.</param>
    /// <param name="isOpening">Takes the inode into use.</param>
    /// <returns>False: its result may be stale, and nothing was done.</returns>
    public bool TryRepeatLookup(long stamp, ulong ino, bool isOpening)
    {
        if (!isOpening)
            return stamp == ChangeStamp && !IsIsolated;
        lock (_runner.Gate)
        {
            if (stamp != ChangeStamp || IsIsolated)
                return false;
            _mount.OpenInodes.Open(ino);
            return true;
        }
    }

    /// <summary>Creates as <see cref="CreateAsync"/> does, and takes the inode into use.</summary>
    /// <remarks>An unnamed file is deleted after its last use, unless it got a name.</remarks>
    /// <param name="directory">Directory.</param>
    /// <param name="name">Name; empty for an unnamed file.</param>
    /// <param name="mode">Type and permissions, before the umask.</param>
    /// <param name="rdev">Device number of a device.</param>
    /// <param name="target">Target of a symlink.</param>
    /// <param name="creator">Who creates.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <param name="terms">What else belongs to it, or it depends on; null: nothing.</param>
    public async ValueTask<InodeMade> CreateInUseAsync(
        ulong directory,
        ReadOnlyMemory<byte> name,
        uint mode,
        uint rdev,
        ReadOnlyMemory<byte> target,
        Creator creator,
        CancellationToken cancellationToken,
        CreationOptions? terms = null)
    {
        var (error, done) = await _runner.RunAsync(
            new CreateOperation(
                directory, name, mode, rdev, target, creator, NumbersFor(mode), _mount.OpenInodes, terms),
            cancellationToken);
        return new InodeMade(error, done.Ino, done.Item, done.ParentVersion);
    }

    /// <summary>Lists entries of a directory with their inodes, from a position on, and takes those into use.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="fromPos">First position; "." and ".." are the caller's.</param>
    /// <param name="entries">Receives entries; emptied first. None: there are no more, or not even one fits.</param>
    /// <param name="room">Room for them.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>None, also when an error came after some entries; NotFound, NotDirectory, Corrupt, Io. With it the
    /// position of the entry that follows, 0 where none does.</returns>
    public async ValueTask<(FsError Error, ulong NextPos)> ListInUseAsync(
        ulong directory,
        ulong fromPos,
        List<EntryInUse> entries,
        ReaddirBudget room,
        CancellationToken cancellationToken)
    {
        entries.Clear();
        var (error, done) = await _runner.RunAsync(
            new ListInUseOperation(directory, fromPos, entries, room, _mount.OpenInodes),
            cancellationToken);
        return (entries.Count > 0 ? FsError.None : error, done.NextPos);
    }

    /// <summary>Lists the inodes in use, ascending.</summary>
    public ulong[] ListOpen() => _mount.OpenInodes.List();

    /// <summary>Whether an inode is in use.</summary>
    public bool IsInUse(ulong ino) => _mount.OpenInodes.IsOpen(ino);

    /// <summary>Has the system's knowledge of inodes follow the locks from now on; before the first call.</summary>
    public void SetCaches(IInodeCaches caches) => _mount.InodeCaches = caches;

    /// <summary>Keeps other nodes from changing a file, or from using it at all, until a borrower has given back what
    /// it reads now.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="mode">Read; Write where what is read may be changed without a word.</param>
    /// <param name="borrower">The same for all loans of the mount.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>None with the loan: read without waiting for the archive, then <see cref="EndFetch"/>. Isolated or
    /// Cancelled.</returns>
    public ValueTask<(FsError Error, PageCacheLease? Loan)> BorrowAsync(
        ulong ino, LockMode mode, IPageCacheLeaseHolder borrower, CancellationToken cancellationToken) =>
        _mount.Locks.LendAsync(LockRange.InodeGroup(ino), mode, borrower, cancellationToken);

    /// <summary>Identifies the grant of an inode's write lock; 0: this mount does not hold it.</summary>
    /// <remarks>While the result stays the same, no other mount has read or changed the inode.</remarks>
    public ulong WriteGrantOf(ulong ino)
    {
        lock (_runner.Gate)
            return _mount.Locks.TryFind(LockRange.InodeGroup(ino), LockMode.Write, out var held) ? held.WriteSeq : 0;
    }

    /// <summary>The borrower has read what it came for, or goes without.</summary>
    public void EndFetch(PageCacheLease loan) => _mount.Locks.EndFetch(loan);

    private InodeNumbers NumbersFor(uint mode) =>
        (mode & FileMode.TypeMask) == FileMode.Directory ? _mount.DirectoryNumbers : _mount.FileNumbers;
}
