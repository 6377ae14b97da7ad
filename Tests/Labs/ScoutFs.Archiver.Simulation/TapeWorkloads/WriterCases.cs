using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Workloads;
using static ScoutFs.Archiver.Simulation.TapeWorkloads.TapeAdministrator;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>Several drives write at once, on several nodes.</summary>
internal sealed class WriterCases(TapeAdministrator admin) : TapeHistory(admin)
{
    private static readonly TapeLayout Four = new()
    {
        DriveCount = 4,
        CartridgeCount = 5,
        StreamBytes = 1,
        Delay = TimeSpan.FromDays(1),
    };

    private Invocation _mover = null!;
    private Invocation _borrower = null!;

    public static IEnumerable<TapeCase> List() =>
    [
        Case("14-writers/two-nodes", one => one.ShareAsync()),
        Case("14-writers/own-drives", one => one.CableApartAsync()),
        Case("14-writers/directories", one => one.KeepDirectoriesAsync()),
        Case("14-writers/limit", one => one.LimitAsync()),
        .. from fault in new[] { ScsiFault.Kill, ScsiFault.Signal, ScsiFault.Pause }
           from victim in new[] { "mover", "borrower" }
           from operation in new[] { Operation.Write, Operation.Read }
           select Case($"14-writers/{fault}-{victim}/{operation}", one => one.StrikeAsync(fault, victim, operation)),
        Case("14-writers/borrowed-drive-fails", one => one.BreakBorrowedAsync()),
        Case("14-writers/another-drive-reads-back", one => one.ReadBackElsewhereAsync()),
        Case("14-writers/unprotected-drive", one => one.LoseUnprotectedAsync()),
    ];

    private static TapeCase Case(string name, Func<WriterCases, Task> run) => new(name, admin => run(new(admin)));

    private async Task BeginSharingAsync(Quirks quirks = Quirks.None, Action? cable = null)
    {
        await BeginAsync(Four, quirks);
        cable?.Invoke();
        _mover = Admin.Start("run");
        await World.PassAsync(TimeSpan.FromSeconds(3));
        SwitchNode();
        _borrower = Admin.Start("run");
        await World.PassAsync(TimeSpan.FromSeconds(3));
        _ = await QueueAsync(8);
    }

    // Returns the nodes that have written with each drive.
    private Dictionary<SimUnit, HashSet<string>> WatchWriters(
        TimeSpan duration, HashSet<int>? counts = null, bool ignoresCatalogue = false)
    {
        Dictionary<SimUnit, HashSet<string>> writers = [];
        Observe(call =>
        {
            if (call.Task.Operation != Operation.Write
                || (ignoresCatalogue && call.Task.DataOut.Span.IndexOf("catalogue/"u8) >= 0))
                return;
            writers[call.Unit] = [.. writers.GetValueOrDefault(call.Unit, []), call.Command.Node.Name];
            call.Unit.Spend(World.Scheduler.Now - call.Unit.BusyUntil + duration);
            _ = counts?.Add(Room.Drives.Count(drive => drive.BusyUntil > World.Scheduler.Now + (duration / 4)));
        });
        return writers;
    }

    private async Task ShareAsync()
    {
        await BeginSharingAsync();
        HashSet<int> counts = [];

        // The mover writes the catalogue itself, in any drive. That turn is short, so file data follows it there.
        var writers = WatchWriters(TimeSpan.FromSeconds(20), counts, ignoresCatalogue: true);
        _ = await ExpectAsync(0, "tape flush");
        Require(counts.Max() == 4, "the drives do not write at once", counts.Max());
        Require(writers.Values.Count(nodes => nodes.Contains(_borrower.Node.Name)) == 2, "the shares are unequal");
        await Admin.DrainAsync();
        Require(
            Room.Drives.TrueForAll(drive => drive is { IsLocked: false, Reservations.Holder: null }),
            "a stop leaves a lock or a reservation");
        Require(!Cache.List("tape/unfenced/").Concat(Cache.List("tape/offers/")).Any(), "a stop leaves records");
        await EndAsync();
    }

    // Only the mover's node reaches the changer, and each node reaches two drives.
    private async Task CableApartAsync()
    {
        await BeginSharingAsync(Quirks.EjectFirst, () =>
        {
            _ = Room.Uncabled.Add(("v0b", Room.Changer!));
            Room.Uncabled.UnionWith(Room.Drives.Select((drive, at) => (at < 2 ? "v0b" : "v0a", (SimUnit)drive)));
        });
        var writers = WatchWriters(TimeSpan.FromSeconds(5));
        _ = await ExpectAsync(0, "tape flush --evict");
        Require(writers.Count == 4, "a drive of the other node does not write", writers.Count);
        _ = await ExpectAsync(0, "status");
        _ = await ExpectAsync(0, "release ~");
        _ = await ExpectAsync(0, "recall ~");
        _ = await ExpectAsync(1, $"tape takeover --force {Room.Drives[3].Path}", "does not reach");
        _ = await ExpectAsync(0, "tape takeover --force");

        var cleaner = Admin.Buy(Cache, "CLN001L1");
        cleaner.CleaningsLeft = 5;
        _ = await ExpectAsync(1, $"tape clean {Room.Drives[3].Path}", "does not reach");
        _ = await ExpectAsync(0, "tape clean");
        Require(cleaner.CleaningsLeft == 3, "a drive of the other node is cleaned", cleaner.CleaningsLeft);
    }

