using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.FrontEnds;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Service.Tests;

/// <summary>A volume on shared disks after a power loss, and after a disk was removed.</summary>
[CancelAfter(60_000)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RecoveryTests
{
    private const int WriterPollSeconds = 3;
    private const int DevicePollSeconds = 5;

    private static readonly HostIdentity Server = new("server");

    private readonly ListLog _log = new();
    private readonly List<VolumeNode> _nodes = [];
    private DirectoryInfo _folder = null!;
    private IBlockDevice _meta = null!;
    private IBlockDevice _data = null!;
    private ScaledTime _time = ShortWaits(WriterPollSeconds);
    private string _options = "";
    private string _records = "";
    private bool _isTakeOver;
    private volatile DeviceLoss? _loss;

    [SetUp]
    public async Task CreateVolumeAsync()
    {
        _folder = Directory.CreateTempSubdirectory("scoutfs-");
        (_meta, _data) = await TestNode.FormatAsync();
    }

    [TearDown]
    public async Task DeleteVolumeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
        await _meta.DisposeAsync();
        await _data.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Test]
    public async Task Mount_SameHostAfterPowerLoss_Recovers()
    {
        await CrashAsync(await MountAsync("boot 1", Server));
        await AssertRecoveredAsync(await MountAsync("boot 2", Server));
        Assert.That(_log.Lines, Has.Some.Contains("this host has rebooted"));
        Assert.That(_folder.GetFiles("*.host"), Has.Length.EqualTo(1), "The dead mount is forgotten.");
    }

    [Test]
    [Platform("Linux", Reason = "Uses addresses of 127.0.0.0/8.")]
    public async Task Mount_OnlyNodeOfAClusterAfterPowerLoss_NeedsNoConfirmation()
    {
        await FormatClusterAsync(countSlots: 1);
        await CrashAsync(await MountAsync("boot 1", Server));
        Assert.That(await ProofOf("boot 2", new("clone")).FindRebootedAsync(CancellationToken.None), Is.Empty);
        await AssertRecoveredAsync(await MountAsync("boot 2", Server).WaitAsync(TimeSpan.FromSeconds(50)));
    }

    [Test]
    [Platform("Linux", Reason = "Uses addresses of 127.0.0.0/8.")]
    public async Task Mount_SecondNodeOfACluster_LogsThatItFollows()
    {
        await FormatClusterAsync(countSlots: 1);
        _ = await MountAsync("boot 1", Server);
        _options = "cluster";
        _ = await MountAsync("boot 1", Server);
        Assert.That(_log.Lines, Has.Exactly(1).Contains(": leading term"));
        Assert.That(_log.Lines, Has.Exactly(1).Contains(": following the leader of term"));
    }

    [Test]
    [Platform("Linux", Reason = "Uses addresses of 127.0.0.0/8.")]
    public async Task Mount_DiskRemovedWhileWaitingForALeader_Fails()
    {
        await FormatClusterAsync(countSlots: 3);
        _time = ShortWaits(DevicePollSeconds);
        _loss = new DeviceLoss("meta was removed.", IsRemoved: true);
        var refusal = await Assert.ThrowsAsync<NodeException>(
            () => MountAsync("boot 1", Server).WaitAsync(TimeSpan.FromSeconds(50)));
        Assert.That((refusal!.Message, refusal.ExitCode), Is.EqualTo(("meta was removed.", ExitCodes.Failed)));
    }

    [Test]
    public async Task Mount_ReadFailsBecauseTheDiskWasRemoved_NamesTheRemoval([Values("", "cluster")] string options)
    {
        await using var meta = _meta;
        (_meta, _options) = (new RemovedDevice(meta), options);
        _time = ShortWaits(DevicePollSeconds);
        _loss = new DeviceLoss("meta was removed.", IsRemoved: true);

        var refusal = await Assert.ThrowsAsync<NodeException>(
            () => MountAsync("boot 1", Server).WaitAsync(TimeSpan.FromSeconds(50)));
        Assert.That((refusal!.Message, refusal.ExitCode), Is.EqualTo(("meta was removed.", ExitCodes.Failed)));
    }

    [Test]
    [Platform("Linux", Reason = "Uses addresses of 127.0.0.0/8.")]
    public async Task Confirm_LiveMountsOfOtherHosts_HasNoEffect()
    {
        await FormatClusterAsync(countSlots: 1);
        var leader = await MountAsync("boot 1", Server);
        (_options, _records) = ("cluster", "second");
        var second = await MountAsync("boot 1", Server);
        (_isTakeOver, _records) = (true, "third");
        var third = await MountAsync("boot 1", Server);
        await TestPeer.UntilAsync(() => third.ClusterStatus!.Leader.Length > 0, "its leader");
        await AssertRefusedAsync(third, leader, "is alive: it is the leader");
        await AssertRefusedAsync(third, second, "is alive: it has just been in contact");
        await AssertRefusedAsync(leader, second, "is alive: it is connected");

        static async Task AssertRefusedAsync(VolumeNode node, VolumeNode live, string reason)
        {
            ulong rid = live.Mount!.Transaction.Rid;
            var refusal = await Assert.ThrowsAsync<NodeException>(
                () => node.ConfirmFenceAsync(rid, CancellationToken.None));
            Assert.That(refusal!.Message, Does.Contain(reason));
            Assert.That(node.Fences!.IsDead(rid), Is.False);
        }
    }

    [Test]
    [Platform("Linux", Reason = "Uses addresses of 127.0.0.0/8.")]
    public async Task TakeOver_LeaderOfAnotherHostIsDead_Recovers()
    {
        await FormatClusterAsync(countSlots: 1);
        await CrashAsync(await MountAsync("boot 1", Server));
        (_isTakeOver, _records) = (true, "second");
        await AssertRecoveredAsync(await MountAsync("boot 1", Server).WaitAsync(TimeSpan.FromSeconds(50)));
    }

    [Test]
    public async Task TakeOver_HolderRunsOnThisHost_IsRefused()
    {
        _ = await MountAsync("boot 1", Server);
        _isTakeOver = true;
        var refusal = await Assert.ThrowsAsync<NodeException>(() => MountAsync("boot 1", Server));
        Assert.That(refusal!.Message, Does.Contain("still running on this host"));
    }

    [TestCase("server", "clone", "cloned, restored or moved")]
    [TestCase("server", "", "because there is no UUID")]
    [TestCase("", "", "because there is no UUID")]
    [TestCase("", "server", "its record has no host identity")]
    public async Task Mount_NoProofOfTheSameHost_IsRefusedWithTheReason(string before, string after, string reason)
    {
        await CrashAsync(await MountAsync("boot 1", new(before)));
        var refusal = await Assert.ThrowsAsync<NodeException>(
            () => MountAsync("boot 2", new(after, "there is no UUID")));
        Assert.That(refusal!.Message, Does.Contain(reason).And.Contain("--take-over"));
    }

    [Test]
    public async Task Judge_ExactCloneWhileTheOriginalWrites_IsNotDead()
    {
        var original = await MountAsync("boot 1", Server);
        ulong rid = original.Mount!.Transaction.Rid;
        var clone = _folder.CreateSubdirectory("clone");
        new LocalMountRegistry(clone.FullName, "boot 1", Server).Record(rid)!.Dispose();
        var time = new SteppedTime();
        var proof = new DeadMountProof(new(clone.FullName, "boot 2", Server), _meta, false, time, static _ => { });
        var judging = proof.EvaluateAsync(rid, CancellationToken.None).AsTask();
        var delay = await time.WaitForTimerAsync(CancellationToken.None);
        await CreateAsync(original);
        time.Advance(delay);
        Assert.That((await time.RunAsync(judging)).IsDead, Is.False);
        Assert.That(proof.Refusal, Does.Contain("is writing to the volume"));
    }

    [Test]
    public async Task Judge_RecordOfAnEarlierVersion_IsStillRead()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "0000000000000007.mount"), "boot 1");
        Assert.That((await ProofOf("boot 1", Server).EvaluateAsync(7, CancellationToken.None)).IsDead, Is.True);
        Assert.That((await ProofOf("boot 2", Server).EvaluateAsync(7, CancellationToken.None)).IsDead, Is.False);
    }

    [Test]
    public void Record_CannotBeCompleted_StaysLocked()
    {
        _ = _folder.CreateSubdirectory("0000000000000007.pid");
        var records = new LocalMountRegistry(_folder.FullName, "boot 1", Server);
        using var record = records.Record(7);
        Assert.That(record, Is.Not.Null, "Without an owner, the garbage collector would release the lock.");
        Assert.That(records.FindRebootObjection(7), Does.Contain("still running"));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Serve_DiskRemovedWithAFileOpen_ExitsAndTheNextMountRecovers(bool isIsolatedBefore)
    {
        _time = ShortWaits(DevicePollSeconds);
        var frontEnd = new TestFrontEnd { User = "vim (process 7)" };
        var node = await MountAsync("boot 1", Server, frontEnd);
        await CreateAsync(node);
        var serving = node.ServeAsync(CancellationToken.None, CancellationToken.None);
        if (isIsolatedBefore)
            node.Mount!.Isolate("A read failed.");
        _loss = new DeviceLoss("meta was removed.", IsRemoved: true);
        Assert.That(await serving.WaitAsync(TimeSpan.FromSeconds(50)), Is.EqualTo(ExitCodes.NotClean));
        Assert.That(frontEnd.WasForced, Is.True);
        Assert.That(_log.Lines, Has.Some.Contains("meta was removed. The node unmounts"));
        _ = _nodes.Remove(node);
        await node.DisposeAsync();

        _loss = null;
        await AssertRecoveredAsync(await MountAsync("boot 1", Server));
    }

    [Test]
    public async Task Serve_IsolatedWithExitWhenIsolated_ExitsAndTheNextMountRecovers()
    {
        _options = "exit_when_isolated=1";
        var frontEnd = new TestFrontEnd { User = "vim (process 7)" };
        var node = await MountAsync("boot 1", Server, frontEnd);
        await CreateAsync(node);
        var serving = node.ServeAsync(CancellationToken.None, CancellationToken.None);
        node.Mount!.Isolate("It was fenced.");
        Assert.That(await serving.WaitAsync(TimeSpan.FromSeconds(50)), Is.EqualTo(ExitCodes.NotClean));
        Assert.That(frontEnd.WasForced, Is.True);
        _ = _nodes.Remove(node);
        await node.DisposeAsync();
        await AssertRecoveredAsync(await MountAsync("boot 1", Server));
    }

    private static async Task CreateAsync(VolumeNode node)
    {
        var fs = node.Mount!.FileSystem;
        _ = await fs.CreateAsync(
            1, "f"u8.ToArray(), FileMode.Regular, 0, default, new Creator(0, 0, fs.Now), CancellationToken.None);
        Assert.That(await fs.SyncAsync(CancellationToken.None), Is.EqualTo(FsError.None));
    }

    private static async Task AssertRecoveredAsync(VolumeNode node)
    {
        var (error, _, _) = await node.Mount!.FileSystem.LookupAsync(1, "f"u8.ToArray(), CancellationToken.None);
        Assert.That(error, Is.EqualTo(FsError.None));
    }

    private async Task FormatClusterAsync(int countSlots)
    {
        using var slots = new LoopbackSlots(countSlots);
        _ = await TestNode.FormatAsync(_meta, _data, slots.All, new Prng(2));
        _options = "cluster,quorum_slot_nr=0,quorum_heartbeat_timeout_ms=2000";
    }

    private async Task CrashAsync(VolumeNode node)
    {
        await CreateAsync(node);
        _ = _nodes.Remove(node);
        await node.DisposeAsync();
    }

    private DeadMountProof ProofOf(string bootId, HostIdentity host) =>
        new(new(_folder.FullName, bootId, host), _meta, areLocalImages: false, _time, static _ => { });

    private async Task<VolumeNode> MountAsync(string bootId, HostIdentity host, TestFrontEnd? frontEnd = null)
    {
        var plan = new MountConfiguration
        {
            Name = "test",
            Meta = "meta",
            Data = "data",
            MountPoint = "/mnt/test",
            Options = NodeOptionTable.Parse([_options]),
            SocketPath = "unused",
            IsTakeOver = _isTakeOver,
            UnmountTimeout = TimeSpan.FromHours(1),
        };
        var records = new LocalMountRegistry(Path.Combine(_folder.FullName, _records), bootId, host);
        var node = new VolumeNode(plan, records, _time, _log)
        {
            FindLoss = _ => _loss,
        };
        _nodes.Add(node);
        await node.StartAsync(
            _meta, _data, _ => Task.FromResult<IFrontEnd>(frontEnd ?? new TestFrontEnd()), CancellationToken.None);
        return node;
    }

    /// <summary>Reads hang until they are canceled, and then fail.</summary>
    private sealed class RemovedDevice(IBlockDevice device) : PassingDevice(device)
    {
        public override async ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return FsError.Io;
        }
    }

    /// <summary>Shortens waits of one length, and leaves all other timeouts alone.</summary>
    private static ScaledTime ShortWaits(int seconds) =>
        new(delay => delay == TimeSpan.FromSeconds(seconds) ? delay / 100 : delay);
}
