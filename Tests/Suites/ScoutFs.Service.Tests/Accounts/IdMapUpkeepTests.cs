using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Admin;
using ScoutFs.Service.Changes;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.FrontEnds;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Service.Windows;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Service.Tests.Accounts;

/// <summary>ID mappings that change under mounted drives, and a domain controller that comes and goes.</summary>
[Platform("Linux", Reason = "Uses addresses of 127.0.0.0/8.")]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[NonParallelizable]
internal sealed class IdMapUpkeepTests
{
    private const ulong Root = 1;
    private const string Domain = "S-1-5-21-1-2-3";
    private const string NewDomain = "S-1-5-21-4-5-6";
    private const string Alice = Domain + "-1104";
    private const uint ComputedUid = 0x100000 + 1104;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("scoutfs-");
    private readonly FakeTimeProvider _time = new();
    private readonly List<VolumeNode> _nodes = [];
    private (IBlockDevice Meta, IBlockDevice Data) _volume;

    // Null while the domain controller is down.
    private volatile DirectoryIds? _directory = DirectoryWith(5000);

    [SetUp]
    public async Task FormatAsync()
    {
        _volume = await TestNode.FormatAsync();
        using var slots = new LoopbackSlots(1);
        _ = await TestNode.FormatAsync(_volume.Meta, _volume.Data, slots.All, new Prng(2));
        SimulatedHost.Install();
    }

    [TearDown]
    public async Task DeleteAsync()
    {
        await UnmountAllAsync();
        _folder.Delete(recursive: true);
    }

    [Test]
    public async Task Change_OnEitherNode_AppliesOnBothBeforeItReturnsAsync()
    {
        Drive[] drives = [await MountAsync("cluster,quorum_slot_nr=0"), await MountAsync("cluster")];
        _ = await drives[0].Fs.CreateAsync(
            Root, "linux"u8.ToArray(), 0x8180, 0, default, new Creator(11_104, 4, drives[0].Fs.Now), default);
        (IdMapChange Change, uint Uid)[] steps =
        [
            (new(), ComputedUid),
            (new() { Users = { Alice + "=11104" } }, 11_104),
            (new() { Users = { Alice + "=11104" } }, 11_104),
            (new() { Forget = { Alice } }, ComputedUid),
            (new() { Source = "rid:10000-999999" }, 11_104),
            (new() { Source = "directory" }, 5000),
            (new() { Source = "computed" }, ComputedUid),
        ];
        foreach (var (index, (change, uid)) in steps.Index())
        {
            Assert.That((await drives[index % 2].ChangeAsync(change)).Warning, Is.Empty);
            foreach (var drive in drives)
                Assert.That((await drive.NewUidAsync(), drive.MayOpen("linux")), Is.EqualTo((uid, uid == 11_104)));
        }
    }

    [Test]
    public async Task Change_OfTheSource_LeavesWindowsFilesToTheirOwnersAsync()
    {
        var drive = await MountAsync();
        var (ino, _) = await drive.CreateAsync("own");
        _ = await drive.ChangeAsync(new() { Source = "sssd" });
        Assert.That(drive.MayOpen("own"), Is.True);
        _ = await drive.Fs.SetAttributesAsync(ino, new AttributeChanges { Permissions = 0x180 }, default);
        Assert.That(drive.MayOpen("own"), Is.True);
    }

    [Test]
    public async Task Change_ThatNodesCannotApplyYet_FailsAndIsAppliedLaterAsync()
    {
        Drive[] drives = [await MountAsync("cluster,quorum_slot_nr=0"), await MountAsync("cluster")];
        _directory = null;
        var failure = await Assert.ThrowsAsync<NodeException>(
            () => drives[0].ChangeAsync(new() { Source = "directory" }));
        Assert.That(failure!.Message, Does.Contain("is stored").And.Contain("It is down."));
        await UntilAsync(() => drives[1].Status.Contains("It is down.", StringComparison.Ordinal));
        Assert.That(await drives[1].NewUidAsync(), Is.EqualTo(ComputedUid));
        _directory = DirectoryWith(5000);
        await UntilAsync(() => drives[1].Status.Length == 0);
        Assert.That(await drives[1].NewUidAsync(), Is.EqualTo(5000));
    }

    [Test]
    public async Task Change_RepeatedWhileNodesCannotApplyIt_FailsAgainAsync([Values] bool isCluster)
    {
        var drive = await MountAsync(isCluster ? "cluster,quorum_slot_nr=0" : "noatime");
        _directory = null;
        IdMapChange source = new() { Source = "directory" }, user = new() { Users = { Alice + "=1000" } };
        foreach (var change in (IdMapChange[])[source, source, user, user])
        {
            var failure = await Assert.ThrowsAsync<NodeException>(() => drive.ChangeAsync(change));
            Assert.That(failure!.Message, Does.Contain("not every node has confirmed it"));
        }
    }

