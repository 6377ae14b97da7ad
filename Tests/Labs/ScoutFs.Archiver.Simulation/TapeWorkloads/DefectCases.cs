using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using static ScoutFs.Archiver.Simulation.TapeWorkloads.TapeAdministrator;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>An error counts against the part that has caused it, and the other parts keep working.</summary>
internal sealed class DefectCases(TapeAdministrator admin) : TapeHistory(admin)
{
    private static readonly string[] Lines = ["tape flush", "recall ~", $"tape verify {First}", $"tape repack {First}"];

    private SimDrive Loaded => Room.Find(Room[First])!.Drive!;

    public static IEnumerable<TapeCase> List() =>
    [
        .. from defect in Enum.GetValues<Defect>()[1..]
           from line in Lines
           select Case($"13-drive/{defect}/{line}", one => one.BreakAsync(defect, line)),
        .. from defect in Enum.GetValues<Defect>()[1..]
           from line in Lines
           select Case($"13-drives/{defect}/{line}", one => one.BreakAllButOneAsync(defect, line)),
        Case("13-drive/recovery", one => one.RecoverAsync()),
        Case("13-drive/stuck-cartridge", one => one.LeaveStuckAsync()),
        Case("13-drive/only-drive-reads-nothing", one => one.ClogOnlyDriveAsync()),
        Case("13-drive/only-drive-writes-nothing", one => one.FailOnlyDriveAsync()),
        Case("13-drive/label-is-not-forced", one => one.ForceInBadDriveAsync()),
        Case("13-drive/media-type-is-remembered", one => one.RememberTypeAsync()),
        Case("13-drive/only-good-one-has-failed-last", one => one.FailGoodDriveOnceAsync()),
        Case("13-drive/disable", one => one.DisableAsync()),
        Case("13-drive/disable-with-a-failed-release", one => one.FailReleaseAsync(hasService: false)),
        Case("13-drive/disable-with-a-failed-release-in-a-service", one => one.FailReleaseAsync(hasService: true)),
        Case("13-drive/disable-without-changer", one => one.DisableSingleAsync()),
        Case("13-drive/disabled-with-a-wanted-cartridge", one => one.WantStuckAsync()),
        Case("13-cartridge/unwritable", one => one.FailCartridgeAsync()),
        Case("13-cartridge/unreadable-beside-dead-drive", one => one.ScratchAsync(Defect.Dead)),
        Case("13-cartridge/unreadable-beside-clogged-drive", one => one.ScratchAsync(Defect.ReadsNothing)),
        Case("13-cartridge/unreadable-in-both-drives", one => one.ScratchAsync(Defect.None)),
        Case("13-cartridge/start-unreadable", one => one.CreaseStartAsync()),
        Case("13-cartridge/close", one => one.CloseAsync()),
        Case("13-robot/slot", one => one.JamSlotAsync()),
        Case("13-robot/all", one => one.JamRobotAsync()),
    ];

    private static TapeCase Case(string name, Func<DefectCases, Task> run) => new(name, admin => run(new(admin)));

    private async Task SucceedUnblamedAsync(string line)
    {
        if (line == "tape flush")
            _ = await QueueAsync();
        _ = await ExpectAsync(0, line);
        await RequireUnblamedAsync();
    }

    private async Task RequireUnblamedAsync()
    {
        var list = await ExpectAsync(0, "tape list");
        Require(
            !Prints(list, "closed") && !Prints(list, "suspect") && !Prints(list, "unreadable"),
            "a good cartridge is blamed",
            list);
    }

    private async Task BreakAsync(Defect defect, string line)
    {
        await BeginAsync(new() { DriveCount = 2 });
        var broken = Loaded;
        broken.Defect = defect;
        await SucceedUnblamedAsync(line);
        bool isHarmless = defect == Defect.TooOld || (defect == Defect.WritesNothing && line != "tape flush");
        if (!isHarmless)
            _ = await ExpectAsync(1, "status", $"The drive {broken.Path} has failed");
        await EndAsync();
    }

    // Drives that share a defect agree with each other, which proves nothing about the cartridge.
    private async Task BreakAllButOneAsync(Defect defect, string line)
    {
        await BeginAsync(new() { DriveCount = 8 });
        foreach (var drive in Room.Drives.Except([Room.Drives.Last(one => one != Loaded)]))
            drive.Defect = defect;
        await SucceedUnblamedAsync(line);
        await EndAsync();
    }

    private async Task RecoverAsync()
    {
        await BeginAsync(new() { DriveCount = 2 });
        Loaded.Defect = Defect.ReadsOnlyLabels;
        await Admin.RecoverAsync(Cache, () => ExpectAsync(0, "tape recover"));
        _ = await ExpectAsync(0, "recall ~");
    }

