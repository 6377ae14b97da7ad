using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Stores;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>Adds, applies and removes the lifecycle rules of the buckets of a <see cref="SeededRun"/>.</summary>
internal sealed class BucketSteps(World world, SeededRun run)
{
    private Choices Choices => world.Choices;

    public async Task ChangeRuleAsync(Node node)
    {
        if (Choices.PickOrNull(world.Site.Stores.Where(one => one.IsBucket)) is not { } store)
            return;
        string own = $"volumes/{world.Numbers.GetValueOrDefault(node.Volume, world.Numbers[0])}/";
        string prefix = Choices.Pick("", "volumes/", own + "contents/", own + "contents/", own + "catalogue/");
        store.Rule = store.Rule is null ? new(prefix, Choices.Percent(50), world.Scheduler.Now) : null;
        store.HidesRule = Choices.Percent(25);
        world.Scheduler.Log(store.Name, $"has {store.Rule?.ToString() ?? "no rule"}, hidden: {store.HidesRule}");
        if (store is { Rule: { } rule, Tape: null } && Choices.Percent(rule.Deletes ? 25 : 80))
            await ApplyAsync(node, store, rule);
        if (Choices.Percent(70))
            _ = await run.ExecuteAsync(node.Release());
        _ = await node.Status().RunAsync(world);
    }

    // A service takes days to apply a rule to all objects.
    private async Task ApplyAsync(Node node, SimStore store, LifecycleRule rule)
    {
        await run.AgeAsync(node);
        int percent = Choices.Pick(30, 100);
        var keys = store.List(rule.Prefix).Select(entry => entry.Key).Where(_ => Choices.Percent(percent)).ToList();
        if (rule.Deletes)
        {
            foreach (string key in keys.Where(key => ManualRecovery.IsFileData(key) || ManualRecovery.IsPart(key)))
                world.Damage(store, key, Fault.Missing);
            return;
        }

        var metadata = keys.FindAll(key => !ManualRecovery.IsFileData(key));
        if (metadata.Count > 0)
            await run.StopAllAsync();
        Move(store, keys, BlobTier.Archive);
        if (metadata is [])
            return;
        var command = await Choices.Pick(node.Verify(), node.Clean(), node.RunOnce()).RunAsync(world);
        if (command is { Job.ExitCode: 1, HasMetColdMetadata: true }
            && await node.Status().RunAsync(world) is { Job.ExitCode: 0 })
            throw new ViolationException("status is healthy after a command met cold metadata", $"{command}");
        store.Rule = null;
        Move(store, metadata, BlobTier.Hot);
    }

    private void Move(SimStore store, List<string> keys, BlobTier tier)
    {
        world.Scheduler.Log(store.Name, $"moves {keys.Count} objects to the class {tier}");
        foreach (var found in keys.Select(key => store[key]).OfType<SimObject>())
            store.Tiers = store.Tiers.SetItem(found.Version, (tier, world.Scheduler.Now));
    }
}