    [Test]
    public async Task Forget_WhileTheDirectoryWasNeverRead_EndsTheAccessAsync()
    {
        var drive = await MountAsync();
        _ = await drive.Fs.CreateAsync(
            Root, "linux"u8.ToArray(), 0x8180, 0, default, new Creator(1000, 4, drive.Fs.Now), default);
        _ = await drive.ChangeAsync(new() { Users = { Alice + "=1000" } });
        _directory = null;
        _ = await Assert.ThrowsAsync<NodeException>(() => drive.ChangeAsync(new() { Source = "directory" }));
        Assert.That(drive.Status, Does.Contain("It is down."));
        Assert.That(drive.MayOpen("linux"), Is.True);

        _ = await Assert.ThrowsAsync<NodeException>(() => drive.ChangeAsync(new() { Forget = { Alice } }));

        Assert.That(drive.MayOpen("linux"), Is.False);
    }

    [Test]
    public async Task Forget_OfAnAccountThatIsStoredInSeveralSpellings_RemovesAllAsync()
    {
        var drive = await MountAsync();
        byte[] table = Encoding.ASCII.GetBytes($"user {Alice} 1000\nuser s{Alice[1..]} 1001\nuser {Domain}-01104 7\n");
        _ = await drive.Fs.Settings.SetAsync(SettingNames.IdMap, table, default);

        Assert.That((await drive.ChangeAsync(new() { Forget = { Alice } })).Accounts, Is.Empty);
    }

    [Test]
    public async Task Setting_OfALaterRelease_IsReportedAndCanBeReplacedAsync()
    {
        var drive = await MountAsync();
        _ = await drive.ChangeAsync(new() { Source = "rid:10000-999999" });
        _ = await drive.Fs.Settings.SetAsync(SettingNames.IdSource, [.. "future"u8], default);
        await UntilAsync(() => drive.Status.Contains("future", StringComparison.Ordinal));
        Assert.That(await drive.NewUidAsync(), Is.EqualTo(11_104));
        _ = await drive.ChangeAsync(new() { Source = "computed" });
        Assert.That(await drive.NewUidAsync(), Is.EqualTo(ComputedUid));
    }

    [Test]
    public async Task Mount_BeforeTheDomainController_UsesTheLastKnownIdsUntilItRespondsAsync()
    {
        await UseDirectoryAndShutDownAsync();
        var drive = await MountAsync();
        Assert.That(await drive.NewUidAsync(), Is.EqualTo(5000));
        Assert.That(drive.Ids.Value.Directory.Domains, Is.EqualTo(DirectoryWith(5000).Domains));
        Assert.That(drive.Status, Does.Contain("last known").And.Contain("It is down."));
        Assert.That(drive.Node.Problems, Is.EqualTo([("id-map-stale", drive.Status)]));

        // First the retry, then the hourly refresh.
        foreach (uint uid in (uint[])[5001, 5002])
        {
            _directory = DirectoryWith(uid);
            await UntilAsync(() => drive.Ids.Value.Directory == _directory);
            Assert.That((await drive.NewUidAsync(), drive.Status), Is.EqualTo((uid, "")));
        }
    }

