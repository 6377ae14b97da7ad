using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>A command line, and what its exit status 0 claims.</summary>
internal sealed record Request(Node Node, params string[] Args)
{
    /// <summary>Lists what contradicts a success. No application has changed a file since the start.</summary>
    public Func<Invocation, IEnumerable<string>> Refute { get; init; } = _ => [];

    /// <summary>The manual lets it fail although nothing is damaged or unavailable.</summary>
    public bool MayFail { get; init; }

    /// <summary>Its success tells the archive of the volume and of the node's clean.keepDays.</summary>
    public bool Announces { get; init; }

    /// <summary>Runs the command until it exits or is paused, and checks its result.</summary>
    public async Task<Invocation> RunAsync(World world, (int, Fault) plan = default, List<StoreCall>? calls = null)
    {
        var command = world.Start(Node, Args, plan, calls);
        var (changeCount, inodes) = (CountChanges(), command.Volume.Inodes);
        await world.WaitAsync(command);
        if (Args.Contains("--dry-run") && command.RanAlone
            && command.Suffered is not (Fault.PowerLoss or Fault.Stale)
            && world.Damaged is [] && (changeCount != CountChanges() || inodes != command.Volume.Inodes))
            throw new ViolationException($"{Args[0]} --dry-run changes something", $"{command}");
        if (command.Job.ExitCode == 0)
            Accept(command);
        else if (!MayFail && IsUndisturbed(command) && !TapeSteps.AsksForService(command))
            throw new ViolationException($"{Args[0]} fails without a reason", $"{command}");
        return command;

        int CountChanges() => world.Site.Stores.Sum(store => store.History.Count);
    }

    /// <summary>The same for a command that must succeed.</summary>
    public async Task<Invocation> RequireAsync(World world)
    {
        var command = await RunAsync(world);
        return command.Job.ExitCode == 0 ? command : throw new ViolationException($"{Args[0]} fails", $"{command}");
    }

    private static bool IsUndisturbed(Invocation command) => command is
    {
        RanAlone: true,
        Suffered: Fault.None,
        Volume.Problems: [],
        World: { AreStoresWorking: true, IsIntact: true },
    };

    private void Accept(Invocation command)
    {
        if (Refute(command).FirstOrDefault() is { } contradiction)
            throw new ViolationException($"{Args[0]} reports a false success", $"{contradiction}; {command}");

        // A cleaning that is already in progress may have made its decisions.
        if (!Announces || command.World.Running.Any())
            return;
        var guarantees = command.World.Guarantees;
        _ = guarantees.Unannounced.Remove(Node.Volume);
        if (Args[0] != "rebuild" && Node.KeepDays > guarantees.Retention.Days)
            guarantees.Retention = TimeSpan.FromDays(Node.KeepDays.Value);
    }
}