    // The files of four directories are created in turns.
    private async Task KeepDirectoriesAsync()
    {
        await BeginAsync(Four);
        var directories = Enumerable.Range(0, 4)
            .Select(number => Admin.Volume.Create(1, $"d{number}", SimVolume.DirectoryMode)).ToList();
        var inos = (
            from number in Enumerable.Range(0, 3)
            from directory in directories
            select Admin.Volume.Create(directory, $"{number}", SimVolume.FileMode)).ToList();
        inos.ForEach(ino => Admin.Volume.Write(ino, World.Site.NewContent(Applications.LargeBytes)));
        var files = inos.Select(ino => Admin.Volume.Inodes[ino]).ToList();
        _ = await ExpectAsync(0, "archive ~");
        _ = await ExpectAsync(0, "tape flush");
        var places = files.Select(file => (file.Links[0].Directory, Room.Cartridges.First(cartridge =>
            TapeFile.List(cartridge, World.Site).Any(one => one.Members.Exists(member => member.Has(file.Content!))))));
        Require(places.Distinct().Count() == 4, "a directory is divided among cartridges");
        Require(places.DistinctBy(place => place.Item2).Count() > 2, "the drives are not used");
    }

    private async Task LimitAsync()
    {
        await BeginAsync(Four);
        Cache.Tape = Cache.Tape! with { MaxWriters = 2 };
        _ = await QueueAsync(8);
        var writers = WatchWriters(TimeSpan.FromSeconds(1));
        _ = await ExpectAsync(0, "tape flush");
        Require(writers.Count == 2, "tape.maxWriters is ignored", writers.Count);
    }

    // A paused process wakes up just when another one uses its drive.
    private async Task StrikeAsync(ScsiFault fault, string victim, Operation operation)
    {
        await BeginSharingAsync();
        var struck = victim == "mover" ? _mover : _borrower;
        var (hasWritten, drive) = (false, default(SimUnit));
        Admin.Tapes.ChooseFault = call =>
        {
            hasWritten |= call.Command == _borrower && call.Task.IsWrite;
            struck.Job.IsPaused &= call.Command == struck || call.Unit != drive || !call.Task.MovesTape;
            if (call.Task.IsWrite)
                call.Unit.Spend(World.Scheduler.Now - call.Unit.BusyUntil + TimeSpan.FromSeconds(3));
            if (drive is not null || !hasWritten || call.Command != struck || call.Task.Operation != operation)
                return ScsiFault.None;
            drive = call.Unit;
            return fault;
        };
        Admin.Node = (victim == "mover" ? _borrower : _mover).Node;
        var flush = Admin.Start("tape flush");
        await UntilAsync(10, () => !flush.Job.IsAlive, "the flush does not end");
        Require(drive is not null && flush.Job.ExitCode == 0, "the flush does not survive the fault", flush);
        await EndAsync();
    }

    private async Task BreakBorrowedAsync()
    {
        await BeginSharingAsync();
        Observe(call =>
        {
            if (call.Command == _borrower && call.Task.IsWrite && Room.Drives.TrueForAll(one => one.Defect == 0))
                ((SimDrive)call.Unit).Defect = Defect.Dead;
        });
        _ = await ExpectAsync(0, "tape flush");
        _ = await ExpectAsync(1, "status", $"The drive {Room.Drives.First(one => one.Defect != 0).Path} has failed");
        await EndAsync();
    }

    private async Task ReadBackElsewhereAsync()
    {
        await BeginAsync(Four);
        Cache.Tape = Cache.Tape! with { MaxWriters = 1 };
        _ = await QueueAsync();
        var files = Admin.Volume.Files.Where(file => file.Online > 0).ToList();
        var (hasWritten, writer, hasOtherRead) = (false, default(SimUnit), false);
        Admin.Tapes.ChooseFault = call =>
        {
            hasWritten |= call.Task.IsWrite;
            if (!hasWritten || call.Task.Operation != Operation.Read)
                return ScsiFault.None;
            hasOtherRead |= call.Unit != (writer ??= call.Unit);
            return call.Unit == writer ? ScsiFault.Error : ScsiFault.None;
        };
        _ = await ExpectAsync(0, "tape flush");
        Admin.Tapes.ChooseFault = _ => ScsiFault.None;
        Require(hasOtherRead, "no other drive has read");
        var members = Room.Cartridges.SelectMany(one => TapeFile.List(one, World.Site)).SelectMany(one => one.Members);
        Require(
            files.All(file => members.Count(member => member.Has(file.Content!)) == 1), "the data is written again");
        await EndAsync();
    }

    // Nothing fences the borrower, so its drives are left alone. The others go on.
    private async Task LoseUnprotectedAsync()
    {
        await BeginSharingAsync(Quirks.NoReservations);
        (Admin.HasOperator, Admin.Node) = (false, _mover.Node);
        SimUnit? drive = null;
        Admin.Tapes.ChooseFault = call =>
        {
            Require(call.Unit != drive || !call.Task.MovesTape, "an unprotected drive is taken over");
            drive ??= call.Command == _borrower && call.Task.IsWrite ? call.Unit : null;
            return call.Command == _borrower && call.Unit == drive ? ScsiFault.Kill : ScsiFault.None;
        };
        _ = await ExpectAsync(0, "tape flush");
        await World.PassAsync(TimeSpan.FromSeconds(65));
        _ = await ExpectAsync(1, "status", "unresponsive mover on v0b");
        Admin.Tapes.Plan(ScsiFault.None);
        Admin.HasOperator = true;
        _ = await ExpectAsync(0, "tape takeover");
        await EndAsync();
    }
}
