using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Simulation.Workloads;
using static ScoutFs.Archiver.Simulation.TapeWorkloads.TapeAdministrator;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>Fixed histories for the known ways in which tape software fails.</summary>
internal sealed partial class TapeCases(TapeAdministrator admin)
{
    private const string First = "P001L9";
    private const string Second = "P002L9";

    private int _fileCount;

    private World World => admin.World;

    private TapeRoom Room => admin.Room;

    private SimDrive Drive => Room.Drives[0];

    private SimStore Cache => admin.Stores[0];

    /// <summary>All cases, but of the sweeps over commands only each Nth.</summary>
    public static IEnumerable<TapeCase> List(int every) =>
        ListSweeps().Where((_, at) => at % every == 0).Concat(ListMedia()).Concat(ListOperation()).Concat(
        [
            Planted("append-at-start", TapeGuarantees.Overwrite, one => one.PlantAppendAsync(_ => 0)),
            Planted("append-one-early", TapeGuarantees.Overwrite, one => one.PlantAppendAsync(end => end - 1)),
            Planted("no-read-back", TapeGuarantees.EarlyRelease, one => one.PlantUnreadAsync()),
            Planted("erased-tape", TapeGuarantees.Loss, one => one.PlantErasureAsync()),
            Planted("no-fence", TapeGuarantees.Interleaving, one => one.PauseMoverAsync(Quirks.NoReservations)),
        ]);

    private static TapeCase Case(string name, Func<TapeCases, Task> run) => new(name, admin => run(new(admin)));

    private static TapeCase Planted(string name, string rule, Func<TapeCases, Task> run) => Case(
        $"planted/{name}",
        async one =>
        {
            try
            {
                await run(one);
            }
            catch (ViolationException violation) when (violation.Rule == rule)
            {
                return;
            }

            throw new ViolationException("a planted fault is not found", rule);
        });

    // A sweep ends with the first number that its command does not reach.
    private static IEnumerable<TapeCase> ListSweeps()
    {
        Enum[] faults = [.. Enum.GetValues<ScsiFault>()[1..].Cast<Enum>(), Fault.Kill, Fault.PowerLoss];
        string[] lines = ["tape flush", $"tape repack {First}", $"tape reuse {First}", "tape label P003L9", "recall ~"];
        foreach (var (line, fault) in lines.SelectMany(_ => faults, ValueTuple.Create))
        {
            string verb = line.Split(' ').First(word => word != "tape"), target = fault is Fault ? "store" : "scsi";
            bool isOver = false;
            foreach (int number in Enumerable.Range(0, 2000).TakeWhile(_ => !isOver))
            {
                yield return Case($"01-interrupt/{verb}/{target}-{fault}/{number}", async one =>
                {
                    bool hasHappened = await one.InterruptAsync(line, fault, number);
                    isOver = !hasHappened;
                });
            }
        }
    }

    private Task<Invocation> ExpectAsync(int exitCode, string line, string text = "") =>
        admin.ExpectAsync(exitCode, line, text);

    // Afterwards some files are only on the first cartridge.
    private async Task BeginAsync(TapeLayout? layout = null, Quirks quirks = Quirks.None)
    {
        Room.Quirks = quirks;
        await admin.InstallAsync(layout ?? new());
        admin.Bring(Cache, Room[First]);
        admin.Files.Write("small", Applications.SmallBytes);
        admin.Files.Write("large", Applications.LargeBytes);
        admin.Files.Write("sparse", Applications.SparseBytes);
        _ = await ExpectAsync(0, "run --once");
        await EvictAsync();
    }

    // Afterwards new files wait in the cache.
    private Task<Invocation> QueueAsync(int count = 3)
    {
        for (; count > 0; count--)
            admin.Files.Write($"new{++_fileCount}", HugeBytes);
        return ExpectAsync(0, "archive ~");
    }

