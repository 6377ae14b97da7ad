using System.Linq;
using NUnit.Framework;
using ScoutFs.Archiver.Sharing;

namespace ScoutFs.Archiver.Tests.Sharing;

/// <summary>Movers agree on who does what, and little changes when one comes or goes.</summary>
internal sealed class ShardAssignmentTests
{
    private static readonly string[] Three = ["a-mnt-1", "a-mnt-2", "a-mnt-3"];

    [Test]
    public void Shares_AreSpread_WhateverTheOrder()
    {
        var owners = Enumerable.Range(0, ShardAssignment.Count)
            .Select(share => ShardAssignment.MoverOf(share, Three)).ToList();
        Assert.That(owners.CountBy(name => name).Select(count => count.Value), Is.All.InRange(8, 40));
        Assert.That(
            Enumerable.Range(0, ShardAssignment.Count).Select(share => ShardAssignment.MoverOf(share, Three.Reverse())),
            Is.EqualTo(owners));
    }

    [Test]
    public void Shares_OfOneWhoLeaves_GoToOthers()
    {
        for (int share = 0; share < ShardAssignment.Count; share++)
        {
            string before = ShardAssignment.MoverOf(share, Three);
            string after = ShardAssignment.MoverOf(share, Three[..2]);
            Assert.That(after, before == Three[2] ? Is.Not.EqualTo(before) : Is.EqualTo(before));
        }
    }
}
