using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>The steps that only some runs have.</summary>
internal sealed partial class SeededRun
{
    private const int MaxVolumes = 3;

    private readonly Dictionary<int, SimVolume> _snapshots = [];

    // Volumes whose disks may prove nothing, so that cleaning may be refused.
    private readonly HashSet<int> _unproven = [];
    private SimStore? _backup;
    private bool _isNumberCertain = true;
    private TimeSpan _shortestRetention;

    private Invocation? FindArchiver(Node node) =>
        world.Running.FirstOrDefault(command => command.Node.Name == node.Name && command.Args[0] == "run");

    private async Task RaceAsync(Node node)
    {
        world.Scheduler.Now += TimeSpan.FromSeconds(2);
        for (int count = 0; count < 2; count++, node = Choices.Pick<Node>(_nodes))
        {
            var request = Choices.Below(8) switch
            {
                < 2 when FindArchiver(node) is null => node.RunOnce(),
                2 => PickFileRequest(node),
                3 or 4 => PickRestore(node) ?? node.Verify(),
                _ => world.ClockErrors.Count == 0 ? node.Clean("--trust-clock") : node.Clean(),
            };
            _ = world.Start(node, request.Args);
            await world.PassAsync(TimeSpan.FromMilliseconds(Choices.Below(120)));
            if (Choices.Percent(50))
                await ChangeAsync(node);
        }
    }

    private Task ResumeAsync(Node node) => DrainAsync();

    // Lets all commands but the services finish.
    private async Task DrainAsync()
    {
        while (world.Running.FirstOrDefault(command => !command.IsService) is { } command)
        {
            world.Resume();
            await world.WaitAsync(command);
        }
    }

    private Task ServeAsync(Node node)
    {
        if (FindArchiver(node) is { } running)
            return running.IsService ? StopAsync(running) : Task.CompletedTask;
        _ = world.Start(node, ["run"]);
        return world.PassAsync(TimeSpan.FromSeconds(Choices.Pick(0.1, 1, 12, 25)));
    }

    private Task StopAsync(Invocation service)
    {
        if (Choices.Percent(60))
            service.Job.Kill();
        else
            service.Job.Signal();
        return world.WaitAsync(service);
    }

    private async Task ReadOfflineAsync(Node node)
    {
        var volume = VolumeOf(node);
        if (FindArchiver(node) is null)
            await ServeAsync(node);
        if (FindArchiver(node) is not { IsService: true } service || !world.AreStoresWorking
            || world.HasFrozenObjects || Choices.PickOrNull(ListRecallable(node)) is not { } file)
            return;
        world.Scheduler.Log($"{node.Name} reads inode {file.Ino}");
        volume.BeginWait(node.Mount, file);
        _ = await world.Scheduler.RunAsync(TimeSpan.FromMinutes(3), () => volume.Waiting.IsEmpty);
        if (volume.ServedIno != file.Ino && Guarantees.CanRecall(file) && service.Job.IsAlive)
            throw new ViolationException("a reader does not get an intact copy", $"inode {file.Ino}; {service}");
    }

    private Task CrashNodeAsync(Node node)
    {
        world.Scheduler.Log($"v{node.Volume} crashes and is mounted again");
        VolumeOf(node).Remount();
        return Task.CompletedTask;
    }

    private async Task DamageAsync(Node node)
    {
        var store = Choices.Pick<SimStore>(world.Site.Stores);
        string folder = Choices.Percent(45)
            ? "/contents/"
            : Choices.Pick("/catalogue/", "/catalogue/", "/indexes/", "volumes/");
        var keys = store.Objects.Keys.Where(key => key.Contains(folder, StringComparison.Ordinal));
        if (Choices.PickOrNull(keys) is { } key)
            world.Damage(store, key, Choices.Pick(Fault.Missing, Fault.Corrupt, Fault.Unreadable));
        if (Choices.Percent(30))
            return;
        await (folder == "/contents/"
            ? ExecuteAsync(Choices.Percent(70) ? node.Release() : node.Recall())
            : RestoreAsync(node));
        _ = await node.Status().RunAsync(world);
    }

    private async Task RestoreStoreAsync(Node node)
    {
        if (_backup is null || !world.Site.Stores.Exists(store => store.Location == _backup.Location))
        {
            _backup = Choices.Pick<SimStore>(world.Site.Stores).Copy();
            world.Scheduler.Log($"backup of {_backup.Name}");
            await ChangeAndArchiveAsync(node);
            return;
        }

        world.RestoreBackup(_backup);
        _checkpoints.Clear();
        if (_backup.Tape is not null)
            await Tape!.ScanAsync(node);
    }

