using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>Renames.</content>
public sealed partial class FileSystem
{
    private const int MaxDepth = 1 << 20;

    // Guarded by the mount-wide lock.
    private bool _isRenaming;
    private TaskCompletionSource? _renameEnded;

    /// <summary>Renames or moves a directory entry, by default replacing any existing target.</summary>
    /// <param name="oldDirectory">Directory of the entry.</param>
    /// <param name="oldName">Old name.</param>
    /// <param name="newDirectory">Destination directory.</param>
    /// <param name="newName">New name.</param>
    /// <param name="isNoReplace">True to fail with Exists instead of replacing (RENAME_NOREPLACE).</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <param name="terms">Additional preconditions.</param>
    public async ValueTask<FsError> RenameAsync(
        ulong oldDirectory,
        ReadOnlyMemory<byte> oldName,
        ulong newDirectory,
        ReadOnlyMemory<byte> newName,
        bool isNoReplace,
        CancellationToken cancellationToken,
        RenamePreconditions terms = default)
    {
        var now = Now;
        if (oldDirectory == newDirectory)
        {
            return (await FinishRenameAsync(
                new RenameOperation(oldDirectory, oldName, newDirectory, newName, isNoReplace, now, terms),
                cancellationToken)).Error;
        }

        var (error, renameLock) = await EnterRenameAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        try
        {
            // The rename lock only stops moves between directories, so the name may refer to another inode by now.
            // Retry until the inode that is moved is the one that was checked.
            while (true)
            {
                (error, ulong moved) = await CheckAncestorsAsync(
                    oldDirectory, oldName, newDirectory, terms.RemovedName(newName), cancellationToken);
                if (error != FsError.None)
                    return error;
                var checkedTerms = terms.Ino == 0 ? terms with { Ino = moved } : terms;
                (error, bool isOther) = await FinishRenameAsync(
                    new RenameOperation(
                        oldDirectory, oldName, newDirectory, newName, isNoReplace, now, checkedTerms),
                    cancellationToken);
                if (!isOther || terms.Ino != 0)
                    return error;
            }
        }
        finally
        {
            LeaveRename(renameLock);
        }
    }

    // Acquires the rename lock. While it is held, no directory changes its parent.
    private async ValueTask<(FsError Error, ClusterLock? Lock)> EnterRenameAsync(CancellationToken cancellationToken)
    {
        var error = await SerializeRenameAsync(cancellationToken);
        if (error != FsError.None)
            return (error, null);
        (error, var renameLock) = await _mount.Locks.WaitAsync(LockRange.Rename, LockMode.Write, cancellationToken);
        if (error != FsError.None)
            LeaveRename(null);
        return (error, renameLock);
    }

    // All callers on a mount share the cluster's rename lock, so they are also serialized locally.
    private async ValueTask<FsError> SerializeRenameAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task ended;
            lock (_mount.Gate)
            {
                if (!_isRenaming)
                {
                    _isRenaming = true;
                    return FsError.None;
                }

                _renameEnded ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                ended = _renameEnded.Task;
            }

            if (await ended.OrCancelledAsync(cancellationToken) != FsError.None)
                return FsError.Cancelled;
        }
    }

    private void LeaveRename(ClusterLock? renameLock)
    {
        TaskCompletionSource? ended;
        lock (_mount.Gate)
        {
            if (renameLock is not null)
                _mount.Locks.Release(renameLock, LockMode.Write, _mount.Transaction.TransSeq);
            _isRenaming = false;
            ended = _renameEnded;
            _renameEnded = null;
        }

        _ = ended?.TrySetResult();
    }

    private async ValueTask<(FsError Error, bool IsOther)> FinishRenameAsync(
        RenameOperation rename, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(rename, cancellationToken);
        if (error == FsError.None && done.ReplacedIno != 0 && done.ReplacedLinksLeft == 0)
            _mount.Deletion.Start(done.ReplacedIno);
        return (error, done.IsOther);
    }

    // The moved directory must not be an ancestor of the destination, nor the replaced one of the source.
    private async ValueTask<(FsError Error, ulong Moved)> CheckAncestorsAsync(
        ulong oldDirectory,
        ReadOnlyMemory<byte> oldName,
        ulong newDirectory,
        ReadOnlyMemory<byte> newName,
        CancellationToken cancellationToken)
    {
        var (error, moved) = await FindMovableAsync(
            oldDirectory, oldName, newDirectory, FsError.Invalid, cancellationToken);
        if (error != FsError.None)
            return (error, 0);
        (error, _) = await FindMovableAsync(newDirectory, newName, oldDirectory, FsError.NotEmpty, cancellationToken);
        return (error == FsError.NotFound ? FsError.None : error, moved);
    }

    // Looks up a name. Returns the given error if it is the destination directory or one of its ancestors.
    private async ValueTask<(FsError Error, ulong Ino)> FindMovableAsync(
        ulong directory,
        ReadOnlyMemory<byte> name,
        ulong newDirectory,
        FsError refusal,
        CancellationToken cancellationToken)
    {
        var (error, ino, item) = await LookupAsync(directory, name, cancellationToken);
        if (error == FsError.None && InodeAccess.IsDirectory(item))
            error = await RefuseAncestorAsync(newDirectory, ino, refusal, cancellationToken);
        return (error, ino);
    }

    private async ValueTask<FsError> RefuseAncestorAsync(
        ulong from, ulong forbidden, FsError refusal, CancellationToken cancellationToken)
    {
        ulong at = from;
        for (int depth = 0; depth < MaxDepth; depth++)
        {
            if (at == forbidden)
                return refusal;
            if (at == FormatConstants.RootIno)
                return FsError.None;
            var (error, parent) = await _runner.RunAsync(new GetParentOperation(at), cancellationToken);
            if (error != FsError.None)
                return error;
            at = parent.Parent;
        }

        return FsError.Loop;
    }
}
