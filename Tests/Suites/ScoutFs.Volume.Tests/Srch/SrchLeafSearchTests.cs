using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;

namespace ScoutFs.Volume.Tests.Srch;

/// <summary>The result and the number of probes, on files that consist only of the bounds of their leaves.</summary>
public sealed class SrchLeafSearchTests
{
    private const int LeafBits = 16;
    private const uint EntriesPerLeaf = 20_000;

    [Test]
    public void Search_EmptyLeavesAndEqualEntries_SkipsExactlyTheLeavesBeforeTheStart()
    {
        var prng = new Prng(1);
        for (int file = 0; file < 2000; file++)
        {
            var entries = Enumerable.Range(0, 2 * prng.NextInt32(30)).Select(_ => RandomEntry()).ToList();
            entries.Sort((left, right) => SrchEntry.Compare(left, right));
            Leaf[] leaves = [.. entries.Chunk(2).Select(pair => new Leaf(pair[0], pair[1], (uint)prng.NextInt32(4)))];
            var start = RandomEntry();
            int found = Search(leaves, start).Leaf;
            Assert.That(leaves[..found].Any(Reaches), Is.False);
            Assert.That(leaves[found..].All(leaf => leaf.Entries == 0 || Reaches(leaf)), Is.True);

            bool Reaches(Leaf leaf) => leaf.Entries > 0 && SrchEntry.Compare(leaf.Last, start) >= 0;
        }

        SrchEntry RandomEntry() =>
            new(prng.NextUInt64(3) * (ulong.MaxValue / 2), prng.NextUInt64(8), prng.NextUInt64(2));
    }

    // A binary search takes 16 probes. The density of a name's inodes changes by up to 16 times after each run.
    [TestCase(1, 1 << LeafBits, 2.1)]
    [TestCase(5, 4000, 5)]
    [TestCase(1, 100, 10)]
    [TestCase(1000, 1 << LeafBits, 11)]
    [TestCase(1, 1, LeafBits)]
    public void Search_NamesAndRunsOfInodes_TakesFewProbes(int names, int leavesPerRun, double meanProbes)
    {
        var prng = new Prng(2);
        ulong[] hashes = [.. Enumerable.Range(0, names).Select(_ => prng.NextUInt64()).Order()];
        var leaves = new Leaf[1 << LeafBits];
        ulong step = 0;
        for (int i = 0; i < leaves.Length; i++)
        {
            ulong hash = hashes[(long)i * names / leaves.Length];
            step = i % leavesPerRun == 0 ? 4UL << prng.NextInt32(5) : step;
            ulong ino = i > 0 && leaves[i - 1].Last.Hash == hash ? leaves[i - 1].Last.Ino + step : 1;
            leaves[i] = new Leaf(new(hash, ino, 0), new(hash, ino + (step * (EntriesPerLeaf - 1)), 0), EntriesPerLeaf);
        }

        var probes = new List<int>();
        for (int i = 0; i < 1000; i++)
        {
            int leaf = prng.NextInt32(leaves.Length);
            var first = leaves[leaf].First;
            var result = Search(leaves, new SrchEntry(first.Hash, first.Ino + prng.NextUInt64(EntriesPerLeaf), 0));
            Assert.That(result.Leaf, Is.EqualTo(leaf));
            probes.Add(result.Probes);
        }

        Assert.That(probes.Average(), Is.LessThan(meanProbes));
        Assert.That(probes.Max(), Is.LessThanOrEqualTo(LeafBits + 1 + SrchLeafSearch.MaxGuesses));
    }

    private static (int Leaf, int Probes) Search(ReadOnlySpan<Leaf> leaves, in SrchEntry start)
    {
        var search = new SrchLeafSearch((ulong)leaves.Length, start);
        int probes = 0;
        for (; !search.IsDone; probes++)
        {
            var leaf = leaves[(int)search.Probe];
            if (leaf.Entries == 0)
                search.SkipEmpty();
            else
                search.Narrow(leaf.First, leaf.Last, leaf.Entries);
        }

        return ((int)search.Low, probes);
    }

    private readonly record struct Leaf(SrchEntry First, SrchEntry Last, uint Entries);
}
