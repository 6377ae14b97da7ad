using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>Disks as Windows shows them.</summary>
public sealed class WindowsDiskListTests
{
    private const string Digits = "600224803f41c1d54ba5e3e0d0b7e1a9";

    [Test]
    public void Find_DisksOfAMachine_AreInOrderWithTheirFaults()
    {
        var machine = new TestWindowsDisks();
        _ = machine.AddDisk(2, TestWindowsDisks.Naa(Digits));
        _ = machine.AddDisk(1, TestWindowsDisks.Naa(Digits));
        _ = machine.AddDisk(0, TestWindowsDisks.Naa("5000c500a1b2c3d4"));
        var disks = WindowsDiskList.Find(machine);
        Assert.That(disks, Has.Count.EqualTo(3));
        Assert.That(disks[0].Ids, Is.EqualTo(new[] { "naa.5000c500a1b2c3d4" }));
        Assert.That(disks[0] with { Ids = [] }, Is.EqualTo(new MachineDisk(@"\\.\PhysicalDrive0", 1L << 40)
        {
            Number = 0,
            IsOffline = true,
            Model = "MSFT Virtual HD",
        }));
        Assert.That(disks[1].Fault, Does.StartWith("Disks 1 and 2 have the same ID"));
        Assert.That(disks[2].Fault, Is.EqualTo(disks[1].Fault));
    }

    [Test]
    public void Find_WriteCacheWithoutFua_IsReported()
    {
        var machine = new TestWindowsDisks();
        byte[] cache = new byte[28];
        cache[12] = 2;
        _ = machine.AddDisk(0).With(DiskProperties.QueryProperty, cache, property: 4);
        Assert.That(WindowsDiskList.Find(machine)[0].LacksWriteThrough);
    }
}
