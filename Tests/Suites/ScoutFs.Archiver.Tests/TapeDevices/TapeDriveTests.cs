using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using NUnit.Framework.Constraints;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Scsi;
using ScoutFs.Testing.Time;
using static ScoutFs.Archiver.Tests.TapeDevices.ScriptedDevice;

namespace ScoutFs.Archiver.Tests.TapeDevices;

internal sealed class TapeDriveTests
{
    private static readonly Dictionary<string, Func<TapeDrive, Task>> Unrepeatable = new()
    {
        ["010000000000"] = drive => drive.RewindAsync(),
        ["050000000000"] = drive => drive.PrepareAsync(),
        ["080000001000"] = drive => drive.ReadAsync(new byte[16]).AsTask(),
        ["0a0004000000"] = drive => drive.WriteAsync(new byte[TapeDrive.BlockBytes]).AsTask(),
        ["100000000000"] = drive => drive.FlushAsync(),
        ["100100000100"] = drive => drive.WriteFileMarkAsync(),
        ["110000000300"] = drive => drive.SpaceBlocksAsync(3),
        ["1101fffffe00"] = drive => drive.SpaceFilesAsync(-2),
        ["1e0000000100"] = drive => drive.LockAsync(true),
        ["34000000000000000000"] = drive => drive.ReadPositionAsync(),
        ["4d006e00000000040000"] = drive => drive.ReadAlertsAsync(),
    };

    private static IEnumerable<string> Cdbs => Unrepeatable.Keys;

    [TestCaseSource(nameof(Cdbs))]
    public async Task Command_AfterAReset_FailsAndIsNotRepeated(string cdb)
    {
        using var device = new ScriptedDevice(Reset, Good);
        await Assert.ThatAsync(() => Unrepeatable[cdb](Drive(device)), Fails(TapeFault.Reset));
        Assert.That(device.Commands, Is.EqualTo([cdb]));
    }

    [TestCaseSource(nameof(Cdbs))]
    public async Task Command_WithADeferredError_FailsWhateverItsKey(string cdb)
    {
        foreach (string sense in new[] { "710003000000000a000000000c00", "7308000500000000", "7305240000000000" })
        {
            await Assert.ThatAsync(
                () => Unrepeatable[cdb](Drive(new Step(2, sense))),
                Throws.TypeOf<TapeException>().With.Message.Contains("earlier, buffered"));
        }
    }

    [TestCase(0x08, 0x0005, ExpectedResult = ReadOutcome.EndOfData)]
    [TestCase(0x48, 0x0000, ExpectedResult = ReadOutcome.EndOfData)]
    [TestCase(0x80, 0x0001, ExpectedResult = ReadOutcome.FileMark)]
    [TestCase(0x20, 0x0000, ExpectedResult = ReadOutcome.OtherLength)]
    [TestCase(0x01, 0x1701, ExpectedResult = ReadOutcome.Block)]
    [TestCase(0x00, 0x0017, ExpectedResult = ReadOutcome.Block)]
    public async Task<ReadOutcome> Read_WithSense_IsDecoded(int key, int code) =>
        await Drive(Sense(key, code)).ReadAsync(new byte[16]);

    [TestCase("7200000000000010 000a8000 0000000000000004 04020020", ExpectedResult = ReadOutcome.OtherLength)]
    [TestCase("7200000000000006 04020080 09ff", ExpectedResult = ReadOutcome.FileMark)]
    public async Task<ReadOutcome> Read_WithDescriptors_IsDecoded(string sense) =>
        await Drive(new Step(2, sense)).ReadAsync(new byte[16]);

