using System;
using System.Globalization;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Cluster.Tests.Changes;

/// <summary>Runs <see cref="MembershipWorld"/>. SCOUTFS_MEMBERSHIP_SEEDS=FIRST-LAST selects other seeds.</summary>
internal sealed class MembershipTests
{
    [Test]
    public void Changes_WithCrashesAndPartitions_NeverLeaveTwoLeaders()
    {
        string range = Environment.GetEnvironmentVariable("SCOUTFS_MEMBERSHIP_SEEDS")
            ?? $"1-{TestSize.Of(12, 60, 2000)}";
        ulong[] ends = [.. range.Split('-').Select(static text => ulong.Parse(text, CultureInfo.InvariantCulture))];
        ulong changes = 0;
        for (ulong seed = ends[0]; seed <= ends[^1]; seed++)
            Assert.That(() => changes += new MembershipWorld(seed).Run(), Throws.Nothing, $"seed {seed}");
        TestContext.Out.WriteLine($"Seeds {range}: {changes} changes were committed.");
        Assert.That(changes, Is.AtLeast(2 * (ends[^1] - ends[0])));
    }
}
