using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Quota;

namespace ScoutFs.Volume.Mounting;

/// <content>Operations for archive agents, and quota rules.</content>
public sealed partial class FileSystem
{
    /// <summary>Releases archived blocks: frees them and marks them offline.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte, a multiple of 4096.</param>
    /// <param name="length">Bytes, a multiple of 4096; 0 does nothing.</param>
    /// <param name="dataVersion">The data_version that was archived.</param>
    /// <param name="cancellationToken">Cancels a wait; released blocks stay released.</param>
    /// <returns>None; Invalid, Stale if the data_version differs, NotFound, NoSpace, Corrupt, Io.</returns>
    public async ValueTask<FsError> ReleaseAsync(
        ulong ino, ulong offset, ulong length, ulong dataVersion, CancellationToken cancellationToken)
    {
        if (length == 0)
            return FsError.None;
        if (!IsBlockRange(offset, length))
            return FsError.Invalid;
        var (error, isFullyOffline) = await ChangeOfflineAsync(
            OfflineChange.Release, ino, BlockOf(offset), BlockOf(offset) + BlockOf(length), dataVersion,
            cancellationToken);
        if (error != FsError.None || !isFullyOffline)
            return error;

        // A fully offline file has no use for preallocation past EOF.
        (error, var inode) = await GetAttributesAsync(ino, cancellationToken);
        ulong size = inode.Size;
        if (error != FsError.None || inode.OnlineBlocks != 0UL || size == 0)
            return error;
        (error, _) = await ChangeOfflineAsync(
            OfflineChange.DropPastEnd, ino, FileIoContext.BlocksOf(size), ulong.MaxValue, dataVersion,
            cancellationToken);
        return error;
    }

    /// <summary>Turns offline blocks into holes.</summary>
    /// <returns>None; Overflow if the range wraps or is not block-aligned; Invalid, Stale, NotPermitted…</returns>
    public async ValueTask<FsError> PunchOfflineAsync(
        ulong ino, ulong offset, ulong length, ulong dataVersion, CancellationToken cancellationToken)
    {
        if (length == 0)
            return FsError.None;
        if (!IsBlockRange(offset, length))
            return FsError.Overflow;
        var (error, _) = await ChangeOfflineAsync(
            OfflineChange.Punch, ino, BlockOf(offset), BlockOf(offset) + BlockOf(length), dataVersion,
            cancellationToken);
        return error;
    }

    /// <summary>Moves blocks of one file into a hole or an offline range of another.</summary>
    /// <remarks>Runs in transactions of bounded size. After an error, blocks that were already moved stay
    /// moved.</remarks>
    /// <param name="move">What to move.</param>
    /// <param name="cancellationToken">Cancels a wait; what was moved stays.</param>
    /// <returns>
    /// None; Overflow if a range wraps; Invalid if a range is not block-aligned, both files are the same, or the target
    /// already has blocks there; Stale, NotPermitted, AccessDenied, Offline, IsDirectory, FileTooLarge, NotFound,
    /// NoSpace, Corrupt, Io.
    /// </returns>
    public async ValueTask<FsError> MoveBlocksAsync(BlockMove move, CancellationToken cancellationToken)
    {
        if (move.Length == 0)
            return FsError.None;
        if (Wraps(move.FromOffset, move.Length) || Wraps(move.ToOffset, move.Length))
            return FsError.Overflow;
        if (move.FromIno == move.ToIno)
            return FsError.Invalid;
        for (ulong doneBlocks = 0; ;)
        {
            var (error, done) = await _runner.RunAsync(
                new MoveBlocksOperation(move, doneBlocks, Now, _mount.Data), cancellationToken);
            if (error != FsError.None || done.IsDone)
                return error;
            doneBlocks = done.DoneBlocks;
        }
    }

