using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>An administrator who adds, moves and removes the stores of a <see cref="SeededRun"/>.</summary>
internal sealed class StoreSteps(World world, SeededRun run)
{
    private int _locationCount;

    private Choices Choices => world.Choices;

    private Site Site => world.Site;

    /// <summary>Adds a second store, or removes one of two, or does both in a hurry.</summary>
    public async Task MigrateAsync(Node node)
    {
        await run.StopAllAsync();
        if (Site.Stores.Count == 1)
        {
            await AddAsync(node);
            if (Choices.Percent(70))
                await run.ArchiveAllAsync(node);
            if (Choices.Percent(40))
                return;
        }

        if (Choices.Percent(50))
            await FallBehindAsync(node);
        else if (Choices.Percent(30))
            DamageAny(Site.Stores[1]);
        await RemoveAsync(node, Site.Stores[Choices.Pick(0, 0, 0, 1)]);
    }

    /// <summary>Copies a store with another program, configures the copy in its place, and releases files.</summary>
    public async Task MoveAsync(Node node)
    {
        if (Choices.PickOrNull(Site.Stores.Where(CanCopy)) is not { } store)
            return;
        await run.StopAllAsync();
        Relocate(store);
        Seed(store, store);
        if (Choices.Percent(50))
        {
            // If a store was behind, only a copy on tape makes its old place dispensable.
            var init = new Request(node, "init");
            bool hasTape = Site.Stores.Exists(one => one.Tape is not null);
            if (await (init with { MayFail = hasTape }).RunAsync(world) is { Job.ExitCode: not 0 } refusal && hasTape)
            {
                foreach (var one in Site.Stores.Where(one => one.Tape is not null && refusal.Prints("not on tape yet")))
                    _ = await new Request(node, "tape", "flush", "--store", one.Name).RunAsync(world);
                _ = await init.RunAsync(world);
            }
        }

        _ = await run.ExecuteAsync(node.Release());
    }

    private static bool CanCopy(SimStore store) => store is { Tape: null, Tiers.IsEmpty: true, IsRecoverable: true };

    private void Relocate(SimStore store)
    {
        (store.Location, store.Tier, store.Rule) = ($"place{++_locationCount}", null, null);
        store.IsBucket = Choices.Percent(70);
        store.IsGateway = store.IsBucket && Choices.Percent(70);
    }

    private async Task AddAsync(Node node)
    {
        var (first, store) = (Site.Stores[0], new SimStore($"store{_locationCount}"));
        Relocate(store);
        Site.Stores.Add(store);
        if (CanCopy(first) && !first.IsEncrypted && Choices.Percent(40))
            Seed(store, first);
        else if (!store.IsGateway && Choices.Percent(30))
            run.ConnectLibrary(store);
        else
            store.IsEncrypted = Choices.Percent(15);
        await run.SetUpAsync(node, [store]);
    }

    // The program may damage an object, and gives each a new version.
    private void Seed(SimStore store, SimStore source)
    {
        world.Scheduler.Log($"{store}", $"is a copy of {source.Name}");
        foreach (var (key, value) in source.Objects.ToList())
            store.Write(key, value.CopyAs(store.NextVersion, world.Scheduler.Now));
        store.Flush();
        if (Choices.Percent(60))
            DamageAny(store);
    }

    private void DamageAny(SimStore store)
    {
        if (Choices.PickOrNull(store.Objects.Keys.Where(ManualRecovery.IsFileData)) is { } key)
            world.Damage(store, key, Choices.Pick(Fault.Corrupt, Fault.Corrupt, Fault.Missing));
    }

    // Afterwards only the first store has some versions, which no offline file needs.
    private async Task FallBehindAsync(Node node)
    {
        world.Scheduler.Log($"{Site.Stores[1].Name} is down");
        Site.Stores[1].IsDown = true;
        run.ApplicationsOf(node).WriteAny("brief");
        await run.ChangeAndArchiveAsync(node);
        run.ApplicationsOf(node).Remove("brief");
    }

    // After a refusal, the administrator puts the store back and follows the advice.
    private async Task RemoveAsync(Node node, SimStore store)
    {
        await run.StopAllAsync();
        if (await TryRemoveAsync(node, store) is null || Choices.Percent(40))
            return;
        foreach (var one in run.OnePerVolume)
            _ = await one.RunOnce().RunAsync(world);
        if (await FindFaultAsync() is null && await TryRemoveAsync(node, store) is { } refusal
            && !refusal.Prints("It is restored to be checked") && !NeedsRetirement(refusal) && world.IsIntact
            && Site.Stores.TrueForAll(one => one is { IsRecoverable: true, Rule: null }))
            throw new ViolationException("a verified store cannot be removed", $"{refusal}");
    }

    // No step retires the volume of a failed rebuild, or the number that a volume has left before it was archived.
    private bool NeedsRetirement(Invocation refusal) =>
        refusal.Prints("is not fully archived") && (world.Guarantees.Destroyed.Count > 0
            || run.OnePerVolume.All(node => NumberOf(node) is { } number && !refusal.Prints($"{number} is not fully")));

    private string? NumberOf(Node node) => world.Numbers.GetValueOrDefault(node.Volume);

    // Returns the command that has objected. Otherwise the store is erased, which must lose nothing.
    private async Task<Invocation?> TryRemoveAsync(Node node, SimStore store)
    {
        world.Scheduler.Log(store.Name, "is removed from the configuration");
        int index = Site.Stores.IndexOf(store);
        Site.Stores.RemoveAt(index);
        Site.Detached.Add(store);

        // If "init" does not know where the store is, it can vouch only for the volume of its host.
        bool isCovered = Site.Volumes.Count == 1
            || world.Configurations.GetValueOrDefault(node.Name)?.Stores.Contains(node.Describe(store)) == true;
        var init = await new Request(node, "init") { MayFail = true }.RunAsync(world);

        // A first store from a backup may not know of the store, and then "init" removes nothing.
        isCovered &= init.Prints("is no longer part of the archive");
        var objection = init.Job.ExitCode != 0 ? init : isCovered ? null : await FindFaultAsync();
        Site.Detached.Clear();
        world.Scheduler.Log(store.Name, objection is null ? "is erased" : "is put back");
        if (objection is not null)
        {
            Site.Stores.Insert(index, store);
            if (objection != init || init.Prints("with the earlier configuration"))
                _ = await new Request(node, "init").RunAsync(world);
        }

        await world.CheckAsync();
        foreach (var one in run.OnePerVolume.Where(_ => index == 0 && objection != init))
            _ = await one.RunOnce().RunAsync(world);
        return objection;
    }

    private async Task<Invocation?> FindFaultAsync()
    {
        var unverified = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var node in run.OnePerVolume)
        {
            var command = await node.Verify().RunAsync(world);
            if (command.Job.ExitCode != 0)
                return command;
            unverified.UnionWith([.. Requests.ListUnverified(command)]);
        }

        // The administrator knows the numbers of the mounted volumes.
        foreach (string number in unverified.Except(run.OnePerVolume.Select(NumberOf).OfType<string>()))
        {
            var request = new Request(run.OnePerVolume.First(), "verify", "--from", number) { MayFail = true };
            if (await request.RunAsync(world) is { Job.ExitCode: not 0 } failed)
                return failed;
        }

        return null;
    }
}
