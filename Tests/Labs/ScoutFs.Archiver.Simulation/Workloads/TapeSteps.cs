using System;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Simulation.TapeWorkloads;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>The library of a <see cref="SeededRun"/>, and the steps that only a tape store has.</summary>
internal sealed class TapeSteps(World world, SeededRun run, SimStore store)
{
    private readonly TapeAdministrator _admin = new(world);

    public SimStore Store => store;

    private Choices Choices => world.Choices;

    private TapeRoom Room => _admin.Room;

    /// <summary>Only <c>run</c> reads tapes to fill a store or to copy a restored file. Others say so.</summary>
    public static bool AsksForService(Invocation command) =>
        command.Prints("The data is on the tape", "is not up to date")
        || command.Prints("The data is on the tape", "Retrying later");

    /// <summary>Makes the store the cache of a new library.</summary>
    public void Connect()
    {
        Room.Quirks = Choices.Pick(Quirks.None, Quirks.LazyBuffer, Quirks.EjectFirst | Quirks.DescriptorSense);
        for (int count = Choices.Pick(1, 1, 2); count > 0; count--)
            Room.Drives.Add(new SimDrive(Room, $"/simulated/drive{count}"));
        Room.Changer = new SimChanger(Room, slotCount: 16);
        store.Tape = new TapeSettings(Room.Changer.Path, [.. Room.Drives.Select(drive => drive.Path)])
        {
            Delay = TimeSpan.FromSeconds(5),
            PackCount = Choices.Pick(1, 3, 1000),
        };
        store.Assemble = new TapeObjects(store, _admin.Guarantees).Read;
    }

    public Task LabelAsync(Node node) => On(node).LabelAsync(store, 2);

    /// <summary>Does what a failed command asks for, such as labeling another cartridge.</summary>
    public async Task FollowAsync(Invocation failed)
    {
        await On(failed.Node).FollowAsync(failed);
        if (!AsksForService(failed) || world.Running.Any())
            return;
        var service = world.Start(failed.Node, ["run"]);
        await world.PassAsync(TimeSpan.FromSeconds(4));
        service.Job.Signal();
        await world.WaitAsync(service);
    }

    public async Task EvictAsync(Node node)
    {
        _ = await run.ExecuteAsync(node.Release());
        _ = await run.ExecuteAsync(new Request(node, "tape", "flush", "--evict"));
    }

    /// <summary>Does what the manual requires after the cache was restored from a backup.</summary>
    public async Task ScanAsync(Node node)
    {
        await run.StopAllAsync();
        _ = await On(node).RunAsync($"tape scan {string.Join(' ', Room.Cartridges.Select(one => one.Barcode))}");
        _ = await node.Verify().RunAsync(world);
    }

    /// <summary>Runs one random step.</summary>
    public Task RunAsync(Node node) => Choices.Pick<Func<Node, Task>>(
        EvictAsync, ReuseAsync, ReuseAfterDamageAsync, LoseCacheAsync, DisturbAsync, RewindAsync, RewindAsync,
        LeaveSettingsAsync, ReserveAsync)(node);

    // A repack needs an empty cartridge, which has only its label and a file mark.
    private async Task<SimCartridge?> PrepareRepackAsync(Node node)
    {
        if (!HasEmpty() && world.AreStoresWorking && !world.Running.Any())
            await On(node).LabelAsync(store, 1);
        return HasEmpty() ? Choices.PickOrNull(Room.Cartridges.Where(one => one.Objects.Count > 2)) : null;

        bool HasEmpty() => Room.Cartridges.Exists(one => one.Objects.Count == 2);
    }

    private async Task ReuseAsync(Node node)
    {
        if (await PrepareRepackAsync(node) is not { } source)
            return;
        if (Choices.Percent(85))
            _ = await TryAsync(node, "repack", source.Barcode);
        if (Choices.Percent(30))
            await run.ChangeAndArchiveAsync(node);
        _ = await TryAsync(node, "reuse", source.Barcode);
    }

