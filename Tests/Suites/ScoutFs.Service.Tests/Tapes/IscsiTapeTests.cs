using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Scsi;
using ScoutFs.Testing.Tapes;

namespace ScoutFs.Service.Tests.Tapes;

/// <summary>The drive and changer commands against tgt.</summary>
[Platform("Linux")]
internal sealed class IscsiTapeTests
{
    private readonly SystemScsiBus _bus = new();

    [Test]
    public async Task Discover_Library_IdentifiesItsDevicesAndWarnsOfOthers()
    {
        await using var library = await VirtualLibrary.StartAsync();
        List<string> warnings = [];
        string unknown = library.Changer.Replace(":tape", ":other", StringComparison.Ordinal);
        var found = await DeviceFinder.DiscoverAsync(
            _bus, [unknown, .. Enumerable.Range(0, 4).Select(library.UrlOf)], warnings.Add);
        Assert.That(
            found.Select(one => (one.IsChanger, one.Serial)),
            Is.EqualTo([(true, "CHANGER1"), (false, "DRIVE1"), (false, "DRIVE2")]));
        Assert.That(warnings[0], Does.Contain("target is unknown"));
        Assert.That(warnings[1], Does.Contain("not a tape drive"));
    }

    [Test]
    public async Task Open_DriveInUse_FailsUntilItIsClosed()
    {
        await using var library = await VirtualLibrary.StartAsync();
        using (await _bus.OpenAsync(library.Drives[0], isExclusive: true))
            await FailsAsync(() => _bus.OpenAsync(library.Drives[0], isExclusive: true), "another process");
        (await _bus.OpenAsync(library.Drives[0], isExclusive: true)).Dispose();
    }

    [Test]
    public async Task Cartridge_WrittenPastEarlyWarning_IsReadBackAndExported()
    {
        await using var library = await VirtualLibrary.StartAsync(megabytes: 1);
        using var robot = await _bus.OpenAsync(library.Changer, isExclusive: false);
        using var device = await _bus.OpenAsync(library.Drives[0], isExclusive: true);
        var changer = new TapeChanger(robot, TimeProvider.System);
        var drive = new TapeDrive(device, TimeProvider.System);
        Assert.That(await drive.ReserveAsync(new(1)), Is.False);
        Assert.That(await drive.WaitReadyAsync(default), Is.EqualTo(DriveState.Empty));
        await changer.MoveAsync(1002, 101, default);
        await FailsAsync(() => changer.MoveAsync(1001, 101, default), "destination is full");
        await FailsAsync(() => changer.MoveAsync(1002, 102, default), "source is empty");
        Assert.That(
            await changer.ReadElementsAsync(default),
            Has.Count.EqualTo(10).And.Member(
                new ChangerElement(ElementKind.Drive, 101, true, "TAPE02L8", 1002, "DRIVE1")));
        Assert.That(await drive.WaitReadyAsync(default), Is.EqualTo(DriveState.Changed));
        Assert.That(await drive.PrepareAsync(), Is.EqualTo(new MediumState(false, false)));
        Assert.That(await drive.ReadAlertsAsync(), Is.Empty);

        byte[] written = new byte[6 * TapeDrive.BlockBytes], block = new byte[TapeDrive.BlockBytes];
        TestContext.CurrentContext.Random.NextBytes(written);
        bool isWarned = await drive.WriteAsync(new byte[512]) || await drive.WriteFileMarkAsync();
        Assert.That(isWarned, Is.False);
        foreach (byte[] part in written.Chunk(block.Length))
            isWarned = await drive.WriteAsync(part);
        Assert.That(isWarned, Is.True);
        _ = await drive.WriteFileMarkAsync();
        _ = await drive.FlushAsync();

        Assert.That(await drive.SpaceFilesAsync(-3), Is.False);
        Assert.That(await drive.ReadAsync(block), Is.EqualTo(ReadOutcome.OtherLength));
        await drive.RewindAsync();
        Assert.That(await drive.SpaceFilesAsync(1) && await drive.SpaceBlocksAsync(5), Is.True);
        Assert.That(await drive.ReadAsync(block), Is.EqualTo(ReadOutcome.Block));
        Assert.That(written.AsSpan().EndsWith(block), Is.True);
        Assert.That(await drive.ReadAsync(block), Is.EqualTo(ReadOutcome.FileMark));
        Assert.That(await drive.ReadAsync(block), Is.EqualTo(ReadOutcome.EndOfData));
        Assert.That(await drive.SpaceFilesAsync(1), Is.False);

        await drive.LockAsync(isLocked: true);
        await FailsAsync(() => changer.MoveAsync(101, 11, default), "locked");
        await drive.UnloadAsync();
        await changer.MoveAsync(101, 11, default);
        await library.TakeAsync();
        await library.PutAsync("TAPE02L8", slot: 2);
        var ports = (await changer.ReadElementsAsync(default)).Where(one => one.Kind == ElementKind.Port);
        Assert.That(ports.Select(one => one.Barcode), Is.EqualTo(["", "TAPE02L8"]));
    }

    [Test]
    public async Task Write_AfterTheTargetRestarted_ReportsAReset()
    {
        await using var library = await VirtualLibrary.StartAsync();
        using var device = await _bus.OpenAsync(library.Drives[0], isExclusive: true);
        var drive = new TapeDrive(device, TimeProvider.System);
        await library.PowerOffAsync();
        await FailsAsync(drive.WriteFileMarkAsync, "The iSCSI");
        await library.PowerOnAsync();
        await FailsAsync(drive.WriteFileMarkAsync, "unit attention");
        Assert.That(await drive.WaitReadyAsync(default), Is.EqualTo(DriveState.Empty));
    }

    private static Task FailsAsync(Func<Task> action, string message) =>
        Assert.ThatAsync(action, Throws.TypeOf<TapeException>().With.Message.Contains(message));
}
