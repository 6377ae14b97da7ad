using System;
using System.Collections.Generic;
using System.IO;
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
/// <para>The merged part is read back before its sources are deleted, because it becomes the only copy of these
/// records.</para>
/// <para>Only the volume that made a copy deletes it, and not even that one once another volume has been rebuilt from
/// its copies. A copy that backs offline blocks is kept, whatever the catalogue says. So are the
/// <see cref="BorrowedCopies"/>, with their records.</para>
/// </remarks>
internal sealed class CatalogueCleaner
{
    /// <summary>The number of parts on one level that triggers a merge into the next level.</summary>
    public const int PartsOfLevel = 32;

    /// <summary>Level of the part that a cleaning makes of all others.</summary>
    public const int WholeLevel = 9;

    private const int MaxAttempts = 4;

    // An incomplete write older than this is abandoned.
    private static readonly TimeSpan Unfinished = TimeSpan.FromDays(2);

    private readonly IArchiveVolume _volume;
    private readonly IObjectStore _store;
    private readonly CleanSettings _settings;
    private readonly TimeProvider _time;

    // Parts with unreadable records. They are never deleted: the fault may be in the reading.
    private readonly Dictionary<string, string> _damaged = new(StringComparer.Ordinal);
    private IReadOnlyList<string> _damagedContainers = [];

    /// <summary>Creates a cleaner for one volume and one store.</summary>
    public CatalogueCleaner(IArchiveVolume volume, IObjectStore store, CleanSettings settings, TimeProvider time) =>
        (_volume, _store, _settings, _time) = (volume, store, settings, time);

    /// <summary>A message for each damaged part or container index that was met.</summary>
    public IEnumerable<string> Damage =>
        _damaged.Values.Select(message => $"{message} Run \"scoutfs-archiver verify\", then delete that part.")
            .Concat(_damagedContainers);

    /// <summary>Merges small parts to keep their number low. No record is dropped.</summary>
    /// <returns>The number of parts that were merged.</returns>
    public Task<int> MergeAsync(ulong fsid, CancellationToken cancellationToken) => CatalogueReader.UsePartsAsync(
        _store, fsid, parts => MergeAsync(fsid, parts, cancellationToken), cancellationToken);

