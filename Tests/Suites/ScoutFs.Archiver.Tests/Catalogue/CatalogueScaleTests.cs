using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Catalogue;

/// <summary>The costs in docs/reference/sizing.md, on a <see cref="SyntheticCatalogue"/>.</summary>
internal sealed class CatalogueScaleTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    // The directories are far apart, so that they share no part and no block.
    [TestCase(1_000_000UL)]
    [TestCase(1_000_000_000UL)]
    public async Task Lookup_FiveDirectoriesDeep_ReadsLittle(ulong files)
    {
        using var store = new SyntheticCatalogue();
        ulong[] inos = [1, .. Enumerable.Range(1, 6).Select(i => files / 7 * (ulong)i)];
        var directories = Enumerable.Range(1, 5).Select(i => SampleRecords.Directory(inos[i], inos[i - 1], "d"));
        await store.FillAsync(files, [.. directories, SampleRecords.File(inos[6], inos[5])], default);
        for (ulong i = 1; i < MergePolicy.MinBatches; i++)
            await CatalogueWriter.AppendAsync(store, Fsid, [SampleRecords.File(files + i, 1)], default, default);
        store.Cost = default;

        Assert.That(await SampleRecords.FindAsync(store, $"d/d/d/d/d/file{inos[6]}"), Is.EqualTo(inos[6..]));
        await TestContext.Out.WriteLineAsync($"{files} files: {store.Cost}");
        Assert.That(store.Cost.Requests, Is.AtMost(90));
        Assert.That(store.Cost.Bytes, Is.AtMost(16 << 20));
    }

    // The worst case: among a billion files, no two changes share a block.
    [Test]
    public async Task Clean_AfterAThousandScatteredChanges_CostsLittleMoreAmongABillionFiles()
    {
        var (million, billion) = (await CleanAsync(1_000_000), await CleanAsync(1_000_000_000));

        Assert.That(billion.Requests, Is.AtMost(3 * million.Requests));
        Assert.That(billion.Bytes, Is.AtMost(3 * million.Bytes));
    }

    private static async Task<(long Requests, long Bytes)> CleanAsync(ulong files)
    {
        var (archive, random) = (new SimulatedArchive(), new Random(1));
        using var store = new SyntheticCatalogue();
        ulong[] inos = [.. Enumerable.Range(0, 1100).Select(_ => (ulong)random.NextInt64(2, (long)files)).Distinct()];
        var now = archive.Time.GetUtcNow();
        await store.FillAsync(files, [.. inos[..1000].Select(ino => SampleRecords.File(ino, 1))], now);

        // 900 files were truncated, and 100 deleted.
        archive.Volume.TouchRoot();
        foreach (ulong ino in inos[..900])
            archive.Volume.Write(ino, $"file{ino}", []);
        var changes = inos[..900].Select(ino => SampleRecords.File(ino, 1) with { Seq = 1, Time = 2000, Copy = null });
        await CatalogueWriter.AppendAsync(store, Fsid, [.. changes], now, default);
        await new CleanState(0, 0, 0, null).WriteAsync(store, Fsid, default);
        store.Cost = default;

        var result = await new CatalogueCleaner(archive.Volume, store, new(default, default), archive.Time)
            .CleanAsync(Fsid, isDry: false, null, default);

        Assert.That((result.InodeCount, result.DeletedCount, result.ForgottenCount), Is.EqualTo((1000, 100, 900)));
        await TestContext.Out.WriteLineAsync($"{files} files: {store.Cost}, runs {string.Join(' ', store.Runs)}");
        return store.Cost;
    }
}
