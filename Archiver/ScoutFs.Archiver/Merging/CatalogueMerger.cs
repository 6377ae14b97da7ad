using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Merging;

/// <summary>Keeps the number of catalogue parts low, and indexes those of earlier formats. Not thread-safe.</summary>
/// <remarks>
/// <para>Merged lines are durable and read back before their sources are deleted. So every line exists at least once,
/// even after an interruption or beside another merge, and readers ignore duplicates.</para>
/// <para>Nothing is merged while a part is missing, because the merged parts would seem to cover its range.</para>
/// </remarks>
internal sealed class CatalogueMerger(ArchiveView store, ulong fsid, DamagedParts damaged, TimeProvider time)
{
    private const string Kind = "merge";

    // Index entries that a conversion keeps in memory.
    private const int MaxEntries = 200_000;

    /// <inheritdoc cref="CatalogueWriter.PartBytes"/>
    public long PartBytes { get; init; } = CatalogueWriter.DefaultPartBytes;

    /// <summary>A larger merge becomes a <see cref="SharedPass"/>, with slices of twice this size.</summary>
    public long MaxDirectBytes { get; init; } = 128 << 20;

    /// <summary>Receives a line about the progress of long work.</summary>
    public Action<string>? Progress { get; init; }

    /// <summary>Converts parts, does the small merges that are due, and begins the large ones.</summary>
    /// <returns>The number of parts that were replaced or set aside for a large merge.</returns>
    public async Task<int> MergeAsync(CancellationToken cancellationToken)
    {
        for (int total = 0; ;)
        {
            int count = await CatalogueReader.UsePartsAsync(
                store,
                fsid,
                async (parts, missing) => missing.Count > 0 ? 0 : await StepAsync(parts, cancellationToken),
                cancellationToken);
            if (count == 0)
                return total;
            total += count;
        }
    }

    /// <summary>Works on the large merges, the newest first, until no slice is free.</summary>
    public async Task ContinueAsync(CancellationToken cancellationToken)
    {
        var known = new Dictionary<string, SharedPass>(StringComparer.Ordinal);
        for (bool hasWorked = true; hasWorked;)
        {
            hasWorked = false;
            foreach (var pass in await SharedPass.ListAsync(store, fsid, Kind, time, cancellationToken))
            {
                _ = known.TryAdd(pass.Id, pass);
                hasWorked = hasWorked || await CatalogueReader.UsePartsAsync(
                    store,
                    fsid,
                    async (parts, missing) =>
                        missing.Count == 0 && await StepAsync(known[pass.Id], parts, cancellationToken),
                    cancellationToken);
            }
        }
    }

    /// <summary>Fails unless the credentials may delete. Otherwise each attempt would add a copy of the records.
    /// </summary>
    public Task RequireDeletingAsync(CancellationToken cancellationToken) =>
        store.DeleteAsync(ArchiveKeys.Probe(fsid), cancellationToken);

    private async Task<int> StepAsync(IReadOnlyList<string> parts, CancellationToken cancellationToken)
    {
        var runs = CatalogueRun.Of(parts.Except(damaged.Keys));
        var isIndexed = runs.ToLookup(run => run.Name.IsIndexed);
        bool hasIndex = await StoreMark.HasIndexAsync(store, cancellationToken);
        var chosen = MergePolicy.SelectLevel(isIndexed[false]);
        if (hasIndex)
        {
            var passes = await SharedPass.ListAsync(store, fsid, Kind, time, cancellationToken);
            var busy = passes.Select(Merge.Of).OfType<Merge>()
                .SelectMany(merge => merge.Sources.Select(part => PartName.Of(part).Run).Append(merge.Run))
                .Concat(isIndexed[false].Select(run => PartName.ToIndexedRun(run.Name.Run)))
                .ToHashSet(StringComparer.Ordinal);
            chosen = MergePolicy.Select(isIndexed[true].Where(run => !busy.Contains(run.Name.Run)), time.GetUtcNow());
        }

        string[] unindexed = hasIndex ? [.. isIndexed[false].SelectMany(run => run.Parts)] : [];
        if (chosen.Count + unindexed.Length == 0)
            return 0;
        await RequireDeletingAsync(cancellationToken);
        if (chosen.Count == 0)
        {
            Progress?.Invoke($"Indexing the catalogue: {unindexed.Length} parts left");
            await ConvertAsync(unindexed[0], parts, cancellationToken);
            return 1;
        }

        string[] sources = [.. chosen.SelectMany(run => run.Parts)];
        int level = !hasIndex ? Math.Min(chosen[0].Name.Level + 1, PartName.WholeLevel - 1)
            : sources.Length == parts.Count ? PartName.PurgedLevel
            : PartName.MergedLevel;
        var next = new Merge(level, PartName.NewRun(time.GetUtcNow(), hasIndex), sources);
        if (hasIndex && chosen.Sum(run => run.Bytes) > MaxDirectBytes)
        {
            var work = (next.ToSubject(), 0UL, Slice(sources));
            _ = await SharedPass.BeginAsync(store, fsid, Kind, work, time, cancellationToken);
            return sources.Length;
        }

        if (await WriteAsync(next, 0, ulong.MaxValue, parts, cancellationToken) is not var (written, intact))
            return 0;
        await DeletionExecutor.ReplacePartsAsync(store, written, intact, cancellationToken);
        return sources.Length;
    }

