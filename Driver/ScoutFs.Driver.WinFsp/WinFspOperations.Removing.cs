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

/// <summary>What the last handle of an open file leaves to do, by the bits of WinFsp.</summary>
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
    // Times that a change is tried again because names were added to a directory meanwhile.
    private const int NameAttempts = 100;

    /// <summary>Says whether an open file may be deleted when its last handle is closed.</summary>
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

    /// <summary>Whether the last handle of an open file leaves nothing to do, as most do.</summary>
    public static bool HasNothingToCleanUp(OpenFile file, CleanupTasks tasks)
    {
        const CleanupTasks all = CleanupTasks.Delete | CleanupTasks.SetAllocation | CleanupTasks.SetArchive;
        return (tasks & all) == 0 && !file.MustKeepWriteTime;
    }

    /// <summary>Does what the last handle of an open file leaves to do.</summary>
    /// <param name="file">The file.</param>
    /// <param name="tasks">What to do.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>For the log: nobody waits for it.</returns>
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
    /// <param name="replaces">A file of that name goes.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>Success; ObjectNameCollision; AccessDenied to replace a directory, or by one; CannotDelete under
    /// retention; InvalidParameter for a directory that would contain itself; SharingViolation to replace a file
    /// that another node does not let be deleted…</returns>
    public async ValueTask<NtStatus> RenameAsync(
        OpenFile file, string newPath, bool replaces, CancellationToken cancellationToken)
    {
        byte[] name = RentName();
        var status = NtStatus.FileInvalid;
        for (int attempt = 0; attempt < NameAttempts && status == NtStatus.FileInvalid; attempt++)
            status = await TryRenameAsync(file, newPath, replaces, name, cancellationToken);
        ReturnName(name);

        // MoveFileEx opens the file so when it is to return after the file has moved on the disk.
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

        // Without a name, or when somebody has removed it, nothing is left to do. Where another file has it by now,
        // that is not the one to delete.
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

    // FileInvalid: somebody has changed the new directory meanwhile.
    private async ValueTask<NtStatus> TryRenameAsync(
        OpenFile file, string newPath, bool replaces, byte[] buffer, CancellationToken cancellationToken)
    {
        if (file.Entry is not { } from || file.Stream is not null)
            return file.Ino == FormatConstants.RootIno ? NtStatus.AccessDenied : NtStatus.ObjectNameNotFound;
        var target = await _paths.FollowAsync(newPath, buffer, isOpening: false, cancellationToken);
        bool isTaken = target.Status == NtStatus.Success;
        if ((!isTaken && target.Status != NtStatus.ObjectNameNotFound) || target.Directory == 0)
            return isTaken ? NtStatus.AccessDenied : target.Status;

        // The way that the name will be written; what is there now may have another one.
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

        // To replace a file is to delete it. The position makes sure that no other one has got its name meanwhile.
        var claim = isReplacing ? new ShareClaim(new ShareKey(target.Ino), BitsOf(AccessRights.Delete)) : default;
        var status = await AcquireAsync(claim, target.Path, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        bool takesAnyPos = _options.IsCaseSensitive && claim.Bits == ShareBits.None;
        var terms = new RenamePreconditions(file.Ino, takesAnyPos ? 0 : target.NextPos);

        // It takes the place of a name that may differ in case, and gets its own.
        bool isRespelled = isReplacing && !IsSame(there, to);
        FsError error;
        try
        {
            error = await _fs.RenameAsync(
                from.Directory, from.Name, to.Directory, to.Name, !isReplacing, cancellationToken,
                isRespelled ? terms with { Replaced = there.Name } : terms);
            if (error == FsError.Exists && isRespelled)
            {
                // That is there as well, made on Linux. So it gets the other's.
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

    // Both names lead to the file: the one that it was opened by goes.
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

    private XattrChange[]? SetArchive(OpenFile file, in InodeItem item, WindowsMetadata traits)
    {
        // Samba takes a file without attributes for archived.
        ulong creation = traits.Dos is null ? FileTimes.Of(item.Crtime) : 0;
        var attributes = KeptAttributes(item, traits, file.AppearsAsDirectory, file.IsDotName);
        return ToXattrs(file, item, traits, attributes | WindowsAttributes.Archive, creation);
    }
}
