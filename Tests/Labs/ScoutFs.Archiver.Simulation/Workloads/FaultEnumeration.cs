using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>Injects each fault into each store call of a scenario, and checks that the command then recovers.</summary>
internal static class FaultEnumeration
{
    /// <summary>The target of the restore of a single file, which cannot be resumed.</summary>
    public const string RestoredFile = "restored";

    /// <summary>Runs the command without a fault, and lists the faults that its calls admit.</summary>
    public static async Task<IEnumerable<(int Number, StoreCall Call, Fault Fault)>> ListAsync(
        World world, Request request)
    {
        var calls = new List<StoreCall>();
        var command = await ExecuteAsync(world, request, default, calls);
        if (command.Job.ExitCode != 0)
            throw new ViolationException($"{request.Args[0]} fails without a fault", $"{command}");
        return from call in calls.Index()
               from fault in Enum.GetValues<Fault>()
               where fault is not (Fault.None or Fault.Signal or Fault.Pause) && call.Item.Admits(fault)
               select (call.Index, call.Item, fault);
    }

    public static async Task RunAsync(World world, Request request, int call, Fault fault)
    {
        string[] replicated = world.Site.Stores is [_, var second] ? [.. second.Objects.Keys] : [];
        var command = await ExecuteAsync(world, request, (call, fault));
        if (command.Suffered != fault)
            throw new ViolationException("the run is not deterministic", $"call {call} was not reached");
        if (fault == Fault.NoSpace && request.Args[0] == "clean" && command.Job.ExitCode != 0)
            throw new ViolationException("clean fails on a full store", $"{command}");
        world.RestoreService();
        if (command.DamageMet.Count > 0)
            _ = await request.Node.Status().RunAsync(world);
        if (command.Job.ExitCode != 0 || command.IsService)
            await RecoverAsync(world, command.IsService ? request.Node.RunOnce() : request, replicated);
    }

    private static async Task<Invocation> ExecuteAsync(
        World world, Request request, (int, Fault) plan, List<StoreCall>? calls = null)
    {
        if (request.Args is not ["run"])
            return await request.RunAsync(world, plan, calls);
        var service = world.Start(request.Node, request.Args, plan, calls);
        service.Volume.BeginWait(request.Node.Mount, service.Volume.Files.First(file => file.Offline != 0));
        await world.PassAsync(TimeSpan.FromSeconds(12));
        service.Job.Signal();
        await world.WaitAsync(service);
        return service;
    }

    // After damage the command may keep failing, but then "status" must say so.
    private static async Task RecoverAsync(World world, Request request, string[] replicated)
    {
        var command = await RepeatAsync(world, request);

        if (command.Job.ExitCode != 0 && world.Site.Stores[0].List("rehydrated/").Any())
        {
            await world.PassAsync(StoreConnection.RehydrationTime);
            command = await RepeatAsync(world, request);
        }

        // A repair makes "verify" fail too.
        if (command.Job.ExitCode != 0 && request.Args[0] == "verify")
            command = await RepeatAsync(world, request);
        if (command.Job.ExitCode == 0)
            return;
        if (request.Args is ["remove-key", var name] && !world.Site.Stores[0].List($"keys/{name}.").Any())
            return;
        if (world.Damaged is [])
            throw new ViolationException($"{request.Args[0]} does not recover", $"{command}");

        // The clock log has no checksum, so a changed digit passes for a wrong clock.
        if (request.Args.Contains("--at") && world.Damaged[0].Key.EndsWith("/clock", StringComparison.Ordinal))
            return;

        // The status of a rebuilt volume does not cover the catalogue of the lost one. A further store that has lost a
        // part is shown as behind, which is healthy until it is overdue.
        if (request.Args[0] != "rebuild" && await request.Node.Status().RunAsync(world) is { Job.ExitCode: 0 } status
            && !(command.Prints("has not reached it yet") && status.Prints("catalogue parts behind")))
            throw new ViolationException($"status is healthy while {request.Args[0]} fails", $"{command}");
        _ = await request.Node.Verify().RunAsync(world);
        if (replicated.Contains(world.Damaged[0].Key) && !world.Guarantees.HasExcusedLoss
            && world.Damaged[0].Key.StartsWith("volumes/", StringComparison.Ordinal)
            && await RepeatAsync(world, request) is { Job.ExitCode: not 0 } last)
            throw new ViolationException($"{request.Args[0]} does not recover from the other store", $"{last}");
    }

    private static Task<Invocation> RepeatAsync(World world, Request request)
    {
        var volume = world.Site.Volumes[request.Node.Volume];
        var files = new Applications(world, volume);
        files.Remove(RestoredFile);
        if (volume.Find("tree") is { Xattrs.IsEmpty: true })
            files.Remove("tree");
        return (request with { MayFail = true }).RunAsync(world);
    }
}
