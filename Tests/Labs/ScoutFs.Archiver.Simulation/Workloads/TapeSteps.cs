using System;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Simulation.TapeWorkloads;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>The library of a <see cref="SeededRun"/>, and the steps that only a tape store has.</summary>
internal sealed class TapeSteps(World world, SeededRun run, SimStore store)
{
    private readonly TapeAdministrator _admin = new(world);

    public SimStore Store => store;

    private Choices Choices => world.Choices;

    private TapeRoom Room => _admin.Room;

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
        };
        store.Assemble = new TapeObjects(store, _admin.Guarantees).Read;
    }

    public Task LabelAsync(Node node) => On(node).LabelAsync(store, 2);

    /// <summary>Does what a failed command asks for, such as labeling another cartridge.</summary>
    public Task FollowAsync(Invocation failed) => On(failed.Node).FollowAsync(failed);

    public async Task EvictAsync(Node node)
    {
        _ = await run.ExecuteAsync(node.Release());
        _ = await run.ExecuteAsync(new Request(node, "tape", "flush", "--evict"));
    }

    public async Task ReuseAsync(Node node)
    {
        if (Choices.PickOrNull(Room.Cartridges.Where(one => one.Objects.Count > 2)) is not { } source)
            return;
        if (Choices.Percent(85))
            _ = await TryAsync(node, "repack", source.Barcode);
        if (Choices.Percent(30))
            await run.ChangeAndArchiveAsync(node);
        _ = await TryAsync(node, "reuse", source.Barcode);
    }

    private Task<Invocation> TryAsync(Node node, params string[] args) =>
        run.ExecuteAsync(new Request(node, ["tape", .. args]) { MayFail = true });

    private TapeAdministrator On(Node node)
    {
        _admin.Node = node;
        return _admin;
    }
}
