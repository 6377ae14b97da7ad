using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using static ScoutFs.Archiver.Simulation.TapeWorkloads.TapeAdministrator;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>Fixed histories for the known ways in which tape software fails.</summary>
internal sealed class TapeCases(TapeAdministrator admin) : TapeHistory(admin)
{
    /// <summary>All cases, but of the sweeps over commands only each Nth.</summary>
    public static IEnumerable<TapeCase> List(int every) =>
        ListSweeps().Where((_, at) => at % every == 0).Concat(
        [
            .. MediaCases.List(),
            .. OperationCases.List(),
            .. SharedDriveCases.List(),
            .. EvidenceCases.List(),
            .. DefectCases.List(),
            .. WriterCases.List(),
            .. ServiceCases.List(),
            .. IndexCases.List(every),
            Planted("append-at-start", TapeGuarantees.Overwrite, one => one.PlantAppendAsync(_ => 0)),
            Planted("append-one-early", TapeGuarantees.Overwrite, one => one.PlantAppendAsync(end => end - 1)),
            Planted("no-read-back", TapeGuarantees.EarlyRelease, one => one.PlantUnreadAsync()),
            Planted("erased-tape", TapeGuarantees.Loss, one => one.PlantErasureAsync()),
            Planted(
                "no-fence",
                TapeGuarantees.Interleaving,
                one => one.PauseMoverAsync(Quirks.NoReservations | Quirks.NoAppendOnly)),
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

    private async Task<bool> InterruptAsync(string line, Enum fault, int number)
    {
        Room.Mechanics = new() { BufferBlocks = 2 };
        await BeginAsync();
        string verb = line.Split(' ')[1];
        if (verb is "flush" or "reuse")
            _ = await (verb == "flush" ? QueueAsync() : ExpectAsync(0, $"tape repack {First}"));
        _ = Admin.Buy(Cache);
        Admin.Tapes.Plan(fault as ScsiFault? ?? ScsiFault.None, number);
        var struck = await Admin.RunAsync(line, null, (number, fault as Fault? ?? Fault.None));
        Admin.Tapes.Plan(ScsiFault.None);
        SwitchNode();
        _ = await Admin.RunAsync("release ~");
        if (verb is "label" or "reuse" && await Admin.RunAsync(line) is { Job.ExitCode: 1 } refused)
        {
            // A torn or corrupt label looks like foreign data.
            Require(fault is ScsiFault.Corrupt or ScsiFault.PowerCycle or ScsiFault.PowerLoss, "no label", refused);
            _ = await Admin.RunAsync($"tape forget {line.Split(' ')[2]}");
            _ = await ExpectAsync(0, $"tape label {line.Split(' ')[2]} --force");
        }

        await Admin.InsistAsync(line);
        await EndAsync();
        return Admin.Tapes.FaultCount > 0 || struck.Suffered != Fault.None;
    }

    // The head is moved after the mover's last check, as if the mover had miscounted.
    private async Task PlantAppendAsync(Func<int, int> misplace)
    {
        await BeginAsync(null, Quirks.NoAppendOnly);
        Observe(call => Drive.Position = call.Task.IsWrite ? misplace(Drive.Position) : Drive.Position);
        _ = await Admin.RunAsync("tape flush");
    }

    private async Task PlantUnreadAsync()
    {
        await BeginAsync();
        _ = await QueueAsync();
        _ = await ExpectAsync(0, "tape flush");
        Room[First].Objects.ForEach(block => block.WasRead = false);
        _ = await Admin.RunAsync("release ~");
    }

    private async Task PlantErasureAsync()
    {
        await BeginAsync(new() { Stores = "TD" });
        _ = Room.TryTakeOut(Room[First]);
        Room[First].Truncate(2);
        _ = await Admin.RunAsync("tape flush");
    }
}