    private List<ulong> Slice(string[] sources)
    {
        var ends = new List<ulong>();
        long bytes = 0;
        foreach (var part in sources.Select(PartName.Of).OrderBy(part => part.Range.HighIno))
        {
            bytes += part.Bytes ?? 0;
            if (bytes < 2 * MaxDirectBytes)
                continue;
            ends.Add(part.Range.HighIno);
            bytes = 0;
        }

        return [.. ends.Append(ulong.MaxValue).Distinct()];
    }

    // Does one slice, or ends the pass. The parts of a pass that is abandoned are merged later, like any others.
    private async Task<bool> StepAsync(SharedPass pass, IReadOnlyList<string> parts, CancellationToken cancellation)
    {
        var merge = Merge.Of(pass);
        bool isPossible = merge?.Sources.Except(parts.Except(damaged.Keys)).Any() == false;
        await using (var slice = isPossible ? await pass.TryTakeAsync(cancellation) : null)
        {
            Progress?.Invoke($"Merging the catalogue: {pass.Describe()}");
            if (slice is not null)
            {
                if (await WriteAsync(merge!, slice.Low, slice.High, parts, cancellation) is var (some, intact)
                    && intact.Length == merge!.Sources.Length)
                    await slice.CompleteAsync(string.Join('\n', some), cancellation);
                return true;
            }
        }

        await pass.RefreshAsync(cancellation);
        if (isPossible && !pass.IsDone)
            return false;
        if (merge is not null && pass.IsDone)
        {
            // The plan has no checksum, so the results must show by themselves that they replace its sources.
            string[] written = [.. pass.Slices.SelectMany(slice => slice!.State.Split('\n'))];
            var present = await CatalogueReplicas.ListAsync(store, fsid, cancellation);
            if (written.All(part => present.TryGetValue(part, out long bytes) && bytes == PartName.Of(part).Bytes)
                && merge.IsCoveredBy(written))
                await DeletionExecutor.ReplacePartsAsync(store, written, merge.Sources, cancellation);
        }

        await pass.DeleteAsync(cancellation);
        return false;
    }

    // Null: another process has replaced the result already.
    private async Task<(IReadOnlyList<string> Parts, string[] IntactSources)?> WriteAsync(
        Merge merge, ulong low, ulong high, IReadOnlyList<string> listed, CancellationToken cancellationToken)
    {
        var range = PartRange.Around(merge.Sources.Select(part => PartName.Of(part).Range));
        using var writer = MakeWriter(merge.Level, range with { LowIno = low, HighIno = high }, merge.Run);
        var unread = new DamagedParts(damaged);
        await foreach (var line in CatalogueReader.ReadLinesAsync(
            store, merge.Sources, KeyRanges.Between(low, high), unread.Add, cancellationToken))
        {
            if (!line.IsExpired || merge.Level != PartName.PurgedLevel || unread.Keys.Count > 0)
                await writer.AddAsync(line, cancellationToken);
        }

        await writer.CompleteAsync(cancellationToken);
        return await writer.TryReadBackAsync(listed, cancellationToken)
            ? (writer.Parts, merge.Sources.Except(unread.Keys).ToArray())
            : null;
    }

    // Until the part is deleted, readers do not rely on the index.
    private async Task ConvertAsync(string part, IReadOnlyList<string> listed, CancellationToken cancellationToken)
    {
        var name = PartName.Of(part);
        using var writer = MakeWriter(name.Level, name.Range, PartName.ToIndexedRun(name.Run));
        var unread = new DamagedParts(damaged);
        var entries = new List<InodeRecord>();
        await foreach (var records in CatalogueReader.ReadAsync(store, [part], unread.Add, cancellationToken)
            .Chunk(VolumeQueries.BatchInodes))
        {
            foreach (var record in records)
                await writer.AddAsync(record, cancellationToken);
            entries.AddRange(IndexEntries.Of(fsid, records));
            if (entries.Count >= MaxEntries)
                await AppendAsync();
        }

        if (unread.Keys.Count > 0)
            return;
        if (name.Range.HighIno != ulong.MaxValue)
            await AppendAsync();
        foreach (var entry in IndexEntries.Sort(entries))
            await writer.AddAsync(entry, cancellationToken);
        await writer.CompleteAsync(cancellationToken);
        if (await writer.TryReadBackAsync(listed, cancellationToken))
            await DeletionExecutor.ReplacePartsAsync(store, writer.Parts, [part], cancellationToken);

        async Task AppendAsync()
        {
            await CatalogueWriter.AppendAsync(store, fsid, entries, time.GetUtcNow(), cancellationToken);
            entries.Clear();
        }
    }

    private CatalogueWriter MakeWriter(int level, PartRange range, string run) =>
        new(store, fsid, level, range, run) { PartBytes = PartBytes };

    private sealed record Merge(int Level, string Run, string[] Sources)
    {
        // Null: the plan is damaged.
        public static Merge? Of(SharedPass pass) => pass.Plan.Subject.Split('\n') is [var result, .. var sources]
            && PartName.TryParse($"{ArchiveKeys.Catalogue(0)}{result}.jsonl.gz") is { } name
            && PartName.IsIndexedRun(name.Run)
            && sources.All(source => PartName.TryParse(source) is not null)
                ? new Merge(name.Level, name.Run, sources)
                : null;

        public string ToSubject() =>
            $"{Level}-{Run}\n{string.Join('\n', Sources)}";

        public bool IsCoveredBy(string[] parts) =>
            new KeyRanges(parts.Select(PartName.Of).Where(part => part.Run == Run)
                .Select(part => (part.Range.LowIno, part.Range.HighIno))).Covers(0, ulong.MaxValue);
    }
}
