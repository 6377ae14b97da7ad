using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Retention;

/// <summary>Holds a <see cref="RestoreLease"/> during one restore.</summary>
/// <param name="volume">The volume that gets the files.</param>
/// <param name="store">The first store.</param>
/// <param name="number">That volume's number in the archive.</param>
/// <param name="source">Number of the volume whose catalogue is read.</param>
/// <param name="time">The clock.</param>
internal sealed class RestoreGuard(
    IArchiveVolume volume, ArchiveView store, ulong number, ulong source, TimeProvider time)
{
    /// <summary>How long a lease lasts after its last renewal.</summary>
    public static readonly TimeSpan Duration = ClockLog.Grace;

    private static readonly TimeSpan BetweenRenewals = TimeSpan.FromHours(1);

    /// <summary>Must be set before the first file is created. Otherwise the lease is deleted at the end.</summary>
    public bool HasBorrowed { get; set; }

    /// <summary>Runs a restore. The records that it reads keep their copies while files borrow them.</summary>
    public async Task RunAsync(Func<Task> restore, CancellationToken cancellationToken)
    {
        ulong seq = await volume.GetCommittedSeqAsync(cancellationToken);
        var lease = new RestoreLease(NewKey(), number, seq, 0);
        using var end = new CancellationTokenSource();
        var renewing = Task.CompletedTask;
        try
        {
            await RenewAsync(lease, cancellationToken);
            renewing = KeepAsync(end.Token);
            await restore();
        }
        finally
        {
            await end.CancelAsync();
            _ = await Attempt.CatchAsync(() => renewing, exception => exception is OperationCanceledException);

            // The cleaners of another volume cannot see which files still borrow, so that lease is left to expire.
            if (!HasBorrowed)
                await Attempt.OnStoreAsync(() => store.DeleteAsync(lease.Key, CancellationToken.None));
            else if (source == number)
                await Attempt.OnStoreAsync(() => lease.WriteAsync(store, CancellationToken.None));
        }

        async Task KeepAsync(CancellationToken token)
        {
            for (int count = 1; ; count++)
            {
                await Task.Delay(BetweenRenewals, time, token);

                // A versioned store may be unable to delete the versions of one key. The earlier lease expires.
                if (count % RewritingStore.MaxVersions == 0)
                    lease = lease with { Key = NewKey() };

                // After a failure, the stored lease stays valid until it expires.
                await Attempt.OnStoreAsync(() => RenewAsync(lease, token));
            }
        }
    }

    private string NewKey() => $"{ArchiveKeys.Restores(source)}{UniqueIds.New():n}";

    private async Task RenewAsync(RestoreLease lease, CancellationToken cancellationToken)
    {
        // The cleaners go by the clock log, which may have been ahead of this host for days.
        var log = await Attempt.OrDefaultAsync(
            () => ClockLog.ReadAsync(store, source, cancellationToken), exception => exception is StoreException);
        long now = Math.Max(time.GetUtcNow().ToUnixTimeSeconds(), log?.FindSeenTime() ?? 0);
        await (lease with { Until = now + (long)Duration.TotalSeconds }).WriteAsync(store, cancellationToken);
    }
}
