using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Archiver.Tests.Catalogue;

/// <summary>The costs in docs/reference/sizing.md, on a <see cref="SyntheticCatalogue"/>.</summary>
internal sealed class CatalogueScaleTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;
    private const long BytesOfFile = 114;

    // The directories are far apart, so that they share no part and no block.
    [TestCase(1_000_000UL)]
    [TestCase(1_000_000_000UL, Category = TestCategories.Large)]
    public async Task Lookup_FiveDirectoriesDeep_ReadsLittle(ulong files)
    {
        using var store = new SyntheticCatalogue();
        ulong[] inos = [1, .. Enumerable.Range(1, 6).Select(i => files / 7 * (ulong)i)];
        var directories = Enumerable.Range(1, 5).Select(i => SampleRecords.Directory(inos[i], inos[i - 1], "d"));
        await store.FillAsync(files, [.. directories, SampleRecords.File(inos[6], inos[5])], default);
        for (ulong i = 1; i < MergePolicy.MinBatches; i++)
            await CatalogueWriter.AppendAsync(store, Fsid, [SampleRecords.File(files + i, 1)], default, default);
        var volume = new SimulatedArchive().Volume;
        var epoch = await VolumeEpoch.FindAsync(volume, store, default);
        await epoch.ClaimAsync(default);
        await epoch.MarkAsync((await volume.GetSpaceAsync(default)).CommittedSeq, default);
        store.Cost = default;

        Assert.That(await SampleRecords.FindAsync(store, $"d/d/d/d/d/file{inos[6]}"), Is.EqualTo(inos[6..]));
        Assert.That(store.Cost.Requests, Is.AtMost(90));

        // The start of a command: the session and its connection each read the store's mark.
        for (int i = 0; i < 2; i++)
            _ = await StoreMark.ReadAsync(store, default);
        _ = await VolumeEpoch.FindAsync(volume, store, default);
        await TestContext.Out.WriteLineAsync($"{files} files: {store.Cost}");
        Assert.That(store.Cost.Requests, Is.AtMost(100));
        Assert.That(store.Cost.Bytes, Is.AtMost(16 << 20));
    }

    // The worst case: among a billion files, no two changes share a block.
    [Test]
    [Category(TestCategories.Large)]
    public async Task Clean_AfterAThousandScatteredChanges_CostsLittleMoreAmongABillionFiles()
    {
        var (million, billion) = (await CleanAsync(1_000_000), await CleanAsync(1_000_000_000));

        Assert.That(billion.Requests, Is.AtMost(3 * million.Requests));
        Assert.That(billion.Bytes, Is.AtMost(3 * million.Bytes));
        Assert.That(billion.Amortized, Is.AtMost(3 * million.Amortized));
    }

    // Applies the merge policy to the sizes of runs. A merge reads, writes and reads back each byte. The files change
    // at random, so only a merge of all runs drops lines.
    private static long MergedBytesPerDay(List<long> sizes)
    {
        const int Days = 40_000, BatchesOfDay = 8;
        const long BytesOfDay = 2 * 1000 * BytesOfFile;
        var now = DateTimeOffset.UnixEpoch;
        var runs = sizes.Select(bytes => MakeRun(PartName.MergedLevel, bytes)).ToList();
        long total = 0;
        for (int day = 0; day < Days; day++, now = now.AddDays(1))
        {
            runs.AddRange(Enumerable.Repeat(MakeRun(0, BytesOfDay / BatchesOfDay), BatchesOfDay));
            while (MergePolicy.Select(runs, now) is { Count: > 0 } chosen)
            {
                long bytes = chosen.Sum(run => run.Bytes);
                _ = runs.RemoveAll(chosen.Contains);
                runs.Add(MakeRun(PartName.MergedLevel, runs.Count == 0 ? sizes[0] : bytes));
                total += 3 * bytes;
            }
        }

        return total / Days;

        CatalogueRun MakeRun(int level, long bytes) =>
            new(new PartName(level, PartName.NewRun(now), PartRange.Unnumbered, bytes, null), [], bytes);
    }

    private static async Task<(long Requests, long Bytes, long Amortized)> CleanAsync(ulong files)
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
        var changes = inos[..900].Select(
            ino => SampleRecords.File(ino, 1) with { Seq = 1, Time = 2000, Size = 0, Copy = null });
        await CatalogueWriter.AppendAsync(store, Fsid, [.. changes], now, default);
        await new CleanState(0, 0, 0, null).WriteAsync(store, Fsid, default);
        store.Cost = default;

        var result = await new CatalogueCleaner(archive.Volume, store, new(default, default), archive.Time)
            .CleanAsync(Fsid, isDry: false, null, default);

        Assert.That((result.InodeCount, result.DeletedCount, result.ForgottenCount), Is.EqualTo((1000, 100, 900)));
        long merged = MergedBytesPerDay(store.Runs);
        long swept = (IncrementalCleaning.CreditOfCleaning + result.InodeCount) * BytesOfFile;
        await TestContext.Out.WriteLineAsync($"{files} files: {store.Cost}, merged {merged}, swept {swept}");
        return (store.Cost.Requests, store.Cost.Bytes, store.Cost.Bytes + merged + swept);
    }
}
