using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>Renames (engine §7.6).</content>
public sealed partial class FileSystem
{
    private const int MaxDepth = 1 << 20;

    // Guarded by the gate.
    private bool _isRenaming;
    private TaskCompletionSource? _renameEnded;

    /// <summary>Renames, replacing what is there unless told not to.</summary>
    /// <param name="oldDirectory">Directory of the entry.</param>
    /// <param name="oldName">Its name.</param>
    /// <param name="newDirectory">Directory it goes to.</param>
    /// <param name="newName">New name.</param>
    /// <param name="isNoReplace">Exists instead of replacing.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <param name="terms">What else must be so.</param>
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
            // Names may come to mean something else as long as nothing changes its directory: what is moved must be
            // what was checked.
            while (true)
            {
                (error, ulong moved) = await CheckAncestorsAsync(
                    oldDirectory, oldName, newDirectory, terms.NameThatGoes(newName), cancellationToken);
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

    // While this is held, no directory changes its parent.
    private async ValueTask<(FsError Error, ClusterLock? Lock)> EnterRenameAsync(CancellationToken cancellationToken)
    {
        var error = await TakeTurnAsync(cancellationToken);
        if (error != FsError.None)
            return (error, null);
        (error, var renameLock) = await _mount.Locks.WaitAsync(LockRange.Rename, LockMode.Write, cancellationToken);
        if (error != FsError.None)
            LeaveRename(null);
        return (error, renameLock);
    }

    // The cluster's rename lock is shared by all callers of a mount: among them, they go one by one.
    private async ValueTask<FsError> TakeTurnAsync(CancellationToken cancellationToken)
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

    // Neither may the moved directory be above its new place, nor the replaced one above its old (engine §7.6).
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

    // What a name leads to; a refusal when that is above a directory, which it would come below.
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
