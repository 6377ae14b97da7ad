using System;
using System.Text;
using NUnit.Framework;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Service.Tests.Hosts;

/// <summary>The tables follow DMTF DSP0134: BIOS (type 0), system (type 1), baseboard (type 2), end (type 127).
/// </summary>
public sealed class HostIdentityTests
{
    private const string Uuid = "44454c4c4a00103580b7c2c04f393432";

    [Test]
    public void Of_PhysicalServer_DiffersInEachValue()
    {
        string[] values =
        [
            Of(Table()).Value,
            Of(Table(uuid: "44454c4c4a00103580b7c2c04f393433")).Value,
            Of(Table(serial: "BJ57943")).Value,
            Of(Table(board: "CN7475")).Value,
        ];
        Assert.That(values, Is.Unique.And.All.Not.Empty);
        Assert.That(Of(Table()).Value, Is.EqualTo(values[0]));
    }

    [TestCase("00000000000000000000000000000000")]
    [TestCase("ffffffffffffffffffffffffffffffff")]
    [TestCase("00020003000400050006000700080009")]
    [TestCase("78563412341278569012345678901234")]
    public void Of_PlaceholderUuid_IsUnknown(string uuid) => AssertUnknown(Of(Table(uuid: uuid)), "UUID");

    [TestCase("To Be Filled By O.E.M.")]
    [TestCase("Default string")]
    [TestCase("System Serial Number")]
    [TestCase("Not Specified")]
    [TestCase("0123456789")]
    [TestCase("0000000")]
    [TestCase(" ")]
    public void Of_PlaceholderSerials_IsUnknown(string serial) =>
        AssertUnknown(Of(Table(serial: serial, board: serial)), "serial numbers");

    [TestCase("Virtual Machine", false, false)]
    [TestCase("PowerEdge R650", true, false)]
    [TestCase("PowerEdge R650", false, true)]
    public void Of_VirtualMachine_NeedsItsGenerationId(string product, bool hasBiosFlag, bool isGuest)
    {
        byte[] table = Table(product: product, hasBiosFlag: hasBiosFlag);
        AssertUnknown(HostIdentity.Of(table, isGuest, ""), "virtual machine");
        Assert.That(
            HostIdentity.Of(table, isGuest, "01").Value,
            Is.Not.Empty.And.Not.EqualTo(HostIdentity.Of(table, isGuest, "02").Value));
    }

    [Test]
    public void Of_TruncatedTable_NeverMatchesTheWholeOne()
    {
        const int EndBytes = 6;
        byte[] table = Table();
        for (int length = 0; length < table.Length - EndBytes; length++)
            Assert.That(Of(table[..length]).Value, Is.Not.EqualTo(Of(table).Value));
    }

    [Test]
    public void Read_ThisHost_HasAValueOrAReason()
    {
        var host = HostIdentity.Read();
        Assert.That(host.Value.Length == 0, Is.Not.EqualTo(host.WhyUnknown.Length == 0));
    }

    private static HostIdentity Of(byte[] table) => HostIdentity.Of(table, isGuest: false, "");

    private static void AssertUnknown(HostIdentity host, string reason)
    {
        Assert.That(host.Value, Is.Empty);
        Assert.That(host.WhyUnknown, Does.Contain(reason));
    }

    private static byte[] Table(
        string uuid = Uuid,
        string serial = "BJ57942",
        string board = "CN7474",
        string product = "PowerEdge R650",
        bool hasBiosFlag = false) =>
    [
        0, 0x18, 0, 0, .. new byte[15], (byte)(hasBiosFlag ? 0x1c : 0x0c), 0, 0, 0, 0, 0, 0,
        1, 0x1b, 1, 0, 1, 2, 0, 3, .. Convert.FromHexString(uuid), 6, 0, 0,
        .. Encoding.ASCII.GetBytes($"Maker\0{product}\0{serial}\0\0"),
        2, 8, 2, 0, 1, 0, 0, 2, .. Encoding.ASCII.GetBytes($"Maker\0{board}\0\0"),
        127, 4, 3, 0, 0, 0,
    ];
}
