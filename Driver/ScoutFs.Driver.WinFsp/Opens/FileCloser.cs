using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Metadata;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Opens;

/// <summary>WinFsp's cleanup flags: the work to do when the last handle of a file object is closed.</summary>
[Flags]
internal enum CleanupTasks : uint
{
    None = 0,
    Delete = 0x1,
    SetAllocation = 0x2,
    SetArchive = 0x10,
}

/// <summary>Cleans up, deletes and closes open files.</summary>
internal sealed class FileCloser(
    FileSystem fs,
    OpenFiles open,
    WinFspEvents events,
    FileStats stats,
    StreamStore streamStore,
    BasicAttributes basic,
    NameBinder binder,
    ShareClaims sharing,
    MappedWrites mapped,
    Sections sections,
    DirtyPageClaims dirty)
{
    private readonly FileSystem _fs = fs;
    private readonly OpenFiles _open = open;
    private readonly WinFspEvents _events = events;
    private readonly FileStats _stats = stats;
    private readonly StreamStore _streamStore = streamStore;
    private readonly BasicAttributes _basic = basic;
    private readonly NameBinder _binder = binder;
    private readonly ShareClaims _sharing = sharing;
    private readonly MappedWrites _mapped = mapped;
    private readonly Sections _sections = sections;
    private readonly DirtyPageClaims _dirty = dirty;

    /// <summary>Closes an open file and drops its inode reference.</summary>
    public void Close(OpenFile file)
    {
        _sharing.ReleaseClaim(file);
        _mapped.Forget(file);
        if (_open.Remove(file))
            _fs.Close(file.Ino, hasNoLinks: false);
        _sections.Forget(file);
        _dirty.Forget(file);
    }

    /// <summary>Marks an open file for deletion, if it may be deleted. Windows deletes it at a later cleanup.</summary>
    /// <returns>Success; DirectoryNotEmpty; CannotDelete under retention; ObjectNameNotFound if its name is gone and
    /// it has others.</returns>
    public async ValueTask<NtStatus> MarkForDeletionAsync(OpenFile file, CancellationToken cancellationToken)
    {
        // An eviction falls back to a delete, which is only meant for a rename that Windows has refused.
        if (file.IsRefused)
            return NtStatus.AccessDenied;
        file.DeletesOnClose |= file.IsEviction;
        if (file.IsEviction)
            return NtStatus.Success;
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        if (InodeAccess.IsRetained(item) || file.Ino == FormatConstants.RootIno)
            return NtStatus.CannotDelete;
        if (file.Stream is null && item.Nlink != 0U)
        {
            var (found, _) = await _binder.FindEntryAsync(file, cancellationToken);
            if (found != NtStatus.Success)
                return found;
        }

        if (file.Stream is null && InodeAccess.IsDirectory(item) && item.Size != 0UL)
            return NtStatus.DirectoryNotEmpty;
        return await _sharing.Deletions.MarkAsync(file, item, cancellationToken);
    }

    /// <summary>Undoes <see cref="MarkForDeletionAsync"/>.</summary>
    public void CancelDeletion(OpenFile file) => _sharing.Deletions.Unmark(file);

    /// <summary>Whether cleanup has no work to do, which is the common case.</summary>
    public static bool HasNothingToCleanUp(OpenFile file, CleanupTasks tasks)
    {
        const CleanupTasks all = CleanupTasks.Delete | CleanupTasks.SetAllocation | CleanupTasks.SetArchive;
        return (tasks & all) == 0 && !file.MustKeepWriteTime && !file.DeletesOnClose && !file.IsDeletePending
            && !HasChangedStream(file);
    }

    /// <summary>Performs the cleanup after the last handle of a file object is closed.</summary>
    /// <param name="file">The file.</param>
    /// <param name="tasks">What to do.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>The status, for logging only: cleanup cannot report errors to the application.</returns>
    public async ValueTask<NtStatus> CleanUpAsync(
        OpenFile file, CleanupTasks tasks, CancellationToken cancellationToken)
    {
        // The driver takes an evicted file for deleted already.
        bool isDue = file.IsEvicted ? file.DeletesOnClose : (tasks & CleanupTasks.Delete) != 0;
        if (isDue || IsKeptOnlyByEviction(file))
        {
            var status = await DeleteAsync(file, keepsPath: !isDue, cancellationToken);
            if (status != NtStatus.Success)
                _events.DeletionFailed(file.Path, status);
            return status;
        }

        if (file.DeletesOnClose)
        {
            // Other handles are open, so the file is now delete-pending.
            var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
            if (error == FsError.None)
                _ = await _sharing.Deletions.MarkAsync(file, item, cancellationToken);
        }

        if ((tasks & CleanupTasks.SetAllocation) != 0)
            _open.SetAllocation(file, 0);
        return file.Stream is not null && !HasChangedStream(file)
            ? NtStatus.Success
            : StatusMap.Of(await TidyUpAsync(file, tasks, cancellationToken));
    }

    // The application expects the file to be gone when it has closed its last handle.
    private bool IsKeptOnlyByEviction(OpenFile file) =>
        file is { IsEviction: false, Stream: null } and ({ IsDeletePending: true } or { DeletesOnClose: true })
        && _open.HasOther(file, static (other, own) => other.Key == own.Key && !other.HasNoHandle && other.IsEviction)
        && !_open.HasOther(file, static (one, own) => one.Key == own.Key && !one.HasNoHandle && !one.IsEviction);

    private static bool HasChangedStream(OpenFile file) =>
        file is { Stream: not null, HasWrittenSince: true, Deleted: null };

    // Frees preallocation past EOF, restores an explicitly set mtime, and sets the archive attribute. Writes to a
    // stream change the mtime only here.
    private async ValueTask<FsError> TidyUpAsync(
        OpenFile file, CleanupTasks tasks, CancellationToken cancellationToken)
    {
        bool freesSpace = (tasks & CleanupTasks.SetAllocation) != 0 && file.Stream is null;
        bool setsArchive = (tasks & CleanupTasks.SetArchive) != 0;
        bool keepsTime = file.MustKeepWriteTime;
        bool setsTime = HasChangedStream(file) && !_open.HasSetTime(file.Ino);
        var error = FsError.Stale;
        while (error == FsError.Stale && (freesSpace || setsArchive || keepsTime || setsTime))
        {
            (error, var item, var metadata) = await _stats.GetMetadataAsync(file.Ino, cancellationToken);
            if (error != FsError.None)
                return error;
            bool hasMore = false;
            if (freesSpace && InodeAccess.IsRegular(item) && item.OfflineBlocks == 0UL)
                (error, hasMore) = await HasSpaceBehindAsync(file.Ino, item.Size, cancellationToken);
            var xattrs = setsArchive ? _basic.SetArchive(file, item, metadata) : null;
            if (error != FsError.None || !(hasMore || keepsTime || setsTime || xattrs is not null))
                return error;
            var changes = new AttributeChanges
            {
                Mtime = keepsTime ? FileTimes.ToTimespec(file.PinnedWriteTime) : setsTime ? _fs.Now : item.Mtime,
                Ctime = xattrs is null ? item.Ctime : null,
                Xattrs = xattrs,
                Version = item.Version,
            };
            (error, _) = hasMore
                ? await _fs.TruncateAsync(file.Ino, item.Size, changes, cancellationToken)
                : await _fs.SetAttributesAsync(file.Ino, changes, cancellationToken);
        }

        return error == FsError.Stale ? FsError.None : error;
    }

    private async ValueTask<(FsError Error, bool HasSpace)> HasSpaceBehindAsync(
        ulong ino, ulong size, CancellationToken cancellationToken)
    {
        ulong end = FileIoContext.BlocksOf(size) * FormatConstants.SmallBlockBytes;
        var extents = new List<DataExtent>(1);
        var (error, _) = await _fs.ListExtentsAsync(
            ino, end, long.MaxValue - end, extents, 1, cancellationToken);
        return (error, extents.Count > 0);
    }

    private async ValueTask<NtStatus> DeleteAsync(OpenFile file, bool keepsPath, CancellationToken cancellationToken)
    {
        // An eviction can also be the last handle of a file that an application has deleted.
        if (file is { IsEviction: true, DeletesOnClose: true })
        {
            _open.Detach(file.Ino, file.Key, isEviction: true);
            return NtStatus.Success;
        }

        if (file.Stream is not null)
            return StatusMap.Of(await _streamStore.DeleteStreamAsync(file, cancellationToken));

        if (file.Entry is not { } entry)
            return NtStatus.Success;
        file.IsBeingDeleted = !keepsPath;
        FsError error;
        for (int attempt = 1; ; attempt++)
        {
            // The inode number ensures that another file of this name is not deleted.
            error = await _fs.UnlinkAsync(entry.Directory, entry.Name, file.IsDirectory, cancellationToken, file.Ino);
            if (error is not (FsError.NotFound or FsError.Stale) || attempt == NameLookup.MaxAttempts)
                break;
            (var status, entry) = await _binder.FindEntryAsync(file, cancellationToken);
            if (status != NtStatus.Success)
                break;
        }

        // Windows has detached the path from its handles, too.
        if (!keepsPath && error is FsError.None or FsError.NotFound or FsError.Stale)
            _open.Detach(file.Ino, file.Key);
        file.IsBeingDeleted = false;
        _sharing.ReleaseNames(file.Ino);
        return error == FsError.NotFound ? NtStatus.Success : StatusMap.Of(error);
    }
}