    private async Task LeaveStuckAsync()
    {
        await BeginAsync(new() { DriveCount = 2 }, Quirks.EjectFirst);
        (Loaded.Defect, Admin.HasOperator) = (Defect.Dead, false);
        await AvoidAsync(Room[First]);
        var recall = Admin.Start("recall ~large");
        await UntilAsync(1, () => Prints(recall, "is stuck in the drive"), "a reader does not learn why it waits");
        Admin.HasOperator = true;
        await SucceedAsync(recall);
    }

    // The copies count again as soon as the label is read.
    private async Task ClogOnlyDriveAsync()
    {
        await BeginAsync(new() { Delay = TimeSpan.FromDays(1) });
        _ = await ExpectAsync(0, "recall ~");
        _ = await ExpectAsync(0, "tape flush --evict");
        Drive.Defect = Defect.ReadsNothing;
        _ = await ExpectAsync(1, $"tape verify {First}", "cannot read the label");
        await RequireUnblamedAsync();
        _ = await ExpectAsync(1, "release ~");
        Drive.Defect = Defect.None;
        _ = await ExpectAsync(0, $"tape verify {First}");
        await EndAsync();
    }

    private async Task FailOnlyDriveAsync()
    {
        await BeginAsync(new() { CartridgeCount = 3 });
        Drive.Defect = Defect.WritesNothing;
        _ = await QueueAsync();
        _ = await ExpectAsync(1, "tape flush", "write error");
        await RequireUnblamedAsync();
        Drive.Defect = Defect.None;
        await EndAsync();
    }

    private async Task ForceInBadDriveAsync()
    {
        await BeginAsync(new() { Stores = "TT", DriveCount = 2 });
        _ = await ExpectAsync(0, $"tape export {First} --store primary");
        Admin.Bring(Cache, Room[First]);

        // The mover prefers an empty drive.
        var clogged = Room.Drives[2];
        if (clogged.Cartridge is { } loaded && Room.TryTakeOut(loaded))
            Room.PutIn(loaded);
        clogged.Defect = Defect.ReadsNothing;
        _ = await ExpectAsync(1, $"tape label {First} --force --store second", "--erase-store");
    }

    private async Task RememberTypeAsync()
    {
        await BeginAsync(new() { DriveCount = 2 });
        var old = Loaded;
        old.Defect = Defect.TooOld;
        _ = await ExpectAsync(0, $"tape verify {First}");
        _ = await ExpectAsync(0, "tape drives", "not L9");
        Observe(_ => Require(old.Cartridge is null, "a drive gets a type of cartridge that it has refused"));
        _ = await ExpectAsync(0, $"tape verify {Second} {First}");
        _ = await ExpectAsync(0, "status");
    }

    private async Task DisableAsync()
    {
        await BeginAsync(new() { DriveCount = 2 });
        var (drive, other) = (Loaded, Room.Drives.First(one => one != Loaded));
        _ = await ExpectAsync(1, "tape disable nowhere", "does not list");
        _ = await ExpectAsync(0, $"tape disable {drive.Path}");
        Require(drive is { Cartridge: null, Reservations.Holder: null }, "a disabled drive is not free");
        Observe(call => Require(call.Unit != drive, "a disabled drive gets a command"));
        SwitchNode();
        _ = await ExpectAsync(0, $"tape verify {First} {Second}");
        _ = await ExpectAsync(0, "status");
        _ = await ExpectAsync(0, $"tape disable {other.Path}");
        _ = await ExpectAsync(1, "tape flush", "All drives are disabled");
        _ = await ExpectAsync(1, "status", "All drives are disabled");
        Admin.Tapes.Plan(ScsiFault.None);
        _ = await ExpectAsync(0, $"tape enable {drive.Path}");
        await EndAsync();
    }

    private async Task FailReleaseAsync(bool hasService)
    {
        await BeginAsync(new() { DriveCount = 2 });
        var drive = Loaded;
        if (hasService)
        {
            _ = Admin.Start("run");
            await UntilAsync(2, () => drive.Reservations.Holder is not null, "the service does not reserve its drive");
        }

        Admin.Tapes.ChooseFault = call =>
            call.Unit == drive && drive.Cartridge is null && call.Task.Operation == Operation.ReserveOut
                ? ScsiFault.Error
                : ScsiFault.None;
        _ = await ExpectAsync(1, $"tape disable {drive.Path}", "may still be reserved");
        Admin.Tapes.Plan(ScsiFault.None);
        _ = await ExpectAsync(0, $"tape disable {drive.Path}");
        Require(drive.Reservations.Holder is null, "a disabled drive is not free");
    }

