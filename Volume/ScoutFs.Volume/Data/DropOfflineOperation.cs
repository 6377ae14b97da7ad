using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>
/// Makes a batch of a file's offline blocks past its last one holes, in one transaction (engine §8.10).
/// </summary>
/// <remarks>
/// No archive has contents for them: once the file had grown over them, readers would wait for ever. A release leaves
/// none, but volumes from elsewhere have them. What is only allocated there stays, and so does data_version.
/// </remarks>
/// <param name="ino">Inode number.</param>
/// <param name="fromBlock">First block that earlier batches left.</param>
/// <param name="data">The mount's data side.</param>
public struct DropOfflineOperation(ulong ino, ulong fromBlock, FileIoContext data) : IOperation
{
    private const int BatchExtents = 32;

    /// <summary>None; NotFound, Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>First block that is left to do.</summary>
    public ulong NextBlock { get; private set; }

    /// <summary>Nothing is left to do.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Drops all of them, batch after batch.</summary>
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

        // Nobody reads space that is reserved for staging: no read has to end first. Nothing new is allocated, so that
        // this works on a full volume, too.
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

        // Whoever waits for one of them does so since before a truncation that is still under way.
        data.Waiters.Wake(ino, first, end);
    }
}