    private async Task BreakDownAsync(Node node)
    {
        var store = Choices.Pick<SimStore>(world.Site.Stores);
        switch (Choices.Below(5))
        {
            case < 2:
                world.Scheduler.Log($"{store.Name} is down");
                store.IsDown = true;
                break;
            case < 4:
                world.Scheduler.Log($"{store.Name} is full");
                store.CapacityBytes = store.UsedBytes + Choices.Pick(0, 0, 300, 6000);
                break;
            default:
                VolumeOf(node).Problems = [new("mount", "A metadata block is corrupt.")];
                _ = await node.Status().RunAsync(world);
                VolumeOf(node).Problems = [];
                break;
        }
    }

    private async Task SetClockAsync(Node node)
    {
        if (world.Running.Any(command => command.Args.Contains("--trust-clock")))
            await DrainAsync();
        var error = TimeSpan.FromHours(Choices.Pick(0, 0, 3, -3, 9600, 9600, -9600));
        world.Scheduler.Log($"the clock of {node.Name} is off by {error.TotalHours} hours");
        world.ClockErrors[node.Name] = error;
        if (error.Duration() < TimeSpan.FromHours(36))
            Guarantees.ClockSlack += error.Duration();
    }

    private Node AddNode(Node model, SimVolume volume)
    {
        _ = Guarantees.Unannounced.Add(volume.Id);
        _isNumberCertain = false;
        _nodes.Add(model with { Volume = volume.Id });
        return _nodes[^1];
    }

    private async Task CloneAsync(Node node)
    {
        if (world.Site.Volumes.Count == MaxVolumes)
            return;
        bool isComparable = Choices.Percent(70);
        var clone = AddNode(node, world.Site.AddClone(VolumeOf(node), isComparable));
        world.Scheduler.Log($"v{clone.Volume} is a clone of v{node.Volume}", $"comparable disks: {isComparable}");
        if (!isComparable || _unproven.Contains(node.Volume))
            _ = _unproven.Add(clone.Volume);
        if (Choices.Percent(50))
        {
            await ExpireAsync(clone);
        }
        else if (Choices.Percent(80))
        {
            await ArchiveAllAsync(clone);
            await ExpireAsync(node);
        }
    }

    private async Task MoveDisksAsync(Node node)
    {
        var volume = VolumeOf(node);
        bool isComparable = Choices.Percent(50);
        world.Scheduler.Log($"v{volume.Id} moves to new disks", $"comparable: {isComparable}");
        KillProcessesOf(volume);
        volume.Commit();
        volume.Disks = world.Site.NewDisks(isComparable ? volume.Disks : null);
        volume.Remount();
        _ = _snapshots.Remove(volume.Id);
        _isNumberCertain = false;

        // The adoption of a clone would state falsely that its original is gone.
        bool mayAdopt = world.Site.Volumes.Count(other => other.Fsid == volume.Fsid) == 1;
        var adoption = new Request(node, "adopt") { MayFail = Guarantees.Unannounced.Contains(volume.Id) };
        if (mayAdopt && Choices.Percent(60) && (await adoption.RunAsync(world)).Job.ExitCode == 0)
            _ = _unproven.Remove(volume.Id);
        else if (!isComparable)
            _ = _unproven.Add(volume.Id);
    }

    private async Task RollBackAsync(Node node)
    {
        var volume = VolumeOf(node);
        if (!_snapshots.TryGetValue(volume.Id, out var snapshot))
        {
            world.Scheduler.Log($"snapshot of v{volume.Id}");
            _snapshots[volume.Id] = volume.Copy(world.Scheduler, volume.Id);
            await ChangeAndArchiveAsync(node);
            return;
        }

        world.Scheduler.Log($"v{volume.Id} is rolled back");
        volume.RollBack(snapshot);
        _ = Guarantees.Unannounced.Add(volume.Id);
        _isNumberCertain = false;
    }

    // A drill, unless the original is destroyed later.
    private async Task RebuildAsync(Node node)
    {
        if (world.Site.Volumes.Count == MaxVolumes || Choices.PickOrNull(_checkpoints.TakeLast(2)) is not { } state)
            return;
        bool isOnly = _isNumberCertain;
        var target = AddNode(node, world.Site.AddVolume());
        bool isLatest = state == _checkpoints[^1] && isOnly && !world.Running.Any()
            && !state.ListMissing("", world.Site.Volumes[0], "").Any() && Choices.Percent(70);
        var request = target.Rebuild(state, isLatest) with { MayFail = !isLatest && !IsCovered(state) };
        if (!CanCompare)
            request = request with { Refute = _ => [] };
        var command = await ExecuteAsync(request);
        if (command.Job.ExitCode is not (0 or null) && command.Suffered != Fault.None)
            command = await request.RunAsync(world);
        if (command.Job.ExitCode != 0)
            Destroy(command.Volume);
        else
            await (Choices.Percent(60) ? ArchiveAllAsync(target) : ExpireAsync(node));
    }