    /// <summary>Stages data: writes archived data back into offline blocks.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte, a multiple of 4096.</param>
    /// <param name="bytes">Whole blocks, except at the end of the file.</param>
    /// <param name="dataVersion">The data_version that the data belongs to.</param>
    /// <param name="cancellationToken">Cancels a wait; what was staged stays.</param>
    /// <returns>None and the bytes staged; Invalid, Stale if the data_version differs, NotFound, NoSpace, Corrupt,
    /// Io.</returns>
    public async ValueTask<(FsError Error, int Staged)> StageAsync(
        ulong ino,
        ulong offset,
        ReadOnlyMemory<byte> bytes,
        ulong dataVersion,
        CancellationToken cancellationToken)
    {
        if (offset % FormatConstants.SmallBlockBytes != 0 || (ulong)bytes.Length > ulong.MaxValue - offset)
            return (FsError.Invalid, 0);
        if (bytes.IsEmpty)
            return (FsError.None, 0);

        // Each chunk is validated as it is written. Validate the whole range before the first one.
        if (bytes.Length > WriteOperation.MaxBytes)
        {
            var (error, inode) = await GetAttributesAsync(ino, cancellationToken);
            if (error == FsError.None)
                error = WriteOperation.CheckStage(inode, offset, offset + (ulong)bytes.Length, dataVersion);
            if (error != FsError.None)
                return (error, 0);
        }

        return await WritePiecesAsync(
            ino, offset, bytes, false, false, dataVersion, WriteFlags.None, cancellationToken);
    }

    /// <summary>Puts a file into the change feed again, as if its data had changed, because an agent could not copy
    /// it.</summary>
    /// <returns>None, NotFound, NoSpace, Corrupt, Io.</returns>
    public async ValueTask<FsError> ShowAgainAsync(ulong ino, CancellationToken cancellationToken)
    {
        var (error, _) = await _runner.RunAsync(new BumpDataSeqOperation(ino), cancellationToken);
        return error;
    }

    /// <summary>Reads the archive attributes selected by a mask.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="fields">The requested attributes.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None and the inode, which has them all; Invalid for unknown fields; Unsupported for fields that the
    /// volume's format version lacks; NotFound, Corrupt, Io.</returns>
    public ValueTask<(FsError Error, InodeItem Item)> GetFieldsAsync(
        ulong ino, AttributeFields fields, CancellationToken cancellationToken)
    {
        if ((fields & ~AttributeFields.All) != 0)
            return new((FsError.Invalid, default));
        if ((fields & AttributeFields.SinceVersion2) != 0 && FormatVersion < 2)
            return new((FsError.Unsupported, default));
        return fields == 0 ? new((FsError.None, default)) : GetAttributesAsync(ino, cancellationToken);
    }

    /// <summary>Sets archive attributes. An empty request changes nothing.</summary>
    /// <returns>None and the inode; NotFound, Invalid, NotPermitted under retention, Unsupported, NoSpace, Corrupt,
    /// Io.</returns>
    public async ValueTask<(FsError Error, InodeItem Item)> RestoreAsync(
        ulong ino, ArchiveAttributes changes, CancellationToken cancellationToken)
    {
        if (changes == default)
            return await GetAttributesAsync(ino, cancellationToken);
        var (error, done) = await _runner.RunAsync(
            new RestoreOperation(ino, changes, _mount.Data), cancellationToken);
        return (error, done.Item);
    }

    /// <summary>Adds a quota rule, or deletes one.</summary>
    /// <returns>None; Exists, NotFound, Invalid, Unsupported on a volume of format version 1, NoSpace.</returns>
    public async ValueTask<FsError> ChangeQuotaRuleAsync(
        QuotaRuleItem rule, bool isAdded, CancellationToken cancellationToken)
    {
        var (error, _) = await _runner.RunAsync(
            new ChangeRuleOperation(rule, isAdded, _mount.Quota), cancellationToken);
        return error;
    }

    /// <summary>Lists quota rules in storage order.</summary>
    /// <param name="from">Starting position; all zeros for the first call.</param>
    /// <param name="rules">Cleared, then filled with rules. Empty at the end of the list.</param>
    /// <param name="limit">Maximum number of rules.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None and the position to resume from; Unsupported on a volume of format version 1; Corrupt,
    /// Io.</returns>
    public async ValueTask<(FsError Error, QuotaRulePosition Next)> ListQuotaRulesAsync(
        QuotaRulePosition from, List<QuotaRuleItem> rules, int limit, CancellationToken cancellationToken)
    {
        rules.Clear();
        var (error, done) = await _runner.RunAsync(new ListRulesOperation(from, rules, limit), cancellationToken);
        return (error, done.Next);
    }

    /// <summary>Lists this mount's operations that wait for staging, in order, after a position.</summary>
    /// <remarks>Waiters for the same block of a file are merged into one entry.</remarks>
    public List<DataWaiting> ListWaiting(ulong afterIno, ulong afterBlock, int limit)
    {
        lock (_mount.Gate)
            return _mount.Data.Waiters.List(afterIno, afterBlock, limit);
    }

