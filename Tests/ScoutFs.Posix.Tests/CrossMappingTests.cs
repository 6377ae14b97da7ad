using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Posix.Tests.Kernel.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Shared mappings of one file on several nodes, which are mounted with shared_mappings=1.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class CrossMappingTests
{
    private const int Page = 4096;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private TestCluster _cluster = null!;
    private Folder[] _roots = [];

    [OneTimeSetUp]
    public async Task MountAsync()
    {
        _cluster = await TestCluster.MountAsync(",shared_mappings=1");
        _roots = [.. Enumerable.Range(0, TestCluster.Nodes).Select(node => Folder.At(_cluster.PlaceOf(node)))];
    }

    [OneTimeTearDown]
    public async Task UnmountAsync()
    {
        foreach (Folder root in _roots)
            root.Dispose();
        await using (_cluster)
            await _cluster.CheckAsync();
    }

    [Test]
    public void Mapping_OfAFileThatAnotherNodeWrites_FollowsWithoutACall()
    {
        _roots[0].Write("followed", new string('.', 2 * Page));
        using OpenFile writer = _roots[0].Open("followed", O_RDWR);
        using OpenFile reader = _roots[1].Open("followed");
        using Mapping mapping = Mapping.Of(reader, 2 * Page, isWritable: false);
        for (int round = 0; round < 30; round++)
        {
            string text = $"round {round}";
            writer.WriteAt(Page, text).Ok();
            Assert.That(SpinWait.SpinUntil(() => mapping.TextAt(Page, text.Length) == text, Patience), Is.True, text);
        }
    }

    [Test]
    public void Page_ThatNodesMapAndChangeByTurns_HasAllChanges([Values(100, Page, (64 * Page) + 1)] int sizeBytes)
    {
        const string all = "abcdefghijkl";
        string name = $"turns{sizeBytes}";
        _roots[0].Write(name, new string('.', sizeBytes));
        int start = sizeBytes - all.Length;
        for (int turn = 0; turn < all.Length; turn++)
        {
            using OpenFile file = _roots[turn % _roots.Length].Open(name, O_RDWR);
            using Mapping mapping = Mapping.Of(file, sizeBytes);
            mapping.Write(start + turn, all[turn..(turn + 1)]).Ok();
        }

        Assert.That(_roots.Select(root => root.Read(name)), Is.All.EqualTo(all.PadLeft(sizeBytes, '.')));
    }

    /// <summary>Row mmap.</summary>
    [Test]
    public async Task Pages_ThatThreadsOfTwoNodesChangeAtOnce_KeepWhatEachHasStored()
    {
        const int threads = 5, rounds = 100;
        _roots[0].Write("busy", new string('.', threads * Page));
        await Task.WhenAll(Enumerable.Range(0, threads).Select(thread => Task.Factory.StartNew(
            () => Work(thread), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        string page = new string('x', rounds).PadRight(Page, '.');
        Assert.That(_roots[2].Read("busy"), Is.EqualTo(string.Concat(Enumerable.Repeat(page, threads))));

        void Work(int thread)
        {
            using OpenFile file = _roots[thread % 2].Open("busy", O_RDWR);
            using OpenFile elsewhere = _roots[2].Open("busy");
            using Mapping mapping = Mapping.Of(file, threads * Page);
            for (int round = 0; round < rounds; round++)
            {
                int at = (thread * Page) + round;
                (round % 7 == 0 ? file.WriteAt(at, "x") : mapping.Write(at, "x")).Ok();
                Assert.That(mapping.TextAt(thread * Page, round + 1), Is.EqualTo(new string('x', round + 1)));
                if (round % 5 != 0)
                    continue;
                mapping.Sync().Ok();
                Assert.That(elsewhere.TextAt(at, 1), Is.EqualTo("x"));
            }
        }
    }
}