    [TestCase(0x03, 0x1100, TapeFault.Medium)]
    [TestCase(0xa3, 0x1100, TapeFault.Medium)]
    [TestCase(0x03, 0x0005, TapeFault.Medium)]
    [TestCase(0x03, 0x1403, TapeFault.Medium)]
    [TestCase(0x08, 0x1100, TapeFault.Medium)]
    [TestCase(0x03, 0x3002, TapeFault.Incompatible)]
    [TestCase(0x07, 0x7401, TapeFault.Incompatible)]
    [TestCase(0x02, 0x3a00, TapeFault.NoMedium)]
    [TestCase(0x00, 0x0000, TapeFault.Device)]
    [TestCase(0x04, 0x0900, TapeFault.Medium)]
    [TestCase(0x02, 0x5300, TapeFault.Medium)]
    [TestCase(0x04, 0x4400, TapeFault.Device)]
    [TestCase(0x0b, 0x4b00, TapeFault.Device)]
    public async Task Read_ErrorAtTheBeginning_IsNotABlankTape(int key, int code, TapeFault fault)
    {
        var drive = Drive(Good, Sense(key, code));
        await drive.RewindAsync();
        await Assert.ThatAsync(() => drive.ReadAsync(new byte[16]).AsTask(), Fails(fault));
    }

    [Test]
    public async Task Write_AfterAnotherDriveOfItsTargetHasGone_IsRepeatedButNotPastAReset()
    {
        Assert.That(await Drive(Sense(6, 0x3f0e), Good).WriteAsync(new byte[16]), Is.False);
        await Assert.ThatAsync(
            () => Drive(Sense(6, 0x3f0e), Reset).WriteAsync(new byte[16]).AsTask(), Fails(TapeFault.Reset));
    }

    [Test]
    public async Task Read_VoidTape_IsBlank()
    {
        var drive = Drive(Good, Sense(8, 0x1401));
        await drive.RewindAsync();
        Assert.That(await drive.ReadAsync(new byte[16]), Is.EqualTo(ReadOutcome.EndOfData));
    }

    [Test]
    public async Task Load_EmptyDriveThatReportsACorruptFormat_IsEmpty() =>
        Assert.That(await Drive(Sense(2, 0x3100)).TryLoadAsync(), Is.False);

    // RFC 3720 gives this checksum for 32 bytes of zeros, in the order in which they are sent.
    [Test]
    public async Task Write_WithBlockProtection_AppendsTheCrc32C()
    {
        static Step Page(string fields) => Returns($"23001000 4af0001c {fields}".PadRight(74, '0'));
        using var device = new ScriptedDevice(Page("000000"), Good, Page("020480"), Good);
        var drive = Drive(device);
        await drive.ProtectWritesAsync();
        _ = await drive.WriteAsync(new byte[32]);
        Assert.That(device.Parameters[^1], Is.EqualTo(new string('0', 64) + "aa36918a"));
    }

    [Test]
    public async Task Read_BlankCheckWithoutAnEndMark_IsBlankOnlyAtTheBeginning()
    {
        var drive = Drive(Good, Sense(8, 0x1403), Good, Good, Sense(8, 0x1403));
        await drive.RewindAsync();
        Assert.That(await drive.ReadAsync(new byte[16]), Is.EqualTo(ReadOutcome.EndOfData));
        await drive.RewindAsync();
        _ = await drive.SpaceFilesAsync(1);
        await Assert.ThatAsync(() => drive.ReadAsync(new byte[16]).AsTask(), Fails(TapeFault.Medium));
    }

    [Test]
    public Task Read_WithoutValidSense_Fails([Values("", "700008", "0000080000000000")] string sense) =>
        Assert.ThatAsync(() => Drive(new Step(2, sense)).ReadAsync(new byte[16]).AsTask(), Fails(TapeFault.Device));

    [Test]
    public Task Space_MediumError_NamesDeviceCommandCauseAndNextStep() => Assert.ThatAsync(
        () => Drive(Sense(3, 0x1100)).SpaceFilesAsync(1),
        Throws.TypeOf<TapeException>().With.Message.EqualTo(
            "/dev/sg7: SPACE failed: medium error, unrecovered read error (3/11/00, sense " +
            "700003000000000a0000000011). Clean the drive, and verify the cartridge."));

    [Test]
    public async Task Space_BeyondTheCountField_IsSplit()
    {
        using var device = new ScriptedDevice(Good, Sense(0x80, 1, 1));
        Assert.That(await Drive(device).SpaceBlocksAsync(0x800001), Is.False);
        Assert.That(device.Commands, Is.EqualTo(["11007fffff00", "110000000200"]));
    }

