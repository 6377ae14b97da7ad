using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>The steps of a <see cref="PolicyRun"/> that clean, and that lose, reorder and check stores.</summary>
internal sealed class PlacementSteps(World world, PolicyModel policy, PlacementModel model)
{
    private Choices Choices => world.Choices;

    private List<SimStore> Stores => world.Site.Stores;

    private SimVolume Volume => world.Site.Volumes[0];

    /// <summary>Stops all processes, and archives everything.</summary>
    public async Task CatchUpAsync(Node node)
    {
        foreach (var service in world.Running.ToList())
            service.Job.Kill();
        for (int count = 0; count < 2; count++)
        {
            Volume.Commit();
            await world.PassAsync(TimeSpan.FromMinutes(2));
            await RequireAsync(node, "run", "--once");
        }

        model.RequirePlaced(Volume.Files, "after replication");
        model.NoteRecorded();
    }

    /// <summary>Lets days pass with a cleaning on each, which must delete no copy of a current file.</summary>
    public async Task AgeAsync(Node node)
    {
        await CatchUpAsync(node);
        var before = ListCopies();
        for (int days = Choices.Pick(1, 3, 5); days > 0; days--)
        {
            world.Scheduler.Now += TimeSpan.FromHours(25);
            await RequireAsync(node, "clean");
        }

        if (Choices.Percent(30))
        {
            world.ClockErrors[node.Name] = TimeSpan.FromDays(4000);
            await RequireAsync(node, "clean", "--full");
            world.ClockErrors.Clear();
        }

        if (before.Except(ListCopies()).FirstOrDefault() is ({ } store, var content) && model.Kept.ContainsKey(content)
            && Volume.Files.Any(file => file.Content == content && model.StoresOf(file).Contains(store.Name)))
            throw new ViolationException("a cleaning deletes the copy of a current file", $"{store.Name}, {content}");
        await RestoreAsync(node);
    }

    /// <summary>Narrows the stores, which nothing else may do.</summary>
    public async Task DropSurplusAsync(Node node)
    {
        // With outdated records, it may refuse or keep copies, but must drop none that a file needs now.
        var before = ListCopies().FindAll(one => Volume.Files.Any(
            file => file.Content == one.Content && model.StoresOf(file).Contains(one.Store.Name)));
        foreach (var service in world.Running.ToList())
            service.Job.Kill();
        var early = await new Request(node, "clean", "--drop-surplus") { MayFail = true }.RunAsync(world);
        if (before.Except(ListCopies()).Any())
            throw new ViolationException("a copy is dropped that the current rules require", $"{early}");
        await CatchUpAsync(node);
        if (policy.Rules.Values.Any(rule => rule.Stores is not null && Volume.Find(rule.Folder) is null))
        {
            var refusal = await new Request(node, "clean", "--drop-surplus") { MayFail = true }.RunAsync(world);
            if (!refusal.Prints("Nothing was cleaned"))
                throw new ViolationException("copies are dropped while a rule lacks its folder", $"{refusal}");
            return;
        }

        // A state that was recorded again after a crash keeps the stores of both records.
        var repeated = ManualRecovery.ListRecords(Stores[0]).Select(one => one.Line).Distinct()
            .CountBy(line => (line.Seq, line.Copy.Key)).Where(same => same.Value > 1).Select(same => same.Key.Key)
            .ToHashSet();
        var surplus = (
            from file in Volume.Files
            from store in Stores
            where !model.StoresOf(file).Contains(store.Name) && file.Tag?.Copy is { IsMember: false } copy
                && copy.Version == file.State.DataVersion && store[copy.Key] is not null
                && !repeated.Contains(copy.Key)
            select (store, file.Tag!.Copy!.Key)).ToList();
        await RequireAsync(node, "clean");
        var plan = await RequireAsync(node, "clean", "--drop-surplus", "--dry-run");
        if (surplus.Exists(one => one.store[one.Key] is null || !plan.Prints(one.Key, one.store.Name)))
            throw new ViolationException("a surplus copy is deleted early, or not in the plan", $"{plan}");
        var drop = await RequireAsync(node, "clean", "--drop-surplus");
        if (surplus.Exists(one => one.store[one.Key] is not null))
            throw new ViolationException("a surplus copy stays", $"{drop}");
        model.RequirePlaced(Volume.Files, "after --drop-surplus");
        await VerifyAsync(node);
    }

