using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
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

    /// <summary>It only takes slices of a sweep that another process has begun.</summary>
    public bool OnlyHelps { get; init; }

    /// <inheritdoc cref="CatalogueWriter.PartBytes"/>
    public long PartBytes { get; init; } = CatalogueWriter.DefaultPartBytes;

    /// <summary>The damaged parts that were met.</summary>
    public DamagedParts Damaged { get; init; } = new();

    /// <summary>A message for each damaged part or container index that was met.</summary>
    public IEnumerable<string> Damage => Damaged.Messages.Concat(_damagedContainers);

    /// <summary>Detects deleted inodes, and deletes records and copies older than the retention period.</summary>
    /// <param name="fsid">The volume's number in the archive.</param>
    /// <param name="isDry">Only counts.</param>
    /// <param name="progress">Receives the result before it is filled in.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<CleanResult> CleanAsync(
        ulong fsid, bool isDry, Action<CleanResult>? progress, CancellationToken cancellationToken)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(store, fsid, KeyRanges.None, cancellationToken);
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var result = new CleanResult();
            progress?.Invoke(result);
            if (await TryCleanAsync(fsid, catalogue, isDry, result, cancellationToken))
                return result;
            await catalogue.RefreshAsync(cancellationToken);
        }

        throw new StoreException(
            $"Other archivers keep cleaning {store.Name}, or restoring from it. Try again when they have finished.");
    }

    /// <summary>The failure of a cleaning that lacks records.</summary>
    public static StoreException Refusal(CatalogueGap gap) =>
        new($"Nothing is cleaned. {gap.Message} Run \"scoutfs-archiver verify\".");

    // False: another cleaning has replaced the result, or a restore has begun.
    private async Task<bool> TryCleanAsync(
        ulong fsid, CatalogueSnapshot catalogue, bool isDry, CleanResult result, CancellationToken cancellationToken)
    {
        var merger = new CatalogueMerger(store, fsid, Damaged, time)
        {
            PartBytes = PartBytes,
            Progress = text => result.Phase = text,
        };
        int format = await StoreMark.ReadFormatAsync(store, cancellationToken);
        bool hasIndex = format >= StoreMark.IndexFormat;
        Damaged.Clear();
        _damagedContainers.Clear();
        if (hasIndex && !catalogue.IsIndexed && !isDry)
        {
            _ = await merger.MergeAsync(cancellationToken);
            await catalogue.RefreshAsync(cancellationToken);
        }

        bool isPartial = OnlyHelps || (hasIndex && (ulong)catalogue.Bytes >= settings.RewriteBelow);
        if (!isPartial)
            await catalogue.SelectAsync(KeyRanges.Inodes, cancellationToken);
        if (catalogue.Missing is [var gap, ..])
            throw Refusal(gap);
        if (catalogue.Parts.Count == 0)
            return true;
        if (!isDry)
        {
            await merger.RequireDeletingAsync(cancellationToken);

            // The deletions that are found get the committed seq.
            await volume.SyncAsync(cancellationToken);
        }

        var now = new ClockLog.Entry(
            time.GetUtcNow().ToUnixTimeSeconds(), (await volume.GetSpaceAsync(cancellationToken)).CommittedSeq, true);
        var clock = await ClockLog.ReadAsync(store, fsid, cancellationToken);
        result.ClockWarning = TrustsClock ? null : clock.FindJump(now.Time, settings.Keep);
        result.IsIncremental = isPartial;
        var limit = clock.With(now, settings.Keep).FindLimit(settings.Keep);
        var expiry = new Expiry(volume, store, fsid, time)
        {
            IsDry = isDry,
            IsPartial = isPartial,
            MergedBytes = format >= StoreMark.MergeFormat ? settings.ContainerSize : 0,
            Now = now,
            Limit = TrustsClock ? limit with { Seq = ulong.MaxValue } : limit,
            Result = result,
            ReportDamage = message => _damagedContainers.Add(message),
        };
        if (!isPartial)
            return await TryRewriteAsync(fsid, catalogue, expiry, hasIndex, cancellationToken);
        var cleaning = new IncrementalCleaning(volume, store, fsid, catalogue, expiry, time)
        {
            Merger = merger,
            Damaged = Damaged,
        };
        if (OnlyHelps)
            return await cleaning.TryHelpAsync(cancellationToken);
        if (!await cleaning.TryRunAsync(IsFull, cancellationToken))
            return false;
        if (!isDry)
            _ = await ClockLog.NoteAsync(store, fsid, now, settings.Keep, cancellationToken);
        return true;
    }

    private async Task<bool> TryRewriteAsync(
        ulong fsid, CatalogueSnapshot catalogue, Expiry expiry, bool hasIndex, CancellationToken cancellationToken)
    {
        var parts = catalogue.Parts;
        var range = PartRange.Around(parts.Select(part => PartName.Of(part).Range));
        string run = PartName.NewRun(time.GetUtcNow(), hasIndex);
        using var writer = new CatalogueWriter(store, fsid, PartName.WholeLevel, range, run) { PartBytes = PartBytes };
        var unread = new DamagedParts(Damaged);
        var entries = new List<InodeRecord>();
        var unnamed = hasIndex && !expiry.IsDry ? new UnnamedCopies(volume, store, fsid, expiry) : null;
        await expiry.BeginStepAsync(isDense: true, cancellationToken);
        var losses = await catalogue.ListLossesAsync(cancellationToken);
        await WriteAsync([.. losses.Where(loss => !expiry.Limit.IsAfter(loss))]);
        await foreach (var records in catalogue.ReadInodesAsync(unread.Add, cancellationToken))
        {
            unnamed?.See(records);
            await WriteAsync((await expiry.SelectAsync(records, cancellationToken)).Kept);
        }

        if (!expiry.IsDry)
        {
            await WriteAsync([.. IndexEntries.Sort(entries)]);
            await writer.CompleteAsync(cancellationToken);
            if (unnamed is not null)
            {
                await CleanState.ForgetAsync(store, fsid, cancellationToken);
                await unnamed.ProposeAsync(cancellationToken);
                await unnamed.FindAsync(KeyRanges.Inodes, cancellationToken);
            }

            if (!await writer.TryReadBackAsync(parts, cancellationToken)
                || !await expiry.PrepareAsync(cancellationToken))
                return false;
            await CatalogueProof.ReplaceAsync(store, writer.Parts, [.. parts.Except(unread.Keys)], cancellationToken);
            _ = await ClockLog.NoteAsync(store, fsid, expiry.Now, settings.Keep, cancellationToken);
        }

        await expiry.DeleteAsync(catalogue, cancellationToken);
        var abandoned = time.GetUtcNow().UtcDateTime - ContainerCleaner.InProgress;
        if (!expiry.IsDry)
            await store.DropUnfinishedAsync(abandoned, cancellationToken);
        return true;

        async ValueTask WriteAsync(IReadOnlyList<InodeRecord> kept)
        {
            foreach (var record in kept.Where(_ => !expiry.IsDry))
                await writer.AddAsync(record, cancellationToken);
            if (hasIndex && !expiry.IsDry)
                entries.AddRange(IndexEntries.Of(fsid, kept));
        }
    }
}