    [Test]
    public async Task Mount_BeforeTheDomainControllerWithDamagedIds_FailsAsync(
        [Values("", $"user {Alice} 50", "user S-1-x 5000\nend\n", "user\nend\n")] string text)
    {
        await UseDirectoryAndShutDownAsync();
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "0.txt"), text);
        var failure = await Assert.ThrowsAsync<NodeException>(() => MountAsync());
        Assert.That(failure!.Message, Does.StartWith("It is down.").And.Contain("cannot mount"));
    }

    [Test]
    public async Task Mount_InANewDomain_IsReportedUntilTheOldOneIsForgottenAsync(
        [Values("computed", "directory", "rid:10000-999999")] string source)
    {
        var drive = await MountAsync();
        _ = await drive.ChangeAsync(new() { Source = source });
        await UntilRecordedAsync(drive, Domain);
        await UnmountAllAsync();
        drive = await MountAsync(domain: NewDomain);
        Assert.That(drive.Node.Problems, Is.EqualTo([("id-map-domain", drive.Status)]));
        Assert.That(drive.Status, Does.Contain(NewDomain).And.Contain($"--forget {Domain}"));

        _ = await drive.ChangeAsync(new() { Forget = { Domain } });

        Assert.That(drive.Status, Is.Empty);
        await UntilRecordedAsync(drive, NewDomain);
    }

    [TestCase("sssd")]
    [TestCase($"rid:{Domain}=10000-19999,{NewDomain}=20000-29999")]
    [TestCase($"rid:{Domain}=10000-19999,20000-29999")]
    [TestCase($"rid:10000-19999,{NewDomain}=20000-29999")]
    public async Task Nodes_InTwoDomains_AreReportedUntilEachHasItsOwnIdsAsync(string source)
    {
        var first = await MountAsync("cluster,quorum_slot_nr=0");
        await UntilRecordedAsync(first, Domain);
        Drive[] drives = [first, await MountAsync("cluster", NewDomain), await MountAsync("cluster", null)];
        Assert.That(drives.Select(IsReported), Is.EqualTo([false, true, false]));
        _ = await first.ChangeAsync(new() { Source = source });
        Assert.That(drives.Select(IsReported), Is.All.False);

        static bool IsReported(Drive drive) => drive.Node.Problems.Any(static one => one.Code == "id-map-domain");
    }

    private static DirectoryIds DirectoryWith(uint uid) =>
        new([new(Alice, uid, IsGroup: false)], [new("S-1-5-21-7-8-9", 0x80000000)]);

    private async Task UntilRecordedAsync(Drive drive, string domain)
    {
        byte[] name = [.. "user.scoutfs.id_domain"u8], value = [];
        for (int polls = 0; Encoding.ASCII.GetString(value) != domain; polls++)
        {
            Assert.That(polls, Is.LessThan(3000), "The domain is not recorded.");
            _time.Advance(NodeUpkeep.Interval);
            await Task.Delay(5);
            value = (await drive.Fs.GetXattrAsync(Root, name, default)).Value ?? [];
        }
    }

    private async Task UseDirectoryAndShutDownAsync()
    {
        _ = await (await MountAsync()).ChangeAsync(new() { Source = "directory" });
        await UnmountAllAsync();
        _directory = null;
    }

    private async Task UntilAsync(Func<bool> condition)
    {
        for (int polls = 0; !condition(); polls++)
        {
            Assert.That(polls, Is.LessThan(30_000));
            _time.Advance(NodeUpkeep.Interval);
            await Task.Delay(2);
        }
    }

    private async Task UnmountAllAsync()
    {
        foreach (var node in Enumerable.Reverse(_nodes))
        {
            if (node.Mounted is not null)
                Assert.That(await node.ServeAsync(new(canceled: true), default), Is.Zero);
            await node.DisposeAsync();
        }

        _nodes.Clear();
    }

    private async Task<Drive> MountAsync(string options = "noatime", string? domain = Domain)
    {
        var plan = new MountConfiguration
        {
            Name = "test",
            Meta = "meta",
            Data = "data",
            MountPoint = "X:",
            Options = NodeOptionTable.Parse([options]),
            SocketPath = "unused",
            UnmountTimeout = TimeSpan.FromMinutes(2),
        };
        var log = NullLogger.Instance;
        string state = Path.Combine(_folder.FullName, $"{_nodes.Count}");
        var node = new VolumeNode(plan, new LocalMountRegistry(state, "a boot"), TimeProvider.System, log);
        _nodes.Add(node);
        Drive drive = null!;
        await node.StartAsync(_volume.Meta, _volume.Data, StartAsync, default);
        return drive;

        async Task<IFrontEnd> StartAsync(FileSystem fs)
        {
            _ = await fs.SetAttributesAsync(Root, new AttributeChanges { Permissions = 0x1ff }, default);
            var ids = new CurrentIdMap(domain);
            var upkeep = new IdMapUpkeep(
                fs, ids, _ => Task.FromResult(_directory ?? throw new WinFspException("It is down.")),
                new LastKnownIds(() => state + ".txt", log), _time, log);
            await upkeep.ReloadAsync(default);
            var mount = await SimulatedDrive.MountAsync(
                fs, new WinFspOptions { MountPoint = "X:", IsShared = plan.Options.IsCluster, Ids = ids }, log);
            var kernel = SimulatedDrive.KernelOf(mount);
            kernel.Caller = new Caller { User = new(Alice) };
            drive = new Drive(node, fs, ids, new Win32Calls(kernel));
#pragma warning disable CA1416 // Only its static members need Windows.
            return new WinFspFrontEnd(mount, plan.MountPoint) { Ids = upkeep };
#pragma warning restore CA1416
        }
    }

    /// <summary>A node, whose drive Alice uses.</summary>
    private sealed record Drive(VolumeNode Node, FileSystem Fs, CurrentIdMap Ids, Win32Calls Calls)
    {
        public string Status => Node.Condition.Message;

        public Task<IdMapReply> ChangeAsync(IdMapChange change) => IdMapSetting.ChangeAsync(Node, change, default);

        public bool MayOpen(string name, FileMode mode = FileMode.Open) =>
            Calls.CreateFile($@"X:\{name}", Rights.AllWrite, FileShare.ReadWrite, mode, out var file) == 0
            && Calls.CloseHandle(file!) == 0;

        public async Task<(ulong Ino, uint Uid)> CreateAsync(string name)
        {
            Assert.That(MayOpen(name, FileMode.CreateNew), Is.True);
            var (_, ino, item) = await Fs.LookupAsync(Root, Encoding.ASCII.GetBytes(name), default);
            return (ino, item.Uid);
        }

        public async Task<uint> NewUidAsync() => (await CreateAsync(Path.GetRandomFileName())).Uid;
    }
}
