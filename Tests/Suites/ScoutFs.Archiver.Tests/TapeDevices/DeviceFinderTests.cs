using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Scsi;
using static ScoutFs.Archiver.Tests.TapeDevices.ScriptedDevice;

namespace ScoutFs.Archiver.Tests.TapeDevices;

internal sealed class DeviceFinderTests
{
    [Test]
    public async Task Open_SerialThatChangerAndDriveShare_FindsTheRightType([Values] bool isChanger)
    {
        var bus = new Bus();
        var (device, identity) = await DeviceFinder.OpenAsync(bus, "SN", isChanger);
        Assert.That(identity.Path, Is.EqualTo(isChanger ? "/08" : "/01"));
        Assert.That(bus.Opened.Where(one => !one.IsDisposed), Is.EqualTo([device]));
        Assert.That(bus.Opened.SelectMany(one => one.Commands), Is.All.StartsWith("12"));
    }

    [TestCase("/00", "not a tape drive or changer")]
    [TestCase("/21", "is not connected")]
    [TestCase("/08", "is a changer, not a tape drive")]
    [TestCase("OTHER", "has the serial number \"OTHER\"")]
    public async Task Open_NoDrive_IsRefusedAndClosed(string name, string message)
    {
        var bus = new Bus();
        await Assert.ThatAsync(
            () => DeviceFinder.OpenAsync(bus, name, isChanger: false),
            Throws.TypeOf<TapeException>().With.Message.Contains(message));
        Assert.That(bus.Opened.Select(one => one.IsDisposed), Is.Not.Empty.And.All.True);
    }

    // A path is the first byte of its INQUIRY data.
    private sealed class Bus : IScsiBus
    {
        public List<ScriptedDevice> Opened { get; } = [];

        public IReadOnlyList<string> List() => ["/00", "/08", "/01"];

        public Task<IScsiDevice> OpenAsync(string path, bool isExclusive)
        {
            Opened.Add(new ScriptedDevice(Returns(path[1..].PadRight(72, '0')), Returns("01800003 20534e")));
            return Task.FromResult<IScsiDevice>(Opened[^1]);
        }
    }
}
