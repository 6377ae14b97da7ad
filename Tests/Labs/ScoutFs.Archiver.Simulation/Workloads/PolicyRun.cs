using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>Changes files, folders and rules while two archivers are started, killed and paused.</summary>
internal sealed class PolicyRun(World world)
{
    private const int StepCount = 14;

    private readonly Node[] _nodes =
        [new(0, 0) { KeepDays = 1 }, new(0, 1) { KeepDays = 1, CleansIncrementally = true }];

    private PolicyModel _model = null!;
    private PlacementModel _placement = null!;

    private Choices Choices => world.Choices;

    private SimVolume Volume => world.Site.Volumes[0];

    private IEnumerable<SimInode> Folders => Volume.Inodes.Values.Where(inode => inode.State.IsDirectory);

    public async Task RunAsync()
    {
        world.Scheduler.InlinePercent = Choices.Pick(50, 90, 98);
        Installation.Prepare(world, _nodes[0], Choices.Pick(1, 2, 3, 3), null);
        _model = new PolicyModel(Volume);
        _placement = new PlacementModel(world.Site, _model);
        world.PlacedCopies = _placement.LeastCopiesOf;
        var stores = new PlacementSteps(world, _model, _placement);
        Func<Node, Task>[] rare = [stores.AgeAsync, stores.AgeAsync, stores.DropSurplusAsync, stores.ChangeStoreAsync];
        _ = await new Request(_nodes[0], "init").RunAsync(world);
        for (int count = 0; count < 5; count++)
            Write();
        for (int step = 0; step < StepCount; step++)
        {
            var node = Choices.Pick<Node>(_nodes);
            Volume.Enter(node.Mount);
            _placement.Sample();
            await Choices.Pick<Func<Node, Task>>(
                ChangeAsync, ChangeAsync, ChangeAsync, SetPolicyAsync, SetPolicyAsync, ServeAsync, ServeAsync,
                DisturbAsync, MoveDataAsync, ReleaseDueAsync, SetPlacementAsync, SetPlacementAsync,
                Choices.Pick<Func<Node, Task>>(rare))(node);
            _placement.Sample();
            await world.PassAsync(TimeSpan.FromMilliseconds(Choices.Pick(0, 20, 300, 3000, 12_000)));
            _placement.Check();
        }

        await SettleAsync();
        await CheckUsageAsync();
        CheckFiles();
        _placement.RequirePlaced(Volume.Files, "in the end");
        _placement.Check();
        if (Choices.Percent(30))
            await stores.RebuildAsync(_nodes[0]);
    }

    private string PathOf(SimInode folder) => folder.Ino == SimVolume.Root ? "" : Volume.PathsOf(folder).First() + "/";

    private string NewPath() =>
        PathOf(Choices.PickOrNull(Folders)!) + Choices.Pick("", "a/", "b/", "a/b/c/") + $"f{Choices.Below(3)}";

    private void Write() => new Applications(world, Volume).WriteAny(NewPath());

    private Task ChangeAsync(Node node)
    {
        var files = new Applications(world, Volume);
        for (int count = 1 + Choices.Below(3); count > 0; count--)
        {
            var (path, other) = (files.PickFile(), NewPath());
            switch (path is null || path == other ? 0 : Choices.Below(9))
            {
                case 0:
                    Write();
                    break;
                case 1:
                    files.WriteAny(path);
                    break;
                case 2:
                    files.Remove(path!);
                    break;
                case 3 or 4:
                    files.Link(path!, other);
                    if (Choices.Percent(60))
                        files.Remove(path!);
                    break;
                case 5:
                    var file = Volume.Find(path!)!;
                    Volume.Put(file with { State = file.State with { Uid = (uint)Choices.Below(3) } });
                    break;
                default:
                    MoveFolder();
                    break;
            }
        }

        return Task.CompletedTask;
    }

    private void MoveFolder()
    {
        var (folder, target) = (Choices.PickOrNull(Folders)!, Choices.PickOrNull(Folders)!);
        string name = Choices.Pick("a", "b");
        if (PathOf(target).StartsWith(PathOf(folder), StringComparison.Ordinal) || Volume.Find(target.Ino, name) is { })
            return;
        world.Scheduler.Log("move", $"{PathOf(folder)} to {PathOf(target)}{name}");
        Volume.Link(folder.Ino, target.Ino, name);
        Volume.Unlink(folder.Ino, folder.Links[0].Directory, folder.Links[0].Name);
    }

