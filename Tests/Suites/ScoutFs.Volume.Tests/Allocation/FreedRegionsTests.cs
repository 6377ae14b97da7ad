using NUnit.Framework;
using ScoutFs.Volume.Allocation;

namespace ScoutFs.Volume.Tests.Allocation;

public sealed class FreedRegionsTests
{
    private const int BlockBytes = 65536;
    private const ulong RegionBlocks = 1024;

    [Test]
    public void Turn_FreedOnceAndAgain_IsDueOnceNothingWasFreedThere()
    {
        var freed = new FreedRegions(100 * (long)RegionBlocks * BlockBytes, BlockBytes);
        freed.Add(new FreeExtent(RegionBlocks - 1, 2));
        freed.Add(new FreeExtent(70 * RegionBlocks, 1));
        freed.Turn();
        Assert.That(freed.TryTake(out _), Is.False);

        freed.Add(new FreeExtent(0, 1));
        freed.Turn();

        Assert.That(freed.TryTake(out var first), Is.True);
        Assert.That(first, Is.EqualTo(new FreeExtent(RegionBlocks, RegionBlocks)));
        Assert.That(freed.TryTake(out var second), Is.True);
        Assert.That(second, Is.EqualTo(new FreeExtent(70 * RegionBlocks, RegionBlocks)));
        Assert.That(freed.TryTake(out _), Is.False);
        freed.Turn();
        Assert.That((freed.TryTake(out first), first.Start), Is.EqualTo((true, 0UL)));
    }

    [Test]
    public void Turn_Last_MakesAllOfItDue()
    {
        var freed = new FreedRegions(((long)RegionBlocks + 5) * BlockBytes, BlockBytes);
        freed.AddAll();

        freed.Turn(isLast: true);

        Assert.That((freed.TryTake(out var region), region), Is.EqualTo((true, new FreeExtent(0, RegionBlocks + 5))));
        Assert.That(freed.TryTake(out _), Is.False);
    }

    [Test]
    public void TryTake_ManyInARow_GivesSomeAtATime()
    {
        var freed = new FreedRegions(100 * (long)RegionBlocks * BlockBytes, BlockBytes);
        freed.Add(new FreeExtent(60 * RegionBlocks, 13 * RegionBlocks));
        freed.Turn(isLast: true);

        foreach (var (start, count) in new[] { (60UL, 4UL), (64UL, 8UL), (72UL, 1UL) })
        {
            Assert.That(freed.TryTake(out var region), Is.True);
            Assert.That(region, Is.EqualTo(new FreeExtent(start * RegionBlocks, count * RegionBlocks)));
        }

        Assert.That(freed.TryTake(out _), Is.False);
    }

    [Test]
    public void Add_AfterTheDeviceHasGrown_TracksTheNewSpace()
    {
        var freed = new FreedRegions(BlockBytes, BlockBytes);
        freed.Grow(200 * RegionBlocks);
        freed.Add(new FreeExtent(199 * RegionBlocks, 1));
        freed.Turn(isLast: true);
        Assert.That((freed.TryTake(out var region), region.Start), Is.EqualTo((true, 199 * RegionBlocks)));
    }
}
