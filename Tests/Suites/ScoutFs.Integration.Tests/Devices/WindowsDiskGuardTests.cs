using System;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>Which disk a name means, and which disks of Windows may be written to.</summary>
public sealed class WindowsDiskGuardTests
{
    private const string Digits = "600224803f41c1d54ba5e3e0d0b7e1a9";
    private const string Id = "naa." + Digits;

    private TestWindowsDisks _machine = null!;
    private WindowsDiskGuard _gate = null!;

    [SetUp]
    public void SetUp()
    {
        _machine = new TestWindowsDisks();
        _gate = new WindowsDiskGuard(_machine);
        _ = _machine.AddDisk(0, TestWindowsDisks.Naa("5000c500a1b2c3d4"));
    }

    [TearDown]
    public void TearDown() => Assert.That(_machine.OpenCount, Is.Zero, "handles left open");

    [TestCase(Id)]
    [TestCase("NAA." + Digits)]
    [TestCase("eui.0025385b71b02a9d")]
    public void Find_AnyIdOfADisk_GivesItsPathOfToday(string id)
    {
        byte[] eui = TestWindowsDisks.Id(1, 2, 0, Convert.FromHexString("0025385b71b02a9d"));
        _ = _machine.AddDisk(7, eui, TestWindowsDisks.Naa(Digits));
        Assert.That(_gate.Find(id, out string path), Is.Null);
        Assert.That(path, Is.EqualTo(@"\\.\PhysicalDrive7"));
    }

    [Test]
    public void Find_Path_IsItself()
    {
        Assert.That(_gate.Find("meta.img", out string path), Is.Null);
        Assert.That(path, Is.EqualTo("meta.img"));
    }

    [Test]
    public void Find_DiskThatIsNotThere_SaysSo() =>
        Require(_gate.Find(Id, out _), FsError.DeviceNotFound, $"There is no disk {Id} on this host");

    [Test]
    public void Find_TwoDisksWithOneId_AreRefused()
    {
        _ = _machine.AddDisk(5, TestWindowsDisks.Naa(Digits));
        _ = _machine.AddDisk(4, TestWindowsDisks.Naa(Digits));
        Require(_gate.Find(Id, out _), FsError.Invalid, "Disks 4 and 5 have the same ID", "MPIO");
    }

    [TestCase(false, "\"Set-Disk -Number 3 -IsOffline $true\"")]
    [TestCase(true, "\"Set-Disk -Number 3 -IsOffline $true; Set-Disk -Number 3 -IsReadOnly $false\"")]
    public void Check_DiskOnlineWithoutPartitions_IsRefusedForWriting(bool isReadOnly, string command)
    {
        _ = _machine.AddDisk(3, TestWindowsDisks.Naa(Digits)).Online(isReadOnly);
        Require(Check(Id, 3), FsError.DeviceBusy, "(disk 3) is online", command);
        Assert.That(_gate.Check(Id, WindowsDiskGuard.PathOf(3), DeviceOpenOptions.ForReading), Is.Null);
    }

    [Test]
    public void Check_DiskOfflineWithPartitions_IsGood()
    {
        _ = _machine.AddDisk(3)
            .With(DiskProperties.GetAttributes, TestWindowsDisks.Attributes(isOffline: true, isReadOnly: false))
            .With(DiskProperties.GetLayout, TestWindowsDisks.Layout(1, 1));
        Assert.That(Check(@"\\.\PhysicalDrive3", 3), Is.Null);
    }