    private async Task RetireAsync(Node node)
    {
        if (Choices.PickOrNull(_nodes.Where(other => other.Volume != node.Volume)) is not { } victim
            || !world.Numbers.TryGetValue(victim.Volume, out string? number)
            || world.Numbers.Values.Count(other => other == number) > 1
            || IsOfSilentClone(number))
            return;
        Destroy(VolumeOf(victim));
        bool isImmediate = Choices.Percent(40);
        Guarantees.Retire(victim.Volume, isImmediate);
        _ = _checkpoints.RemoveAll(state => state.Number == number);
        string[] args = isImmediate ? ["retire", number, "--now"] : ["retire", number];
        _ = await ExecuteAsync(new Request(node, args) { MayFail = true });
        await CleanAsync(node);
    }

    // The number that the volume had before a rollback.
    private async Task RetireEarlierAsync(Node node)
    {
        var earlier = _checkpoints.Where(one => !world.Numbers.ContainsValue(one.Number));
        if (Choices.PickOrNull(earlier.Where(one => one.Volume.Id == node.Volume)) is not { } state
            || IsOfSilentClone(state.Number))
            return;
        _ = await ExecuteAsync(new Request(node, "retire", state.Number) { MayFail = true });
        await CleanAsync(node);
    }

    // A clone that has recorded no change yet may still have the number of its original.
    private bool IsOfSilentClone(string number) =>
        _nodes.Any(node => !world.Numbers.ContainsKey(node.Volume) && $"{VolumeOf(node).Fsid:x16}" == number);

    private void Destroy(SimVolume volume)
    {
        world.Scheduler.Log($"v{volume.Id} is destroyed");
        KillProcessesOf(volume);
        volume.Commit();
        _ = Guarantees.Destroyed.Add(volume.Id);
        _ = _nodes.RemoveAll(node => node.Volume == volume.Id);
    }

    private void KillProcessesOf(SimVolume volume)
    {
        foreach (var command in world.Running.Where(command => command.Volume == volume))
            command.Job.Kill();

        // Their heartbeats must be old before the volume can be adopted or retired.
        world.Scheduler.Now += TimeSpan.FromSeconds(45);
    }

    private async Task UseWrongKeyAsync(Node node)
    {
        if (!world.Site.Stores.TrueForAll(store => store.IsEncrypted))
            return;
        var calls = new List<StoreCall>();
        var request = new Request(node with { KeyName = "absent" }, Choices.Pick("init", "verify", "clean"));
        var command = await (request with { MayFail = true }).RunAsync(world, calls: calls);
        if (command.Job.ExitCode == 0 || calls.Exists(call => call.Verb is "write" or "delete"))
            throw new ViolationException("a command works without the key", $"{command}");
    }

    // As after the reinstallation of a host.
    private Task<Invocation> ReconfigureAsync(Node node)
    {
        node = _nodes[_nodes.IndexOf(node)] = Configure(node with { KeepDays = Choices.Pick<int?>(null, null, 0, 2) });
        return ExecuteAsync(new Request(node, "init"));
    }

    private async Task ShortenRetentionAsync(Node node)
    {
        await DrainAsync();
        int days = Choices.Below(2);
        bool isDry = Choices.Percent(30);
        if (!isDry && days < Guarantees.Retention.Days)
            Guarantees.Retention = TimeSpan.FromDays(days);
        if (Guarantees.Retention < _shortestRetention)
            _shortestRetention = Guarantees.Retention;
        node = _nodes[_nodes.IndexOf(node)] = node with { KeepDays = null };
        string[] args = ["retention", "--keep-days", $"{days}"];
        _ = await ExecuteAsync(new Request(node, isDry ? [.. args, "--dry-run"] : args)
        {
            // An archiver that has just failed may still seem to run with a longer clean.keepDays.
            MayFail = !_isNumberCertain || world.Started.Any(other => other.Args[0] == "run"
                && other.Node.KeepDays > days && (other.Job.ExitCode != 0 || other.Suffered != Fault.None)
                && other.Job.ExitTime > world.Scheduler.Now.AddMinutes(-1)),
        });
        await DrainAsync();
    }
}
