using System;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Clusters;
using ScoutFs.Cli.Shared;
using ScoutFs.Devices.Reservations;
using ScoutFs.Testing.Fencing;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests;

/// <summary>The commands reservation show and clear, on model disks.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class CliReservationTests
{
    private static readonly DiskUser Mount = new(0xaaaa, 0x0a000001);

    private readonly ReservableDisk _meta = new();
    private readonly ReservableDisk _data = new();

    [Test]
    public void Show_MountWithTwoPaths_NamesItInTextAndJson()
    {
        _ = new DiskReservation("meta", [_meta.Connect("a1"), _meta.Connect("a2")], Mount.Rid).Register();
        Assert.That(
            Capture(console => ReservationStateCommands.Show(console, Disks([Mount]), isJson: false)),
            Is.EqualTo("meta: reserved by key 000000000000aaaa (write exclusive, registrants only)\n"
                + "  key 000000000000aaaa on 2 paths: the mount at 10.0.0.1\n"
                + "data: not reserved; every host can write\n"));
        using var json = JsonDocument.Parse(
            Capture(console => ReservationStateCommands.Show(console, Disks([Mount]), isJson: true)));
        Assert.That(
            string.Concat(json.RootElement.GetProperty("disks")[0].GetRawText().Where(c => !char.IsWhiteSpace(c))),
            Is.EqualTo("""{"device":"meta","reserved":true,"type":5,"holder":"000000000000aaaa","keys":["""
                + """{"key":"000000000000aaaa","paths":2,"owner":"mount","address":"10.0.0.1"}]}"""));
    }

    [Test]
    public void Clear_OnlyTheFencersKeyIsLeft_FreesBothDisks()
    {
        _meta.ReserveFor("gone", DiskReservation.KeptKey, type: 5);
        _data.ReserveFor("gone", DiskReservation.KeptKey, type: 5);
        Assert.That(
            Capture(console => ReservationStateCommands.Clear(console, Disks([]), isForced: false, isJson: false)),
            Does.Contain("key 73636f757466732b").And.Contain("Every host can now write"));
        Assert.That(_meta.Keys.Concat(_data.Keys), Is.Empty);
    }

    [TestCase(1, "mount 000000000000aaaa at 10.0.0.1 is running")]
    [TestCase(0, "key 000000000000aaaa may belong to a node that is mounting")]
    [TestCase(null, "cannot be read")]
    public void Clear_MountMayBeRunning_ChangesNothingUnlessForced(int? recorded, string reason)
    {
        _meta.ReserveFor("gone", DiskReservation.KeptKey, type: 5);
        _data.ReserveFor("a", Mount.Rid, type: 5);
        var disks = Disks(recorded is { } count ? [.. Enumerable.Repeat(Mount, count)] : null);
        Assert.That(
            () => disks.Clear(isForced: false),
            Throws.TypeOf<VolumeException>().With.Message.Contains(reason).And.Message.Contains("--force"));
        Assert.That(_meta.Keys.Concat(_data.Keys), Is.EqualTo(new[] { DiskReservation.KeptKey, Mount.Rid }));
        _ = disks.Clear(isForced: true);
        Assert.That(_meta.Keys.Concat(_data.Keys), Is.Empty);
    }

    [Test]
    public async Task Command_OnImageFiles_SaysThatTheyAreNotDisks([Values("show", "clear")] string command)
    {
        using var images = CliImages.Empty();
        var run = await CliRun.RunAsync("reservation", command, images.Meta, images.Data);
        Assert.That(run.Expect(1).Error, Does.Contain("is an image file"));
    }

    private static string Capture(Action<CliConsole> run)
    {
        using var output = new MemoryStream();
        var console = new CliConsole(output, TextWriter.Null, false, false, TimeProvider.System);
        run(console);
        console.Output.Flush();
        return Encoding.UTF8.GetString(output.ToArray());
    }

    private VolumeReservations Disks(DiskUser[]? users) => new(
        [new("meta", [_meta.Connect("admin")], 0), new("data", [_data.Connect("admin")], 0)], users);
}
