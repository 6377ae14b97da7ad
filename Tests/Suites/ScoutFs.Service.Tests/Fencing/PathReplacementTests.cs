using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Devices.Reservations;
using ScoutFs.Testing.Fencing;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Paths of a Linux host that come and go while it is mounted.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PathReplacementTests
{
    private const ulong A = 0xaaaa;
    private const ulong B = 0xbbbb;

    private ReservableDisk _disk = null!;
    private MultipathHost _host = null!;
    private DiskReservation _a = null!;
    private DiskReservation _b = null!;

    [SetUp]
    public void Mount() => MountOn(new ReservableDisk());

    [TearDown]
    public void Unmount()
    {
        _a.Dispose();
        _b.Dispose();
        _host.Dispose();
    }

    [Test]
    public void Fence_AfterAllPathsWereReplaced_Works()
    {
        _host.Have("a3", "a4");
        Assert.That(_a.Fence(B), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        Assert.That(_disk.TakesWriteFrom("b"), Is.False);
    }

    [Test]
    public async Task Write_OverAPathThatIsNotRegisteredYet_SucceedsAndCanBeFenced([Values] bool isBlocking)
    {
        _host.Have("a3");
        var error = isBlocking ? _host.Gate.Run("a3", _host.Send) : await _host.WriteAsync("a3");
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(_b.Fence(A).IsHeld, Is.True);
        Assert.That(await _host.WriteAsync("a3"), Is.EqualTo(FsError.Isolated));
        Assert.That(_disk.Keys, Is.EqualTo(new[] { B }));
    }

    [Test]
    public void Look_PathReturnsAfterTheFence_NeverRegistersIt()
    {
        _ = _b.Fence(A);
        _host.Have("a1", "a2", "a3");
        _disk.Before = _ => Assert.That(_disk.Keys, Does.Not.Contain(A));
        Assert.That(_a.Poll().State, Is.EqualTo(ReservationState.Lost));
    }

    // A write is issued before every command that follows the fence.
    [Test]
    public async Task Look_FencedBetweenAnyTwoCommands_LetsNoWriteLand(
        [Range(0, 9)] int at, [Values] bool keepsOldPath, [Values] bool listsKeysOnce)
    {
        MountOn(new ReservableDisk { ListsKeysOnce = listsKeysOnce });
        _host.Have(keepsOldPath ? ["a1", "a3", "a4"] : ["a3", "a4"]);
        var writes = new List<Task<FsError>>();
        int start = _disk.CountCommands;
        bool isFenced = false;
        _host.Gate.Repair = null;
        _disk.Before = number =>
        {
            if (number == start + at)
                isFenced = _b.Fence(A).IsHeld;
            if (isFenced)
                writes.AddRange([_host.WriteAsync("a3"), _host.WriteAsync("a4")]);
        };
        _ = _a.Poll();
        Assert.That(isFenced, Is.True);
        Assert.That(_a.Poll().State, Is.EqualTo(ReservationState.Lost));
        Assert.That(await Task.WhenAll(writes), Is.All.EqualTo(FsError.Isolated));
        Assert.That(_disk.Keys, Is.EqualTo(new[] { B }));
    }

    [Test]
    public async Task Look_NewPathFailsRightAfterAFencedHostRegisteredIt_WritesNoMore()
    {
        _host.Have("a3");
        int start = _disk.CountCommands;
        _disk.Before = number =>
        {
            // After READ KEYS, REGISTER to test the path, and READ KEYS again.
            if (number == start + 3)
                _ = _b.Fence(A);
            else if (_disk.TakesWriteFrom("a3"))
                _ = _disk.Broken.Add("a3");
        };
        Assert.That(_a.Poll().Text, Does.Contain("cannot tell whether it has been fenced"));
        _disk.Before = static _ => { };
        _disk.Broken.Clear();
        Assert.That(_disk.TakesWriteFrom("a3"), Is.True, "the disk would accept it");
        Assert.That(await _host.WriteAsync("a3"), Is.EqualTo(FsError.Isolated));
        Assert.That(_a.Poll().State, Is.EqualTo(ReservationState.Lost));
    }

    [Test]
    public async Task Look_WriteInFlight_PostponesTheRegistration()
    {
        var queued = new TaskCompletionSource<FsError>();
        var write = _host.Gate.RunAsync(queued, static pending => new(pending.Task)).AsTask();
        _host.Have("a3");
        Assert.That(_a.Poll().Text, Does.Contain("until the writes in flight have completed"));
        Assert.That(_disk.TakesWriteFrom("a3"), Is.False);
        queued.SetResult(FsError.None);
        _ = await write;
        Assert.That(_a.Poll(), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        Assert.That(_disk.TakesWriteFrom("a3"), Is.True);
    }

    [Test]
    public void Leave_AfterPathsWereReplaced_RemovesTheirRegistrationsToo()
    {
        _host.Have("a2", "a3");
        Assert.That(_a.Poll().IsHeld && _a.Leave().IsHeld, Is.True);
        Assert.That(_disk.Keys, Does.Not.Contain(A));
        Assert.That(_disk.TakesWriteFrom("c"), Is.False, "the holder was on a path that is gone");
        Assert.That(_b.Leave().IsHeld, Is.True);
        Assert.That(_disk.Keys, Is.Empty);
    }

    [Test]
    [Platform("Linux")]
    public void List_KernelReplacesPathDevices_FollowsThem() => WithMap((root, paths) =>
    {
        var before = paths.List();
        Directory.Delete(Path.Combine(root, "slaves/sdc"));
        _ = Directory.CreateDirectory(Path.Combine(root, "slaves/sde"));
        var after = paths.List();
        Assert.That(after.Select(static path => path.Name), Is.EqualTo(new[] { "/dev/sdd", "/dev/sde" }));
        Assert.That(after[0], Is.SameAs(before[1]));
        Directory.Delete(Path.Combine(root, "slaves"), recursive: true);
        Assert.That(paths.List(), Is.Empty);
    });

    [TestCase("multipath.conf", "defaults {\n reservation_key 0x1\n}", true)]
    [TestCase("multipath.conf", "defaults {\n # reservation_key 0x1\n}", false)]
    [TestCase("multipath/conf.d/a.conf", "multipaths {\nmultipath {\nreservation_key 1\nwwid \"3600\"\n}\n}", true)]
    [TestCase("multipath/conf.d/a.conf", "multipaths {\nmultipath {\nreservation_key 1\nwwid 3601\n}\n}", false)]
    [TestCase("multipath.conf", "defaults {\n reservation_key file\n}", false)]
    [TestCase("multipath.conf", "defaults {\n reservation_key file\n prkeys_file /etc/keys\n}", true)]
    [Platform("Linux")]
    public void Register_MultipathdHasAKeyForTheMap_IsRefused(string file, string text, bool isRefused) =>
        WithMap((root, paths) =>
        {
            _ = Directory.CreateDirectory(Path.Combine(root, "etc/multipath/conf.d"));
            File.WriteAllText(Path.Combine(root, "etc", file), text);
            File.WriteAllText(Path.Combine(root, "etc/keys"), "0x0000000000000001 3600\n");
            File.WriteAllText(Path.Combine(root, "etc/multipath/prkeys"), "0x0000000000000001 3601\n");
            var answer = new DiskReservation("disk", paths, 0xcccc).Register();
            Assert.That(answer.State, Is.EqualTo(isRefused ? ReservationState.Impossible : ReservationState.Held));
            Assert.That(answer.Text, isRefused ? Does.Contain("sets a reservation key") : Is.Empty);
            Assert.That(_disk.TakesWriteFrom("/dev/sdc"), Is.Not.EqualTo(isRefused));
        });

    private void MountOn(ReservableDisk disk)
    {
        _disk = disk;
        _host = new MultipathHost(disk, "a1", "a2");
        _a = new DiskReservation("disk", _host, A, _host.Gate) { DrainTimeout = TimeSpan.Zero };
        _b = new DiskReservation("disk", [disk.Connect("b")], B);
        Assert.That(_a.Register().IsHeld && _b.Register().IsHeld, Is.True);
    }

    // One directory serves as both the root and the map's directory in sysfs.
    private void WithMap(Action<string, LinuxScsiPaths> test)
    {
        var root = Directory.CreateTempSubdirectory("scoutfs-");
        try
        {
            File.WriteAllText(root.CreateSubdirectory("dm").FullName + "/uuid", "mpath-3600\n");
            _ = root.CreateSubdirectory("slaves/sdc");
            _ = root.CreateSubdirectory("slaves/sdd");
            using var paths = new LinuxScsiPaths("/dev/dm-0", root.FullName, root.FullName, _disk.Connect);
            test(root.FullName, paths);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }
}