    /// <summary>Replaces a further store by an empty one, or makes it the first.</summary>
    public async Task ChangeStoreAsync(Node node)
    {
        if (Choices.PickOrNull(Stores.Skip(1)) is not { } store)
            return;
        await CatchUpAsync(node);
        if (Choices.Percent(60))
        {
            world.Scheduler.Log($"{store.Name} is lost, and replaced");
            foreach (string key in store.Objects.Keys.ToList())
                store.Replace(key, null);
            await RequireAsync(node, "init", "--replace", store.Name);
        }
        else
        {
            world.Scheduler.Log($"{store.Name} becomes the first store");
            Stores.Sort((one, other) => (other == store).CompareTo(one == store));
            model.Sample();
            await RequireAsync(node, "init");
            await CatchUpAsync(node);

            // The manual's next step, which copies the earlier versions that rules have kept out of this store.
            _ = await new Request(node, "verify") { MayFail = true }.RunAsync(world);
        }

        await CatchUpAsync(node);
        await VerifyAsync(node);
    }

    /// <summary>Loses the volume and all stores but one. A rebuild must name exactly the files that this lacks.
    /// </summary>
    public async Task RebuildAsync(Node node)
    {
        await CatchUpAsync(node);
        await RequireAsync(node, "clean");
        var (state, store) = (Checkpoint.Take(world, Volume), Choices.Pick<SimStore>(Stores));
        world.Scheduler.Log($"only {store.Name} is left");
        world.Site.Detached.AddRange(Stores.Except([store]));
        _ = Stores.RemoveAll(other => other != store);
        var target = node with { Volume = world.Site.AddVolume().Id };
        var rebuild = await new Request(target, "rebuild", Node.MountPoint) { MayFail = true }.RunAsync(world);
        foreach (var file in state.Volume.Files.Where(file => file.Tag?.Copy?.Version == file.State.DataVersion))
        {
            bool isNamed = state.Volume.PathsOf(file).Any(path => rebuild.Job.Output.Exists(
                line => line.StartsWith($"{path} cannot be read", StringComparison.Ordinal)));
            if (ManualRecovery.Locate(store, ManualRecovery.CopyOf(file.Tag!.Copy!), file.Content!) is null != isNamed)
                throw new ViolationException("a rebuild is wrong about a missing file", $"{file.Ino}; {rebuild}");
            if (isNamed && rebuild.Job.ExitCode == 0)
                throw new ViolationException("a rebuild succeeds without some data", $"{rebuild}");
        }
    }

    // The directories of its path may have been deleted or renamed since.
    private async Task RestoreAsync(Node node)
    {
        var kept = model.Kept.Keys.Where(one => model.Kept[one].Until > world.Scheduler.Now);
        if (Choices.PickOrNull(kept) is not { } old)
            return;
        var (_, file, path) = model.Kept[old];
        _ = await node.RestoreVersion(path, file, "restored").RunAsync(world);
        model.Sample();
        new Applications(world, Volume).Remove("restored");
        Volume.Commit();
    }

    // Checks must not fill a store.
    private async Task VerifyAsync(Node node)
    {
        var verify = await RequireAsync(node, "verify");
        if (!verify.Prints(" 0 wrong"))
            throw new ViolationException("verify finds faults", $"{verify}");
    }

    private List<(SimStore Store, Content Content)> ListCopies() =>
    [
        .. from file in Volume.Files
           from store in Stores
           where PlacementModel.Has(store, file.Content!)
           select (store, file.Content!),
    ];

    private Task<Invocation> RequireAsync(Node node, params string[] args) =>
        new Request(node, args).RequireAsync(world);
}
