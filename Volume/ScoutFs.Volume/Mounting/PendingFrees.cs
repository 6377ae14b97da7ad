using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>Looks for space before an operation fails with ENOSPC: in pending deletions, on other mounts, and in
/// orphans (docs/internals/storage.md).</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="mount">The mount.</param>
internal sealed class PendingFrees(Mount mount) : IPendingFrees
{
    // Ten seconds. An application that keeps unlinking open files must not delay ENOSPC forever.
    private const int MaxPolls = 200;

    // A full volume costs one commit in this time, however many operations fail.
    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan DeferredPoll = TimeSpan.FromMilliseconds(50);

    private readonly AsyncMutex _mutex = new();

    // Guarded by _mutex: when the last request ended, and the volume's free data blocks and this mount's
    // allocated ones before it.
    private (long Time, (ulong Free, long Allocated) Blocks)? _lastRequest;

    /// <inheritdoc/>
    public long Count => mount.Deletion.BatchCount + mount.Transaction.RefillCount;

    /// <inheritdoc/>
    public async ValueTask<bool> WaitAsync(long count, CancellationToken cancellationToken)
    {
        long batches = mount.Deletion.BatchCount;
        if (Count != count || await mount.Deletion.WaitForBatchAsync(batches, cancellationToken))
            return true;
        if (await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return false;
        try
        {
            if (Count == count)
                await RequestAsync(cancellationToken);
            if (Count == count)
                await mount.Orphans.DeleteNewAsync(cancellationToken);
        }
        finally
        {
            _mutex.Leave();
        }

        for (int i = 0; i < MaxPolls && Count == count && (mount.Deferred.HasRecent || mount.Orphans.IsEvicting); i++)
        {
            if (!await mount.Time.DelayAsync(DeferredPoll, cancellationToken))
                return false;
        }

        return Count != count || await mount.Deletion.WaitForBatchAsync(batches, cancellationToken);
    }

    private async ValueTask RequestAsync(CancellationToken cancellationToken)
    {
        var transaction = mount.Transaction;
        bool isDataOut;
        long allocated;
        lock (mount.Gate)
            (isDataOut, allocated) = (transaction.IsDataExhausted, transaction.DataSpace.AllocatedBlocks);
        if (!isDataOut && !transaction.IsMetaLow)
            return;
        var (error, counts) = await transaction.StatFsAsync(cancellationToken);
        if (error != FsError.None)
            return;

        // Moving blocks between mounts leaves the counts unchanged, so two mounts cannot trade the last ones forever.
        var blocks = (counts.FreeDataBlocks.Value, allocated);
        bool isDue = _lastRequest is not { } last || mount.Time.GetElapsedTime(last.Time) >= RequestInterval;
        bool mayGetData = isDataOut && (isDue || blocks != _lastRequest!.Value.Blocks);
        bool mayGetMeta = isDue && transaction.IsMetaLow
            && counts.FreeMetaBlocks > MetaReserve.UnusableOf(counts.TotalMetaBlocks);
        if ((mayGetData || mayGetMeta) && await transaction.RequestSpaceAsync(cancellationToken) == FsError.None)
            _lastRequest = (mount.Time.GetTimestamp(), blocks);
    }
}
