using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <summary>WinFsp's cleanup flags: the work to do when the last handle of a file object is closed.</summary>
[Flags]
internal enum CleanupTasks : uint
{
    None = 0,
    Delete = 0x1,
    SetAllocation = 0x2,
    SetArchive = 0x10,
}

/// <content>Deleting and renaming.</content>
internal sealed partial class WinFspOperations
{
    // Maximum attempts of an operation that conflicts with concurrent additions to the directory.
    private const int NameAttempts = 100;

    /// <summary>Checks whether an open file may be deleted when its last handle is closed.</summary>
    /// <returns>Success; DirectoryNotEmpty; CannotDelete under retention; ObjectNameNotFound when the file now has
    /// other names only, as after a rename on another node.</returns>
    public async ValueTask<NtStatus> CheckDeletionAsync(OpenFile file, CancellationToken cancellationToken)
    {
        if (file.IsEviction)
            return NtStatus.Success;
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        if (InodeAccess.IsRetained(item) || file.Ino == FormatConstants.RootIno)
            return NtStatus.CannotDelete;
        if (file.Stream is null && item.Nlink != 0U)
        {
            var status = file.Entry is { } entry
                ? await CheckNameAsync(file.Ino, entry, cancellationToken)
                : NtStatus.ObjectNameNotFound;
            if (status != NtStatus.Success)
                return status == NtStatus.FileInvalid ? NtStatus.ObjectNameNotFound : status;
        }

        bool isFull = file.Stream is null && InodeAccess.IsDirectory(item) && item.Size != 0UL;
        return isFull ? NtStatus.DirectoryNotEmpty : NtStatus.Success;
    }

    /// <summary>Whether cleanup has no work to do, which is the common case.</summary>
    public static bool HasNothingToCleanUp(OpenFile file, CleanupTasks tasks)
    {
        const CleanupTasks all = CleanupTasks.Delete | CleanupTasks.SetAllocation | CleanupTasks.SetArchive;
        return (tasks & all) == 0 && !file.MustKeepWriteTime;
    }

    /// <summary>Performs the cleanup after the last handle of a file object is closed.</summary>
    /// <param name="file">The file.</param>
    /// <param name="tasks">What to do.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>The status, for logging only: cleanup cannot report errors to the application.</returns>
    public async ValueTask<NtStatus> CleanUpAsync(
        OpenFile file, CleanupTasks tasks, CancellationToken cancellationToken)
    {
        if ((tasks & CleanupTasks.Delete) != 0)
        {
            var status = await DeleteAsync(file, cancellationToken);
            if (status != NtStatus.Success)
                DeletionFailed(file.Path, status);
            return status;
        }

        if ((tasks & CleanupTasks.SetAllocation) != 0)
            _open.SetAllocation(file, 0);
        return file.Stream is not null
            ? NtStatus.Success
            : StatusMap.Of(await TidyUpAsync(file, tasks, cancellationToken));
    }

    /// <summary>Renames an open file, or moves it to another directory.</summary>
    /// <param name="file">The file.</param>
    /// <param name="newPath">Its new path.</param>
    /// <param name="replaces">Whether to replace an existing file.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>Success; ObjectNameCollision; AccessDenied if a directory would replace or be replaced; CannotDelete
    /// under retention; InvalidParameter if a directory would contain itself; SharingViolation if another node has the
    /// target open without FILE_SHARE_DELETE…</returns>
    public async ValueTask<NtStatus> RenameAsync(
        OpenFile file, string newPath, bool replaces, CancellationToken cancellationToken)
    {
        byte[] name = RentName();
        var status = NtStatus.FileInvalid;
        for (int attempt = 0; attempt < NameAttempts && status == NtStatus.FileInvalid; attempt++)
            status = await TryRenameAsync(file, newPath, replaces, name, cancellationToken);
        ReturnName(name);

        // MoveFileEx opens the file write-through for MOVEFILE_WRITE_THROUGH.
        return await WriteThroughAsync(file, status, cancellationToken);
    }

    private async ValueTask<NtStatus> DeleteAsync(OpenFile file, CancellationToken cancellationToken)
    {
        if (file.IsEviction)
        {
            _open.ForgetName(file.Ino, file.Key);
            return NtStatus.Success;
        }

        if (file.Stream is not null)
            return StatusMap.Of(await DeleteStreamAsync(file, cancellationToken));

        // If the name is already removed, there is nothing to do. If it now refers to another file, that file must not
        // be deleted.
        if (file.Entry is not { } entry)
            return NtStatus.Success;
        file.IsBeingDeleted = true;
        var error = await _fs.UnlinkAsync(
            entry.Directory, entry.Name, file.IsDirectory, cancellationToken, file.Ino);

        // Windows has detached the path from its handles, too.
        if (error is FsError.None or FsError.NotFound or FsError.Stale)
            _open.ForgetName(file.Ino, file.Key);
        file.IsBeingDeleted = false;
        return error == FsError.NotFound ? NtStatus.Success : StatusMap.Of(error);
    }