    [TestCase(0x4d, 0x0002, TapeFault.Overflow)]
    [TestCase(0x40, 0x0002, TapeFault.Overflow)]
    [TestCase(0x43, 0x0c00, TapeFault.Medium)]
    [TestCase(0x07, 0x2700, TapeFault.Protected)]
    [TestCase(0x07, 0x300c, TapeFault.Protected)]
    [TestCase(0x07, 0x3005, TapeFault.Incompatible)]
    [TestCase(0x07, 0x2702, TapeFault.Device)]
    [TestCase(0x04, 0x1001, TapeFault.Reset)]
    public Task Write_WithTheBlockLeftOver_Fails(int key, int code, TapeFault fault) =>
        Assert.ThatAsync(() => Drive(Sense(key, code, 16)).WriteAsync(new byte[16]).AsTask(), Fails(fault));

    [Test]
    public async Task Write_AtEarlyWarning_Succeeds()
    {
        var warning = Sense(0x40, 0x0002, 0) with { Length = 0 };
        var drive = Drive(warning, warning, warning);
        Assert.That(await drive.WriteAsync(new byte[16]), Is.True);
        Assert.That(await drive.WriteFileMarkAsync(), Is.True);
        Assert.That(await drive.FlushAsync(), Is.True);
    }

    [Test]
    public async Task Transfer_WhoseLengthTheAdapterDisputes_Fails([Values(-1, 0, 15, 17)] int length)
    {
        var drive = Drive(new Step(Length: length), new Step(Length: length));
        await Assert.ThatAsync(() => drive.ReadAsync(new byte[16]).AsTask(), Fails(TapeFault.Device));
        await Assert.ThatAsync(() => drive.WriteAsync(new byte[16]).AsTask(), Fails(TapeFault.Device));
    }

    [Test]
    public async Task Prepare_AdapterOrDriveWithSmallBlocks_NamesTheLimit()
    {
        using var device = new ScriptedDevice { MaxTransferBytes = 65536 };
        foreach (var drive in new[] { Drive(device), Drive(Returns("00 010000 0001")) })
            await Assert.ThatAsync(drive.PrepareAsync, Throws.TypeOf<TapeException>().With.Message.Contains("65536"));
    }

    [Test]
    public async Task Prepare_FixedBlocks_SelectsVariableOnesAndKeepsTheDensity()
    {
        using var device = new ScriptedDevice(
            Returns("00 800000 0001"), Returns("0b008008 5e000000 00000200"), Good, Returns("07000000 1d020100"));
        Assert.That(await Drive(device).PrepareAsync(), Is.EqualTo(new MediumState(true, true)));
        Assert.That(device.Parameters[2], Is.EqualTo("000010085e00000000000000"));
    }

    [Test]
    public async Task Motion_OfASlowDrive_HasTime()
    {
        using var device = new ScriptedDevice(Good, Good, Good, Good);
        var drive = Drive(device);
        _ = await drive.TryLoadAsync();
        _ = await drive.SpaceFilesAsync(1);
        _ = await drive.ReadAsync(new byte[16]);
        _ = await drive.FlushAsync();
        Assert.That(device.Timeouts, Is.All.GreaterThan(TimeSpan.FromMinutes(40)));
        Assert.That(device.Timeouts[0], Is.GreaterThan(TimeSpan.FromHours(2)));
    }

    [Test]
    public async Task WaitReady_Calibration_WaitsTwoHoursButNotForever()
    {
        var time = new SteppedTime();
        var twoHours = Enumerable.Repeat(Sense(2, 0x0401), 7300).ToArray();
        using var device = new ScriptedDevice([.. twoHours, Good, Good, .. twoHours, .. twoHours]);
        var drive = new TapeDrive(device, time);
        Assert.That(await time.RunAsync(drive.WaitReadyAsync(default)), Is.EqualTo(DriveState.Changed));
        Assert.That(await drive.WaitReadyAsync(default), Is.EqualTo(DriveState.Ready));
        await Assert.ThatAsync(() => time.RunAsync(drive.WaitReadyAsync(default)), Fails(TapeFault.Device));
    }

