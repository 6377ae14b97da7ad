using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Moving;

/// <summary>Merges catalogue parts, and deletes expired records and copies. Not thread-safe.</summary>
/// <remarks>
/// <para>Merged records are durable before their source parts are deleted. File data is deleted last, when no record
/// names it. So every record exists at least once, even after an interruption or if two movers clean concurrently, and
/// readers ignore duplicates.</para>
/// <para>Nothing is merged or deleted while a part is missing: its copies would look unused, and the merged parts would
/// claim its range.</para>
/// <para>Only the volume that made a copy deletes it, and not even that one once another volume has been rebuilt from
/// its copies. A copy that backs offline blocks is kept, whatever the catalogue says. So are the
/// <see cref="BorrowedCopies"/>, with their records.</para>
/// </remarks>
internal sealed class CatalogueCleaner
{
    /// <summary>The number of runs on one level that triggers a merge into the next level.</summary>
    public const int PartsOfLevel = 32;

    private const int MaxAttempts = 4;

    // An incomplete write older than this is abandoned.
    private static readonly TimeSpan Unfinished = TimeSpan.FromDays(2);

    private readonly IArchiveVolume _volume;
    private readonly IObjectStore _store;
    private readonly CleanSettings _settings;
    private readonly TimeProvider _time;

    // Parts with unreadable records. Only a repair deletes them.
    private readonly Dictionary<string, CatalogueGap> _damaged = new(StringComparer.Ordinal);
    private IReadOnlyList<string> _damagedContainers = [];

    /// <summary>Creates a cleaner for one volume and one store.</summary>
    public CatalogueCleaner(IArchiveVolume volume, IObjectStore store, CleanSettings settings, TimeProvider time) =>
        (_volume, _store, _settings, _time) = (volume, store, settings, time);

    /// <summary>The times of the records alone decide what has expired.</summary>
    public bool TrustsClock { get; init; }

    /// <inheritdoc cref="CatalogueWriter.PartBytes"/>
    public long PartBytes { get; init; } = CatalogueWriter.DefaultPartBytes;

    /// <summary>Whether a damaged part was met.</summary>
    public bool HasDamagedParts => _damaged.Count > 0;

    /// <summary>A message for each damaged part or container index that was met.</summary>
    public IEnumerable<string> Damage =>
        _damaged.Values.Select(gap => $"{gap.Message} Run \"scoutfs-archiver verify\".").Concat(_damagedContainers);

    /// <summary>Forgets the damaged parts, because they have been repaired.</summary>
    public void ForgetDamagedParts() => _damaged.Clear();

    /// <summary>Merges small parts to keep their number low. No record is dropped.</summary>
    /// <returns>The number of parts that were merged.</returns>
    public Task<int> MergeAsync(ulong fsid, CancellationToken cancellationToken) => CatalogueReader.UsePartsAsync(
        _store,
        fsid,
        async (parts, missing) => missing.Count > 0 ? 0 : await MergeAsync(fsid, parts, cancellationToken),
        cancellationToken);

