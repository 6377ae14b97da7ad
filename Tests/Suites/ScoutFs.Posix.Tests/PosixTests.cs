using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;

namespace ScoutFs.Posix.Tests;

/// <summary>What fixtures share: each test has a directory of its own, which must be removable afterwards.</summary>
[OnMount]
public abstract class PosixTests
{
    /// <summary>The category of tests that depend on what differs in a cluster. There, a store to a partly offline file
    /// waits for its recall, and the change feed waits for the transactions of other nodes.</summary>
    protected const string StandaloneOnly = nameof(StandaloneOnly);

    private static int _count;

    private Folder? _dir;
    private string _name = "";

    /// <summary>The test's own directory, empty at its start.</summary>
    protected Folder Dir => _dir!;

    /// <summary>What the filesystem can do.</summary>
    protected static Traits Traits => TestMount.Traits;

    [OneTimeSetUp]
    public Task OpenMountAsync() => TestMount.OpenAsync();

    [SetUp]
    public void MakeFolder()
    {
        _name = $"posix-{System.Environment.ProcessId}-{++_count}";
        _dir = TestMount.Folder.Make(_name);
    }

    [TearDown]
    public void RemoveFolder()
    {
        _dir?.Dispose();
        TestMount.Folder.RemoveTree(_name);
    }
}