    // Returns FileInvalid if the target directory changed concurrently.
    private async ValueTask<NtStatus> TryRenameAsync(
        OpenFile file, string newPath, bool replaces, byte[] buffer, CancellationToken cancellationToken)
    {
        if (file.Entry is not { } from || file.Stream is not null)
            return file.Ino == FormatConstants.RootIno ? NtStatus.AccessDenied : NtStatus.ObjectNameNotFound;
        var target = await _paths.FollowAsync(newPath, buffer, isOpening: false, cancellationToken);
        bool isTaken = target.Status == NtStatus.Success;
        if ((!isTaken && target.Status != NtStatus.ObjectNameNotFound) || target.Directory == 0)
            return isTaken ? NtStatus.AccessDenied : target.Status;

        // The new name as it will be stored. The existing entry may differ in case.
        byte[] wanted = new byte[NameLookup.BufferBytes];
        int start = PathParts.NameStart(newPath);
        int bytes = _names.Map.Encode(newPath.AsSpan(start), wanted);
        if (bytes == 0 || IsRefused(newPath.AsSpan(start)))
            return NtStatus.ObjectNameInvalid;
        var to = new VolumeEntry(target.Directory, wanted[..bytes]);
        var there = isTaken ? new VolumeEntry(target.Directory, buffer[..target.NameBytes]) : to;
        bool isItself = isTaken && IsSame(from, there);
        string path = string.Concat(target.Path.AsSpan(0, start), newPath.AsSpan(start));
        if (isTaken && !isItself)
        {
            if (!replaces)
                return NtStatus.ObjectNameCollision;
            if (target.Ino == file.Ino)
                return await GiveUpNameAsync(file, from, there, target.Path, cancellationToken);
            if (file.IsDirectory || InodeAccess.IsDirectory(target.Item))
                return NtStatus.AccessDenied;
        }

        if (IsSame(from, to))
            return NtStatus.Success;
        bool isReplacing = isTaken && !isItself;

        // Replacing a file counts as deleting it. The position check ensures that no other file has taken the name
        // since.
        var claim = isReplacing ? new ShareClaim(new ShareKey(target.Ino), BitsOf(AccessRights.Delete)) : default;
        var status = await AcquireAsync(claim, target.Path, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        bool takesAnyPos = _options.IsCaseSensitive && claim.Bits == ShareBits.None;
        var terms = new RenamePreconditions(file.Ino, takesAnyPos ? 0 : target.NextPos);

        // The replaced entry may differ in case. The file gets the name that the caller asked for.
        bool isRespelled = isReplacing && !IsSame(there, to);
        FsError error;
        try
        {
            error = await _fs.RenameAsync(
                from.Directory, from.Name, to.Directory, to.Name, !isReplacing, cancellationToken,
                isRespelled ? terms with { Replaced = there.Name } : terms);
            if (error == FsError.Exists && isRespelled)
            {
                // The exact name also exists, created on Linux. Use the name of the replaced entry instead.
                to = there;
                error = await _fs.RenameAsync(
                    from.Directory, from.Name, to.Directory, to.Name, false, cancellationToken, terms);
            }
        }
        finally
        {
            Release(claim);
        }

        if (error == FsError.Exists && replaces)
            return NtStatus.FileInvalid;
        if (error != FsError.None)
            return RenameStatus(error);
        if (isReplacing)
            _open.ForgetName(target.Ino, KeyOf(target.Directory, target.Path));
        _open.Rename(file, KeyOf(target.Directory, path), path, to);
        return NtStatus.Success;
    }

    // Both names are links to the same file: remove the one through which it was opened.
    private async ValueTask<NtStatus> GiveUpNameAsync(
        OpenFile file, VolumeEntry name, VolumeEntry other, string path, CancellationToken cancellationToken)
    {
        var error = await _fs.UnlinkAsync(name.Directory, name.Name, isRmdir: false, cancellationToken, file.Ino);
        if (error == FsError.None)
            _open.Rename(file, KeyOf(other.Directory, path), path, other);
        return RenameStatus(error);
    }

    private static bool IsSame(VolumeEntry left, VolumeEntry right) =>
        left.Directory == right.Directory && left.Name.AsSpan().SequenceEqual(right.Name);

    private static NtStatus RenameStatus(FsError error) => error switch
    {
        FsError.NotPermitted => NtStatus.CannotDelete,
        FsError.IsDirectory or FsError.NotDirectory => NtStatus.AccessDenied,
        _ => StatusMap.Of(error),
    };

    private XattrChange[]? SetArchive(OpenFile file, in InodeItem item, WindowsMetadata metadata)
    {
        // Samba reports the archive attribute for a file without DOSATTRIB.
        ulong creation = metadata.Dos is null ? FileTimes.Of(item.Crtime) : 0;
        var attributes = StoredAttributes(item, metadata, file.AppearsAsDirectory, file.IsDotName);
        return ToXattrs(file, item, metadata, attributes | WindowsAttributes.Archive, creation);
    }
}
