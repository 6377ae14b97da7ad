using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Turns a batch of a file's offline blocks past EOF into holes, in one transaction.</summary>
/// <remarks>
/// No archive has data for these blocks, so readers would wait forever once the file grew over them. A release here
/// leaves none, but volumes written elsewhere can have them. Preallocated blocks and data_version do not change.
/// </remarks>
/// <param name="ino">Inode number.</param>
/// <param name="fromBlock">Block at which this batch starts.</param>
/// <param name="data">The mount's file I/O context.</param>
public struct DropOfflineOperation(ulong ino, ulong fromBlock, FileIoContext data) : IOperation
{
    private const int BatchExtents = 32;

    /// <summary>None; NotFound, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>First block of the next batch.</summary>
    public ulong NextBlock { get; private set; }

    /// <summary>True after the last batch.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Drops all offline blocks past EOF, one batch at a time.</summary>
    public static async ValueTask<FsError> RunAsync(
        OperationRunner runner, FileIoContext data, ulong ino, CancellationToken cancellationToken)
    {
        for (ulong fromBlock = 0; ;)
        {
            var (error, dropped) = await runner.RunAsync(
                new DropOfflineOperation(ino, fromBlock, data), cancellationToken);
            if (error != FsError.None || dropped.IsDone)
                return error;
            fromBlock = dropped.NextBlock;
        }
    }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, ino, LockMode.Write, out var inode, out var error))
            return false;
        Error = error;
        if (error != FsError.None)
            return true;
        ulong start = Math.Max(fromBlock, FileIoContext.BlocksOf(inode.Item.Size));
        if (!OfflineExtents.FindFirst(context, inode, start, ulong.MaxValue, out ulong first))
            return false;
        IsDone = first == ulong.MaxValue;
        if (IsDone)
            return true;
        if (!FileExtents.FindEnd(context, inode, first, BatchExtents, out ulong end, out bool hasMore))
            return false;

        // Space reserved for staging is never read, so there are no reads to drain. Nothing is allocated, so this also
        // works on a full volume.
        if (!FileExtents.Touch(context, inode, first, end)
            || !InodeAccess.Prepare(context, inode, changesData: false)
            || !context.Hold(isAllocating: false))
        {
            return false;
        }

        Apply(context, ref inode, first, end);
        NextBlock = end;
        IsDone = !hasMore;
        return true;
    }

    private readonly void Apply(OperationContext context, ref InodeHandle inode, ulong first, ulong end)
    {
        var before = inode.Item;
        for (ulong at = first; at < end;)
        {
            bool isKnown = FileExtents.Next(context, inode, at, out bool isFound, out var extent);
            Invariant.Require(isKnown && isFound);
            var part = extent.Slice(Math.Max(at, extent.Start), extent.End);
            at = part.End;
            if (part.IsOffline)
                FileExtents.Free(context, ref inode, part, data.Buffers);
        }

        InodeAccess.Store(context, ref inode, changesData: false);
        data.Versions.Changed(ino, before);

        // Any waiter for these blocks began to wait before a truncate that is still in progress.
        data.Waiters.Wake(ino, first, end);
    }
}
