using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Stores;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>A command, and a world in which it has work to do.</summary>
internal sealed record Scenario(string Name, World World, Request Request)
{
    /// <summary>Prepares every command for each of four installations, and those that Azure affects.</summary>
    public static async Task<List<Scenario>> ListAsync(EventTrace trace)
    {
        var node = new Node(0, 0) { KeepDays = 1 };
        var all = new List<Scenario>();
        await new Story("one", new World(1, trace), node with { CleansIncrementally = true }, all).RunAsync(1, null);
        await new Story("two", new World(2, trace), node, all).RunAsync(2, null);
        await new Story("old", new World(3, trace), node, all).RunAsync(1, 3);
        await new Story("age", new World(4, trace), node, all).RunAsync(2, null, isEncrypted: true);
        await new Story("azure", new World(5, trace), node with { KeepDays = 3 }, all).RunTieredAsync();
        await new Story("replica", new World(6, trace), node with { CleansIncrementally = true }, all)
            .RunTieredReplicaAsync();
        return all;
    }

    /// <summary>The life of an archive, from which the scenarios branch off.</summary>
    private sealed class Story(string name, World world, Node node, List<Scenario> scenarios)
    {
        private SimVolume Volume => world.Site.Volumes[0];

        private Applications Files => new(world, Volume);

        public async Task RunAsync(int storeCount, int? format, bool isEncrypted = false)
        {
            Installation.Prepare(world, node, storeCount, format);
            world.Site.Stores[0].IsEncrypted = isEncrypted;
            await AddAndRunAsync("init", new Request(node, "init"));
            if (isEncrypted)
                await ManageKeysAsync();
            Files.Write("d/small", Applications.SmallBytes);
            Files.Write("d/doomed", 4000);
            Files.Write("d/large", Applications.LargeBytes);
            Files.Write("sparse", Applications.SparseBytes);
            Files.Link("d/small", "link");
            Add("archive", node.Archive());
            _ = await node.RunOnce().RunAsync(world);
            var first = Checkpoint.Take(world, Volume);
            Add("compare", new Request(node, "compare", Node.MountPoint));
            await AddAndRunAsync("release", node.Release());
            Files.Write("d/large", Applications.LargeBytes);
            Files.Remove("d/doomed");
            Add("run-dry", new Request(node, "run", "--dry-run"));
            Add("run", new Request(node with { ReleasesEagerly = true, Maintains = true }, "run"));
            await AddAndRunAsync("run-once", (node with { ReleasesEagerly = true }).RunOnce());
            _ = await node.Clean().RunAsync(world);
            AddReaders(first);
            Add("retention", new Request(node with { KeepDays = null }, "retention", "--keep-days", "0"));
            if (format is not null)
                Add("upgrade", new Request(node, "upgrade"));
            await AgeAsync();
            Add("clean-dry", node.Clean("--dry-run"));
            Add("clean", node.CleanAway(first.Volume.Find("d/large")!));
            if (format is not null)
                return;
            await Branch().MergeAsync();
            await Branch().CloneAsync();
            await Branch().RollBackAsync();
            await RebuildAsync(first.Volume.Find("d/large")!);
        }

        public async Task RunTieredAsync()
        {
            Installation.Prepare(world, node, 1, null);
            world.Site.Stores[0].Tier = BlobTier.Archive;
            _ = await new Request(node, "init").RunAsync(world);
            foreach (string path in new[] { "small", "other" })
                Files.Write(path, Applications.SmallBytes);
            Files.Write("sparse", Applications.SparseBytes);
            await AddAndRunAsync("run-once", node.RunOnce());
            await CleanDailyAsync("clean-tier", 2);
            await AddAndRunAsync("release", node.Release());
            Add("verify", node.Verify());
            Add("run", new Request(node, "run"));
            if ((await (node.Recall() with { MayFail = true }).RunAsync(world)).Job.ExitCode == 0)
                throw new ViolationException("archived data is read without a rehydration", name);
            await world.PassAsync(StoreConnection.RehydrationTime);
            Add("recall", node.Recall());
            await CleanDailyAsync("clean-copies", 7);
            if (world.Site.Stores[0].List("rehydrated/").Any())
                throw new ViolationException("a rehydrated copy stays", name);
        }

        public async Task RunTieredReplicaAsync()
        {
            Installation.Prepare(world, node, 2, null);
            world.Site.Stores[1].Tier = BlobTier.Archive;
            _ = await new Request(node, "init").RunAsync(world);
            Files.Write("large", Applications.LargeBytes);
            _ = await node.RunOnce().RunAsync(world);
            await CleanDailyAsync("clean-tier", 2);
            if (world.Site.Stores[1].Tiers.IsEmpty)
                throw new ViolationException("data in a further store stays hot", name);
        }

