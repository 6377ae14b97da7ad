using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Listings of a directory whose names other nodes replace.</summary>
internal sealed class StableListingTests
{
    [Test]
    public void Listings_WhileNodesRenameAndFail_HaveEachNameOnce([SampledRange(1, 6)] int seed)
    {
        var bystander = new ListingBystander((ulong)seed);
        var options = new ClusterOptions
        {
            HasFaults = true,
            CountCallers = 1,
            CountRounds = 2,
            Bystander = bystander.RunAsync,
        };

        Assert.That(new ClusterMachine(options).Run((ulong)seed).Failure, Is.Null);
        Assert.That(bystander.ListingCount, Is.Positive);
    }
}