    [Test]
    public async Task WaitReady_Cleaning_IsEmptyOnceItEjects([Values(0x3a00, 0x0402)] int code)
    {
        using var device = new ScriptedDevice(Sense(2, 0x3003), Sense(2, 0x3003), Sense(2, code));
        Assert.That(await Drive(device).WaitReadyAsync(default), Is.EqualTo(DriveState.Empty));
        Assert.That(device.Commands, Has.Count.EqualTo(3));
    }

    [Test]
    public async Task WaitReady_AfterAReservationAbsorbedAReset_ReportsAChange()
    {
        var drive = Drive(Reset, Good, Good, Good, Good);
        Assert.That(await drive.ReserveAsync(new(1)), Is.True);
        Assert.That(await drive.WaitReadyAsync(default), Is.EqualTo(DriveState.Changed));
    }

    [Test]
    public async Task Reserve_HeldByAnotherMoverOfTheStore_PreemptsItsKey([Values("store", null)] string? id)
    {
        var (own, other) = (ReservationKey.Of(id, "settings", 2), ReservationKey.Of("store", "settings", 4).Value);
        using var device = new ScriptedDevice(HeldBy(other), Good, Conflict, HeldBy(other), Unsupported, Good, Good);
        Assert.That(await Drive(device).ReserveAsync(own), Is.True);
        Assert.That(
            string.Join(' ', device.Commands.Select(cdb => cdb[..6])),
            Is.EqualTo("5e0100 5f0603 5f0103 5e0100 5f0503 5f0403 5f0103"));
        Assert.That(device.Parameters[5], Is.EqualTo($"{own.Value:x16}{other:x16}{0:x16}"));
    }

    [TestCase("other", "settings")]
    [TestCase(null, "other")]
    public async Task Reserve_AnotherStoreIsFaster_UnregistersAndFails(string? id, string settings)
    {
        using var device = new ScriptedDevice(
            Good, Good, Conflict, HeldBy(ReservationKey.Of(id, settings, 2).Value), Good, Good);
        await Assert.ThatAsync(
            () => Drive(device).ReserveAsync(ReservationKey.Of("store", "settings", 2)), Fails(TapeFault.Reserved));
        Assert.That(device.Commands.Skip(4).Select(cdb => cdb[..4]), Is.EqualTo(["5f02", "5f00"]));
    }

    [Test]
    public async Task Drive_Preempted_CannotWriteButMayRelease()
    {
        var drive = Drive(Conflict, Conflict);
        await Assert.ThatAsync(drive.FlushAsync, Fails(TapeFault.Reserved));
        await Assert.ThatAsync(() => drive.ReleaseAsync(1), Throws.Nothing);
    }

    [Test]
    public async Task Unload_EmptyDrive_UnlocksFirstAndSucceeds()
    {
        using var device = new ScriptedDevice(Sense(2, 0x3a00), Sense(2, 0x3a00));
        await Drive(device).UnloadAsync();
        Assert.That(device.Commands, Is.EqualTo(["1e0000000000", "1b0000000000"]));
    }

    [Test]
    public async Task ReadAlerts_TruncatedPage_ReturnsTheRaisedFlags()
    {
        var alerts = await Drive(Returns("2e000140 0003600100 0004600101 0015600101 0016")).ReadAlertsAsync();
        Assert.That(
            alerts.Select(alert => (alert.Flag, alert.IsCritical, alert.NeedsCleaning)),
            Is.EqualTo([(4, true, false), (21, false, true)]));
    }

    [TestCase("00000000 80000001", ExpectedResult = 0x80000001L)]
    [TestCase("04000000 00000001", ExpectedResult = null)]
    public Task<long?> ReadPosition_KnownOrNot_IsDecoded(string reply) => Drive(Returns(reply)).ReadPositionAsync();

    private static EqualConstraint<TapeFault> Fails(TapeFault fault) =>
        Throws.TypeOf<TapeException>().With.Property(nameof(TapeException.Fault)).EqualTo(fault);

    private static Step HeldBy(ulong key) => Returns($"00000001 00000010 {key:x16} 0000000000030000");

    private static TapeDrive Drive(params Step[] steps) => Drive(new ScriptedDevice(steps));

    private static TapeDrive Drive(ScriptedDevice device) => new(device, new PauselessTime(TimeProvider.System));
}
