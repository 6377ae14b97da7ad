using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>A command, and a world in which it has work to do.</summary>
internal sealed record Scenario(string Name, World World, Request Request)
{
    /// <summary>Prepares every command for each of three installations.</summary>
    public static async Task<List<Scenario>> ListAsync(EventTrace trace)
    {
        var node = new Node(0, 0) { KeepDays = 1 };
        var all = new List<Scenario>();
        await new Story("one", new World(1, trace), node with { CleansIncrementally = true }, all).RunAsync(1, null);
        await new Story("two", new World(2, trace), node, all).RunAsync(2, null);
        await new Story("old", new World(3, trace), node, all).RunAsync(1, 3);
        return all;
    }

    /// <summary>The life of an archive, from which the scenarios branch off.</summary>
    private sealed class Story(string name, World world, Node node, List<Scenario> scenarios)
    {
        private SimVolume Volume => world.Site.Volumes[0];

        private Applications Files => new(world, Volume);

        public async Task RunAsync(int storeCount, int? format)
        {
            Installation.Prepare(world, node, storeCount, format);
            await AddAndRunAsync("init", new Request(node, "init"));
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
            var heir = node with { Volume = world.Site.AddVolume().Id };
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
