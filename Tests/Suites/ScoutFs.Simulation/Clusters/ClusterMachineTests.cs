using System.Linq;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Simulation.Clusters;

public sealed class ClusterMachineTests
{
    private static int Rounds => TestSize.Of(2, new ClusterOptions().CountRounds);

    [Test]
    public void Operations_OneCallerOnManyNodes_AnswerAsTheModel([SampledRange(1, 3)] int seed)
    {
        var options = new ClusterOptions { CountCallers = 1, CountOperations = 80, CountRounds = 3 };

        Assert.That(new ClusterMachine(options).Run((ulong)seed).Failure, Is.Null);
    }

    [Test]
    public void Operations_SeveralCallersOnManyNodes_AnswerAsTheModel([SampledRange(1, 3)] int seed) =>
        Assert.That(new ClusterMachine(new ClusterOptions()).Run((ulong)seed).Failure, Is.Null);

    [Test]
    public void Operations_WhileNodesAndNetworksFail_LoseWholeEndsAlone(
        [SampledRange(1, 3)] int seed)
    {
        var machine = new ClusterMachine(new ClusterOptions { HasFaults = true, CountRounds = Rounds });

        Assert.That(machine.Run((ulong)seed).Failure, Is.Null);
    }

    [Test]
    public void Operations_CanceledAtAnyAwait_ChangeNothingAndLeaveNothing([Values] bool hasFaults)
    {
        var options = new ClusterOptions { HasCancellations = true, HasFaults = hasFaults, CountRounds = 1 };

        var result = new ClusterMachine(options).Run(1);

        Assert.That(result.Failure, Is.Null);
        Assert.That(result.CountCancellations, Is.GreaterThan(5));
    }

    [Test]
    public void Operations_BesideNodesWithTheLinuxModule_AnswerAsTheModel(
        [SampledRange(1, 4)] int seed, [Values] bool hasFaults)
    {
        var machine = new ClusterMachine(
            new ClusterOptions { HasLinux = true, HasFaults = hasFaults, CountRounds = Rounds });

        Assert.That(machine.Run((ulong)seed).Failure, Is.Null);
    }

    [TestCase(47, true, "EIO for a repeated commit")]
    [TestCase(4, false, "without the low flag")]
    public void MixedCluster_WithLeadersThatIgnoreLinux_IsCaught(int first, bool hasFaults, string failure)
    {
        var options = new ClusterOptions { HasLinux = true, HasFaults = hasFaults, CountRounds = 1 };
        var planted = new ClusterMachine(options with { LeadersIgnoreLinux = true });

        // The search ends at the first seed as long as the nodes take the same steps.
        var found = Enumerable.Range(first, 300).Select(seed => planted.Run((ulong)seed))
            .First(static result => result.Failure is not null);
        TestContext.Out.WriteLine($"First seed that fails: {found.Seed}");

        Assert.That(found.Failure, Does.Contain(failure));
        Assert.That(new ClusterMachine(options).Run(found.Seed).Failure, Is.Null);
    }

    [Test]
    public void Mount_WhileALinuxLeaderReusesTheBlocksOfTheAllowList_Succeeds()
    {
        const ulong seed = 4781;
        var options = new ClusterOptions
        {
            HasLinux = true,
            HasFaults = true,
            HasSanFaults = true,
            CountOperations = 8,
            CountRounds = 1,
            Bystander = new StaleReadBystander(seed).RunAsync,
        };

        Assert.That(new ClusterMachine(options).Run(seed).Failure, Is.Null);
    }

    [Test]
    public void Leader_WhoseRivalCrashedRightAfterItsElection_IsReplaced()
    {
        var options = new ClusterOptions { HasFaults = true, CountOperations = 10, CountRounds = 1 };

        Assert.That(new ClusterMachine(options).Run(2453).Failure, Is.Null);
    }

    [Test]
    [Category(TestCategories.Large)]
    public void MixedClusters_ThatFailedOnce_AnswerAsTheModel(
        [Values(121, 1669, 2817, 4321, 4627, 4833, 4864)] int seed)
    {
        var options = new ClusterOptions { HasLinux = true, CountOperations = 10, CountRounds = 2 };

        Assert.That(new ClusterMachine(options with { HasFaults = seed % 2 != 0 }).Run((ulong)seed).Failure, Is.Null);
    }

    [Test]
    [Category(TestCategories.Large)]
    public void Clusters_ThatFailedOnce_AnswerAsTheModel(
        [Values(8907, 61889)] int seed, [Values(SimCache.OfEachView, SimCache.WrittenThrough)] SimCache cache)
    {
        var options = new ClusterOptions { HasFaults = true, CountOperations = 10, CountRounds = 1, Cache = cache };

        Assert.That(new ClusterMachine(options).Run((ulong)seed).Failure, Is.Null);
    }

    [TestCase(326, false)]
    [TestCase(153, true)]
    [TestCase(207, true)]
    [Category(TestCategories.Large)]
    public void LongRuns_ThatFailedOnce_AnswerAsTheModel(int seed, bool hasFaults)
        => Assert.That(new ClusterMachine(new() { HasFaults = hasFaults }).Run((ulong)seed).Failure, Is.Null);

    // Why nodes write past the cache of a shared disk.
    [Test]
    public void FailedFlushes_OfACacheThatAllNodesWriteTo_LoseWhatIsKeptWithout()
    {
        var slow = new SimLatency(MinTicks: 500, MaxTicks: 1_000_000, SlowPerMille: 0);
        var options = new ClusterOptions { HasFaults = true, CountRounds = 1, FailFlushPerMille = 100, Latency = slow };
        var cached = new ClusterMachine(options with { Cache = SimCache.Shared });
        var direct = new ClusterMachine(options with { Cache = SimCache.WrittenThrough });

        // Flushes overlap and fail so often that about one seed in ten loses data, whatever steps the nodes take.
        // The search ends at the first seed as long as they take the same steps.
        int lost = Enumerable.Range(16, 3000).FirstOrDefault(seed => cached.Run((ulong)seed).Failure is not null);
        TestContext.Out.WriteLine($"First seed that fails: {lost}");

        Assert.That(lost, Is.Not.Zero);
        Assert.That(direct.Run((ulong)lost).Failure, Is.Null);
    }

    [Test]
    public void Nodes_ThatComeAndGoTogether_AllLeave()
    {
        // Disks as slow as they seem to programs of a busy machine.
        var latency = new SimLatency(MinTicks: 500, MaxTicks: 2_000_000, SlowPerMille: 0);
        var options = new ClusterOptions { CountCallers = 0, CountRounds = 0, Latency = latency };
        var machine = new ClusterMachine(options);
        for (ulong seed = 1; seed <= (ulong)TestSize.Of(15, 40, 500); seed++)
            Assert.That(machine.Run(seed).Failure, Is.Null, $"seed {seed}");
    }

    [Test]
    public void Run_SameSeedTwice_HappensTheSameWay()
    {
        var machine = new ClusterMachine(new ClusterOptions { HasFaults = true, CountRounds = TestSize.Of(1, 2) });

        ulong first = machine.Run(3).TraceHash;

        Assert.That(machine.Run(3).TraceHash, Is.EqualTo(first));
    }
}
