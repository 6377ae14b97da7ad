using System;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Devices.Reservations;
using ScoutFs.Testing.Fencing;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Reservations through the drivers of Windows, with and without MPIO.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class WindowsReservationTests
{
    private const ulong A = 0xaaaa;
    private const ulong B = 0xbbbb;

    private readonly ReservableDisk _disk = new();

    // Why MPIO disks are refused: this is what happens to a mount that takes one for an ordinary path.
    [Test]
    public void Fence_OfAHostBehindADsm_IsUndoneWhenAPathReturns()
    {
        var dsm = _disk.ConnectThroughDsm("a1", "a2");
        var a = new DiskReservation("disk", [dsm], A);
        var b = new DiskReservation("disk", [_disk.Connect("b")], B);
        Assert.That(a.Register().IsHeld && b.Register().IsHeld && b.Fence(A).IsHeld, Is.True);
        Assert.That(_disk.TakesWriteFrom("a1"), Is.False);
        dsm.RestorePath("a1");
        Assert.That(_disk.TakesWriteFrom("a1") && a.Poll().IsHeld, Is.True);
    }

    [TestCase("mpio", "is an MPIO disk")]
    [TestCase("MPIO", "is an MPIO disk")]
    [TestCase("vendorbus", "Cannot determine whether")]
    public void Register_MultipathOrUnknownDisk_IsRefusedBeforeTheDsmLearnsAKey(string enumerator, string reason)
    {
        var dsm = _disk.ConnectThroughDsm("a1", "a2");
        var a = On(new WindowsHost(dsm, enumerator));
        foreach (var answer in new[] { a.Probe(), a.MayReserve([]), a.Register() })
        {
            Assert.That(answer.State, Is.EqualTo(ReservationState.Impossible));
            Assert.That(answer.Text, Does.Contain(reason));
        }

        dsm.RestorePath("a1");
        Assert.That(_disk.Keys, Is.Empty);
    }

    [Test]
    public void Register_SinglePathDisk_WorksAndRefreshesTheWriteCacheState()
    {
        var host = new WindowsHost(_disk.Connect("a"), "scsi");
        Assert.That(On(host).Register(), Is.EqualTo(new ReservationResult(ReservationState.Held)));
        Assert.That(_disk.Reservation?.Key, Is.EqualTo(A));
        Assert.That(host.Codes.IndexOf(0x740d4), Is.EqualTo(host.Codes.IndexOf(0x2dd01c) + 1));
    }

    [Test]
    public void Look_MpioClaimsTheDiskLater_IsolatesTheMount()
    {
        var host = new WindowsHost(_disk.Connect("a"), "scsi");
        var a = On(host);
        Assert.That(a.Register().IsHeld && a.Poll().IsHeld, Is.True);
        host.Enumerator = "mpio";
        var answer = a.Poll();
        Assert.That(answer.State, Is.EqualTo(ReservationState.Lost));
        Assert.That(answer.Text, Does.Contain("MPIO").And.Contain("fence=program").And.Contain("fence=redfish"));
    }

    [Test]
    public void Clear_MpioDisk_AlsoMakesTheDsmForgetTheKey()
    {
        var dsm = _disk.ConnectThroughDsm("a1", "a2");
        _disk.ReserveFor("b", DiskReservation.KeptKey, type: 5);
        _ = new VolumeReservations([On(new WindowsHost(dsm, "mpio"))], []).Clear(isForced: false);
        dsm.RestorePath("a1");
        Assert.That(_disk.Keys, Is.Empty);
    }

    [Test]
    public void Probe_DiskFailsTheCommandWithAnIoError_TakesNoReservations()
    {
        var host = new WindowsHost(new ReservableDisk { IsReservable = false }.Connect("a"), "scsi")
        {
            RefusalError = 1117,
        };
        Assert.That(On(host).Probe().State, Is.EqualTo(ReservationState.Impossible));
    }

    [Test]
    public void Execute_DiskDoesNotRespond_TimesOutAndIsNotOvertaken()
    {
        var host = new WindowsHost(_disk.Connect("a"), "scsi");
        using var path = new WindowsScsiPath("disk", host, host, TimeSpan.FromMilliseconds(1));
        using var response = new SemaphoreSlim(0);
        _disk.Before = _ => response.Wait(TimeSpan.FromSeconds(30));
        Assert.That(path.Execute(PersistentReserve.ReadKeys(64), [], new byte[64]).Text, Does.Contain("no response"));
        Assert.That(path.Execute(PersistentReserve.ReadKeys(64), [], new byte[64]).Text, Does.Contain("an earlier"));
        _ = response.Release();
    }

    private static DiskReservation On(WindowsHost host) =>
        new("disk", new WindowsScsiPath("disk", host, host, TimeSpan.FromMinutes(1)), A);
}
