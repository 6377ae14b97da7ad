using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>Moves free data extents from a mount's data_avail tree into its pool.</summary>
internal static class DataRefill
{
    /// <summary>Refills the pool once. Called without the mount lock, while no commit uses the writer.</summary>
    /// <param name="gate">The mount lock.</param>
    /// <param name="writer">Has the tree.</param>
    /// <param name="space">The pool.</param>
    /// <param name="hasFreed">Returns whether the open generation has freed data blocks.</param>
    /// <returns>None; NoSpace if the volume is full; WouldBlock if a commit could obtain more blocks; or a read
    /// error.</returns>
    public static async ValueTask<FsError> RunAsync(
        Lock gate, LogTreeWriter writer, DataSpace space, Func<bool> hasFreed)
    {
        while (writer.UntakenDataBlocks > 0)
        {
            // The windows of the last transaction come first, or other files would get their blocks.
            FileWindows.Piece window;
            bool isWindow;
            lock (gate)
            {
                if (writer.AvailableBlocks < 4 * CommitBudget.BaseBlocks)
                    space.Windows.ForgetSuspended();
                isWindow = space.Windows.TryResume(out window);
            }

            var (error, taken) = isWindow
                ? await writer.TakeDataAsync(window.Extent.Count, window.Extent.Start)
                : await writer.TakeDataAsync(DataSpace.RefillBlocks);
            if (error != FsError.None)
                return error == FsError.NoSpace && writer.DirtyBlocks > 0 ? FsError.WouldBlock : error;
            lock (gate)
            {
                if (!isWindow)
                {
                    space.Add(taken);
                    return FsError.None;
                }

                if (taken.Count > 0)
                    space.Resume(window, taken);
            }
        }

        lock (gate)
        {
            // A commit obtains more blocks unless the leader has none left and this mount has freed none.
            bool isLow = (writer.Log.DataAvail.Flags.Value & AllocRoot.FlagLow) != 0
                && !hasFreed() && writer.Log.DataFreed.TotalLen == 0UL;
            bool needsWindows = space.FreeBlocks < DataSpace.RefillThreshold && (isLow || !space.IsRefillDue);
            if (needsWindows && space.Windows.CloseAll())
                return FsError.None;
            return isLow ? FsError.NoSpace : FsError.WouldBlock;
        }
    }
}
