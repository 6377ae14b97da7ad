using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.KernelPeers;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.FrontEnds;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Nodes on separate hosts, each with its own mount records, that tell each other who is dead.</summary>
[Platform("Linux", Reason = "Uses addresses of 127.0.0.0/8 and a shell script.")]
[SupportedOSPlatform("linux")]
[Parallelizable(ParallelScope.Children)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ClusterRestartTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly ListLog _log = new();
    private readonly List<VolumeNode> _nodes = [];
    private DirectoryInfo _folder = null!;
    private IBlockDevice _meta = null!;
    private IBlockDevice _data = null!;
    private IReadOnlyList<QuorumSlot> _slots = [];
    private ulong _fsid;
    private string _options = "fence=confirm";
    private int _boot;

    private string Program => Path.Combine(_folder.FullName, "fence");

    private string[] PoweredOff => File.Exists(Program + ".log") ? File.ReadAllLines(Program + ".log") : [];

    [SetUp]
    public async Task CreateVolumeAsync()
    {
        _folder = Directory.CreateTempSubdirectory("scoutfs-");
        (_meta, _data) = await TestNode.FormatAsync();
        await File.WriteAllTextAsync(Program, "#!/bin/sh\necho $SCOUTFS_FENCE_RID >>\"$0.log\"\n");
        File.SetUnixFileMode(Program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    [TearDown]
    public async Task DeleteVolumeAsync()
    {
        await CrashAllAsync();
        await _meta.DisposeAsync();
        await _data.DisposeAsync();
        _folder.Delete(recursive: true);
        if (TestContext.CurrentContext.Result.Outcome.Status == NUnit.Framework.Interfaces.TestStatus.Failed)
            await TestContext.Out.WriteLineAsync(string.Join('\n', _log.Lines));
    }

    [Test]
    public async Task Restart_FormerLeaderBootsLast_NoHostIsPoweredOff()
    {
        _options = $"fence=program,fence_program={Program},fence_boot_wait_s=600";
        await FormatAsync(3);
        var before = await Task.WhenAll(MountAsync(0), MountAsync(1), MountAsync(2), MountAsync(3));
        int leader = Array.IndexOf(before, await Elections.SettleAsync(
            before[..3], static node => node.ClusterStatus!.IsLeading, static node => node.Mount!.Counters)
            .WaitAsync(Limit));
        await CrashAllAsync();
        var mounts = Enumerable.Range(0, 4).Where(host => host != leader).Select(host => MountAsync(host)).ToList();
        await UntilAsync(() => _log.Lines.Any(static line => line.Contains("for its host to boot")));
        mounts.Add(MountAsync(leader));
        await UntilReclaimedAsync(await Task.WhenAll(mounts));
        Assert.That(PoweredOff, Is.Empty);
    }

    [Test]
    public async Task Restart_CloneOfTheFormerLeader_DoesNotVouch()
    {
        _options = $"fence=program,fence_program={Program},fence_boot_wait_s=1";
        await FormatAsync(1);
        ulong rid = (await MountAsync(0)).Mount!.Transaction.Rid;
        await CrashAllAsync();
        await UntilReclaimedAsync(await MountAsync(0, identity: "clone"));
        Assert.That(PoweredOff, Is.EqualTo(new[] { $"{rid:x16}" }));
    }

    [Test]
    public async Task Restart_HostsWithoutIdentity_AreShownTogetherAndConfirmedOnce()
    {
        await FormatAsync(2);
        var before = await Task.WhenAll(MountAsync(0, ""), MountAsync(1, ""), MountAsync(2, ""));
        ulong[] rids = [.. before.Select(static node => node.Mount!.Transaction.Rid)];
        await CrashAllAsync();
        var mounts = Task.WhenAll(MountAsync(0, ""), MountAsync(2, ""));

        // This node has no slot, and never leads.
        var client = _nodes[1];

        // It learns of the fences from its first report, shortly before it can take a confirmation.
        await UntilAsync(() => client.ClusterStatus?.Fences.Count > 0
            && client.Condition.Message.StartsWith("The ", StringComparison.Ordinal));
        var fences = client.ClusterStatus!.Fences;
        Assert.That(fences.Select(static fence => fence.Rid), Is.EquivalentTo(rids));
        foreach (ulong rid in rids)
        {
            Assert.That(fences[0].Advice, Does.Contain($" {rid:x16}"));
            await client.ConfirmFenceAsync(rid, None);
            Assert.That(client.ClusterStatus!.Fences.Select(static fence => fence.Rid), Does.Not.Contain(rid));
        }

        await UntilReclaimedAsync(await mounts);
    }

    [Test]
    public async Task Mount_AnotherFenceOption_IsRefusedBeforeItWrites()
    {
        await FormatAsync(2);
        _ = await MountAsync(0);
        _options = $"fence=program,fence_program={Program}";
        var refusal = await Assert.ThrowsAsync<NodeException>(() => MountAsync(1));
        Assert.That(refusal!.Message, Does.Contain("uses fence=confirm, but this node uses fence=program"));
        Assert.That(_log.Lines, Has.Some.Contains("uses fence=program, but this node uses fence=confirm"));
        Assert.That((await StandaloneOwnership.InspectAsync(_meta, None)).Use!.Holders, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Mount_LeaderWithAnotherFenceOptionStartsLater_IsRefused()
    {
        await FormatAsync(1);
        var waiting = MountAsync(1);
        await UntilAsync(
            () => _nodes[0].Condition.Message.StartsWith("The volume has no leader", StringComparison.Ordinal));

        // Without reports, only the hello of the session shows the difference.
        await using var leader = await StartWithoutReportsAsync("scsi");
        var refusal = await Assert.ThrowsAsync<NodeException>(() => waiting);
        Assert.That(refusal!.Message, Does.Contain("uses fence=scsi, but this node uses fence=confirm"));
    }

    [Test]
    public async Task Mount_LeaderOfAnEarlierRelease_JoinsButTakesNoConfirmation()
    {
        await FormatAsync(1);
        await using var leader = await StartWithoutReportsAsync("");
        var nodes = await Task.WhenAll(MountAsync(1), MountAsync(2));
        await UntilAsync(() => nodes[0].ClusterStatus!.Leader.Length > 0);
        var refusal = await Assert.ThrowsAsync<NodeException>(
            () => nodes[0].ConfirmFenceAsync(nodes[1].Mount!.Transaction.Rid, None));
        Assert.That(refusal!.Message, Does.Contain("Only the leader can tell"));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task TakeOver_KernelModuleMember_IsConfirmedOnlyIfSilent(bool isAlive)
    {
        const ulong linux = 0x1234;
        await FormatAsync(2);
        await LinuxRecords.WriteAsync(_meta, 1, linux, QuorumEventKind.Begin, 0);
        await using var network = new GrpcNodeNetwork(_slots[0], _fsid, null, _log);
        await network.ListenAsync(None);
        if (isAlive)
        {
            using var datagrams = new QuorumUdpTransport(_log);
            datagrams.Send(_slots[0], new QuorumMessage(QuorumMessageKind.RequestVote, 1, 1), _fsid);
            await UntilAsync(() => network.HasOverheard(_slots[1]));
        }

        await using var fences = CreateFences();
        var time = new SteppedTime();
        bool isTakenOver = await time.RunAsync(TakeOver.ConfirmHoldersAsync(_meta, network, fences, time, _log, None));
        Assert.That((isTakenOver, fences.IsDead(linux)), Is.EqualTo((!isAlive, !isAlive)));
    }

    [Test]
    public async Task TakeOver_StandaloneNodeSendsHeartbeats_IsRefused()
    {
        await FormatAsync(2);
        var options = new StandaloneNodeOptions { Slot = 1 };
        await using var standalone =
            (await StandaloneNode.StartAsync(_meta, _data, options, TimeProvider.System, new Prng(3), None)).Node!;
        await using var network = new GrpcNodeNetwork(_slots[0], _fsid, null, _log);
        await network.ListenAsync(None);
        using var datagrams = new QuorumUdpTransport(_log);
        datagrams.Send(_slots[0], new QuorumMessage(QuorumMessageKind.Heartbeat, 1, standalone.Term), _fsid);
        await UntilAsync(() => network.HasOverheard(_slots[1]));
        await using var fences = CreateFences();
        var time = new SteppedTime();
        var refusal = await Assert.ThrowsAsync<NodeException>(
            () => time.RunAsync(TakeOver.ConfirmHoldersAsync(_meta, network, fences, time, _log, None)));
        Assert.That(refusal!.Message, Does.Contain("is alive and sending heartbeats"));
    }

    [Test]
    public async Task TakeOver_StandaloneBesideARunningCluster_IsRefusedUntilTheClusterIsDown()
    {
        await FormatAsync(2);
        _ = await MountAsync(0);
        var refusal = await Assert.ThrowsAsync<NodeException>(() => MountAsync(1, takesOverAlone: true));
        Assert.That(refusal!.Message, Does.Contain("the cluster node in slot 0 is running").And.Contain("-o cluster"));
        Assert.That((await StandaloneOwnership.InspectAsync(_meta, None)).Use!.Holders, Has.Count.EqualTo(1));
        await CrashAllAsync();
        Assert.That((await MountAsync(1, takesOverAlone: true)).Mount, Is.Not.Null);
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(Limit);
        while (!condition())
            await Task.Delay(20, limit.Token);
    }

    private static Task UntilReclaimedAsync(params VolumeNode[] nodes) =>
        UntilAsync(() => nodes.Any(node => node.ClusterStatus!.Sessions.Count == nodes.Length));

    private FenceCoordinator CreateFences() =>
        new(new LocalMountRegistry(_folder.FullName, "boot"), false, new ManualFence(), TimeProvider.System, _log);

    private async Task FormatAsync(int countSlots)
    {
        using var slots = new LoopbackSlots(countSlots);
        _slots = slots.All;
        _ = await TestNode.FormatAsync(_meta, _data, _slots, new Prng(2));
        _fsid = (await SmallBlocks.ReadSuperAsync(_meta, None)).Item2.Header.Fsid;
    }

    private async Task<ClusterNode> StartWithoutReportsAsync(string fence)
    {
        var network = new GrpcNodeNetwork(_slots[0], _fsid, null, _log) { Fence = fence };
        await network.ListenAsync(None);
        var options = new ClusterNodeOptions { Slot = 0 };
        return (await ClusterNode.StartAsync(
            _meta, _data, options, network, new NoFencing(), TimeProvider.System, new Prng(3), None)).Node!;
    }

    private async Task CrashAllAsync()
    {
        _nodes.ForEach(static node => node.Mount?.Isolate("The power failed."));
        foreach (var node in _nodes)
            await node.DisposeAsync();
        _nodes.Clear();
        _boot++;
    }

    // A host has the slot of its number, if the volume has that.
    private async Task<VolumeNode> MountAsync(int host, string? identity = null, bool takesOverAlone = false)
    {
        string slot = host < _slots.Count ? $",quorum_slot_nr={host}" : "";
        string cluster = $"cluster,quorum_heartbeat_timeout_ms=2000,{_options}{slot}";
        var plan = new MountConfiguration
        {
            Name = "test",
            Meta = "meta",
            Data = "data",
            MountPoint = "/mnt/test",
            Options = NodeOptionTable.Parse([takesOverAlone ? $"quorum_slot_nr={host}" : cluster]),
            IsTakeOver = takesOverAlone,
            SocketPath = "unused",
        };
        var records = new LocalMountRegistry(
            Path.Combine(_folder.FullName, $"host {host}"),
            $"boot {_boot}",
            new HostIdentity(identity ?? $"host {host}", "there is no UUID"));
        var node = new VolumeNode(plan, records, TimeProvider.System, _log);
        _nodes.Add(node);
        using var limit = new CancellationTokenSource(Limit);
        await node.StartAsync(_meta, _data, static _ => Task.FromResult<IFrontEnd>(new TestFrontEnd()), limit.Token);
        return node;
    }

    private sealed class NoFencing : IFencing
    {
        public ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken) => new(false);
    }
}
