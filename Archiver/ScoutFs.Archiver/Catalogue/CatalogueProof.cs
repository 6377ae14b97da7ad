using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>The evidence that a catalogue of archive format 3 is complete. Checking it reads no part.</summary>
/// <remarks>
/// <para>There are two independent kinds. Each part has a receipt with the same name, which is written after the part
/// and deleted before it. And the <see cref="PartRange"/>s of the parts cover all inodes for all batches up to the
/// head, which also reveals a part that was lost together with its receipt.</para>
/// <para>The receipt of a merged part lists the parts that it replaces. A receipt that a slow writer adds after its
/// part was merged is therefore no gap.</para>
/// <para>Archivers that know only earlier formats would not maintain this, so those formats have none of it.</para>
/// </remarks>
internal static class CatalogueProof
{
    /// <summary>The number of the last batch, which may be too low; null: the head is missing or damaged.</summary>
    public static async Task<ulong?> FindHeadAsync(ArchiveView store, ulong fsid, CancellationToken cancellationToken)
    {
        string? text = await store.ReadTextAsync(ArchiveKeys.Head(fsid), cancellationToken);

        // The number stands twice, so that damage cannot pass for another number.
        return text?.Split(' ') is [var first, var second] && second == first + "\n"
            && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
                ? number
                : null;
    }

    /// <summary>The number of the last batch. A lost head stands for one batch more than the parts have, because later
    /// ones may have been lost with it, unless another store has the head of these parts.</summary>
    public static async Task<ulong> ReadHeadAsync(ArchiveView store, ulong fsid, CancellationToken cancellationToken)
    {
        if (await FindHeadAsync(store, fsid, cancellationToken) is { } head)
            return head;

        // The first head is written before the first part.
        ulong last = LastOf(await CatalogueReader.ListOnceAsync(store, fsid, cancellationToken));
        return last == 0 ? 0 : await FindHeadAsync(store, fsid, cancellationToken)
            ?? (await ArchiveReader.TryReadAsync(store.Set, ConfirmAsync) ? last : last + 1);

        async Task ConfirmAsync(ArchiveStore other)
        {
            if (other == store || await FindHeadAsync(other, fsid, cancellationToken) != last)
                throw new DamagedCopyException($"{other.Name} does not confirm the head.");
        }
    }

    /// <summary>Records the number of a batch whose part is durable.</summary>
    public static Task WriteHeadAsync(ArchiveView store, ulong fsid, ulong number, CancellationToken cancellation) =>
        store.WriteTextAsync(
            ArchiveKeys.Head(fsid), $"{number} {number}\n", cancellation);

    /// <summary>Writes the receipt of a durable part.</summary>
    public static Task WriteReceiptAsync(
        ArchiveView store, string part, IEnumerable<string> replaced, CancellationToken cancellationToken) =>
        store.WriteTextAsync(
            ArchiveKeys.ReceiptOf(part), string.Concat(replaced.Select(key => key + "\n")), cancellationToken);

    /// <summary>Writes a receipt, and withdraws it if another process has merged the part meanwhile.</summary>
    public static async Task AddReceiptAsync(
        ArchiveView store, string part, IEnumerable<string> replaced, CancellationToken cancellationToken)
    {
        await WriteReceiptAsync(store, part, replaced, cancellationToken);
        if (await store.FindLengthAsync(part, cancellationToken) is null)
            await store.DiscardAsync(ArchiveKeys.ReceiptOf(part), cancellationToken);
    }

    /// <summary>Writes the receipts of parts, and deletes those of the parts that they replace.</summary>
    public static async Task MoveReceiptsAsync(
        ArchiveView store, IEnumerable<string> parts, IReadOnlyCollection<string> sources, CancellationToken end)
    {
        if (!await StoreMark.HasProofAsync(store, end))
            return;
        var ranges = sources.Select(source => (Key: source, PartName.Of(source).Range)).ToList();
        foreach (string part in parts)
        {
            var own = PartName.Of(part).Range;
            var replaced = ranges.Where(source => source.Range.SharesInodes(own)).Select(source => source.Key);
            await AddReceiptAsync(store, part, replaced, end);
        }

        await store.FlushAsync(end);
        foreach (string source in sources)
            await store.DiscardAsync(ArchiveKeys.ReceiptOf(source), end);
    }

    /// <summary>Deletes the receipts that slow writers have added while their parts were being replaced. Each would
    /// pass for a gap after the next merge.</summary>
    public static async Task WithdrawReceiptsAsync(
        ArchiveView store, IReadOnlyCollection<string> deleted, CancellationToken end)
    {
        if (deleted.Count == 0 || !await StoreMark.HasProofAsync(store, end))
            return;
        var receipts = await ListReceiptsAsync(store, StoreKeys.FsidOf(deleted.First())!.Value, end);
        foreach (string part in deleted.Where(receipts.Contains))
            await store.DiscardAsync(ArchiveKeys.ReceiptOf(part), end);
    }