    private async Task EvictAsync()
    {
        await admin.InsistAsync("tape flush --evict");
        var release = await ExpectAsync(0, "release ~");
        Require(admin.Volume.Files.All(file => file.Online == 0), "a file on tape is not released", release);
    }

    // All files must come back from tape, with the cache's records and without them.
    private async Task EndAsync()
    {
        admin.Tapes.Plan(ScsiFault.None);
        await admin.DrainAsync();
        await EvictAsync();
        _ = await ExpectAsync(0, "recall ~");
        await admin.RebuildAsync(Cache);
    }

    private async Task UnchangedAsync(SimCartridge cartridge, Func<Task> work)
    {
        var before = cartridge.Objects.ToList();
        await work();
        Require(before.SequenceEqual(cartridge.Objects), "a cartridge was written", cartridge.Barcode);
        await World.CheckAsync();
    }

    private void SwitchNode() => admin.Node = admin.Node with { Mount = 1 - admin.Node.Mount };

    private void Observe(Action<ScsiCall> action) => admin.Tapes.ChooseFault = call =>
    {
        action(call);
        return ScsiFault.None;
    };

    // Runs a command until a fault at one of its commands of some kind has ended or paused it.
    private async Task<Invocation> StrikeAsync(string line, ScsiFault fault, Operation operation, int skipCount = 0)
    {
        int before = admin.Tapes.FaultCount;
        admin.Tapes.Plan(fault, skipCount, call => call.Task.Operation == operation);
        var command = await admin.RunAsync(line);
        Require(admin.Tapes.FaultCount > before, "the planned fault has not happened", command);
        return command;
    }

    private async Task<bool> InterruptAsync(string line, Enum fault, int number)
    {
        Room.Mechanics = new() { BufferBlocks = 2 };
        await BeginAsync();
        string verb = line.Split(' ')[1];
        if (verb is "flush" or "reuse")
            _ = await (verb == "flush" ? QueueAsync() : ExpectAsync(0, $"tape repack {First}"));
        _ = admin.Buy(Cache);
        admin.Tapes.Plan(fault as ScsiFault? ?? ScsiFault.None, number);
        var struck = await admin.RunAsync(line, null, (number, fault as Fault? ?? Fault.None));
        admin.Tapes.Plan(ScsiFault.None);
        SwitchNode();
        _ = await admin.RunAsync("release ~");
        if (verb is "label" or "reuse" && await admin.RunAsync(line) is { Job.ExitCode: 1 } refused)
        {
            // A torn or corrupt label looks like foreign data.
            Require(fault is ScsiFault.Corrupt or ScsiFault.PowerCycle or ScsiFault.PowerLoss, "no label", refused);
            _ = await admin.RunAsync($"tape forget {line.Split(' ')[2]}");
            _ = await ExpectAsync(0, $"tape label {line.Split(' ')[2]} --force");
        }

        await admin.InsistAsync(line);
        await EndAsync();
        return admin.Tapes.FaultCount > 0 || struck.Suffered != Fault.None;
    }

    // The head is moved after the mover's last check, as if the mover had miscounted.
    private async Task PlantAppendAsync(Func<int, int> misplace)
    {
        await BeginAsync();
        Observe(call => Drive.Position = call.Task.IsWrite ? misplace(Drive.Position) : Drive.Position);
        _ = await admin.RunAsync("tape flush");
    }

    private async Task PlantUnreadAsync()
    {
        await BeginAsync();
        _ = await QueueAsync();
        _ = await ExpectAsync(0, "tape flush");
        Room[First].Objects.ForEach(block => block.WasRead = false);
        _ = await admin.RunAsync("release ~");
    }

    private async Task PlantErasureAsync()
    {
        await BeginAsync(new() { Stores = "TD" });
        _ = Room.TryTakeOut(Room[First]);
        Room[First].Truncate(2);
        _ = await admin.RunAsync("tape flush");
    }
}
