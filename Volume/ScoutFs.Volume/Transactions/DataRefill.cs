using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>Moves free data extents between a mount's data_avail tree and its pool.</summary>
/// <param name="gate">The mount lock.</param>
/// <param name="writer">Has the tree.</param>
/// <param name="transaction">Has the pool.</param>
/// <param name="hasFreed">Returns whether the open generation has freed data blocks.</param>
internal sealed class DataRefill(Lock gate, LogTreeWriter writer, Transaction transaction, Func<bool> hasFreed)
{
    private readonly DataSpace _space = transaction.DataSpace;

    /// <summary>Refills the pool once. Called without the mount lock, while no commit uses the writer.</summary>
    /// <returns>None; NoSpace if the volume is full; WouldBlock if a commit could obtain more blocks; or a read
    /// error.</returns>
    public async ValueTask<FsError> RunAsync()
    {
        bool isSearch, isBeforeCommit;
        lock (gate)
            (isSearch, isBeforeCommit) = (_space.HasSearches, transaction.IsCommitting);

        // The windows of the last transaction come first, or other files would get their blocks.
        var error = await ResumeWindowsAsync();
        if (error == FsError.None && isSearch)
            error = await SearchAllAsync();
        if (error == FsError.None && (!isSearch || isBeforeCommit))
        {
            if (writer.UntakenDataBlocks == 0)
                return isSearch ? FsError.None : OnTreeEmpty();
            error = await TakeAsync(DataSpace.RefillBlocks, start: 0);
        }

        return error == FsError.NoSpace && writer.DirtyBlocks > 0 ? FsError.WouldBlock : error;
    }

    private async ValueTask<FsError> ResumeWindowsAsync()
    {
        while (writer.UntakenDataBlocks > 0)
        {
            FileWindows.Piece window;
            lock (gate)
            {
                if (!transaction.HasSpareBlocks)
                    _space.Windows.ForgetSuspended();
                if (!_space.Windows.TryResume(out window))
                    break;
            }

            var (error, taken) = await writer.TakeDataAsync(window.Extent.Count, window.Extent.Start);
            if (error != FsError.None)
                return error;
            lock (gate)
            {
                if (taken.Count > 0)
                    _space.Resume(window, taken);
            }
        }

        return FsError.None;
    }

    private async ValueTask<FsError> SearchAllAsync()
    {
        var error = await ReturnSurplusAsync();
        while (error == FsError.None)
        {
            BlockRequest request;
            int gapCount;
            lock (gate)
            {
                if (!_space.TryGetSearch(out request, out gapCount))
                    break;
                if (_space.Windows.Has(request.Ino, request.Block))
                    continue;
            }

            error = await SearchAsync(request, gapCount);
        }

        return error;
    }

    // Takes one large extent, or several gaps of the same rank.
    private async ValueTask<FsError> SearchAsync(BlockRequest request, int gapCount)
    {
        ulong need = request.Need;
        int rank = int.MaxValue;
        for (ulong blocks = 0; gapCount > 0 && blocks < DataSpace.RefillThreshold; gapCount--)
        {
            var (error, found) = await writer.FindDataAsync(need, request.Goal);
            if (error != FsError.None || found.Count == 0 || ExtentAllocator.RankOf(found.Count, need) > rank)
                return error;
            rank = ExtentAllocator.RankOf(found.Count, need);
            lock (gate)
            {
                if (!transaction.HasSpareBlocks || (found.Start != request.Goal && !_space.Accepts(need, found.Count)))
                    break;
            }

            error = await TakeAsync(Math.Min(found.Count, DataSpace.RefillBlocks), found.Start);
            if (error != FsError.None || found.Start == request.Goal)
                return error;
            blocks += found.Count;
        }

        return FsError.None;
    }

    // Files leave the ends of gaps, which only smaller files can use.
    private async ValueTask<FsError> ReturnSurplusAsync()
    {
        while (true)
        {
            FreeExtent extent;
            lock (gate)
            {
                if (!transaction.HasSpareBlocks || !_space.TryTakeSurplus(out extent))
                    return FsError.None;
            }

            if (await writer.PutDataAsync(extent) is not FsError.None and var error)
            {
                lock (gate)
                    _space.Add(extent);
                return error;
            }
        }
    }

    private async ValueTask<FsError> TakeAsync(ulong want, ulong start)
    {
        var (error, taken) = await writer.TakeDataAsync(want, start);
        lock (gate)
        {
            if (error == FsError.None && taken.Count > 0)
                _space.Add(taken);
        }

        return error;
    }

    private FsError OnTreeEmpty()
    {
        lock (gate)
        {
            // A commit obtains more blocks unless the leader has none left and this mount has freed none.
            bool isLow = writer.IsDataLow && !hasFreed() && writer.Log.DataFreed.TotalLen == 0UL;
            bool needsWindows = _space.FreeBlocks < DataSpace.RefillThreshold && (isLow || !_space.IsRefillDue);
            if (needsWindows && _space.Windows.CloseAll())
                return FsError.None;
            return isLow ? FsError.NoSpace : FsError.WouldBlock;
        }
    }
}