    /// <summary>Lists this mount's waits for staging that began after a given one, sorted by inode and block.</summary>
    /// <param name="afterId">ID of the given wait; 0 lists all.</param>
    /// <param name="waiting">Cleared, then filled with the waits.</param>
    public void ListLaterWaits(ulong afterId, List<DataWait> waiting)
    {
        lock (_mount.Gate)
            _mount.Data.Waiters.ListLater(afterId, waiting);
    }

    /// <summary>Completes when the next operation of this mount begins to wait for staging. Call it before listing the
    /// waiters so that none is missed.</summary>
    public Task NextWaitAsync()
    {
        lock (_mount.Gate)
            return _mount.Data.Waiters.NextAsync();
    }

    /// <summary>Finds an operation on a file that waits for staging or for free space.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="blocksWriters">True to find only a waiter that blocks all other writers of the file.</param>
    /// <returns>The unique ID of the wait, or 0 if there is none.</returns>
    public ulong FindWaiting(ulong ino, bool blocksWriters)
    {
        lock (_mount.Gate)
        {
            return _mount.Data.Waiters.Find(ino, blocksWriters) is not 0 and ulong id
                ? id
                : _mount.SpaceWaits.Find(ino, blocksWriters);
        }
    }

    /// <summary>Fails waiting operations with an error.</summary>
    /// <returns>The number of operations failed.</returns>
    public int FailWaiting(ulong ino, ulong firstBlock, ulong lastBlock, DataWaitOp ops, FsError error)
    {
        Invariant.Require(error != FsError.None);
        lock (_mount.Gate)
            return _mount.Data.Waiters.Fail(ino, firstBlock, lastBlock, ops, error);
    }

    /// <summary>Fails the operations that wait for a byte range of a file, at an agent's request.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte; the range is widened to blocks.</param>
    /// <param name="length">Length in bytes; 0 does nothing.</param>
    /// <param name="ops">The kinds of operations to fail.</param>
    /// <param name="error">The error that they return.</param>
    /// <returns>None and the number failed; Invalid; Stale if the inode is neither cached nor in use here.</returns>
    public (FsError Error, int Count) FailWaitingRange(
        ulong ino, ulong offset, ulong length, DataWaitOp ops, FsError error)
    {
        if (length == 0)
            return (FsError.None, 0);
        const DataWaitOp all = DataWaitOp.Read | DataWaitOp.Write | DataWaitOp.ChangeSize;
        if ((ops & ~all) != 0 || error == FsError.None || Wraps(offset, length))
            return (FsError.Invalid, 0);
        lock (_mount.Gate)
        {
            int count = _mount.Data.Waiters.Fail(ino, BlockOf(offset), BlockOf(offset + length - 1), ops, error);
            if (count > 0 || _mount.Data.Waiters.Find(ino, blocksWriters: false) != 0)
                return (FsError.None, count);
            bool isKnown = _runner.Items.Find(Keys.Inode(ino), out var value) == ItemLookup.Found;
            if (!isKnown)
                return (_mount.OpenInodes.IsOpen(ino) ? FsError.None : FsError.Stale, 0);
            bool isRegular = InodeAccess.TryParse(value, out var item) && InodeAccess.IsRegular(item);
            return (isRegular ? FsError.None : FsError.Invalid, 0);
        }
    }

    /// <summary>True if a nonempty range is block-aligned and does not wrap around.</summary>
    public static bool IsBlockRange(ulong offset, ulong length) => !Wraps(offset, length)
        && offset % FormatConstants.SmallBlockBytes == 0 && length % FormatConstants.SmallBlockBytes == 0;

    private static bool Wraps(ulong offset, ulong length) => length - 1 > ulong.MaxValue - offset;

    private static ulong BlockOf(ulong offset) => offset / FormatConstants.SmallBlockBytes;

    private async ValueTask<(FsError Error, bool IsFullyOffline)> ChangeOfflineAsync(
        OfflineChange change,
        ulong ino,
        ulong fromBlock,
        ulong endBlock,
        ulong dataVersion,
        CancellationToken cancellationToken)
    {
        while (true)
        {
            var (error, done) = await _runner.RunAsync(
                new ReleaseOperation(change, ino, dataVersion, fromBlock, endBlock, _mount.Data), cancellationToken);
            if (error != FsError.None || done.IsDone)
                return (error, done.IsFullyOffline);
            fromBlock = done.NextBlock;
        }
    }
}
