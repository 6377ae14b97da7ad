using NUnit.Framework;
using ScoutFs.Driver.Fuse.Coherence;

namespace ScoutFs.Driver.Tests.Fuse;

internal sealed class OpenFileStateTests
{
    [TestCase(0UL, 1UL, 0UL, 4096UL)]
    [TestCase(4095UL, 2UL, 0UL, 8192UL)]
    [TestCase(4096UL, 4096UL, 4096UL, 8192UL)]
    [TestCase(OpenFileState.End - 1, ulong.MaxValue, OpenFileState.End - 4096, OpenFileState.End)]
    [TestCase(ulong.MaxValue, 10UL, OpenFileState.End, OpenFileState.End)]
    public void PagesOf_AnyBytes_AreWholeAndWithinAFile(ulong offset, ulong length, ulong from, ulong to) =>
        Assert.That(OpenFileState.PagesOf(offset, length), Is.EqualTo((from, to)));

    // An empty range would mean all up to the end to the kernel.
    [Test]
    public void ListAnswered_BesideReadsThatWait_LeavesThemOutAndHasNothingEmpty()
    {
        var file = new OpenFileState(1);
        foreach (var pages in new (ulong, ulong)[] { (50, 60), (0, 10), (20, 30), (30, 40), (25, 28), (90, 200) })
            file.OnReadBegun(pages);
        file.OnReadReady((50, 60));

        Assert.That(file.ListIdleRanges((0, 100)), Is.EqualTo(new (ulong, ulong)[] { (10, 20), (40, 90) }));
        Assert.That(file.ListIdleRanges((15, 18)), Is.EqualTo(new (ulong, ulong)[] { (15, 18) }));
        Assert.That(file.ListIdleRanges((20, 40)), Is.Empty);
        Assert.That(file.ListIdleRanges((300, 300)), Is.Empty);
    }
}
