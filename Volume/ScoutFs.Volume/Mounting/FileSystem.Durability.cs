using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>Syncs, and data versions that are reported to external observers.</content>
public sealed partial class FileSystem
{
    private static readonly TimeSpan DeletionTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Makes everything that was changed before the call durable, and ends the transaction, so that later
    /// changes have a greater meta_seq and data_seq.</summary>
    public ValueTask<FsError> SyncAsync(CancellationToken cancellationToken) =>
        CloseAsync(Counter.TransCommitSyncFs, cancellationToken);

    /// <summary>Makes a file durable, and with it all other changes, because a mount has a single
    /// transaction.</summary>
    public ValueTask<FsError> SyncFileAsync(CancellationToken cancellationToken)
    {
        _mount.Counters.Add(Counter.TransCommitFsync);
        return _mount.Transaction.SyncAsync(cancellationToken);
    }

    /// <summary>Like <see cref="SyncAsync"/>, but first waits briefly for pending deletions, so that unlinked files
    /// are no longer counted in any total unless there are too many to finish in time.</summary>
    public async ValueTask<FsError> SyncNamesAsync(CancellationToken cancellationToken)
    {
        // An empty commit would wait for the thaw, and with it a snapshot script that calls sync(2).
        lock (_mount.Gate)
        {
            if (_mount.IsFrozenClean && !_mount.Transaction.IsIsolated)
                return FsError.None;
        }

        if (_mount.Deletion.InodeCount > 0)
        {
            _ = await Task.WhenAny(
                _mount.Deletion.DrainAsync().AsTask(), Task.Delay(DeletionTimeout, _time, cancellationToken));
        }

        return await CloseAsync(Counter.TransCommitFsync, cancellationToken);
    }

    /// <summary>Implements fdatasync: makes durable a file's data and the metadata needed to find and read
    /// it, but not necessarily its timestamps.</summary>
    /// <remarks>If blocks were only overwritten, this costs one flush of the data device, shared among callers. May
    /// block the calling thread.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>None, Isolated, Cancelled.</returns>
    public async ValueTask<FsError> SyncDataAsync(ulong ino, CancellationToken cancellationToken)
    {
        bool isKnown;
        VersionClaim state;
        lock (_mount.Gate)
            isKnown = _mount.Data.Versions.TryGet(ino, out state);
        if (isKnown)
            return await WaitUntilDurableAsync(state, cancellationToken);

        // A file that was last changed in an earlier transaction is already durable.
        var (error, item) = await GetAttributesAsync(ino, cancellationToken);
        bool isDurable;
        lock (_mount.Gate)
            isDurable = error == FsError.None && item.MetaSeq < _mount.Transaction.TransSeq;
        return isDurable ? FsError.None : await SyncFileAsync(cancellationToken);
    }

    /// <summary>Reads an inode and claims its data_version for an external observer.</summary>
    /// <remarks>From now on that version identifies the file's current data. It may be reported once
    /// <see cref="WaitUntilDurableAsync"/> has completed. This call does no I/O except to read metadata, but it waits
    /// for a write that has just obtained a new version in order to overwrite the file.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, the inode and the claim to wait for; NotFound, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, InodeItem Item, VersionClaim Claim)> PinVersionAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new ClaimOperation(ino, _mount.Data), cancellationToken);
        return (error, done.Item, done.Claim);
    }

    /// <summary>Waits until a claimed version, and the file's data as of the claim, are durable.</summary>
    /// <remarks>Completes immediately if they already are. May block the calling thread.</remarks>
    /// <returns>None, Isolated, Cancelled.</returns>
    public ValueTask<FsError> WaitUntilDurableAsync(VersionClaim claim, CancellationToken cancellationToken)
    {
        lock (_mount.Gate)
        {
            if (_mount.Transaction.IsIsolated)
                return new(FsError.Isolated);

            // Agents rely on a greater seq for every change after a commit.
            var transaction = _mount.Transaction;
            bool isPending = claim.DurableAt > transaction.CommitStamp;
            bool mayBeOpen = claim.MetaSeq >= transaction.TransSeq && claim.MetaSeq <= transaction.ChangeSeq;
            if (mayBeOpen && (isPending || transaction.HasCheckpoint))
                return CloseAsync(Counter.TransCommitFsync, cancellationToken);
            if (isPending)
                return SyncFileAsync(cancellationToken);
            if (claim.WriteStamp <= _mount.Data.Buffers.FlushedStamp)
                return new(FsError.None);
        }

        return FlushDataAsync(claim.WriteStamp, cancellationToken);
    }

    private ValueTask<FsError> CloseAsync(Counter reason, CancellationToken cancellationToken)
    {
        _mount.Counters.Add(reason);
        return _mount.Transaction.CloseAsync(cancellationToken);
    }

    private async ValueTask<FsError> FlushDataAsync(long stamp, CancellationToken cancellationToken)
    {
        var error = await _mount.Data.Buffers.SyncAsync(stamp, takesThread: true, cancellationToken);

        // Fall back to a commit, which retries until it succeeds and reports the error while it does.
        return error is FsError.None or FsError.Cancelled or FsError.Isolated
            ? error
            : await _mount.Transaction.SyncAsync(cancellationToken);
    }
}
