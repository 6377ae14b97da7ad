using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using ScoutFs.Posix.Tests.Kernel;

namespace ScoutFs.Posix.Tests;

/// <summary>Tests that share a cluster, which must be left sound.</summary>
public abstract class ClusterFixture
{
    private protected TestCluster Cluster { get; private set; } = null!;

    /// <summary>The root of the volume on each node.</summary>
    private protected Folder[] Roots { get; private set; } = [];

    /// <summary>Further mount options of all nodes, each with a comma before it.</summary>
    private protected virtual string Options => "";

    /// <summary>The nodes can identify the system calls of the tests.</summary>
    private protected virtual bool MayTrace => true;

    [OneTimeSetUp]
    public async Task MountAsync()
    {
        Cluster = await TestCluster.MountAsync(Options, mayTrace: MayTrace);
        Roots = [.. Enumerable.Range(0, TestCluster.Nodes).Select(node => Folder.At(Cluster.PlaceOf(node)))];
    }

    // The folder goes with the cluster.
    [TearDown]
    public void ShowLogsOfAFailure()
    {
        if (TestContext.CurrentContext.Result.Outcome.Status == TestStatus.Failed)
            TestContext.Out.WriteLine(Cluster.ReadLog());
    }

    [OneTimeTearDown]
    public async Task UnmountAsync()
    {
        foreach (Folder root in Roots)
            root.Dispose();
        await using (Cluster)
            await Cluster.CheckAsync();
    }

    /// <summary>Ends a node in some way, and starts it again.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="end">Ends it.</param>
    /// <param name="options">Further mount options, each with a comma before it.</param>
    protected async Task RestartAsync(int node, Func<int, Task> end, string options = "")
    {
        Roots[node].Dispose();
        await end(node);
        await Cluster.StartAsync(node, options);
        Roots[node] = Folder.At(Cluster.PlaceOf(node));
    }
}