    /// <summary>The keys of the parts that have a receipt.</summary>
    public static async Task<HashSet<string>> ListReceiptsAsync(
        ArchiveView store, ulong fsid, CancellationToken cancellationToken) =>
        [.. (await store.ListNamesAsync(ArchiveKeys.Receipts(fsid), cancellationToken))
            .Select(name => ArchiveKeys.Catalogue(fsid) + name)
            .Where(part => PartName.TryParse(part) is not null)];

    /// <summary>Writes the receipts that parts lack, and deletes those of parts that were merged.</summary>
    public static async Task UpdateReceiptsAsync(ArchiveView store, ulong fsid, CancellationToken cancellationToken)
    {
        if (!await StoreMark.HasProofAsync(store, cancellationToken))
            return;
        var receipts = await ListReceiptsAsync(store, fsid, cancellationToken);
        var parts = await CatalogueReader.ListOnceAsync(store, fsid, cancellationToken);
        foreach (string part in parts.Except(receipts))
        {
            if (await store.FindLengthAsync(ArchiveKeys.ReceiptOf(part), cancellationToken) is not null)
                continue;
            await store.FlushAsync(cancellationToken);
            await AddReceiptAsync(store, part, [], cancellationToken);
        }

        receipts.ExceptWith(parts);
        foreach (string part in await SelectReplacedAsync(store, fsid, receipts, cancellationToken))
            await store.DiscardAsync(ArchiveKeys.ReceiptOf(part), cancellationToken);
    }

    /// <summary>Lists the parts as <see cref="CatalogueReader.ListAsync"/> does, and finds those that are
    /// missing.</summary>
    public static async Task<(IReadOnlyList<string> Parts, IReadOnlyList<CatalogueGap> Gaps)> ListAsync(
        ArchiveView store, ulong fsid, CancellationToken cancellationToken)
    {
        // The evidence first: what it names existed before the parts are listed.
        bool hasProof = await StoreMark.HasProofAsync(store, cancellationToken);
        ulong head = hasProof ? await ReadHeadAsync(store, fsid, cancellationToken) : 0;
        var missing = hasProof ? await ListReceiptsAsync(store, fsid, cancellationToken) : [];
        head = Math.Max(head, LastOf(missing));
        var parts = await CatalogueReader.ListAsync(store, fsid, cancellationToken);
        missing.ExceptWith(parts);
        missing.ExceptWith(await SelectReplacedAsync(store, fsid, missing, cancellationToken));

        var gaps = new List<CatalogueGap>();
        foreach (string part in missing.Order(StringComparer.Ordinal))
        {
            if (await store.FindLengthAsync(ArchiveKeys.ReceiptOf(part), cancellationToken) is not null)
                gaps.Add(new CatalogueGap(part, PartName.Of(part).Range, $"{part} is missing in {store.Name}."));
        }

        var ranges = parts.Select(part => PartName.Of(part).Range).Concat(gaps.Select(gap => gap.Range));
        gaps.AddRange(PartRange.FindHoles(ranges, head).Select(hole => new CatalogueGap(null, hole,
            $"{ArchiveKeys.Catalogue(fsid)} in {store.Name} lacks a part with batches {hole.First} to {hole.Last}.")));
        return (parts, [.. gaps.Select(gap => gap with { IsMissing = true })]);
    }

    /// <summary>Finds the parts that are missing, empty or of the wrong length.</summary>
    public static async Task<IReadOnlyList<CatalogueGap>> FindGapsAsync(
        ArchiveView store, ulong fsid, CancellationToken cancellationToken)
    {
        var (_, missing) = await ListAsync(store, fsid, cancellationToken);
        var gaps = missing.ToList();
        await foreach (var (key, bytes) in store.ListAsync(ArchiveKeys.Catalogue(fsid), cancellationToken))
        {
            if (PartName.TryParse(key) is { } name && FetchedPart.FindLengthFault(name, bytes) is { } fault
                && !(name.Bytes is { } right && await store.HasLengthAsync(key, bytes, right, cancellationToken)))
                gaps.Add(CatalogueGap.OfDamage(store.Name, key, name.Range, fault));
        }

        return gaps;
    }

    /// <summary>The number of the last batch in some parts; 0: there are none.</summary>
    public static ulong LastOf(IEnumerable<string> parts) =>
        parts.Select(part => PartName.Of(part).Range.Last).DefaultIfEmpty().Max();

    // Those of some parts that the receipt of a merged part lists.
    private static async Task<IReadOnlyList<string>> SelectReplacedAsync(
        ArchiveView store, ulong fsid, HashSet<string> parts, CancellationToken cancellationToken)
    {
        var replaced = new List<string>();
        if (parts.Count == 0)
            return replaced;
        var ranges = parts.Select(part => PartName.Of(part).Range).ToList();
        foreach (string merged in await ListReceiptsAsync(store, fsid, cancellationToken))
        {
            if (PartName.Of(merged) is { Level: > 0 } name && ranges.Exists(name.Range.SharesInodes)
                && await store.ReadTextAsync(ArchiveKeys.ReceiptOf(merged), cancellationToken) is { } text)
                replaced.AddRange(text.Split('\n').Where(parts.Contains));
        }

        return replaced;
    }
}
