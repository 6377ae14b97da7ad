using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Platform.Text;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>The memory and the reads that case-insensitive lookup needs in large directories.</summary>
internal sealed class CaseFoldIndexTests : MountedFixture
{
    private static readonly UpcaseTable Upcase = UpcaseTable.OfSystem;

    [Test]
    public void Add_ManyNames_FindsEachWithinTheMemoryBound()
    {
        const ulong names = 200_000;
        var index = new CaseFoldIndex();
        int oversized = 0;
        for (ulong pos = 2; pos < names; pos++)
        {
            _ = index.Add(HashOf(pos), pos, 10);
            oversized += pos > 50_000 && index.Bytes > index.Count * PositionTable.MaxEntryBytes ? 1 : 0;
        }

        int missed = 0;
        for (ulong pos = 2; pos < names; pos++)
            missed += index.FindAfter(HashOf(pos), pos - 1) == pos ? 0 : 1;
        Assert.That((oversized, missed), Is.EqualTo((0, 0)));

        static ulong HashOf(ulong pos) => Upcase.Hash($"name {pos}");
    }

    [Test]
    public void FindAfter_PositionsBeyond32Bits_AreAmongTheCandidatesInOrder()
    {
        const ulong wrap = 1UL << 32;
        var index = new CaseFoldIndex();
        bool[] known = [index.Add(7, wrap - 1, 1), index.Add(8, wrap, 1), index.Add(7, (2 * wrap) + 5, 1)];
        var candidates = new List<ulong>();
        for (ulong pos = index.FindAfter(7, 0); pos != 0; pos = index.FindAfter(7, pos))
            candidates.Add(pos);
        Assert.That(known, Is.EqualTo(new[] { false, false, true }));
        Assert.That(candidates, Is.EqualTo(new[] { wrap - 1, wrap + 5, (2 * wrap) - 1, (2 * wrap) + 5 }));
        Assert.That((index.FindAfter(8, 0), index.FindAfter(9, 0)), Is.EqualTo((wrap, 0UL)));
    }

    [Test]
    public void GenerationAt_AcrossARebuild_Changes()
    {
        var index = new CaseFoldIndex { NextPos = 10 };
        long before = index.GenerationAt(10);
        index.Clear(tooLargeBytes: 0);
        index.NextPos = 5;
        Assert.That((before, index.GenerationAt(10)), Is.EqualTo((1L, 0L)));
        index.NextPos = 10;
        Assert.That(index.GenerationAt(10), Is.GreaterThan(before));
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task GetAsync_CanceledInALongRead_ResumesAndReadsOnce()
    {
        const int names = 1_200_000;
        var volume = new SyntheticVolume(SyntheticShape.OneDirectory(names));
        await using var node = await TestNode.StartAsync(volume.Meta, volume.Data);
        using var timeout = new CancellationTokenSource();
        var (percents, interruptions) = (new List<int>(), new List<int>());
        var cache = new CaseFoldIndexCache(node.Fs, NameMap.Sfu, Upcase, names, long.MaxValue)
        {
            Progress = (_, _, percent) =>
            {
                percents.Add(percent);
                timeout.Cancel();
            },
            Interrupted = (_, count) => interruptions.Add(count),
        };
        var (_, root) = await node.Fs.GetAttributesAsync(Root, None);
        Assert.That((await cache.GetAsync(Root, root, timeout.Token)).Error, Is.EqualTo(FsError.Cancelled));
        long firstBytes = volume.Meta.BytesRead;
        var (_, index) = await cache.GetAsync(Root, root, None);
        Assert.That(volume.Meta.BytesRead - firstBytes, Is.LessThan(firstBytes / 4));
        Assert.That((index!.Count, interruptions.Single()), Is.EqualTo((names, 1 << 20)));
        Assert.That(percents, Is.EqualTo(new[] { 87, 100 }));
        Assert.That(cache.Bytes, Is.LessThan(names * PositionTable.MaxEntryBytes));

        string last = Encoding.ASCII.GetString(SyntheticShape.NameOf(names - 1));
        var found = await new NameLookup(node.Fs, NameMap.Sfu, Upcase, cache).FindAsync(
            Root, last.ToUpperInvariant().AsMemory(), new byte[NameLookup.BufferBytes], isOpening: false, None);
        Assert.That(found.Spelling, Is.EqualTo(last));
    }

    [Test]
    [NonParallelizable]
    public async Task GetAsync_FarTooManyNames_ReadsNothing()
    {
        var volume = new SyntheticVolume(SyntheticShape.OneDirectory(20_000));
        await using var node = await TestNode.StartAsync(volume.Meta, volume.Data);
        var (_, root) = await node.Fs.GetAttributesAsync(Root, None);
        var cache = new CaseFoldIndexCache(node.Fs, NameMap.Sfu, Upcase, 1000, long.MaxValue);
        long before = GC.GetAllocatedBytesForCurrentThread();
        var reading = cache.GetAsync(Root, root, None);
        long bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.That((reading.IsCompleted, bytes < 4096), Is.EqualTo((true, true)), "no entry was listed");
        Assert.That((await reading).Index, Is.Null);
    }

    [Test]
    public async Task GetAsync_NamesComeAndGo_IsLimitedByThoseThatExist()
    {
        var cache = new CaseFoldIndexCache(Fs, NameMap.Sfu, Upcase, 20, long.MaxValue);
        for (int i = 100; i < 160; i++)
        {
            _ = await CreateAsync($"n{i}");
            if (i >= 115)
                await UnlinkAsync($"n{i - 15}");
            Assert.That(await IsIndexedAsync(), Is.True, $"{i}");
        }

        for (int i = 160; i < 175; i++)
            _ = await CreateAsync($"n{i}");
        Assert.That(await IsIndexedAsync(), Is.False);
        for (int i = 150; i < 175; i++)
            await UnlinkAsync($"n{i}");
        Assert.That(await IsIndexedAsync(), Is.True);

        async Task<bool> IsIndexedAsync() =>
            (await cache.GetAsync(Root, await InodeAsync(Root), None)).Index is not null;
    }
}