        private async Task CleanDailyAsync(string last, int days)
        {
            for (int day = 1; day <= days; day++)
            {
                await AgeAsync();
                _ = await (day < days ? node.Clean().RunAsync(world) : AddAndRunAsync(last, node.Clean()));
            }
        }

        private async Task ManageKeysAsync()
        {
            await AddAndRunAsync("prove-key", node.ProveKey("primary"));
            await AddAndRunAsync(
                "add-key", new Request(node, "add-key", "ann", SimSecrets.PathOf("ann"), "--generate"));
            Add("status-operator", (node with { KeyName = "ann" }).Status());
            await AddAndRunAsync("remove-key", new Request(node, "remove-key", "ann"));
        }

        private void AddReaders(Checkpoint first)
        {
            var old = first.Volume.Find("d/large")!;
            Add("status", node.Status());
            Add("explain", new Request(node, "explain", Node.PathOf("link")));
            Add("recall", node.Recall());
            Add("pin", node.Recall("link", "pin"));
            Add("unpin", new Request(node, "unpin", Node.PathOf("link")));
            Add("verify", node.Verify());
            Add("versions", node.Versions("d/large", new(0, old.Ino, old.Content!)));
            Add("restore-version", node.RestoreVersion("d/large", old, FaultEnumeration.RestoredFile));
            Add("restore-tree", node.RestoreTree("d", first, "tree"));
        }

        // Four containers that are mostly dead.
        private async Task MergeAsync()
        {
            for (int batch = 0; batch < 4; batch++)
            {
                Files.Write($"kept{batch}", Applications.SmallBytes);
                Files.Write($"dead/{batch}", 4000);
                _ = await (node with { ReleasesEagerly = true }).RunOnce().RunAsync(world);
            }

            Files.Remove("dead");
            _ = await node.RunOnce().RunAsync(world);
            _ = await node.Clean().RunAsync(world);
            await AgeAsync();
            await AddAndRunAsync("clean-merge", node.Clean("--full"));
            Add("recall-merged", node.Recall());
        }

        private async Task CloneAsync()
        {
            var clone = node with { Volume = world.Site.AddClone(Volume, isComparable: true).Id };
            new Applications(world, world.Site.Volumes[clone.Volume]).Remove("sparse");
            Add("clean-clone", clone.Clean());
            _ = await clone.RunOnce().RunAsync(world);
            Files.Remove("d");
            _ = await node.RunOnce().RunAsync(world);
            _ = await node.Clean().RunAsync(world);
            await AgeAsync();
            Add("clean-original", node.Clean());
        }

        private async Task RollBackAsync()
        {
            var snapshot = Volume.Copy(world.Scheduler, 0);
            Files.Write("d/large", Applications.LargeBytes);
            _ = await node.RunOnce().RunAsync(world);
            Volume.RollBack(snapshot);
            Files.Write("d/large", Applications.LargeBytes);
            await AddAndRunAsync("run-rolled-back", node.RunOnce());
            Volume.Disks = world.Site.NewDisks();
            Add("adopt", new Request(node, "adopt"));
        }

        private async Task RebuildAsync(SimInode replaced)
        {
            var last = Checkpoint.Take(world, Volume);
            var heir = node with { Volume = world.Site.AddVolume().Id, KeyName = "primary.recovery" };
            _ = world.Guarantees.Destroyed.Add(0);
            await AddAndRunAsync("rebuild", heir.Rebuild(last, isLatest: true));
            _ = await heir.RunOnce().RunAsync(world);
            world.Guarantees.Retire(0, isImmediate: false);
            await AddAndRunAsync("retire", new Request(heir, "retire", last.Number));
            _ = await heir.Clean().RunAsync(world);
            await AgeAsync();
            Add("clean-retired", heir.CleanAway(replaced));
        }

        private Story Branch() => new(name, new World(world, world.Scheduler.Trace), node, scenarios);

        private Task AgeAsync()
        {
            world.Site.Volumes.ForEach(volume => volume.Commit());
            return world.PassAsync(TimeSpan.FromHours(26));
        }

        private void Add(string command, Request request)
        {
            world.Site.Volumes.ForEach(volume => volume.Commit());
            world.Site.Stores.ForEach(store => store.Flush());
            scenarios.Add(new Scenario($"{name}/{command}", new World(world, world.Scheduler.Trace), request));
        }

        private Task<Invocation> AddAndRunAsync(string command, Request request)
        {
            Add(command, request);
            return request.RunAsync(world);
        }
    }
}
