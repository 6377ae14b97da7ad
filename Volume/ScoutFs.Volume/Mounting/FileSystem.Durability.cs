using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>When changes are safe, and versions of contents that others remember.</content>
public sealed partial class FileSystem
{
    private static readonly TimeSpan DeletionTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Makes everything that was changed before the call durable.</summary>
    public ValueTask<FsError> SyncAsync(CancellationToken cancellationToken)
    {
        _mount.Counters.Add(Counter.TransCommitSyncFs);
        return _mount.Transaction.SyncAsync(cancellationToken);
    }

    /// <summary>Makes a file durable, and with it everything else: there is one transaction a mount.</summary>
    public ValueTask<FsError> SyncFileAsync(CancellationToken cancellationToken)
    {
        _mount.Counters.Add(Counter.TransCommitFsync);
        return _mount.Transaction.SyncAsync(cancellationToken);
    }

    /// <summary>Makes everything durable; files that were removed before are gone from all totals then, unless there
    /// are too many of them to wait for.</summary>
    public async ValueTask<FsError> SyncNamesAsync(CancellationToken cancellationToken)
    {
        if (_mount.Deletion.InodeCount > 0)
        {
            _ = await Task.WhenAny(
                _mount.Deletion.DrainAsync().AsTask(), Task.Delay(DeletionTimeout, _time, cancellationToken));
        }

        return await SyncFileAsync(cancellationToken);
    }

    /// <summary>Makes a file's contents durable, and what is needed to read them; its times may be lost.</summary>
    /// <remarks>Where blocks were overwritten and nothing else has changed, this takes one flush of the data device,
    /// which callers share. May take the calling thread until then.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>None, Isolated, Cancelled.</returns>
    public async ValueTask<FsError> SyncDataAsync(ulong ino, CancellationToken cancellationToken)
    {
        bool isKnown;
        VersionClaim state;
        lock (_mount.Gate)
            isKnown = _mount.Data.Versions.TryGet(ino, out state);
        if (isKnown)
            return await WaitUntilDurableAsync(state, cancellationToken);

        // Nothing of a file that was changed in an earlier transaction is in memory alone.
        var (error, item) = await GetAttributesAsync(ino, cancellationToken);
        bool isDurable;
        lock (_mount.Gate)
            isDurable = error == FsError.None && item.MetaSeq < _mount.Transaction.TransSeq;
        return isDurable ? FsError.None : await SyncFileAsync(cancellationToken);
    }

    /// <summary>Reads an inode for somebody who may remember its data_version (archive §9.16).</summary>
    /// <remarks>From now on that version means the contents that the file has now. It may be told once
    /// <see cref="WaitUntilDurableAsync"/> has completed. Waits for no device, unless to read metadata; but a write that was the
    /// first to need a version of its own, and has it, goes first.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>None, the inode and what to settle; NotFound, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, InodeItem Item, VersionClaim Claim)> PinVersionAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, done) = await _runner.RunAsync(
            new ClaimOperation(ino, _mount.Data), cancellationToken);
        return (error, done.Item, done.Claim);
    }

    /// <summary>Waits until a claimed version, and the contents that it had at the claim, are durable.</summary>
    /// <remarks>Completes at once where they are. May take the calling thread.</remarks>
    /// <returns>None, Isolated, Cancelled.</returns>
    public ValueTask<FsError> WaitUntilDurableAsync(VersionClaim claim, CancellationToken cancellationToken)
    {
        lock (_mount.Gate)
        {
            if (_mount.Transaction.IsIsolated)
                return new(FsError.Isolated);
            if (claim.DurableAt > _mount.Transaction.CommitStamp)
                return SyncFileAsync(cancellationToken);
            if (claim.WriteStamp <= _mount.Data.Buffers.FlushedStamp)
                return new(FsError.None);
        }

        return FlushDataAsync(claim.WriteStamp, cancellationToken);
    }

    private async ValueTask<FsError> FlushDataAsync(long stamp, CancellationToken cancellationToken)
    {
        var error = await _mount.Data.Buffers.SyncAsync(stamp, takesThread: true, cancellationToken);

        // A commit tries again until it succeeds, and says meanwhile what is wrong.
        return error is FsError.None or FsError.Cancelled or FsError.Isolated
            ? error
            : await _mount.Transaction.SyncAsync(cancellationToken);
    }
}
