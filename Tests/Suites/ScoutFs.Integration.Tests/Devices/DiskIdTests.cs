using System;
using System.Text;
using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>Unique ids, from the bytes that disks answer.</summary>
public sealed class DiskIdTests
{
    private const string Long = "600a0b80002623be00000b6a4d3b5f1c";

    [Test]
    public void Page_IdsOfSeveralThings_GivesThoseOfTheDiskBestFirst()
    {
        byte[] page = TestWindowsDisks.IdPage(
            TestWindowsDisks.Id(2, 1, 0, Encoding.ASCII.GetBytes("MSFT    Virtual HD")),
            TestWindowsDisks.Id(1, 2, 0, Convert.FromHexString("0025385b71b02a9d")),
            TestWindowsDisks.Id(1, 3, 1, Convert.FromHexString("50001fe150001234")),
            TestWindowsDisks.Naa(Long),
            TestWindowsDisks.Id(1, 4, 1, [0, 0, 0, 1]),
            TestWindowsDisks.Id(3, 8, 0, Encoding.ASCII.GetBytes("naa." + Long.ToUpperInvariant() + "\0\0\0\0")));
        Assert.That(DiskId.OfPage(page), Is.EqualTo(new[] { "naa." + Long, "eui.0025385b71b02a9d" }));
    }

    [Test]
    public void Page_IdOfZeros_IsNone() => Assert.That(
        DiskId.OfPage(TestWindowsDisks.IdPage(TestWindowsDisks.Id(1, 2, 0, new byte[8]))), Is.Empty);

    [Test]
    public void Page_CutOffOrDamaged_GivesWhatIsWhole()
    {
        byte[] page = TestWindowsDisks.IdPage(TestWindowsDisks.Naa(Long), TestWindowsDisks.Naa("5000c500a1b2c3d4"));
        for (int bytes = 0; bytes <= page.Length; bytes++)
        {
            int expected = bytes < 12 + 32 ? 0 : bytes < page.Length ? 1 : 2;
            Assert.That(DiskId.OfPage(page.AsSpan(0, bytes)), Has.Count.EqualTo(expected), $"{bytes} bytes");
        }

        for (int at = 0; at < page.Length; at++)
        {
            byte[] damaged = (byte[])page.Clone();
            damaged[at] ^= 0xff;
            Assert.That(DiskId.OfPage(damaged), Has.Count.LessThanOrEqualTo(2), $"byte {at}");
        }
    }

    [TestCase("naa.600a0b80002623be00000b6a4d3b5f1c", true)]
    [TestCase("NAA.600A0B80002623BE", true)]
    [TestCase("eui.0025385b71b02a9d", true)]
    [TestCase("serial:WD-42 x", true)]
    [TestCase("naa.", false)]
    [TestCase("naa.600.img", false)]
    [TestCase(@".\naa.600", false)]
    [TestCase("meta.img", false)]
    [TestCase(@"\\.\PhysicalDrive1", false)]
    [TestCase(@"C:\naa.600", false)]
    public void Text_IdOrPath_IsToldApart(string text, bool isId) => Assert.That(DiskId.IsId(text), Is.EqualTo(isId));
}
