using System.Linq;
using NUnit.Framework;
using ScoutFs.Archiver.Sharing;

namespace ScoutFs.Archiver.Tests.Sharing;

/// <summary>A position is given to others only when nothing before it can be lost.</summary>
internal sealed class ChangePositionsTests
{
    private static readonly int[] All = [.. Enumerable.Range(0, ShardAssignment.Count)];

    [Test]
    public void Position_IsDurable_WhenTagsAreCommitted()
    {
        var positions = new ChangePositions();
        positions.Finish(100, All, durableAt: 120);
        positions.Commit(119);
        Assert.That(positions.ToDurable(), Is.All.Zero);
        Assert.That(positions.FirstOpen(All), Is.EqualTo(101), "The mover itself goes on");
        positions.Commit(120);
        Assert.That(positions.ToDurable(), Is.All.EqualTo(100));
    }

    [Test]
    public void Position_OfALostMount_GoesBack()
    {
        var positions = new ChangePositions();
        positions.Finish(50, All, durableAt: 60);
        positions.Commit(60);
        positions.Finish(100, All, durableAt: 120);
        positions.Lose();
        positions.Commit(1000);
        Assert.That(positions.FirstOpen(All), Is.EqualTo(51));
    }

    [Test]
    public void File_ThatFails_HoldsBackItsShareAlone()
    {
        const ulong Ino = 5 * 1024;
        var positions = new ChangePositions();
        positions.Fail(Ino, 70, "Refused.");
        positions.Finish(100, All, 0);
        positions.Commit(100);
        ulong[] durable = positions.ToDurable();
        Assert.That(durable[5], Is.EqualTo(69));
        Assert.That(durable.Where((_, share) => share != 5), Is.All.EqualTo(100));
        positions.Lose();
        Assert.That(positions.FirstOpen([5]), Is.EqualTo(70), "It comes again");
        positions.Finish(100, All, 0);
        positions.Commit(100);
        Assert.That(positions.ToDurable(), Is.All.EqualTo(100));
    }
}