    [Test]
    public void Check_DiskOnlineWithPartitions_IsRefusedWithItsVolumes()
    {
        _ = _machine.AddDisk(3, TestWindowsDisks.Naa(Digits)).Online()
            .With(DiskProperties.GetLayout, TestWindowsDisks.Layout(1, 1, 2));
        _machine.AddVolume("a", [@"F:\"], 3);
        _machine.AddVolume("b", [@"E:\", @"D:\mnt\"], 2, 3);
        _machine.AddVolume("c", [@"G:\"], 2);
        Require(
            Check(Id, 3),
            FsError.DeviceBusy,
            $@"{Id} (disk 3) is online and has 2 partitions (D:\mnt, E:, F:)",
            "\"Set-Disk -Number 3 -IsOffline $true\"");
    }

    [Test]
    public void Check_DiskWithPartitions_MayBeRead()
    {
        _ = _machine.AddDisk(3, TestWindowsDisks.Naa(Digits))
            .With(DiskProperties.GetLayout, TestWindowsDisks.Layout(1, 1));
        Assert.That(_gate.Check(Id, WindowsDiskGuard.PathOf(3), DeviceOpenOptions.ForReading), Is.Null);
    }

    [TestCase(@"E:\", @"""mountvol E:\ /P""")]
    [TestCase(null, "\"Set-Disk -Number 3 -IsOffline $true\"")]
    public void Check_StrayVolumeWithoutPartition_IsRefused(string? mountPoint, string mend)
    {
        _ = _machine.AddDisk(3);
        _machine.AddVolume("a", mountPoint is null ? [] : [mountPoint], 3);
        Require(Check(@"\\.\PhysicalDrive3", 3), FsError.DeviceBusy, "has a volume that Windows has mounted", mend);
    }

    [Test]
    public void Check_DiskOfWindowsItself_IsNotOfferedToBeTakenOffline()
    {
        _machine.AddVolume("a", [@"c:\"], 0);
        var refusal = Check(@"\\.\PhysicalDrive0", 0);
        Require(refusal, FsError.DeviceBusy, "is the disk that Windows runs from");
        Assert.That(refusal!.Message, Does.Not.Contain("Set-Disk"));
    }

    [Test]
    public void Check_LargeSectors_AreRefused()
    {
        byte[] geometry = new byte[32];
        geometry[21] = 0x20;
        _ = _machine.AddDisk(3).With(DiskProperties.GetGeometry, geometry);
        Require(Check(@"\\.\PhysicalDrive3", 3), FsError.Misaligned, "has sectors of 8192 bytes");
    }

    [Test]
    public void Check_ReadOnlyDisk_IsRefused()
    {
        _ = _machine.AddDisk(3)
            .With(DiskProperties.GetAttributes, TestWindowsDisks.Attributes(isOffline: true, isReadOnly: true));
        Require(
            Check(@"\\.\PhysicalDrive3", 3), FsError.ReadOnly, "\"Set-Disk -Number 3 -IsReadOnly $false\"");
    }

    [TestCase(1, false)]
    [TestCase(2, true)]
    [TestCase(3, true)]
    [TestCase(null, true)]
    public void Check_SanPolicy_OnlineAllIsRefused(int? policy, bool isGood)
    {
        _machine.SanPolicy = policy;
        var refusal = Check(@"\\.\PhysicalDrive0", 0);
        if (isGood)
            Assert.That(refusal, Is.Null);
        else
            Require(refusal, FsError.NotPermitted, "OnlineAll", "\"Set-StorageSetting -NewDiskPolicy OfflineShared\"");
    }

    [Test]
    public void Check_DiskThatCannotTellItsState_IsRefused()
    {
        _ = _machine.AddDisk(3).Online().Failing(DiskProperties.GetLayout, 1117);
        Require(Check(@"\\.\PhysicalDrive3", 3), FsError.Io, "Windows cannot tell whether", "Set-Disk -Number 3");
    }

    [Test]
    public void Check_NumberWentToAnotherDisk_IsRefusedAlsoForReading()
    {
        var refusal = _gate.Check(Id, WindowsDiskGuard.PathOf(0), DeviceOpenOptions.ForReading);
        Require(refusal, FsError.DeviceNotFound, "was removed", "Try again");
    }

    [Test]
    public void Check_DeviceThatKnowsNoQuestion_IsGood() => Assert.That(
        _gate.Check("image", new TestDiskAnswers(), DeviceOpenOptions.ForWriting), Is.Null);

    private static void Require(DeviceOpenResult? refusal, FsError error, params string[] parts)
    {
        Assert.That(refusal, Is.Not.Null);
        Assert.That(refusal!.Error, Is.EqualTo(error), refusal.Message);
        foreach (string part in parts)
            Assert.That(refusal.Message, Does.Contain(part));
    }

    private DeviceOpenResult? Check(string name, int number) =>
        _gate.Check(name, WindowsDiskGuard.PathOf(number), DeviceOpenOptions.ForWriting);
}
