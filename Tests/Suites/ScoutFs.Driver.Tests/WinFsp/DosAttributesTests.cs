using System;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Attributes;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed class DosAttributesTests
{
    private const WindowsAttributes HiddenArchive = WindowsAttributes.Hidden | WindowsAttributes.Archive;
    private const string Version4 = "0000040004000000110000002200000018171615141312110807060504030201";

    [TestCase("3078323200000300030000001100000022000000000000000000000000000000000000000000000008070605"
        + "040302010000000000000000", 0x102030405060708UL)]
    [TestCase(Version4, 0x102030405060708UL)]
    [TestCase("000005000500000011000000220000000807060504030201", 0x102030405060708UL)]
    [TestCase("3078323200", 0UL, Description = "text alone")]
    public void Value_OfAnyVersion_IsRead(string hex, ulong creationTime)
    {
        Assert.That(DosAttributes.TryRead(Convert.FromHexString(hex), out var dos), Is.True);
        Assert.That((dos.Attributes, dos.CreationTime), Is.EqualTo((HiddenArchive, creationTime)));
    }

    [Test]
    public void Value_ThatIsWritten_IsSambas()
    {
        var dos = new DosAttributes(HiddenArchive, 0x102030405060708, 0x1112131415161718);
        Assert.That(Convert.ToHexStringLower(dos.ToValue(isDirectory: false)), Is.EqualTo(Version4));
        Assert.That(dos.ToValue(isDirectory: true)[12], Is.EqualTo(0x32));
    }

    [TestCase("")]
    [TestCase("00")]
    [TestCase("68656c6c6f")]
    [TestCase("0000040004000000110000")]
    public void Value_ThatIsDamaged_IsNone(string hex) =>
        Assert.That(DosAttributes.TryRead(Convert.FromHexString(hex), out _), Is.False);
}
