using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>The filesystem API that front ends call, with one method per operation.</summary>
/// <remarks>
/// <para>Inodes are identified by number, and names are byte strings. The caller checks permissions. Thread-safe.
/// Besides the errors that it lists, every call may return Isolated or Cancelled. A canceled call has changed nothing
/// unless its documentation says otherwise.</para>
/// <para>A change is visible to every later call on any node, and durable after the next <see cref="SyncAsync"/>.
/// Changes become durable in atomic transactions.</para>
/// </remarks>
public sealed partial class FileSystem : IDisposable
{
    private readonly Mount _mount;
    private readonly OperationRunner _runner;
    private readonly FileReader _reader;
    private readonly RecentInodes _inodes;
    private readonly RecentLookups _lookups;
    private readonly TimeProvider _time;

    /// <summary>Creates the filesystem API of a mount.</summary>
    internal FileSystem(Mount mount, IBlockDevice dataDevice, IShareModes? shares, TimeProvider time)
    {
        _mount = mount;
        _runner = mount.Runner;
        _inodes = new RecentInodes(_runner);
        _lookups = new RecentLookups(_runner);
        _reader = new FileReader(mount, _inodes, dataDevice, shares);
        Shares = shares;
        _time = time;
        Settings = new SettingStore(this, _runner);
    }

    /// <summary>The volume's settings.</summary>
    public SettingStore Settings { get; }

    /// <summary>Format version of the volume, 1 or 2.</summary>
    public ulong FormatVersion => _runner.Volume.FormatVersion;

    /// <summary>The volume ID.</summary>
    public ulong Fsid => _runner.Volume.Fsid;

    /// <summary>The current time in the on-disk format.</summary>
    public Timespec Now
    {
        get
        {
            long ticks = _time.GetUtcNow().UtcTicks - DateTimeOffset.UnixEpoch.Ticks;
            long seconds = Math.DivRem(ticks, TimeSpan.TicksPerSecond, out long rest);
            return new Timespec { Sec = seconds, Nsec = (uint)(rest * 100) };
        }
    }

    /// <summary>Reads an inode.</summary>
    /// <returns>None, NotFound, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, InodeItem Item)> GetAttributesAsync(ulong ino, CancellationToken cancellationToken)
        => TryGetAttributes(ino, out var item)
            ? new((FsError.None, item))
            : GetAttributesSlowAsync(ino, cancellationToken);

    /// <summary>Reads an existing inode, but only if no wait is needed.</summary>
    public bool TryGetAttributes(ulong ino, out InodeItem item)
    {
        bool isRead = _inodes.TryGet(ino, out var inode, out _);
        item = inode.Item;
        return isRead;
    }