    private async Task SetPolicyAsync(Node node)
    {
        string name = $"r{Choices.Below(3)}";
        bool isCopyRule = Choices.Percent(30);
        var rule = new PolicyModel.Rule(
            "/" + PathOf(Choices.PickOrNull(Folders)!),
            isCopyRule ? null : Choices.Pick("never", "when-full", "0s", "5s", "1m"),
            isCopyRule ? Choices.Pick("no", "no", "yes") : null)
        {
            Owner = Choices.Percent(15) ? (uint)Choices.Below(2) : null,
            LargerThan = Choices.Percent(15) ? 1000 : null,
            Ending = Choices.Percent(15) ? "f1" : null,
        };
        if (Choices.Percent(15))
        {
            await RequireAsync(node, "usage", "--set-depth", $"{_model.Depth = Choices.Below(4)}");
        }
        else if (Choices.Percent(40) && _model.Rules.Remove(name))
        {
            _placement.Sample();
            await RequireAsync(node, "policy", "remove", name);
        }
        else if (rule is not { Copy: "no", Folder: "/", ConditionCount: 0 })
        {
            await RequireAsync(node, ["policy", "set", name, .. rule.Arguments, "--dry-run"]);
            _model.Rules[name] = rule;
            _placement.Sample();
            await RequireAsync(node, ["policy", "set", name, .. rule.Arguments]);
        }
    }

    private async Task SetPlacementAsync(Node node)
    {
        string name = $"r{2 + Choices.Below(3)}";
        string names = string.Join(',', world.Site.Stores.Where(_ => Choices.Percent(40)).Select(store => store.Name));
        var rule = new PolicyModel.Rule("/" + PathOf(Choices.PickOrNull(Folders)!), null, null)
        {
            Stores = Choices.Percent(20) ? null : names == "" ? Choices.Pick("all", "primary", "primary") : names,
            LargerThan = Choices.Percent(15) ? 1000 : null,
            Ending = Choices.Percent(15) ? "f1" : null,
        };
        rule = rule with { KeepDays = rule.Stores is null || Choices.Percent(40) ? Choices.Pick(1, 3, 3650) : null };
        _model.Rules[name] = rule;
        _placement.Sample();
        await RequireAsync(node, ["policy", "set", name, .. rule.Arguments]);
    }

    private Task ServeAsync(Node node)
    {
        if (!world.Running.Any(command => command.Node == node))
            _ = world.Start(node, ["run"]);
        return Task.CompletedTask;
    }

    private Task DisturbAsync(Node node)
    {
        var service = world.Running.FirstOrDefault(command => command.Node == node);
        switch (Choices.Below(5))
        {
            case 0:
                world.LosePower();
                break;
            case 1:
                Volume.Remount();
                break;
            case 2:
                service?.Job.IsPaused = !service.Job.IsPaused;
                break;
            case 3:
                ForgetCounts();
                break;
            default:
                service?.Job.Kill();
                break;
        }

        return Task.CompletedTask;
    }

    // As if an archiver that does not count had processed all changes so far.
    private void ForgetCounts()
    {
        world.LosePower();
        var store = world.Site.Stores[0];
        var records = store.Objects.Where(one => one.Key.Contains("/movers/", StringComparison.Ordinal)).ToList();
        if (records.Count == 0 || Choices.Percent(50))
            return;
        world.Scheduler.Log("an older archiver has run");
        foreach (var (key, stored) in records)
        {
            var record = JsonNode.Parse(stored.Bytes)!.AsObject();
            _ = record.Remove("counts");
            store.Replace(key, new SimObject(Encoding.UTF8.GetBytes(record.ToJsonString()), 0));
        }

        Volume.Rewrite(inode => inode with { Derived = inode.Derived.Clear() });
    }

    private async Task MoveDataAsync(Node node)
    {
        string path = Node.PathOf(new Applications(world, Volume).PickFile() ?? "");
        string verb = Choices.Pick("archive", "release", "recall");
        var online = Volume.Files.Where(file => file.Online != 0).ToList();
        if (await new Request(node, verb, path) { MayFail = true }.RunAsync(world) is { RanAlone: true })
            _placement.RequirePlaced(online.Where(file => Volume.Inodes[file.Ino].Online == 0), "that was released");
    }

