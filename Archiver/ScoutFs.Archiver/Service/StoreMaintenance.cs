using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Verifying;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Service;

/// <summary>The background work of an archiver on its stores: health checks, replication, repairs and the scrub.
/// </summary>
/// <remarks>Every archiver checks the stores and repairs what its recalls find. All share the replication and
/// the scrub, which one leads.</remarks>
internal sealed class StoreMaintenance(
    IArchiveVolume volume, ContentsArchive contents, ArchiverSettings settings, MoverReport report, TimeProvider time)
    : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(5);

    // The stores are compared this often even if the catalogue has not changed; those of other volumes less often.
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AllVolumesInterval = TimeSpan.FromHours(1);

    private readonly StoreSet _stores = contents.Store.Set;
    private readonly HashSet<string> _said = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<ArchiveStore, bool> _isFailing = new();
    private volatile Joined? _joined;
    private volatile IReadOnlyList<StoreHealth> _health = [];
    private volatile ScrubState _scrub = new();

    /// <summary>Raised when a release waits for replication, which then skips its pause.</summary>
    public Signal Wanted { get; } = new();

    /// <summary>The last replication to some store has failed.</summary>
    public bool IsReplicationFailing => _isFailing.Values.Contains(true);

    /// <summary>The stores at their last check; empty when there is only one.</summary>
    public IReadOnlyList<StoreHealth> Health => _health;

    /// <summary>The current or last scrub, by any archiver.</summary>
    public ScrubState Scrub => _scrub;

    /// <summary>The last <see cref="SyncAsync"/> left a store without some copy.</summary>
    public bool IsIncomplete { get; private set; }

    /// <summary>Sets the volume's number in the archive. Only <see cref="WatchAsync"/> may be running.</summary>
    public void Join(ulong fsid)
    {
        _joined?.Replicator.Dispose();
        var replicator = new Replicator(volume, fsid, contents, settings.Archive, report.Warn, time);
        var scrubber = new Scrubber(volume, fsid, contents, replicator, settings.Scrub, report, time)
        {
            Progress = state => _scrub = state,
        };
        _joined = new Joined(fsid, replicator, scrubber);
    }

    /// <summary>Checks the stores until it is canceled, also while the first one is unavailable.</summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        while (_stores.All.Count == 1)
        {
            await Task.Delay(HealthInterval, time, cancellationToken);
            if (_stores.First.Hang is { } hang)
                report.Warn(hang);
            ReportVersions();
        }

        while (true)
        {
            var before = _health;
            _health = await StoreHealth.ReadAsync(_stores, _joined?.Fsid, time, cancellationToken);
            foreach (string stall in _stores.All.Select(store => store.TakeStall()).OfType<string>())
                report.Warn(stall);
            ReportVersions();
            foreach (var store in _health)
            {
                if (store.Fault is not null)
                    report.Warn($"The store \"{store.Name}\" is unavailable: {store.Fault}");
                else if (before.Any(old => old.Name == store.Name && old.Fault is not null))
                    report.Inform($"The store \"{store.Name}\" is available again.");
            }

            await Task.Delay(HealthInterval, time, cancellationToken);
        }
    }

    /// <summary>Repairs the copies that recalls have found bad, and saves the ledgers, until it is canceled.</summary>
    public async Task RepairAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            await _stores.Failures.ReviewAsync(volume, settings.Name, cancellationToken);
            await CopyRepair.SettleAsync(volume, contents, report.Warn, cancellationToken);
            await _stores.SaveEvidenceAsync(cancellationToken);
        }
    }

    /// <summary>Replicates until it is canceled. A slow store does not hold up the others.</summary>
    public async Task ReplicateAsync(
        ArchiveStore replica, Func<bool> isLeader, Func<IReadOnlySet<int>> shards, CancellationToken cancellationToken)
    {
        var joined = _joined!;
        SortedDictionary<string, long>? copied = null;
        long compared = 0;
        long comparedAll = 0;
        for (var delay = PollInterval; ; await PauseAsync(replica, delay, cancellationToken))
        {
            var parts = await CatalogueReplicas.ListAsync(_stores.First, joined.Fsid, cancellationToken);
            if (copied?.SequenceEqual(parts) == true && time.GetElapsedTime(compared) < CompareInterval)
                continue;
            bool isOwnOnly = copied is not null && time.GetElapsedTime(comparedAll) < AllVolumesInterval;
            long before = joined.Replicator.ObjectCount;

            // The leader copies whatever is left after its own share, and only it deletes.
            string? fault = shards().Count < ShardAssignment.Count
                ? await joined.Replicator.HelpAsync(replica, shards(), cancellationToken)
                : null;
            bool leads = isLeader();
            if (leads)
                fault = await joined.Replicator.SyncAsync(replica, isOwnOnly, cancellationToken);
            compared = time.GetTimestamp();
            comparedAll = isOwnOnly || !leads ? comparedAll : compared;
            copied = fault is null ? parts : null;
            _isFailing[replica] = fault is not null;

            // An unavailable store is cheap to poll, and the health check reports it.
            if (fault is null || replica.Fault is not null)
            {
                delay = PollInterval;
                continue;
            }

            report.Warn(Replicator.Describe(replica, fault));

            // A cold source delivers its data in portions.
            delay = joined.Replicator.ObjectCount > before ? PollInterval
                : delay * 2 < MaxBackoff ? delay * 2
                : MaxBackoff;
        }
    }

    /// <summary>Scrubs whenever that is due, until it is canceled.</summary>
    public async Task ScrubAsync(Func<bool> isLeader, CancellationToken cancellationToken)
    {
        var (fsid, _, scrubber) = _joined!;

        // It pauses first: after a start, the recalls that have queued up are more urgent.
        for (bool hasMore = false; settings.Scrub.Every > TimeSpan.Zero;)
        {
            _scrub = await ScrubState.ReadAsync(contents.Store, fsid, cancellationToken);
            await Task.Delay(hasMore ? PollInterval : CompareInterval, time, cancellationToken);
            hasMore = await scrubber.StepAsync(() => true, cancellationToken, isLeader);
        }
    }

    /// <summary>Brings all stores up to date once, and reports those for which that fails.</summary>
    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        var replicator = _joined!.Replicator;
        IsIncomplete = !Report(await replicator.SyncAsync(cancellationToken)) || replicator.LostCount > 0;
    }

    /// <summary>Creates a repair of the catalogue: see <see cref="CatalogueRepair.Claim"/>.</summary>
    public CatalogueRepair MakeCatalogueRepair(Func<CancellationToken, Task> claim) =>
        new(volume, contents.Store, _joined!.Fsid, _joined.Replicator, report.Warn, time) { Claim = claim };

    /// <summary>Copies back what the first store has lost.</summary>
    /// <returns>False: an available store still has records that the first one lacks.</returns>
    public async Task<bool> FillFirstAsync(CancellationToken cancellationToken)
    {
        var faults = await _joined!.Replicator.FillFirstAsync(cancellationToken);
        return Report(faults) || faults.Keys.All(store => store.Fault is not null);
    }

    /// <inheritdoc/>
    public void Dispose() => _joined?.Replicator.Dispose();

    // Once for each process: it is a property of the bucket.
    private void ReportVersions()
    {
        foreach (string notice in _stores.All.Select(store => store.Notice).OfType<string>().Where(_said.Add))
            report.Warn(notice);
    }

    private bool Report(IReadOnlyDictionary<ArchiveStore, string> faults)
    {
        foreach (var (store, fault) in faults)
            report.Warn(Replicator.Describe(store, fault));
        return faults.Count == 0;
    }

    private Task PauseAsync(ArchiveStore replica, TimeSpan delay, CancellationToken cancellationToken) =>
        _isFailing.GetValueOrDefault(replica)
            ? Task.Delay(delay, time, cancellationToken)
            : Signal.WaitAsync(Wanted.Next, delay, time, cancellationToken);

    private sealed record Joined(ulong Fsid, Replicator Replicator, Scrubber Scrubber);
}
