using System;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.Tests.TapeDevices;

internal sealed class PortAddressTests
{
    // One bus with a drive, a changer that a driver has claimed, and one that none has.
    private const string Buses = "01000000 03070000 0c000000"
        + "00010000 04000000 1c000000 01800000" + "00010101 04000000 2c000000 08800000"
        + "00020100 04000000 00000000 08800000";

    [TestCase(@"\\.\Scsi2:0:1:255", ExpectedResult = @"\\.\Scsi2: 0 1 255")]
    [TestCase(@"\\?\scsi10:3:2:1", ExpectedResult = @"\\?\scsi10: 3 2 1")]
    [TestCase(@"\\.\Scsi2:", ExpectedResult = null)]
    [TestCase(@"\\.\Scsi2:0:1:256", ExpectedResult = null)]
    [TestCase(@"\\.\Changer0", ExpectedResult = null)]
    public string? Parse_Path_NeedsAdapterBusTargetAndLun(string path) =>
        PortAddress.TryParse(path) is var (port, bus, target, lun) ? $"{port} {bus} {target} {lun}" : null;

    [Test]
    public void ListChangers_InquiryData_HasOnlyUnclaimedChangers() => Assert.That(
        PortAddress.ListChangers(@"\\.\Scsi2:", ScriptedDevice.Bytes(Buses)).Select(one => $"{one}"),
        Is.EqualTo([@"\\.\Scsi2:0:2:1"]));

    [Test]
    public void ListChangers_AnyByteChangedOrCut_Ends()
    {
        byte[] buses = ScriptedDevice.Bytes(Buses);
        for (int change = 0; change < buses.Length * 256; change++)
        {
            byte[] changed = [.. buses];
            changed[change / 256] = (byte)(change % 256);
            Assert.That(PortAddress.ListChangers("", changed), Has.Count.LessThan(100));
            Assert.That(PortAddress.ListChangers("", buses.AsSpan(0, change / 256)), Has.Count.LessThan(2));
        }
    }
}