    // While no file and no rule changes, nothing may be released that no rule releases.
    private async Task ReleaseDueAsync(Node node)
    {
        if (world.Running.Any())
            return;
        var staying = Volume.Files.Where(file => file.Online != 0 && (!_model.IsTimed(file) || _model.IsExcluded(file)))
            .ToList();
        await RequireAsync(node, "run", "--once");
        if (staying.Find(file => Volume.Inodes[file.Ino].Online != file.Online) is { } released)
            throw new ViolationException("a file is released against the rules", Describe(released));
    }

    private async Task SettleAsync()
    {
        world.Resume();
        if (Choices.Percent(60) || world.Running.Any())
        {
            await ServeAsync(_nodes[0]);
            await world.PassAsync(TimeSpan.FromMinutes(4));
            return;
        }

        for (int count = 0; count < 3; count++)
        {
            Volume.Commit();
            await world.PassAsync(TimeSpan.FromMinutes(2));
            await RequireAsync(_nodes[0], "run", "--once");
        }
    }

    private async Task CheckUsageAsync()
    {
        foreach (string by in (string[])["folder", "owner"])
        {
            var usage = JsonNode.Parse((await RequireAsync(_nodes[1], "usage", "--by", by, "--json")).Job.Output[^1])!;
            var rows = usage["rows"]!.AsArray().Select(row =>
                $"{row![by == "owner" ? "uid" : "name"]} {row["files"]} {row["bytes"]} {row["released_bytes"]}");
            var (found, expected) = (Join(rows), Join(_model.ListUsage(by)));
            if (found != expected)
                throw new ViolationException("usage is wrong", $"{found} instead of {expected}");
            if (!(bool)usage["current"]!)
                throw new ViolationException("usage does not become current", $"{usage["note"]}");
        }

        var sizes = await RequireAsync(_nodes[1], "usage", "--by", "store", "--json");
        foreach (var row in JsonNode.Parse(sizes.Job.Output[^1])!["rows"]!.AsArray())
        {
            var placed = Volume.Files.Where(HasCopy).Where(one => _placement.StoresOf(one).Contains($"{row!["name"]}"));
            if ((long)row!["bytes"]! != PolicyModel.BytesOf(placed))
                throw new ViolationException("the size of a store is wrong", $"{PolicyModel.BytesOf(placed)}; {row}");
        }

        var status = await new Request(_nodes[1], "status", "--json") { MayFail = true }.RunAsync(world);
        var sums = JsonNode.Parse(status.Job.Output[^1])!;
        long uncopied = PolicyModel.BytesOf(Volume.Files.Where(file => !HasCopy(file)));
        if ((long)sums["uncopied_bytes"]! != 0 || (long)sums["excluded_bytes"]! != uncopied)
            throw new ViolationException("status has the wrong bytes without a copy", $"{uncopied}; {status}");
        if (_model.Rules.Values.Any(rule => Volume.Find(rule.Folder) is null) != status.Prints("rule-folder-missing"))
            throw new ViolationException("status is wrong about a rule's folder", $"{status}");

        static string Join(IEnumerable<string> rows) => string.Join(", ", rows.Order(StringComparer.Ordinal));
    }

    private void CheckFiles()
    {
        foreach (var file in Volume.Files.Where(file => !_model.IsExcluded(file)))
        {
            if (!HasCopy(file))
                throw new ViolationException("a file that no rule excludes has no copy", Describe(file));
            if (_model.IsTimed(file) && file.Online != 0)
                throw new ViolationException("a file that is due stays online", Describe(file));
        }
    }

    private static bool HasCopy(SimInode file) => file.Tag?.Copy?.Version == file.State.DataVersion;

    private string Describe(SimInode file) => $"inode {file.Ino}, {string.Join(' ', Volume.PathsOf(file))}; "
        + string.Join("; ", _model.Rules.Values.Select(rule => string.Join(' ', rule.Arguments)));

    private Task<Invocation> RequireAsync(Node node, params string[] args) =>
        new Request(node, args).RequireAsync(world);
}
