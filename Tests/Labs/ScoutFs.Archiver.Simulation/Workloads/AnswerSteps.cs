using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>The steps of a <see cref="SeededRun"/> after which a command must admit a gap or a failure.</summary>
internal sealed class AnswerSteps(World world, SeededRun run)
{
    private int _nameCount;

    private Choices Choices => world.Choices;

    /// <summary>Deletes a tree while a cleaning runs, and restores it.</summary>
    public async Task UndeleteAsync(Node node)
    {
        string tree = $"tree{++_nameCount}";
        foreach (string name in new[] { "a", "b", "sub/c" })
            run.ApplicationsOf(node).WriteAny($"{tree}/{name}");
        await run.ArchiveAllAsync(node);
        var before = world.Site.Volumes[node.Volume].Copy(world.Scheduler, node.Volume);
        run.ApplicationsOf(node).Remove($"{tree}/{Choices.Pick("a", "sub", "sub/c")}");
        if (Choices.Percent(50))
            await run.ArchiveAllAsync(node);
        await run.CleanAsync(node);
        if (Choices.Percent(25))
            await run.AgeAsync(node);
        run.ApplicationsOf(node).Remove(tree);
        if (Choices.Percent(70))
        {
            await run.ArchiveAllAsync(node);
            await run.CleanAsync(node);
        }

        _ = await run.ExecuteAsync(node.Undelete(tree, before));
    }

    /// <summary>Lets a command meet a full store. <c>status</c> must report that until the command succeeds.</summary>
    public async Task FillAsync(Node node)
    {
        await run.StopAllAsync();
        var other = node with { Mount = Choices.Below(2) };
        bool wasHealthy = await IsHealthyAsync(other);
        var store = Choices.Pick<SimStore>(world.Site.Stores);
        world.Scheduler.Log($"{store.Name} is full");
        store.CapacityBytes = store.UsedBytes + Choices.Pick(0, 3000, 10_000, 10_000);
        run.ApplicationsOf(node).Write($"big{++_nameCount}", 3 * Content.BlockBytes);
        var request = Choices.Pick(node.Archive(), node.Archive(), node.Release(), node.RunOnce());
        var command = await request.RunAsync(world);
        if (command is not { Job.ExitCode: 1, HasMetFullStore: true })
            return;
        if (await IsHealthyAsync(other))
            throw new ViolationException("status is healthy after a command met a full store", $"{command}");
        world.RestoreService();
        if ((await node.RunOnce().RunAsync(world)).Job.ExitCode == 0 && wasHealthy && world.IsIntact
            && (await request.RunAsync(world)).Job.ExitCode == 0
            && await other.Status().RunAsync(world) is var status && status.Prints("is full"))
            throw new ViolationException("status reports a full store that has got space", $"{status}");
    }

    private async Task<bool> IsHealthyAsync(Node node) => (await node.Status().RunAsync(world)).Job.ExitCode == 0;
}