    // The copies that a repack has made become unreadable, so its source has the only good ones.
    private async Task ReuseAfterDamageAsync(Node node)
    {
        await run.StopAllAsync();
        if (!await TryFlushAsync(node) || await PrepareRepackAsync(node) is not { } source)
            return;
        var old = Room.Cartridges.SelectMany(one => one.Objects).ToList();
        if ((await _admin.RunAsync($"tape repack {source.Barcode}")).Job.ExitCode != 0 || !await TryFlushAsync(node))
            return;
        var blocks = _admin.Guarantees.MembersOf(store).Where(member => member.HasData).SelectMany(one => one.Blocks);
        if (Choices.PickOrNull(blocks.Except(old)) is not { } block)
            return;
        world.Scheduler.Log("a block that the repack has written becomes unreadable");
        world.Damaged.Add((store, ""));
        _admin.Guarantees.Damage(() => block.IsUnreadable = true);
        if (await _admin.RunAsync($"tape reuse {source.Barcode}") is not { Job.ExitCode: not 0 } refusal)
            return;

        // Other damage can end the command before it reads the copies. A failed recall would advise these steps.
        if (!refusal.Prints("cannot be read from"))
        {
            var successor = Room.Cartridges.First(one => one.Objects.Contains(block));
            _ = await _admin.RunAsync($"tape verify {successor.Barcode}");
            _ = await _admin.RunAsync($"tape scan {source.Barcode}");
        }

        await _admin.InsistAsync($"tape repack {source.Barcode}");
    }

    // After a flush, the tapes alone must bring back everything, for all volumes.
    private async Task LoseCacheAsync(Node node)
    {
        await run.StopAllAsync();
        if (world.Damaged is not [] || !await TryFlushAsync(node))
            return;
        world.Scheduler.Log(store.Name, "loses its cache");
        var (before, data) = (store.Copy(), store.Data);
        before.Assemble = () => data;
        world.Site.Detached.Add(before);
        foreach (string key in before.Objects.Keys)
            store.Write(key, null);
        store.Flush();
        await _admin.InsistAsync("tape recover");
        world.Site.Detached.Clear();
        await world.CheckAsync();
        await run.ArchiveAllAsync(node);
    }

    private Task DisturbAsync(Node node)
    {
        var fault = Choices.Pick(ScsiFault.Reset, ScsiFault.Kill, ScsiFault.PowerLoss, ScsiFault.WriteError);
        return WriteWithAsync(node, fault);
    }

    private Task RewindAsync(Node node) => WriteWithAsync(node, ScsiFault.Rewind);

    private async Task WriteWithAsync(Node node, ScsiFault fault)
    {
        _admin.Tapes.Plan(fault, Choices.Below(4), call => call.Task.IsWrite);
        await run.ChangeAndArchiveAsync(node);
        _admin.Tapes.Plan(ScsiFault.None);
    }

    // Another program has used the drives while no mover ran. Its key is gone after their next power cycle.
    private async Task LeaveSettingsAsync(Node node)
    {
        await run.StopAllAsync();
        world.Scheduler.Log("another program changes the settings of the drives");
        foreach (var drive in Room.Drives)
        {
            drive.RewindForOtherProgram();
            (drive.IsAppendOnly, drive.HasKey, drive.HasBlockProtection) = (false, true, Choices.Percent(30));
        }

        await run.ChangeAndArchiveAsync(node);
        await EvictAsync(node);
    }

    private async Task ReserveAsync(Node node)
    {
        const string Host = "backup-server";
        await run.StopAllAsync();
        var drive = Choices.Pick<SimDrive>(Room.Drives);
        if (!drive.Reservations.TryReserve(Host, 0x1234))
            return;
        world.Scheduler.Log("another product reserves", drive.Path);
        run.ApplicationsOf(node).WriteAny();
        var command = await (node.RunOnce() with { MayFail = true }).RunAsync(world);
        if (drive.Reservations.Holder != Host)
            throw new ViolationException("the mover takes the reservation of another product", $"{command}");
        drive.Reservations.Release(Host);
    }

    private async Task<bool> TryFlushAsync(Node node) =>
        (await new Request(On(node).Node, "tape", "flush", "--evict").RunAsync(world)).Job.ExitCode == 0;

    private Task<Invocation> TryAsync(Node node, params string[] args) =>
        run.ExecuteAsync(new Request(node, ["tape", .. args]) { MayFail = true });

    private TapeAdministrator On(Node node)
    {
        _admin.Node = node;
        return _admin;
    }
}
