using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Catalogue;

internal sealed class IndexedPartTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly Lazy<InodeRecord[]> Records = new(() =>
    [
        SampleRecords.Directory(2, 1, "Straße"),
        .. Enumerable.Range(10, 12_000).Select(ino => SampleRecords.File((ulong)ino, ino % 100 == 0 ? 2UL : 1)),
    ]);

    [Test]
    public async Task Lookup_InALargePart_ReadsSomeBlocks()
    {
        using var store = new SyntheticCatalogue();
        string part = await FillAsync(store);
        store.Cost = default;

        Assert.That(await SampleRecords.FindAsync(store, "STRAßE/File7000", ignoresCase: true), Is.EqualTo([7000UL]));
        Assert.That(store.Cost.Bytes, Is.LessThan(PartName.Of(part).Bytes!.Value / 3));
        Assert.That(await SampleRecords.FindAsync(store, "Straße/File7000"), Is.Empty);
        var tree = await CatalogueTree.FindAsync(new(store, Fsid), 2, long.MaxValue, long.MaxValue, default);
        Assert.That(await tree.ReadAsync(default).CountAsync(), Is.EqualTo(120));
    }

    [Test]
    public async Task Part_ReadAsPlainGzip_HasAllLines()
    {
        using var store = new SimulatedStore();
        using var bytes = new MemoryStream(store.Objects[await FillAsync(store)]);
        using var text = new StreamReader(new GZipStream(bytes, CompressionMode.Decompress));

        Assert.That((await text.ReadToEndAsync()).Count(letter => letter == '\n'), Is.EqualTo(2 * 12_001));
    }

    [Test]
    public async Task Lookup_WithAnyByteDamaged_IsRightOrReportsIt()
    {
        using var store = new SimulatedStore();
        byte[] bytes = store.Objects[await FillAsync(store)];
        var outcomes = new HashSet<bool>();
        for (int at = 0; at < bytes.Length; at += at < 100 ? 7 : 25_000)
        {
            bytes[at] ^= 1;
            var scan = new CatalogueScan(store, Fsid);
            var history = await PathHistory.FindAsync(scan, ["file7001"], NameRules.Exact, default);
            Assert.That(scan.Damage.Count > 0 || history.At(long.MaxValue)?.Copy == Records.Value[6992].Copy, $"{at}");
            _ = outcomes.Add(scan.Damage.Count > 0);
            bytes[at] ^= 1;
        }

        Assert.That(outcomes, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Slices_OfALargePart_HaveEachRecordOnce()
    {
        using var store = new SimulatedStore();
        _ = await FillAsync(store);
        await using var catalogue = await CatalogueSnapshot.TakeAsync(store, Fsid, KeyRanges.None, default);
        var (counts, low) = (new List<int>(), 0UL);
        foreach (ulong high in await catalogue.SliceAsync(0, default))
        {
            counts.Add((await SampleRecords.ListAsync(store, KeyRanges.Between(low, high))).Count);
            low = high + 1;
        }

        Assert.That(counts, Has.Count.AtLeast(2));
        Assert.That(counts.Sum(), Is.EqualTo(12_001));
    }

    [Test]
    public async Task Selection_InAPartWithFewInodesOfItsRange_ReadsOnlyTheBlocksThatHaveOne()
    {
        using var store = new SyntheticCatalogue();
        var random = new Random(1);
        ulong[] inos = [.. Enumerable.Range(0, 12_000).Select(_ => 2 * (ulong)random.Next(1, 1 << 20)).Distinct()];
        await store.EnsureMarkAsync();
        await CatalogueWriter.AppendAsync(
            store, Fsid, [.. inos.Select(ino => SampleRecords.File(ino, 1))], default, default);
        await using var catalogue = await CatalogueSnapshot.TakeAsync(store, Fsid, KeyRanges.None, default);
        foreach (ulong[] present in inos[..60].Chunk(2).Prepend([inos.Min(), inos.Max()]))
        {
            store.Cost = default;
            await catalogue.SelectAsync(KeyRanges.Of(inos[..500].Select(ino => ino + 1).Concat(present)), default);
            var found = await catalogue.ReadAsync(gap => Assert.Fail(gap.Message), default).ToListAsync();
            Assert.That(found.Select(record => record.Ino), Is.EquivalentTo(present));
            Assert.That(store.Cost.Bytes, Is.LessThan(catalogue.Bytes / 3));
        }

        Assert.That(await SampleRecords.ListAsync(store, KeyRanges.Inodes), Has.Count.EqualTo(inos.Length));
    }

    // Stored keys must never change. The values are from sha256sum of the UTF-16LE text.
    [Test]
    public void Keys_OfKnownNames_AreAsDocumented()
    {
        Assert.That(IndexEntries.KeyOfName(5, "a.txt"), Is.EqualTo(0x80000000057e14f3UL));
        Assert.That(IndexEntries.KeyOfObject("a"), Is.EqualTo(0xfffa6abaa8a8b541UL));
    }

    private static async Task<string> FillAsync(ArchiveView store)
    {
        await store.EnsureMarkAsync();
        await CatalogueWriter.AppendAsync(store, Fsid, Records.Value, default, default);
        return (await CatalogueReader.ListAsync(store, Fsid, default))[0];
    }
}
