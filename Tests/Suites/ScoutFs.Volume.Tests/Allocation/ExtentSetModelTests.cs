using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Tests.Allocation;

public sealed class ExtentSetModelTests
{
    [Test]
    public void Add_InAnyOrder_JoinsNeighboursAndKnowsItsBlocks([Range(1, 20)] int seed)
    {
        var prng = new Prng((ulong)seed);
        var set = new ExtentSet();
        var blocks = new SortedSet<ulong>();
        for (int i = 0; i < 60; i++)
        {
            var extent = new FreeExtent(prng.NextUInt64(200), 1 + prng.NextUInt64(6));
            if (!Blocks(extent).Any(blocks.Contains))
            {
                set.Add(extent);
                blocks.UnionWith([.. Blocks(extent)]);
            }

            var asked = new FreeExtent(prng.NextUInt64(200), 1 + prng.NextUInt64(10));
            Assert.That(set.Contains(asked), Is.EqualTo(Blocks(asked).All(blocks.Contains)));
        }

        var found = new List<FreeExtent>();
        foreach (var extent in set)
            found.Add(extent);
        Assert.That(found.SelectMany(Blocks), Is.EqualTo(blocks));
        Assert.That(found.Zip(found.Skip(1), static (one, next) => one.End < next.Start), Is.All.True);
        Assert.That(set.Count, Is.EqualTo(found.Count));
    }

    private static IEnumerable<ulong> Blocks(FreeExtent extent)
    {
        for (ulong block = extent.Start; block < extent.End; block++)
            yield return block;
    }
}
