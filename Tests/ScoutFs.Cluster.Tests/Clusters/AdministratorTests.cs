using NUnit.Framework;
using ScoutFs.Testing.Nodes;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Simulated clusters with administrators' mistakes and power failures of all hosts.</summary>
internal sealed class AdministratorTests
{
    [Test]
    public void Cluster_WithMistakesAndPowerFailures_ReclaimsOnlyDeadMounts([Range(1, 6)] int seed)
    {
        var options = new ClusterOptions
        {
            HasFaults = true,
            HasAdministrator = true,
            HasLinux = seed % 4 == 0,
            CountCallers = 2,
            CountOperations = 15,
            CountRounds = 2,
        };

        Assert.That(new ClusterMachine(options).Run((ulong)seed).Failure, Is.Null);
    }
}
