using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Devices.Reservations;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Nodes on shared disks that keep reservations: an iSCSI target on this machine.</summary>
[Platform("Linux")]
[CancelAfter(120_000)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class IscsiClusterTests
{
    private const int Slots = 3;

    private readonly ListLog _log = new();
    private readonly List<IscsiNode> _nodes = [];
    private IscsiTarget _target = null!;
    private DirectoryInfo _folder = null!;

    [SetUp]
    public async Task StartTargetAsync()
    {
        if (IscsiTarget.FindFault() is { } fault)
            Assert.Ignore(fault);
        _target = await IscsiTarget.StartAsync(
            400_000L * FormatConstants.LargeBlockBytes, 3_000_000L * FormatConstants.SmallBlockBytes);
        _folder = Directory.CreateTempSubdirectory("scoutfs-");
    }

    [TearDown]
    public async Task StopTargetAsync()
    {
        await EndNodesAsync();
        if (_target is null)
            return;
        await _target.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Test]
    public async Task Reservation_OfTheTarget_KeepsTheFencedOut()
    {
        using var first = _target.Connect("first", 1);
        using var second = _target.Connect("second", 1);
        var a = new DiskReservation("disk", [first], 0xa);
        var b = new DiskReservation("disk", [second], 0xb);
        byte[] block = new byte[4096];
        Assert.That(a.Register(), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        Assert.That(await WriteAsync(second), Is.EqualTo(FsError.Isolated), "not registered yet");
        Assert.That(b.Register(), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        Assert.That(await WriteAsync(first), Is.EqualTo(FsError.None));
        Assert.That(await WriteAsync(second), Is.EqualTo(FsError.None));

        Assert.That(b.Fence(0xa), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        await TestContext.Out.WriteLineAsync(
            b.CannotAbort ? "The target knows PREEMPT only." : "The target knows to abort.");
        Assert.That(await WriteAsync(first), Is.EqualTo(FsError.Isolated));
        Assert.That(a.Poll().State, Is.EqualTo(ReservationState.Lost));
        Assert.That(await WriteAsync(second), Is.EqualTo(FsError.None));

        ValueTask<FsError> WriteAsync(IscsiDisk disk) => disk.WriteAsync(0, block, CancellationToken.None);
    }

    [Test]
    public async Task ReplacedPath_OfTheTarget_IsRegisteredUntilTheHostIsFenced()
    {
        using var first = _target.Connect("first", 1);
        using var second = _target.Connect("second", 1);
        using var third = _target.Connect("third", 1);
        using var other = _target.Connect("other", 1);
        List<IScsiPath> paths = [first];
        var gate = new WriteGate();
        var a = new DiskReservation("disk", new FixedScsiPaths(paths), 0xa, gate);
        var b = new DiskReservation("disk", [other], 0xb);
        Assert.That(a.Register().IsHeld && b.Register().IsHeld, Is.True);
        Assert.That(await WriteOnlyPathAsync(second), Is.EqualTo(FsError.None));
        var admin = new VolumeReservations([new DiskReservation("disk", [third], 0)], []);
        Assert.That(admin.Read()[0].Keys, Is.EquivalentTo(new ulong[] { 0xa, 0xa, 0xb }));

        Assert.That(b.Fence(0xa).IsHeld, Is.True);
        Assert.That(await WriteOnlyPathAsync(third), Is.EqualTo(FsError.Isolated));
        Assert.That(b.Leave().IsHeld, Is.True);
        Assert.That(admin.Clear(isForced: false)[0].Keys, Is.EqualTo(new[] { DiskReservation.KeptKey }));
        Assert.That(admin.Read()[0] is { Keys: [], Type: 0 }, Is.True);
        Assert.That(await first.WriteAsync(0, new byte[4096], default), Is.EqualTo(FsError.None));

        // A clean unmount also removes the registration of a path that is gone.
        gate = new WriteGate();
        a = new DiskReservation("disk", new FixedScsiPaths(paths), 0xc, gate);
        Assert.That(a.Register().IsHeld, Is.True);
        Assert.That(await WriteOnlyPathAsync(second), Is.EqualTo(FsError.None));
        Assert.That(a.Leave(), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        Assert.That(admin.Read()[0] is { Keys: [], Type: 0 }, Is.True);

        ValueTask<FsError> WriteOnlyPathAsync(IscsiDisk path)
        {
            paths[0] = path;
            return gate.RunAsync(path, static disk => disk.WriteAsync(0, new byte[4096], default));
        }
    }

    [Test]
    public async Task MachineWithTheLinuxModule_AndANodeOfOurs_FenceEachOther()
    {
        using var linux = _target.Connect("linux", 1);
        using var ours = _target.Connect("ours", 1);
        var mount = new DiskUser(0x1111_1111_1111_1111, 0x0a000001);
        var machine = new HostReservation([new DiskReservation("disk", [linux], 0)], mount.Address, [mount]);
        var node = new DiskReservation("disk", [ours], 0xb);
        byte[] block = new byte[4096];
        Assert.That(node.MayReserve([mount]).IsHeld, Is.False);
        machine.Join(isInUse: true);
        Assert.That(node.MayReserve([mount]).IsHeld && node.Register().IsHeld, Is.True);
        Assert.That(await WriteAsync(), Is.EqualTo((FsError.None, FsError.None)));

        Assert.That(node.Fence(mount.Rid, mount.Address).IsHeld, Is.True);
        Assert.That(await WriteAsync(), Is.EqualTo((FsError.Isolated, FsError.None)));

        machine.Join(isInUse: false);
        _ = machine.Fence(new DiskUser(0xb, 0x0a000002));
        Assert.That(await WriteAsync(), Is.EqualTo((FsError.None, FsError.Isolated)));

        // Under another key.
        new HostReservation([new DiskReservation("disk", [linux], 0)], mount.Address, []).Join(isInUse: false);
        Assert.That(await WriteAsync(), Is.EqualTo((FsError.None, FsError.Isolated)));

        async Task<(FsError Linux, FsError Ours)> WriteAsync() =>
            (await linux.WriteAsync(0, block, default), await ours.WriteAsync(0, block, default));
    }

    [Test]
    public async Task Leader_WithoutNetwork_IsFencedAndIsolatesItself()
    {
        using var slots = new LoopbackSlots(Slots);
        var nodes = await MountAsync(slots, detectsExits: false);
        var leader = nodes.Single(node => node.Node.IsLeading);
        var others = nodes.Where(node => node != leader).ToArray();
        ulong ino = await leader.CreateAsync("of the leader");
        Assert.That(await leader.WriteAsync(ino, 0), Is.EqualTo(FsError.None));

        var watch = Stopwatch.StartNew();
        leader.CutNetwork();
        await Elections.SkipTimeoutAsync(others.Select(static node => node.Time));
        _ = await others[0].CreateAsync("after");
        await TestContext.Out.WriteLineAsync($"{watch.Elapsed.TotalSeconds:0.0} s until the others went on");

        // It believes that it leads, and has the file's lock.
        var writing = leader.WriteAsync(ino, 4096);
        leader.Time.Advance(Elections.Timing.Reconnect);
        Assert.That(await writing, Is.EqualTo(FsError.Isolated));
        Assert.That(leader.Node.IsolationReason, Does.Contain("refuses this node"), () => Describe(nodes));
        long commands = leader.Meta.CountCommands + leader.Data.CountCommands;
        Assert.That(await leader.WriteAsync(ino, 8192), Is.EqualTo(FsError.Isolated));
        Assert.That(leader.Meta.CountCommands + leader.Data.CountCommands, Is.EqualTo(commands), "nothing is tried");

        _ = await others[1].CreateAsync("more");
        await Task.WhenAll(others.Select(node => node.UnmountAsync()));

        // Also when all have left.
        byte[] block = new byte[4096];
        Assert.That(await leader.Meta.WriteAsync(1 << 20, block, default), Is.EqualTo(FsError.Isolated));
        Assert.That(await leader.Data.WriteAsync(1 << 20, block, default), Is.EqualTo(FsError.Isolated));
        await CheckVolumeAsync();
    }

    [Test]
    public async Task Node_Killed_IsFencedWithoutWaitingForATimeout([Values] bool isLeader)
    {
        using var slots = new LoopbackSlots(Slots);
        var nodes = await MountAsync(slots, detectsExits: true);
        var victim = nodes.First(node => node.Node.IsLeading == isLeader);
        var others = nodes.Where(node => node != victim).ToArray();
        ulong ino = await victim.CreateAsync("of the victim");
        Assert.That(await victim.WriteAsync(ino, 0), Is.EqualTo(FsError.None));
        Assert.That(() => others.All(node => node.CanProbe(victim)), Is.True.After(30_000, 20));

        var watch = Stopwatch.StartNew();
        victim.Kill();
        Assert.That(await others[0].WriteAsync(ino, 4096), Is.EqualTo(FsError.None), () => Describe(nodes));
        await TestContext.Out.WriteLineAsync($"{watch.Elapsed.TotalSeconds:0.00} s until another node wrote its file");
        Assert.That(watch.Elapsed, Is.LessThan(TimeSpan.FromSeconds(50)), "Each timeout is a minute.");

        await using (var observer = _target.Connect("observer", 2))
        {
            var keys = new VolumeReservations([new DiskReservation("disk", [observer], 0)], []).Read()[0].Keys;
            Assert.That(keys, Is.EquivalentTo(others.Select(static node => node.Node.Rid)));
        }

        await Task.WhenAll(others.Select(node => node.UnmountAsync()));
        await CheckVolumeAsync();
    }

    private async Task<IscsiNode[]> MountAsync(LoopbackSlots slots, bool detectsExits)
    {
        ulong fsid;
        await using (var meta = _target.Connect("maker", 1))
        await using (var data = _target.Connect("maker", 2))
            fsid = await TestNode.FormatAsync(meta, data, [.. slots.All], new Prng(0));

        var nodes = await Task.WhenAll(Enumerable.Range(0, Slots).Select(
            slot => IscsiNode.MountAsync(_target, slots, slot, fsid, _folder, _log, detectsExits)));
        _nodes.AddRange(nodes);
        _ = await Elections.SettleAsync(
            nodes, static node => node.Node.IsLeading, static node => node.Node.Mount.Counters);
        return nodes;
    }

    private async Task CheckVolumeAsync()
    {
        await EndNodesAsync();
        await using var checkedMeta = _target.Connect("checker", 1);
        await using var checkedData = _target.Connect("checker", 2);
        var report = await VolumeChecker.CheckAsync(
            checkedMeta, checkedData, new CheckOptions(), null, GrpcCluster.Token);
        Assert.That(report.Findings.Select(static finding => finding.ToString()), Is.Empty);
    }

    private async Task EndNodesAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
        _nodes.Clear();
    }

    private string Describe(IscsiNode[] nodes) =>
        string.Join('\n', nodes.Select(static node => node.ToString()).Concat(_log.Lines));
}
