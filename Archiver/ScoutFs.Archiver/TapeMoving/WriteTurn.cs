using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Appends bundles to one cartridge, flushes the drive, reads them back, and only then records their places.
/// </summary>
/// <param name="pool">The store.</param>
/// <param name="snapshot">The source of the objects.</param>
/// <param name="digest">If it is not null, the objects are a checkpoint, which counts only as a whole.</param>
internal sealed class WriteTurn(TapePool pool, StoreSnapshot snapshot, string? digest)
{
    /// <summary>Concurrent calls to the cache.</summary>
    public const int ParallelCount = 16;

    // After this time of writing, a task that waits gets the drive.
    private static readonly TimeSpan Turn = TimeSpan.FromMinutes(5);

    /// <summary>The objects that are on tape now.</summary>
    public HashSet<BundleEntry> Done { get; } = [];

    /// <summary>Those that the cache has lost or damaged.</summary>
    public List<BundleEntry> Unreadable { get; } = [];

    /// <summary>One that has filled an empty cartridge.</summary>
    public BundleEntry? TooLarge { get; private set; }

    /// <summary>Writes the first objects of a list.</summary>
    public async Task RunAsync(
        MountedTape tape, Cartridge cartridge, IReadOnlyList<BundleEntry> entries, CancellationToken end)
    {
        long sequence = await pool.NextSequenceAsync(end);
        await tape.ProveEndAsync(cartridge.Label, cartridge.LastFile, cartridge.Sequence);
        bool wasEmpty = tape.EndFile == 1;
        _ = await pool.UpdateAsync(cartridge.Barcode, one => one with { Sequence = sequence }, end);

        var bundles = new List<Bundle>();
        long start = pool.Time.GetTimestamp();
        foreach (var members in Split(entries))
        {
            if (tape.IsNearEnd || (pool.Library.IsContended && pool.Time.GetElapsedTime(start) > Turn))
                break;
            var header = new BundleHeader(
                BundleHeader.CurrentFormat,
                cartridge.Label, tape.EndFile, sequence, digest is not null, cartridge.Verified);

            // A scan reads only the objects that stay in the cache, so they come first. The order of the other keys is
            // that in which a folder was written, and is likely to be read.
            var sorted = members.OrderBy(one => TapeKeys.IsEvictable(one.Key) ? one.Key : "", StringComparer.Ordinal);
            bundles.Add(Bundle.Of(header, [.. snapshot.Root, .. sorted]));
            await BundleWriter.WriteAsync(
                tape, bundles[^1], entry => snapshot.OpenAsync(entry, end), bytes => pool.Written.Add(bytes), end);
        }

        await tape.FlushAsync();
        var counts = new List<int>();
        foreach (var bundle in bundles)
            counts.Add(await tape.ReadBackAsync(bundle, bytes => pool.Read.Add(bytes), end));
        foreach (var (bundle, count) in bundles.Zip(counts).Where(pair => pair.Second > 0))
            await RecordAsync(bundle, count, end);

        string? note = tape.HasPartitions ? "Only its first partition is used. Repack and reuse it." : null;
        if (tape.IsNearEnd)
            _ = await pool.UpdateAsync(cartridge.Barcode, one => one.Close(CartridgeState.Full, note), end);
        foreach (var (bundle, count) in bundles.Zip(counts).Where(pair => pair.Second < pair.First.Members.Count))
        {
            var failed = bundle.Members[count].Entry;
            if (!await snapshot.IsIntactAsync(failed, end))
                Unreadable.Add(failed);
            else if (!tape.IsNearEnd || bundle != bundles[^1])
                throw new TapeException(TapeFault.Medium,
                    $"{cartridge.Barcode} does not return what was just written. Check the drive and its adapter.");
            else if (wasEmpty && Done.Count + Unreadable.Count == 0)
                TooLarge = failed;
        }
    }

    private IEnumerable<List<BundleEntry>> Split(IEnumerable<BundleEntry> entries)
    {
        var (members, bytes) = (new List<BundleEntry>(), 0L);
        foreach (var entry in entries)
        {
            if (digest is null && bytes >= pool.Settings.BundleBytes)
            {
                yield return members;
                (members, bytes) = ([], 0);
            }

            members.Add(entry);
            bytes += entry.Bytes;
        }

        yield return members;
    }

    private async Task RecordAsync(Bundle bundle, int count, CancellationToken end)
    {
        var (header, isWhole) = (bundle.Header, count == bundle.Members.Count);
        var good = bundle.Members.Take(count).ToList();
        await pool.Cache.WriteIndexAsync(bundle, end);
        _ = await pool.UpdateAsync(
            header.Label.Barcode,
            one => (isWhole ? one.WithVerified(header.File) : one) with
            {
                LastFile = header.File,
                Bytes = one.Bytes + good.Sum(member => member.Entry.Bytes),
                Checkpoint = isWhole && digest is not null ? new(header.Sequence, header.File, digest) : one.Checkpoint,
            },
            end);
        await Parallel.ForEachAsync(
            good.Where(member => member.Entry.Version != TapeKeys.Unversioned),
            Concurrency.Of(ParallelCount, end),
            async (member, token) => await pool.Cache.WritePlaceAsync(TapePlace.Of(header, member), token));
        await pool.Cache.Medium.FlushAsync(end);
        snapshot.WrittenParts.UnionWith(good.Select(member => member.Entry.Key).Where(TapeKeys.IsPart));
        if (isWhole || digest is null)
            Done.UnionWith(good.Skip(snapshot.Root.Count).Select(member => member.Entry));
    }
}