    private async Task DisableSingleAsync()
    {
        await BeginAsync(new() { HasChanger = false });
        var drive = Room.Drives.Single(one => one.Cartridge is not null);
        Admin.HasOperator = false;
        _ = await ExpectAsync(0, $"tape disable {drive.Path}");
        Require(drive is { IsEjected: true, Reservations.Holder: null }, "a disabled drive is not free");
        Admin.HasOperator = true;
        _ = await ExpectAsync(0, $"tape enable {drive.Path}");
        await EndAsync();
    }

    // Two drives are broken, and then the third has a passing fault.
    private async Task FailGoodDriveOnceAsync()
    {
        await BeginAsync(new() { DriveCount = 3 });
        for (int count = 0; count < 2; count++)
        {
            Loaded.Defect = Defect.WritesNothing;
            _ = await QueueAsync(1);
            _ = await ExpectAsync(0, "tape flush");
        }

        _ = await QueueAsync(1);
        _ = await StrikeAsync("tape flush", ScsiFault.Error, Operation.Write);
        _ = await ExpectAsync(0, "tape flush");
        await RequireUnblamedAsync();
    }

    private async Task WantStuckAsync()
    {
        await BeginAsync(new() { DriveCount = 2 });
        var broken = Loaded;
        (broken.Defect, Admin.HasOperator) = (Defect.Dead, false);
        Room.Changer!.Unreachable.UnionWith(Room.Changer.OfType(SimChanger.ElementType.Slot));
        _ = await ExpectAsync(0, $"tape disable {broken.Path}", "Take its cartridge out");
        Room.Changer.Unreachable.Clear();
        var recall = Admin.Start("recall ~");
        await UntilAsync(2, () => Prints(recall, $"{InDisabledDrive} {broken.Path}"), "recall does not name the drive");
        _ = await ExpectAsync(1, "status", InDisabledDrive);
        Admin.HasOperator = true;
        await SucceedAsync(recall);
    }

    private async Task FailCartridgeAsync()
    {
        await BeginAsync(new() { DriveCount = 2 });
        _ = await QueueAsync();
        Admin.Tapes.ChooseFault = call => call is { Task.IsWrite: true, Unit: SimDrive { Cartridge.Barcode: First } }
            ? ScsiFault.WriteError
            : ScsiFault.None;
        _ = await ExpectAsync(0, "tape flush");
        _ = await ExpectAsync(0, "tape list", "closed");
        _ = await ExpectAsync(0, "status");
        await EndAsync();
    }

    private async Task ScratchAsync(Defect other)
    {
        await BeginAsync(new() { DriveCount = 2 });
        var finder = Loaded;
        Room.Drives.First(drive => drive != finder).Defect = other;
        Admin.Guarantees.Damage(() => Admin.Guarantees.MembersOf(Cache)
            .First(member => member.Has(Admin.Volume.Find("large")!.Content!)).Blocks[^1].IsUnreadable = true);
        _ = await ExpectAsync(1, $"tape verify {First}", "objects on P001L9 are unreadable");
        Require(!Prints(await Admin.RunAsync("status"), $"The drive {finder.Path} has"), "a good drive is blamed");
    }

    private async Task CreaseStartAsync()
    {
        await BeginAsync();
        int count = Room[First].Objects.Count;
        _ = await QueueAsync(1);
        await EvictAsync();
        Admin.Guarantees.Damage(() => Room[First].Objects[..count].ForEach(one => one.IsUnreadable = !one.IsFileMark));
        _ = await ExpectAsync(0, "recall ~new1");
    }

    private async Task CloseAsync()
    {
        await BeginAsync();
        _ = await ExpectAsync(1, "tape close P009L9", "has no cartridge");
        _ = await ExpectAsync(0, $"tape close {First}");
        _ = await ExpectAsync(0, $"tape verify {First}");
        await AvoidAsync(Room[First]);
        await EvictAsync();
        _ = await ExpectAsync(0, $"tape reopen {First}");
        _ = await ExpectAsync(0, $"tape close {Second}");
        await Admin.RecoverAsync(Cache, null);
        await EndAsync();
    }

    private async Task JamSlotAsync()
    {
        await BeginAsync(new() { CartridgeCount = 3 });
        var home = Room.Changer!.Elements.First(one => one.Address == Room.Find(Room[First])!.Source);
        Room.Changer.Unreachable.UnionWith([home, Room.Find(Room[Second])!]);
        _ = await ExpectAsync(0, $"tape close {First}");
        await AvoidAsync(Room[Second]);
        _ = await ExpectAsync(0, "status");
    }

    private async Task JamRobotAsync()
    {
        await BeginAsync();
        _ = await ExpectAsync(0, $"tape verify {Second}");
        Room.Changer!.Unreachable.UnionWith(Room.Changer.OfType(SimChanger.ElementType.Slot));
        await AvoidAsync(Room[First]);
        _ = await ExpectAsync(0, "tape drives", "ready");
    }
}