    /// <summary>Detects deleted inodes, and deletes records and copies older than the retention period.</summary>
    /// <param name="fsid">The volume.</param>
    /// <param name="isDry">Only count.</param>
    /// <param name="progress">Receives the number of inodes checked so far.</param>
    /// <param name="cancellationToken">Cancels the cleaning. What has not been deleted yet is kept.</param>
    public async Task<CleanResult> CleanAsync(
        ulong fsid, bool isDry, Action<long>? progress, CancellationToken cancellationToken)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(_store, fsid, cancellationToken);
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (await TryCleanAsync(fsid, catalogue, isDry, progress, cancellationToken) is { } result)
                return result;
            await catalogue.RefreshAsync(cancellationToken);
        }

        throw new StoreException(
            $"Other archivers keep cleaning {_store.Name}, or restoring from it. Try again when they have finished.");
    }

    private async Task<int> MergeAsync(ulong fsid, IReadOnlyList<string> parts, CancellationToken cancellationToken)
    {
        if (parts.Except(_damaged.Keys).GroupBy(ArchiveKeys.LevelOf).Where(level => level.Key < WholeLevel)
                .MaxBy(level => level.Count()) is not { } max
            || max.Count() < PartsOfLevel)
            return 0;
        await RequireDeletingAsync(fsid, cancellationToken);
        string[] merged = [.. max.Take(PartsOfLevel * 4)];
        string whole = ArchiveKeys.NewSegment(fsid, Math.Min(max.Key + 1, WholeLevel - 1), _time.GetUtcNow());
        long count = 0;
        await using (var writer = new CatalogueWriter(_store, whole, 0))
        {
            await foreach (var record in CatalogueReader.ReadAsync(_store, merged, Skip, cancellationToken))
            {
                await writer.AddAsync(record, cancellationToken);
                count++;
            }

            await writer.CompleteAsync(cancellationToken);
        }

        if (!await TryReadBackAsync(parts, whole, count, cancellationToken))
            return 0;
        await DeletePartsAsync(merged, cancellationToken);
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
            await RequireDeletingAsync(fsid, cancellationToken);
        _damaged.Clear();
        long now = _time.GetUtcNow().ToUnixTimeSeconds();
        long since = now - (long)_settings.Keep.TotalSeconds;
        bool isShared = await VolumeRecord.HasHeirsAsync(_store, fsid, cancellationToken);
        var dropped = new List<(ulong Ino, CopyRecord Copy)>();
        var borrowed = new BorrowedCopies(_volume, _store, fsid);
        await borrowed.FindAsync(now, isDry, cancellationToken);
        result.IsPostponed = borrowed.IsRestoring;
        var containers = new ContainerCleaner(_volume, fsid, since, borrowed, _time) { IsDry = isDry };
        _damagedContainers = containers.Damage;
        var census = new InodeCensus(_volume);
        var replaced = new ReplacedNames(_volume, _store, fsid, catalogue);
        string whole = ArchiveKeys.NewSegment(fsid, WholeLevel, _time.GetUtcNow());
        long count = 0;
        var writer = isDry ? null : new CatalogueWriter(_store, whole, 0);
        try
        {
            await foreach (var records in catalogue.ReadInodesAsync(Skip, cancellationToken))
            {
                result.InodeCount++;
                progress?.Invoke(result.InodeCount);
                var last = records[^1];
                IReadOnlyList<InodeRecord> all = records;
                var presence = await census.FindAsync(last.Ino, cancellationToken);

                // Look the inode up again before recording an unlisted one as deleted.
                if (!last.IsGone && (presence == InodePresence.Unlinked || (presence == InodePresence.Absent
                    && await _volume.FindInodeAsync(last.Ino, cancellationToken) is null))
                    && !await replaced.ContainsAsync(last, cancellationToken))
                {
                    result.DeletedCount++;
                    var gone = new InodeRecord { Ino = last.Ino, Seq = last.Seq + 1, Time = now, IsGone = true };
                    all = [.. records, gone];
                }
                else if (last.IsGone && presence == InodePresence.Linked)
                {
                    // A crash or a snapshot rollback has undone its deletion.
                    all = [.. records.Where(record => !record.IsGone)];
                }
                else if (last.IsGone && presence == InodePresence.Unlinked && last.Time < since)
                {
                    // A process may have it open and offline. Containers are cleaned by the times of the records.
                    all = [.. records.SkipLast(1), last with { Time = since }];
                }

                // The tag of an unlinked file cannot be read, and may name any of its copies.
                bool keepsAll = presence == InodePresence.Unlinked || borrowed.Holds(all);
                var history = InodeHistory.Of(all, keepsAll ? 0 : since);
                if (ForgetsCopy(all, history) && await IsUntaggedAsync(last.Ino, cancellationToken))
                    history = InodeHistory.Of(all, 0);
                containers.See(all, history.Kept);
                foreach (var copy in history.Dropped)
                {
                    if (!isShared && ArchiveKeys.FsidOf(copy.Key) == fsid && !await IsNeededAsync(last.Ino, copy))
                        dropped.Add((last.Ino, copy));
                }

                if (writer is null)
                    continue;
                foreach (var record in history.Kept)
                    await writer.AddAsync(record, cancellationToken);
                count += history.Kept.Count;
            }

            result.ForgottenCount = dropped.Count;
            result.BytesForgotten = dropped.Sum(file => (long)file.Copy.Bytes);
            if (writer is null)
            {
                await containers.CleanAsync(_store, result, cancellationToken);
                return result;
            }

            await writer.CompleteAsync(cancellationToken);
        }
        finally
        {
            if (writer is not null)
                await writer.DisposeAsync();
        }

        // A restore needs the records, too. And no later cleaning would find a copy that is kept without them.
        if (!await TryReadBackAsync(parts, whole, count, cancellationToken)
            || await borrowed.IsOutdatedAsync(cancellationToken))
            return null;
        await DeletePartsAsync(parts, cancellationToken);

        // A rebuild or restore that registers after these checks reads the catalogue without the dropped records.
        result.IsPostponed |= await borrowed.IsOutdatedAsync(cancellationToken);
        if (dropped.Count > 0
            && (result.IsPostponed || await VolumeRecord.HasHeirsAsync(_store, fsid, cancellationToken)))
        {
            dropped.Clear();
            (result.ForgottenCount, result.BytesForgotten) = (0, 0);
        }

        foreach (var (ino, copy) in dropped)
        {
            // Check again, because the scan may have taken a long time.
            if (await IsNeededAsync(ino, copy))
                continue;
            await _store.DeleteAsync(copy.Key, cancellationToken);
            if (copy.IsMapped)
                await _store.DeleteAsync(copy.MapKey, cancellationToken);
        }

        await containers.CleanAsync(_store, result, cancellationToken);
        await _store.DropUnfinishedAsync(_time.GetUtcNow().UtcDateTime - Unfinished, cancellationToken);
        return result;

        // After a snapshot rollback, the catalogue has later states of a file than the volume does.
        async ValueTask<bool> IsNeededAsync(ulong ino, CopyRecord copy)
        {
            if (await _volume.FindInodeAsync(ino, cancellationToken) is not { OfflineBlocks: > 0 } inode)
                return false;
            var released = await _volume.FindReleasedAsync(ino, inode.DataVersion, cancellationToken);
            var tag = await _volume.FindTagAsync(ino, cancellationToken);
            return released?.Key == copy.Key || tag?.Copy?.Key == copy.Key
                || await IsUntaggedAsync(ino, cancellationToken);
        }
    }

    private static bool ForgetsCopy(IReadOnlyList<InodeRecord> all, InodeHistory history) =>
        history.Kept.Count < all.Count && all.Select(record => record.Copy).OfType<CopyRecord>()
            .Except(history.Kept.Select(record => record.Copy).OfType<CopyRecord>()).Any();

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

    private void Skip(CatalogueError damage) => _damaged[damage.Part] = damage.Message;

    // False: another cleaner has replaced the new part before it was read back.
    private async Task<bool> TryReadBackAsync(
        IReadOnlyList<string> listed, string whole, long recordCount, CancellationToken cancellationToken)
    {
        await _store.FlushAsync(cancellationToken);
        long found;
        try
        {
            found = recordCount == 0
                ? 0
                : await CatalogueReader.ReadAsync(_store, [whole], cancellationToken).LongCountAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is StoreException or IOException)
        {
            var now = await CatalogueReader.ListAsync(_store, ArchiveKeys.FsidOf(whole)!.Value, cancellationToken);
            if (!now.Contains(whole) && now.Except(listed).Any(part => ArchiveKeys.LevelOf(part) > 0))
                return false;
            throw;
        }

        if (found != recordCount)
        {
            throw new StoreException(
                $"{whole} in {_store.Name} has {found} records, but {recordCount} were written. Check the store. "
                + "The parts that were merged into it are kept.");
        }

        return true;
    }

    private async Task DeletePartsAsync(IEnumerable<string> parts, CancellationToken cancellationToken)
    {
        foreach (string part in parts.Except(_damaged.Keys))
            await _store.DeleteAsync(part, cancellationToken);
    }
}
