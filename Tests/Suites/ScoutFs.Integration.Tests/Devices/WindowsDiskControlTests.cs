using System;
using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>Requests to a Windows disk that is in use, against the layouts of winioctl.h.</summary>
public sealed class WindowsDiskControlTests
{
    [Test]
    public void Trim_Range_IsOneDataSetRangeOfTheWholeDisk()
    {
        var disk = new TestDiskAnswers().With(0x2d9404, [], property: 28);
        Assert.That(WindowsDiskControl.Trim(disk, 1L << 32, 0x2000), Is.Zero);
        Assert.That(
            Convert.ToHexStringLower(disk.LastQuestion),
            Is.EqualTo("1c000000" + "01000000" + "00000080" + "00000000" + "00000000" + "20000000" + "10000000"
                + "00000000" + "0000000001000000" + "0020000000000000"));
    }

    [Test]
    public void FindOnline_DiskIsBroughtOnline_WarnsWithTheCommand()
    {
        var disk = new TestWindowsDisks().AddDisk(3);
        Assert.That(WindowsDiskControl.FindOnline("disk", disk), Is.Null);
        Assert.That(WindowsDiskControl.FindOnline("disk", disk.Online()), Does.Contain("-Number 3 -IsOffline $true"));
        Assert.That(WindowsDiskControl.FindOnline("disk", new TestDiskAnswers()), Is.Null, "as under Wine");
    }

    [Test]
    public void FindDroppedFlushes_PowerProtectionIsSet_Warns([Values] bool isSet)
    {
        byte[] cache = new byte[28];
        (cache[24], cache[25], cache[26]) = (1, isSet ? (byte)1 : (byte)0, 1);
        var disk = new TestDiskAnswers().With(DiskProperties.QueryProperty, cache, property: 4);
        Assert.That(WindowsDiskControl.FindDroppedFlushes("disk", disk), isSet ? Does.Contain("flush") : Is.Null);
    }

    [TestCase(2, 1, 0, true)]
    [TestCase(2, 0, 0, true)]
    [TestCase(2, 2, 0, false)]
    [TestCase(2, 1, 1, false)]
    [TestCase(1, 1, 0, false)]
    public void IgnoresWriteThrough_VolatileCacheWithoutFua_IsTrue(byte enabled, byte fua, byte nonVolatile, bool does)
    {
        byte[] cache = new byte[28];
        (cache[12], cache[20], cache[26]) = (enabled, fua, nonVolatile);
        var disk = new TestDiskAnswers().With(DiskProperties.QueryProperty, cache, property: 4);
        Assert.That(WindowsDiskControl.IgnoresWriteThrough(disk), Is.EqualTo(does));
    }

    [TestCase(@"\\.\PhysicalDrive1", true)]
    [TestCase(@"\\.\E:", true)]
    [TestCase(@"\\?\Volume{1}", true)]
    [TestCase(@"\\?\GLOBALROOT\Device\Harddisk1\DR1", true)]
    [TestCase(@"\\?\C:\meta.img", false)]
    [TestCase(@"\\.\C:\meta.img", false)]
    [TestCase(@"\\?\UNC\server\share\meta.img", false)]
    [TestCase(@"\\?\Volume{1}\meta.img", false)]
    [TestCase(@"C:\meta.img", false)]
    public void IsDevice_PrefixedPath_TellsFilesFromDevices(string path, bool isDevice) =>
        Assert.That(WindowsPaths.IsDevice(path), Is.EqualTo(isDevice));
}
