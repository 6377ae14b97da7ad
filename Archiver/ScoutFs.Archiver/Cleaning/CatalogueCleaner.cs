using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Records deletions, and deletes expired records and copies. Not thread-safe.</summary>
/// <remarks>
/// <para>A small catalogue, or one of format 3 or earlier, is rewritten whole. Any other gets an
/// <see cref="IncrementalCleaning"/>. In both, <see cref="Expiry"/> decides.</para>
/// <para>Nothing is deleted while a part is missing: its copies would look unused.</para>
/// </remarks>
internal sealed class CatalogueCleaner(
    IArchiveVolume volume, ArchiveView store, CleanSettings settings, TimeProvider time)
{
    private const int MaxAttempts = 4;

    private readonly HashSet<string> _damagedContainers = [];

    /// <summary>The times of the records alone decide what has expired.</summary>
    public bool TrustsClock { get; init; }

    /// <summary>All inodes are examined, whether or not they have changed.</summary>
    public bool IsFull { get; init; }

    /// <inheritdoc cref="RuleRetention.Shortened"/>
    public IReadOnlyCollection<string> Shortened { get; init; } = [];

    /// <summary>It also deletes the <see cref="SurplusCopies"/>.</summary>
    public bool DropsSurplus { get; init; }

    /// <summary>It only takes slices of a sweep that another process has begun.</summary>
    public bool OnlyHelps { get; init; }

    /// <summary>Receives each entry of the plan when it has been carried out.</summary>
    public Action<Deletion>? Deleted { get; init; }

    /// <inheritdoc cref="CatalogueWriter.PartBytes"/>
    public long PartBytes { get; init; } = CatalogueWriter.DefaultPartBytes;

    /// <summary>The damaged parts that were met.</summary>
    public DamagedParts Damaged { get; init; } = new();

    /// <summary>A message for each damaged part or container index that was met.</summary>
    public IEnumerable<string> Damage => Damaged.Messages.Concat(_damagedContainers);

    /// <summary>Detects deleted inodes, and deletes records and copies older than the retention period.</summary>
    /// <param name="fsid">The volume's number in the archive.</param>
    /// <param name="isDry">The same work runs on a <see cref="DryRunView"/>.</param>
    /// <param name="progress">Receives the result before it is filled in.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<CleanResult> CleanAsync(
        ulong fsid, bool isDry, Action<CleanResult>? progress, CancellationToken cancellationToken)
    {
        using var scratch = new ScratchFile();
        var view = isDry ? new DryRunView(store, scratch) : store;
        var owner = await OwnershipProof.AcquireAsync(volume, view, fsid, cancellationToken);
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var result = new CleanResult { Shortened = Shortened };
            progress?.Invoke(result);
            try
            {
                await CleanOnceAsync(view, owner, result, cancellationToken);
                return result;
            }
            catch (StaleCleaningException)
            {
                // The next attempt reads everything again.
            }
        }

        throw new StoreException(
            $"Other archivers keep cleaning {store.Name}, restoring from it, or changing its retention or rules. Try "
            + "again when they have finished, and when no folders are being moved into or out of those of rules.");
    }

    /// <summary>Records the time of a cleaning, expires the journal, restores the reserves of the stores, and moves
    /// data to its tier.</summary>
    public async Task FinishAsync(ulong fsid, CancellationToken cancellationToken)
    {
        await MaintenanceTimes.NoteCleanedAsync(store, fsid, time, cancellationToken);
        await JournalObjects.ExpireAsync(store.Set, volume.Fsid, cancellationToken);
        foreach (var one in store.Set.All.Where(one => one.Fault is null))
        {
            await one.Reserve.RequireAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The store's notice or its health check reports a failure.
            for (bool isDue = one.MayBeCold; isDue;)
            {
                isDue = await Attempt.OrDefaultAsync(
                    () => one.MaintainAsync(cancellationToken), exception => exception is StoreException);
            }
        }
    }

    /// <summary>The failure of a cleaning that lacks records.</summary>
    public static StoreException Refusal(CatalogueGap gap) =>
        new($"Nothing is cleaned. {gap.Message} Run \"scoutfs-archiver verify\".");

    private async Task CleanOnceAsync(
        ArchiveView view, OwnershipProof owner, CleanResult result, CancellationToken cancellationToken)
    {
        ulong fsid = owner.Number;
        await using var catalogue = await CatalogueSnapshot.TakeAsync(view, fsid, KeyRanges.None, cancellationToken);
        var merger = new CatalogueMerger(view, fsid, Damaged, time)
        {
            PartBytes = PartBytes,
            Progress = text => result.Phase = text,
        };
        int format = await StoreMark.ReadFormatAsync(view, cancellationToken);
        bool hasIndex = format >= StoreMark.IndexFormat;
        Damaged.Clear();
        _damagedContainers.Clear();
        if (hasIndex && !catalogue.IsIndexed)
        {
            _ = await merger.MergeAsync(cancellationToken);
            await catalogue.RefreshAsync(cancellationToken);
        }

        result.IsIncremental = OnlyHelps || (hasIndex && (ulong)catalogue.Bytes >= settings.RewriteBelow);
        if (!result.IsIncremental)
            await catalogue.SelectAsync(KeyRanges.Inodes, cancellationToken);
        if (catalogue.Missing is [var gap, ..])
            throw Refusal(gap);
        var retention = await ArchiveRetention.ApplyAsync(volume, view, settings, cancellationToken);
        result.Remarks.Add(retention.FindNotice(settings));
        if (catalogue.Parts.Count == 0)
            return;
        await merger.RequireDeletingAsync(cancellationToken);

        // The deletions that are found get the committed seq.
        await volume.SyncAsync(cancellationToken);
        ulong seq = await volume.GetCommittedSeqAsync(cancellationToken);
        var now = ClockLog.Entry.Read(time, volume.MountId, seq) with { IsCleaning = true };
        var clock = await ClockLog.ReadAsync(view, fsid, cancellationToken);
        result.ClockWarning = TrustsClock ? null : clock.FindJump(now, retention.Period);
        var readings = clock.With(now, retention.Period);
        var limit = readings.FindLimit(retention.Period);
        await new HistoryCoverage(view, fsid).AdvanceAsync(0, cancellationToken);
        using var rules = new RuleRetention(volume, view, fsid, now, retention.Period)
        {
            TrustsClock = TrustsClock,
            Shortened = Shortened,
        };
        await rules.LoadAsync(cancellationToken);
        var expiry = new Expiry(volume, view, fsid, time)
        {
            Executor = new DeletionExecutor(volume, view, owner, retention, rules, result.Add + Deleted)
            {
                SeenTime = TrustsClock ? now.Time : readings.FindSeenTime(),
            },
            IsPartial = result.IsIncremental,
            MergedBytes = format >= StoreMark.MergeFormat ? settings.ContainerSize : 0,
            Now = now,
            Times = new TimeCorrection(clock, now.Time),
            Limit = TrustsClock ? limit with { Seq = ulong.MaxValue } : limit,
            Rules = rules,
            Result = result,
            ReportDamage = message => _damagedContainers.Add(message),
        };
        var cleaning = new IncrementalCleaning(volume, view, fsid, catalogue, expiry, time)
        {
            Merger = merger,
            Damaged = Damaged,
        };
        if (OnlyHelps)
        {
            await cleaning.HelpAsync(cancellationToken);
            return;
        }

        // An heir that expires now no longer keeps this volume's copies.
        var retired = new RetiredVolumes(volume, view, fsid, expiry);
        await retired.ExpireAsync(cancellationToken);
        await (result.IsIncremental
            ? cleaning.RunAsync(IsFull || Shortened.Count > 0, cancellationToken)
            : RewriteAsync(view, fsid, catalogue, expiry, hasIndex, cancellationToken));
        _ = await ClockLog.NoteAsync(view, fsid, now, retention.Period, cancellationToken);
        await retired.CollectAsync(catalogue, cancellationToken);
        foreach (var replica in view.Set.All.Skip(1).Where(_ => DropsSurplus))
            await new SurplusCopies(volume, view, replica, fsid, expiry, Deleted).DropAsync(cancellationToken);
        if (_damagedContainers.Count > 0)
            await view.Set.Damage.RecordAsync(fsid, DamageLedger.BadCopies, cancellationToken);
    }

    private async Task RewriteAsync(
        ArchiveView view, ulong fsid, CatalogueSnapshot catalogue, Expiry expiry, bool hasIndex, CancellationToken end)
    {
        var parts = catalogue.Parts;
        var range = PartRange.Around(parts.Select(part => PartName.Of(part).Range));
        string run = PartName.NewRun(time.GetUtcNow(), hasIndex);
        using var writer = new CatalogueWriter(view, fsid, PartName.WholeLevel, range, run) { PartBytes = PartBytes };
        var unread = new DamagedParts(Damaged);
        var entries = new List<InodeRecord>();
        var unnamed = hasIndex ? new UnnamedCopies(volume, view, fsid, expiry) : null;
        await expiry.BeginStepAsync(isDense: true, end);
        await WriteAsync([.. (await catalogue.ListLossesAsync(end)).Where(loss => !expiry.TryExpireLoss(loss))]);
        await foreach (var records in catalogue.ReadInodesAsync(unread.Add, end))
        {
            unnamed?.See(records);
            await WriteAsync((await expiry.SelectAsync(records, end)).Kept);
        }

        await WriteAsync([.. IndexEntries.Sort(entries)]);
        await writer.CompleteAsync(end);
        if (unnamed is not null)
        {
            await CleanState.ForgetAsync(view, fsid, end);
            await unnamed.ProposeAsync(end);
            await unnamed.FindAsync(KeyRanges.Inodes, end);
        }

        if (!await writer.TryReadBackAsync(parts, end))
            throw new StaleCleaningException();
        string[] sources = [.. parts.Except(unread.Keys)];
        await expiry.CommitAsync(
            catalogue, () => DeletionExecutor.ReplacePartsAsync(view, writer.Parts, sources, end), end);
        await view.DropUnfinishedAsync(expiry.AbandonedBefore.UtcDateTime, end);
        expiry.Result.HasSwept = true;

        async ValueTask WriteAsync(IReadOnlyList<InodeRecord> kept)
        {
            foreach (var record in kept)
                await writer.AddAsync(record, end);
            entries.AddRange(hasIndex ? IndexEntries.Of(fsid, kept) : []);
        }
    }
}