    /// <summary>Looks up a name.</summary>
    /// <returns>None, NotFound, NotDirectory, NameTooLong, Invalid, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, ulong Ino, InodeItem Item)> LookupAsync(
        ulong directory, ReadOnlyMemory<byte> name, CancellationToken cancellationToken)
    {
        var found = await FindNameAsync(directory, name, isOpening: false, cancellationToken);
        return (found.Error, found.Ino, found.Item);
    }

    /// <summary>Lists directory entries, starting at a position. The caller handles "." and "..".</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="fromPos">First position.</param>
    /// <param name="entries">Receives entries; cleared first.</param>
    /// <param name="limit">Maximum number of entries.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="budget">Buffer space available for the entries; null for no limit.</param>
    /// <returns>None, NotFound, NotDirectory, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, bool IsEnd)> ListAsync(
        ulong directory,
        ulong fromPos,
        List<ListedEntry> entries,
        int limit,
        CancellationToken cancellationToken,
        ReaddirBudget? budget = null)
    {
        entries.Clear();
        var (error, done) = await _runner.RunAsync(
            new ListOperation(directory, fromPos, entries, limit, budget ?? ReaddirBudget.Unlimited),
            cancellationToken);
        return (error, done.IsEnd);
    }

    /// <summary>Lists as many directory entries as fit in a buffer.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="fromPos">First position. The caller handles "." and "..".</param>
    /// <param name="entries">Receives entries; cleared first.</param>
    /// <param name="budget">Buffer space available for the entries.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, NotFound, NotDirectory, Corrupt, Io. Also the position of the next entry, or 0 if there is
    /// none.</returns>
    public async ValueTask<(FsError Error, ulong NextPos)> ListNamesAsync(
        ulong directory,
        ulong fromPos,
        List<ListedEntry> entries,
        ReaddirBudget budget,
        CancellationToken cancellationToken)
    {
        entries.Clear();
        var (error, done) = await _runner.RunAsync(
            new ListOperation(directory, fromPos, entries, int.MaxValue, budget), cancellationToken);
        return (error, done.NextPos);
    }

    /// <summary>Reads a symlink's target.</summary>
    /// <returns>None, NotFound, Invalid, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, byte[] Target)> ReadSymlinkAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(new ReadSymlinkOperation(ino), cancellationToken);
        return (error, error == FsError.None ? done.Target : []);
    }

    /// <summary>Creates a file, directory, symlink, fifo, socket or device; an empty name makes an unnamed
    /// file.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="name">Name.</param>
    /// <param name="mode">Type and permissions, before the umask.</param>
    /// <param name="rdev">Device number of a device.</param>
    /// <param name="target">Target of a symlink.</param>
    /// <param name="creator">The caller's credentials.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None; Exists, NotFound, NotDirectory, NameTooLong, Invalid, TooManyLinks, QuotaExceeded,
    /// NoSpace…</returns>
    public async ValueTask<(FsError Error, ulong Ino, InodeItem Item)> CreateAsync(
        ulong directory,
        ReadOnlyMemory<byte> name,
        uint mode,
        uint rdev,
        ReadOnlyMemory<byte> target,
        Creator creator,
        CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new CreateOperation(directory, name, mode, rdev, target, creator, NumbersFor(mode)), cancellationToken);
        return (error, done.Ino, done.Item);
    }

    /// <summary>Creates a hard link.</summary>
    /// <param name="ino">The inode.</param>
    /// <param name="directory">Directory of the name.</param>
    /// <param name="name">Name.</param>
    /// <param name="isUnnamed">True if the caller holds an unnamed file open that may get its first link.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="pos">Readdir position that the entry must get, or the call fails with Stale; 0 for any.</param>
    public async ValueTask<(FsError Error, InodeItem Item)> LinkAsync(
        ulong ino,
        ulong directory,
        ReadOnlyMemory<byte> name,
        bool isUnnamed,
        CancellationToken cancellationToken,
        ulong pos = 0)
    {
        var (error, done) = await _runner.RunAsync(
            new LinkOperation(ino, directory, name, isUnnamed, Now, pos), cancellationToken);
        return (error, done.Item);
    }

    /// <summary>Removes the directory entry of a file (unlink) or of an empty directory (rmdir).</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="name">Name.</param>
    /// <param name="isRmdir">True for rmdir, false for unlink.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="ino">Inode that the name must refer to, or the call fails with Stale; 0 for any.</param>
    /// <param name="keepsFile">Whether to fail with Stale instead of removing the last link.</param>
    public async ValueTask<FsError> UnlinkAsync(
        ulong directory, ReadOnlyMemory<byte> name, bool isRmdir, CancellationToken cancellationToken,
        ulong ino = 0, bool keepsFile = false)
    {
        var (error, done) = await _runner.RunAsync(
            new UnlinkOperation(directory, name, isRmdir, Now, ino, keepsFile), cancellationToken);
        if (error == FsError.None && done.LinksLeft == 0)
            _mount.Deletion.Start(done.Ino);
        return error;
    }

    /// <summary>Sets attributes other than the size.</summary>
    public async ValueTask<(FsError Error, InodeItem Item)> SetAttributesAsync(
        ulong ino, AttributeChanges changes, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new SetAttributesOperation(ino, changes, Now), cancellationToken);
        return (error, done.Item);
    }

    /// <summary>Atomically replaces the owner, group, mode and related xattrs.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="before">The inode as the caller last read it. Fails with Stale if its owner, group or mode
    /// changed.</param>
    /// <param name="rights">The new permissions.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    public async ValueTask<FsError> SetRightsAsync(
        ulong ino, InodeItem before, InodeRights rights, CancellationToken cancellationToken)
    {
        var (error, _) = await _runner.RunAsync(
            new SetRightsOperation(ino, before, rights, Now), cancellationToken);
        return error;
    }

    /// <summary>Sets a file's size.</summary>
    public ValueTask<(FsError Error, InodeItem Item)> TruncateAsync(
        ulong ino, ulong size, CancellationToken cancellationToken) =>
        TruncateOperation.RunAsync(_runner, _mount.Data, ino, size, Now, cancellationToken);

    /// <summary>Atomically sets a file's size, timestamps and xattrs.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="size">New size in bytes.</param>
    /// <param name="changes">Only the timestamps, xattrs and expected version are used.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    public ValueTask<(FsError Error, InodeItem Item)> TruncateAsync(
        ulong ino, ulong size, AttributeChanges changes, CancellationToken cancellationToken) =>
        TruncateOperation.RunAsync(_runner, _mount.Data, ino, size, Now, cancellationToken, changes);

    /// <summary>Writes to a file. The data is buffered and becomes durable with the next commit.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte; ignored for an append.</param>
    /// <param name="bytes">The bytes; not used after the call.</param>
    /// <param name="isAppend">True to write at EOF.</param>
    /// <param name="clearsSetId">True to clear the setuid and setgid bits.</param>
    /// <param name="cancellationToken">Cancels a wait; what was written stays.</param>
    /// <returns>None and the bytes written, possibly fewer than requested; otherwise the error, and nothing was
    /// written.</returns>
    public ValueTask<(FsError Error, int Written)> WriteAsync(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        bool isAppend,
        bool clearsSetId,
        CancellationToken cancellationToken) =>
        WriteAsync(ino, offset, bytes, isAppend, clearsSetId, WriteFlags.None, cancellationToken);

    /// <summary>Writes to a file like the other overload, with options.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte; ignored for an append.</param>
    /// <param name="bytes">The bytes; not used after the call.</param>
    /// <param name="isAppend">True to write at EOF.</param>
    /// <param name="clearsSetId">True to clear the setuid and setgid bits.</param>
    /// <param name="flags">With <see cref="WriteFlags.NeverWaits"/>, fails immediately with Offline if the file has
    /// offline blocks.</param>
    /// <param name="cancellationToken">Cancels a wait; what was written stays.</param>
    /// <returns>None and the bytes written, possibly fewer than requested; otherwise the error, and nothing was
    /// written.</returns>
    public ValueTask<(FsError Error, int Written)> WriteAsync(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        bool isAppend,
        bool clearsSetId,
        WriteFlags flags,
        CancellationToken cancellationToken) =>
        WritePiecesAsync(ino, offset, bytes, isAppend, clearsSetId, null, flags, cancellationToken);

    /// <summary>Maximum bytes that <see cref="WritePieceAsync"/> writes atomically.</summary>
    public int MaxPieceBytes => Math.Min(WriteOperation.MaxBytes, _mount.Data.Buffers.MaxWriteBytes);

    /// <summary>Writes as much of the data as fits in one atomic operation.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte; ignored for an append.</param>
    /// <param name="bytes">The bytes, at least one; not used after the call.</param>
    /// <param name="isAppend">True to write at EOF.</param>
    /// <param name="clearsSetId">True to clear the setuid and setgid bits.</param>
    /// <param name="flags">Options of the write.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="expectedVersion">If not null, the write fails with Stale at another data_version.</param>
    /// <returns>None, the bytes written, and the inode, whose change counter has grown by one.</returns>
    public async ValueTask<(FsError Error, int Written, InodeItem Item)> WritePieceAsync(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        bool isAppend,
        bool clearsSetId,
        WriteFlags flags,
        CancellationToken cancellationToken,
        ulong? expectedVersion = null)
    {
        int length = Math.Min(bytes.Length, MaxPieceBytes);
        var (error, done) = await _runner.RunAsync(
            new WriteOperation(
                ino, offset, bytes[..length], isAppend, clearsSetId, Now, _mount.Data, null, flags, expectedVersion),
            cancellationToken);
        return (error, error == FsError.None ? length : 0, done.Item);
    }

    /// <summary>Writes back dirty data from the OS page cache. Succeeds only if all of it was written.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">The bytes; not used after the call.</param>
    /// <param name="flags">With <see cref="WriteFlags.NeverWaits"/>, fails immediately with Offline if the file has
    /// offline blocks.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None; NotFound, NotPermitted under retention, Offline, NoSpace, QuotaExceeded, Corrupt, Io.</returns>
    public async ValueTask<FsError> WriteBackAsync(
        ulong ino, ulong offset, ReadOnlyMemory<byte> bytes, WriteFlags flags, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (error, written) = await WritePiecesAsync(
                ino, offset, bytes, false, false, null, flags | WriteFlags.IsWriteBack, cancellationToken);
            if (error != FsError.None || written == bytes.Length)
                return error;
            offset += (ulong)written;
            bytes = bytes[written..];
        }
    }

    /// <summary>Reads the size of a file for <see cref="WriteBackAsync"/>, also while the mount is suspended.</summary>
    public async ValueTask<(FsError Error, ulong SizeBytes)> GetSizeForWriteBackAsync(ulong ino)
    {
        var (error, done) = await _runner.RunAsync(
            new GetInodeOperation(ino) { IsWriteBack = true }, CancellationToken.None);
        return (error, done.Item.Size);
    }

    /// <summary>Updates the atime of a directory or symlink that an application has read, if that is due.</summary>
    public async ValueTask UpdateAtimeAsync(ulong ino, CancellationToken cancellationToken) =>
        _ = await _runner.RunAsync(new UpdateAtimeOperation(ino, Now), cancellationToken);

    /// <summary>Whether a read now would update a regular file's atime under the relatime rule.</summary>
    public bool WouldMoveAccessTime(in InodeItem item) => InodeAccess.IsRegular(item) && item.OnlineBlocks != 0UL
        && _mount.Options.AccessTimes != AccessTimeRule.Never && AccessTimes.IsDue(item, Now);

    /// <summary>Finds the next data or hole at or after an offset (SEEK_DATA, SEEK_HOLE).</summary>
    /// <returns>None; PastEnd when there is none; NotFound, Invalid, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, ulong Offset)> SeekAsync(
        ulong ino, ulong offset, bool isHole, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(new SeekOperation(ino, offset, isHole), cancellationToken);
        return (error, done.Found);
    }

    /// <summary>Reads an xattr.</summary>
    /// <returns>None, NotFound, NoXattr, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, byte[] Value)> GetXattrAsync(
        ulong ino, ReadOnlyMemory<byte> name, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(new GetXattrOperation(ino, name), cancellationToken);
        return (error, error == FsError.None ? done.Value : []);
    }

    /// <summary>As <see cref="GetXattrAsync"/>, and also returns <see cref="GetXattrOperation.Id"/>.</summary>
    public async ValueTask<(FsError Error, byte[] Value, ulong Id)> GetXattrWithIdAsync(
        ulong ino, ReadOnlyMemory<byte> name, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(new GetXattrOperation(ino, name), cancellationToken);
        return (error, error == FsError.None ? done.Value : [], done.Id);
    }

    /// <summary>Lists xattrs, hidden ones too, but no volume settings.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="wantsValue">Selects by name the xattrs whose values are read atomically with the list; null for
    /// none.</param>
    public async ValueTask<(FsError Error, List<ListedXattr> Names)> ListXattrsAsync(
        ulong ino, CancellationToken cancellationToken, Func<byte[], bool>? wantsValue = null)
    {
        var names = new List<ListedXattr>();
        var (error, _) = await _runner.RunAsync(new ListXattrsOperation(ino, names, wantsValue), cancellationToken);
        return (error, names);
    }

    /// <summary>Sets an xattr, or removes it when the value is null.</summary>
    public async ValueTask<FsError> SetXattrAsync(
        ulong ino, ReadOnlyMemory<byte> name, byte[]? value, XattrMode mode, CancellationToken cancellationToken)
    {
        var (error, _) = await _runner.RunAsync(
            new SetXattrOperation(ino, name, value, mode, Now), cancellationToken);
        return error;
    }

    /// <summary>Sets an xattr if it has an expected value, and returns Stale otherwise.</summary>
    public async ValueTask<FsError> CompareAndSetXattrAsync(
        ulong ino, byte[] name, byte[] expected, byte[] value, XattrMode mode, CancellationToken cancellationToken)
    {
        var (error, _) = await _runner.RunAsync(
            new SetXattrOperation(ino, name, value, mode, Now, expected), cancellationToken);
        return error;
    }

    /// <summary>Takes a reference on an inode, which prevents its deletion until <see cref="Close"/>.</summary>
    public void Open(ulong ino) => _mount.OpenInodes.Open(ino);

    /// <summary>Drops references on an inode. An unlinked inode is deleted after the last one.</summary>
    public void Close(ulong ino, bool hasNoLinks, int uses = 1)
    {
        // Atomic, so that an operation without space sees the deletion as either postponed or started.
        lock (_runner.Gate)
        {
            if (_mount.OpenInodes.Close(ino, uses, out bool isUnlinked) && (hasNoLinks || isUnlinked))
                _mount.Deletion.Start(ino);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _reader.Dispose();

    private async ValueTask<(FsError Error, InodeItem Item)> GetAttributesSlowAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(new GetInodeOperation(ino), cancellationToken);
        return (error, done.Item);
    }

    // Writes in chunks that each fit in one operation. Stages the data if a version is given.
    private async ValueTask<(FsError Error, int Written)> WritePiecesAsync(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        bool isAppend,
        bool clearsSetId,
        ulong? stagedVersion,
        WriteFlags flags,
        CancellationToken cancellationToken)
    {
        int maxBytes = MaxPieceBytes;
        int written = 0;
        var now = Now;
        while (written < bytes.Length)
        {
            var piece = bytes.Slice(written, Math.Min(maxBytes, bytes.Length - written));
            ulong at = offset + (ulong)written;
            var (error, _) = await _runner.RunAsync(
                new WriteOperation(
                    ino, at, piece, isAppend, clearsSetId, now, _mount.Data, stagedVersion, flags),
                cancellationToken);
            if (error != FsError.None)
                return written > 0 ? (FsError.None, written) : (error, 0);
            written += piece.Length;
        }

        return (FsError.None, written);
    }
}