    /// <summary>Detects deleted inodes, and deletes records and copies older than the retention period.</summary>
    /// <param name="fsid">The volume.</param>
    /// <param name="isDry">Only count.</param>
    /// <param name="progress">Receives the number of inodes checked so far.</param>
    /// <param name="cancellationToken">Cancels the cleaning. The next one deletes what is left.</param>
    public async Task<CleanResult> CleanAsync(
        ulong fsid, bool isDry, Action<long>? progress, CancellationToken cancellationToken)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(_store, fsid, cancellationToken);
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (catalogue.Missing is [var gap, ..])
                throw new StoreException($"Nothing is cleaned. {gap.Message} Run \"scoutfs-archiver verify\".");
            if (await TryCleanAsync(fsid, catalogue, isDry, progress, cancellationToken) is { } result)
                return result;
            await catalogue.RefreshAsync(cancellationToken);
        }

        throw new StoreException(
            $"Other archivers keep cleaning {_store.Name}, or restoring from it. Try again when they have finished.");
    }

    private static IEnumerable<CopyRecord> CopiesOf(IEnumerable<InodeRecord> records) =>
        records.Select(record => record.Copy).OfType<CopyRecord>();

    private static bool ForgetsCopy(IReadOnlyList<InodeRecord> all, InodeHistory history) =>
        history.Kept.Count < all.Count && CopiesOf(all).Except(CopiesOf(history.Kept)).Any();

    private async Task<int> MergeAsync(ulong fsid, IReadOnlyList<string> parts, CancellationToken cancellationToken)
    {
        var levels = parts.Except(_damaged.Keys).Select(part => (Key: part, Name: PartName.Of(part)))
            .OrderBy(part => part.Name.Range.First)
            .GroupBy(part => (part.Name.Level, part.Name.Run), part => part.Key)
            .GroupBy(run => run.Key.Level);
        if (levels.Where(level => level.Key < PartName.WholeLevel).MaxBy(level => level.Count()) is not { } max
            || max.Count() < PartsOfLevel)
            return 0;
        await RequireDeletingAsync(fsid, cancellationToken);
        string[] merged = [.. max.Take(PartsOfLevel * 4).SelectMany(run => run)];
        await using var writer = MakeWriter(fsid, Math.Min(max.Key + 1, PartName.WholeLevel - 1), merged);
        await foreach (var record in CatalogueReader.ReadAsync(_store, merged, Skip, cancellationToken))
            await writer.AddAsync(record, cancellationToken);
        await writer.CompleteAsync(cancellationToken);
        if (!await writer.TryReadBackAsync(parts, cancellationToken))
            return 0;
        await writer.ReplaceAsync([.. merged.Except(_damaged.Keys)], cancellationToken);
        return merged.Length;
    }

    // Null: another cleaning has replaced the result or a restore has begun, and nothing was deleted.
    private async Task<CleanResult?> TryCleanAsync(
        ulong fsid,
        CatalogueSnapshot catalogue,
        bool isDry,
        Action<long>? progress,
        CancellationToken cancellationToken)
    {
        var parts = catalogue.Parts;
        var result = new CleanResult();
        if (parts.Count == 0)
            return result;
        if (!isDry)
        {
            await RequireDeletingAsync(fsid, cancellationToken);

            // The deletions that are found get the committed seq.
            await _volume.SyncAsync(cancellationToken);
        }

        _damaged.Clear();
        var now = new ClockLog.Entry(
            _time.GetUtcNow().ToUnixTimeSeconds(), (await _volume.GetSpaceAsync(cancellationToken)).CommittedSeq, true);
        var clock = await ClockLog.ReadAsync(_store, fsid, cancellationToken);
        result.ClockWarning = TrustsClock ? null : clock.FindJump(now.Time, _settings.Keep);
        var limit = clock.With(now, _settings.Keep).FindLimit(_settings.Keep);
        var byClock = limit with { Seq = ulong.MaxValue };
        limit = TrustsClock ? byClock : limit;
        bool isShared = await VolumeRecord.HasHeirsAsync(_store, fsid, cancellationToken);
        var expired = new ExpiredCopies(_store, fsid);
        await expired.ReadAsync(cancellationToken);
        var borrowed = new BorrowedCopies(_volume, _store, fsid);
        await borrowed.FindAsync(now.Time, isDry, cancellationToken);
        result.IsPostponed = borrowed.IsRestoring;
        var containers = new ContainerCleaner(_volume, fsid, limit, borrowed, _time) { IsDry = isDry };
        _damagedContainers = containers.Damage;
        var inherited = new InheritedCopies(_store, fsid);
        var census = new InodeCensus(_volume);
        var replaced = new ReplacedNames(_volume, _store, fsid, catalogue);
        await using var writer = MakeWriter(fsid, PartName.WholeLevel, parts);
        await WriteAsync((await catalogue.ListLossesAsync(cancellationToken)).Where(loss => !limit.IsAfter(loss)));
        await foreach (var records in catalogue.ReadInodesAsync(Skip, cancellationToken))
        {
            result.InodeCount++;
            progress?.Invoke(result.InodeCount);
            await inherited.ProtectAsync(isDry ? null : records[^1].Copy, cancellationToken);
            await WriteAsync(await SelectAsync(records));
        }

        containers.Examine(expired.Members);
        if (!isDry)
        {
            await writer.CompleteAsync(cancellationToken);

            // A restore needs the records, too.
            if (!await writer.TryReadBackAsync(parts, cancellationToken)
                || await borrowed.IsOutdatedAsync(cancellationToken))
                return null;
            await expired.SaveAsync(cancellationToken);
            await writer.ReplaceAsync([.. parts.Except(_damaged.Keys)], cancellationToken);
            _ = await ClockLog.NoteAsync(_store, fsid, now, _settings.Keep, cancellationToken);

            // A rebuild or restore that registers after these checks reads the catalogue without the dropped records.
            result.IsPostponed |= await borrowed.IsOutdatedAsync(cancellationToken);
            isShared = await VolumeRecord.HasHeirsAsync(_store, fsid, cancellationToken);
        }

        var remaining = new List<(ulong Ino, CopyRecord Copy)>();
        foreach (var (ino, copy) in expired.Objects)
        {
            if (result.IsPostponed || isShared || borrowed.Contains(copy.Key, copy.Sha256)
                || await IsNeededAsync(ino, copy, cancellationToken))
            {
                remaining.Add((ino, copy));
                continue;
            }

            result.ForgottenCount++;
            result.BytesForgotten += (long)copy.Bytes;
            foreach (string key in copy.Keys.Where(_ => !isDry))
                await _store.DeleteAsync(key, cancellationToken);
        }

        await containers.CleanAsync(_store, result, cancellationToken);
        if (isDry)
            return result;
        if (!result.IsPostponed)
            await expired.FinishAsync(remaining, cancellationToken);
        await _store.DropUnfinishedAsync(_time.GetUtcNow().UtcDateTime - Unfinished, cancellationToken);
        return result;

        async ValueTask WriteAsync(IEnumerable<InodeRecord> kept)
        {
            foreach (var record in kept.Where(_ => !isDry))
                await writer.AddAsync(record, cancellationToken);
        }

        // Returns the records of an inode that stay.
        async ValueTask<IReadOnlyList<InodeRecord>> SelectAsync(IReadOnlyList<InodeRecord> all)
        {
            var last = all[^1];
            var presence = await census.FindAsync(last.Ino, cancellationToken);

            // Look the inode up again before recording an unlisted one as deleted.
            if (!last.IsGone && (presence == InodePresence.Unlinked || (presence == InodePresence.Absent
                && await _volume.FindInodeAsync(last.Ino, cancellationToken) is null))
                && !await replaced.ContainsAsync(last, cancellationToken))
            {
                result.DeletedCount++;
                ulong seq = Math.Max(last.Seq + 1, now.Seq);
                all = [.. all, new InodeRecord { Ino = last.Ino, Seq = seq, Time = now.Time, IsGone = true }];
            }
            else if (last.IsGone && presence == InodePresence.Linked)
            {
                // A crash or a snapshot rollback has undone its deletion.
                all = [.. all.Where(record => !record.IsGone)];
            }
            else if (last.IsGone && presence == InodePresence.Unlinked)
            {
                // A process may have it open and offline. Containers are cleaned by the times of the records.
                all = [.. all.Where(record => !record.IsGone), last with { Time = Math.Max(last.Time, limit.Time) }];
            }

            // The tag of an unlinked file cannot be read, and may name any of its copies.
            bool keepsAll = presence == InodePresence.Unlinked || borrowed.Holds(all);
            var history = InodeHistory.Of(all, keepsAll ? RetentionLimit.None : limit);
            if (ForgetsCopy(all, history) && await IsUntaggedAsync(last.Ino, cancellationToken))
                history = InodeHistory.Of(all, RetentionLimit.None);
            else if (!keepsAll && all.Count > 1 && ForgetsCopy(history.Kept, InodeHistory.Of(history.Kept, byClock)))
                result.UnprovedCount++;

            containers.See(all, history.Kept);
            foreach (var copy in CopiesOf(history.Kept))
                expired.Keep(copy);
            foreach (var copy in history.Dropped)
                expired.Add(last.Ino, copy);
            return history.Kept;
        }
    }

    private CatalogueWriter MakeWriter(ulong fsid, int level, IEnumerable<string> sources) => new(
        _store, fsid, level, PartRange.Around(sources.Select(part => PartName.Of(part).Range)), _time.GetUtcNow())
    {
        PartBytes = PartBytes,
    };

    // After a snapshot rollback, the catalogue has later states of a file than the volume does.
    private async Task<bool> IsNeededAsync(ulong ino, CopyRecord copy, CancellationToken cancellationToken)
    {
        if (await _volume.FindInodeAsync(ino, cancellationToken) is not { } inode)
            return false;
        if ((await _volume.FindTagAsync(ino, cancellationToken))?.Copy?.Key == copy.Key)
            return inode.OfflineBlocks > 0 || inode.DataVersion == copy.Version;
        return inode.OfflineBlocks > 0
            && ((await _volume.FindReleasedAsync(ino, inode.DataVersion, cancellationToken))?.Key == copy.Key
                || await IsUntaggedAsync(ino, cancellationToken));
    }

    // Any copy of such a file may have its offline blocks, and only the records lead to it.
    private async Task<bool> IsUntaggedAsync(ulong ino, CancellationToken cancellationToken)
    {
        if (await _volume.FindInodeAsync(ino, cancellationToken) is not { OfflineBlocks: > 0 })
            return false;

        // A file that cannot be described counts as untagged.
        return await _volume.DescribeEachAsync([ino], (_, _) => Task.CompletedTask, cancellationToken) is not [var file]
            || UntaggedCopies.IsUntagged(file);
    }

    // Without that permission each attempt would add another copy of the records.
    private Task RequireDeletingAsync(ulong fsid, CancellationToken cancellationToken) =>
        _store.DeleteAsync(ArchiveKeys.Probe(fsid), cancellationToken);

    private void Skip(CatalogueGap damage) => _damaged[damage.Part!] = damage;
}
