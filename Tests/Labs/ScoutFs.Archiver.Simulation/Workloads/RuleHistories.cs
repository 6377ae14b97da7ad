using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Stores;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>The <see cref="Regressions"/> of rules about stores and retention. The archive's own retention is 0.
/// </summary>
internal sealed class RuleHistories(World world, Node node)
{
    private Node _node = node;

    private SimVolume Volume => world.Site.Volumes[0];

    private List<SimStore> Stores => world.Site.Stores;

    private Applications Files => new(world, Volume);

    public async Task KeepAsync(bool isIncremental)
    {
        _node = _node with { CleansIncrementally = isIncremental };
        var (raw, other) = (Write("raw/day/take"), Write("other"));
        await RunAsync("run", "--once");
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "6d");
        await RunAsync("run", "--once");
        await RunAsync("policy", "remove", "raw");
        Files.Remove("raw");
        Files.Remove("other");
        await CleanDailyAsync(4);
        world.ClockErrors[_node.Name] = TimeSpan.FromDays(400);
        await RunAsync("clean", "--full");
        world.ClockErrors.Clear();
        Require(Stores.All(store => Has(store, raw) && !Has(store, other)), "the rule's period is not followed");
        var versions = await new Request(_node, "versions", Node.PathOf("raw/day/take")).RunAsync(world);
        Require(versions.Prints("deleted"), $"the path of a kept file is lost: {versions}");
        await CleanDailyAsync(5);
        Require(!Stores.Exists(store => Has(store, raw)), "a version stays after the rule's period");
    }

    // Each step is small enough to pass for a day without an archiver.
    public async Task KeepWhileClockGainsAsync()
    {
        var raw = Write("raw/take");
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "6d");
        await RunAsync("run", "--once");
        Files.Remove("raw/take");
        for (int steps = 0; steps < 10; steps++)
        {
            world.ClockErrors[_node.Name] = TimeSpan.FromHours(30 * steps);
            await RunAsync("clean", "--full");
        }

        Require(Has(Stores[0], raw), "a version expires by the time that a clock has gained");
        await CleanDailyAsync(8);
        Require(!Has(Stores[0], raw), "a version stays after the rule's period");
    }

    // No archiver visits the files between the rule, or the move, and their deletion.
    public async Task KeepUnvisitedAsync(bool isIncremental)
    {
        _node = _node with { CleansIncrementally = isIncremental };
        var (old, moved, other) = (Write("raw/day/take"), Write("new/take"), Write("other/take"));
        await RunAsync("run", "--once");
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "6d");
        Files.Move("new", "raw/new");
        foreach (string path in (string[])["raw/day", "raw/new/take", "other"])
            Files.Remove(path);
        await CleanDailyAsync(4);
        Require(Stores.All(store => Has(store, old) && Has(store, moved)), "a rule misses a deleted file");
        Require(!Has(Stores[0], other), "a rule keeps a file of another folder");
        await CleanDailyAsync(5);
        Require(!Has(Stores[0], old) && !Has(Stores[0], moved), "a version stays after the rule's period");
    }

    // The versions are older than their rules, so no record has a period.
    public async Task KeepOlderVersionsAsync(bool isIncremental)
    {
        _node = _node with { CleansIncrementally = isIncremental };
        var (raw, film, other) = (Write("raw/take"), Write("film/day/take"), Write("other/take"));
        await RunAsync("run", "--once");
        foreach (string path in (string[])["raw/take", "film/day/take", "other/take"])
            Files.Remove(path);
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "6d");
        await RunAsync("policy", "set", "film", "--folder", Node.PathOf("film"), "--keep", "6d");
        await RunAsync("run", "--once");
        await RunAsync("policy", "remove", "raw");
        Files.Move("film", "films");
        await RunAsync("run", "--once");
        var later = Write("raw/later");
        await RunAsync("run", "--once");
        Files.Remove("raw/later");
        await CleanDailyAsync(4);
        Require(Has(Stores[0], raw), "the removal of a rule deletes an older version");
        Require(Has(Stores[0], film), "the renaming of a rule's folder deletes an older version");
        Require(!Has(Stores[0], other) && !Has(Stores[0], later), "a rule keeps a version that it never covered");
        await RunAsync("clean", "--shorten", "raw");
        Require(!Has(Stores[0], raw) && Has(Stores[0], film), "--shorten deletes the wrong versions");
        await CleanDailyAsync(5);
        Require(!Has(Stores[0], film), "a version stays after the rule's period");
    }

    public async Task KeepLengthenedAsync()
    {
        var raw = Write("raw/day/take");
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "1d");
        await RunAsync("run", "--once");
        Files.Remove("raw/day/take");
        Files.Move("raw/day", "done");
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "9d");
        await RunAsync("run", "--once");
        await RunAsync("policy", "remove", "raw");
        await CleanDailyAsync(5);
        Require(Has(Stores[0], raw), "the removal of a lengthened rule deletes a version");
    }

    // The first version is kept, and the second expires.
    public async Task RestoreExpiredTimeAsync()
    {
        _ = Write("raw/take");
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "10y");
        await RunAsync("run", "--once");
        await RunAsync("policy", "remove", "raw");
        await CleanDailyAsync(1);
        var second = Write("raw/take");
        await CleanDailyAsync(1);
        string at = Checkpoint.Take(world, Volume).At;
        await CleanDailyAsync(1);
        _ = Write("raw/take");
        await CleanDailyAsync(3);
        Require(!Has(Stores[0], second), "a removed rule keeps a later version");
        var restore = await TryAsync("restore", Node.PathOf("raw/take"), "--at", at, "--to", Node.PathOf("earlier"));
        Require(restore.Job.ExitCode == 1, $"an older version passes for an expired one: {restore}");
    }

    public async Task CleanWithDamagedRulesAsync()
    {
        var (raw, parts) = await KeepByRemovedRuleAsync();
        foreach (string part in parts)
            world.Damage(Stores[0], part, Fault.Unreadable, 0, 20);
        await world.PassAsync(TimeSpan.FromDays(1));
        var clean = await TryAsync("clean");
        Require(clean.Prints("may have rules") && Has(Stores[0], raw), $"a cleaning ignores unknown rules: {clean}");
        _ = await TryAsync("verify");
        await RunAsync("clean");
    }

    public async Task RecoverMarkAsync()
    {
        var (raw, _) = await KeepByRemovedRuleAsync();
        world.Guarantees.Damage(() => Stores[0].Replace(StoreMark.Key, null));
        Require((await RunAsync("init")).Prints("It is written again"), "init begins another archive");
        await CleanDailyAsync(5);
        Require(Has(Stores[0], raw), "the loss of the mark deletes a version that a rule keeps");
    }

    public async Task RetireWithDamagedRulesAsync()
    {
        var (raw, _) = await KeepByRemovedRuleAsync();
        await CleanDailyAsync(1);
        string[] parts = [.. Stores[0].Objects.Keys.Where(ManualRecovery.IsPart)];
        var state = Checkpoint.Take(world, Volume);
        _node = _node with { Volume = world.Site.AddVolume().Id };
        _ = await _node.Rebuild(state, isLatest: true).RequireAsync(world);
        _ = world.Guarantees.Destroyed.Add(0);
        world.Guarantees.Retire(0, isImmediate: false);
        await RunAsync("run", "--once");
        await RunAsync("retire", state.Number);
        foreach (string part in parts)
            world.Damage(Stores[0], part, Fault.Unreadable, 0, 20);
        for (int day = 0; day < 5; day++)
        {
            await world.PassAsync(TimeSpan.FromDays(1));
            _ = await TryAsync("clean");
        }

        Require(Has(Stores[0], raw), "a retired volume expires although its rules are unknown");
        Require((await TryAsync("clean")).Prints("may have rules"), "clean does not say why the volume stays");
    }

    public async Task ExcludeUntaggedAsync(bool isIncremental)
    {
        _node = _node with { CleansIncrementally = isIncremental };
        var content = await ExcludeBeforeTagAsync("scratch/take");
        await CleanDailyAsync(3);
        Require(Has(Stores[0], content), "the copy of a file's current data has expired");
        _ = Write("scratch/take");
        await CleanDailyAsync(3);
        Require(!Has(Stores[0], content), "the copy of an excluded file stays after its data has changed");
    }

    public async Task AbandonExcludedCopyAsync()
    {
        _ = await ExcludeBeforeTagAsync("scratch/take");
        ulong ino = Volume.Find("scratch/take")!.Ino;
        var line = ManualRecovery.ListRecords(Stores[0]).Select(record => record.Line).First(one => one.Ino == ino);
        world.Damage(Stores[0], line.Copy.Key, Fault.Missing);
        Require((await TryAsync("verify")).Prints("--accept-loss"), "the loss of a copy comes without advice");
        _ = await TryAsync("verify", "--accept-loss");
        await RunAsync("verify");
    }

    public async Task DropAfterMoveAsync()
    {
        var (moved, master) = (Write("new/take"), Write("master/take"));
        await RunAsync("run", "--once");
        await RunAsync("policy", "set", "one", "--stores", "primary");
        await RunAsync("policy", "set", "master", "--folder", Node.PathOf("master"), "--stores", "all");
        await RunAsync("run", "--once");
        Files.Move("new", "master/new");
        var early = await TryAsync("clean", "--drop-surplus");
        Require(early.Job.ExitCode == 1 && Has(Stores[1], moved), $"a moved file loses its copy: {early}");
        Files.Move("master", "masters");
        await RunAsync("run", "--once");
        var lost = await TryAsync("clean", "--drop-surplus");
        Require(lost.Prints("rule master") && Has(Stores[1], master), $"a renamed folder loses its copies: {lost}");
    }

    public async Task DropBeforeReplacementAsync()
    {
        var take = Write("take");
        await RunAsync("run", "--once");
        await RunAsync("policy", "set", "one", "--stores", "primary");
        await RunAsync("run", "--once");
        await RunAsync("policy", "set", "one", "--stores", $"primary,{Stores[2].Name}");
        var early = await TryAsync("clean", "--drop-surplus");
        Require(early.Job.ExitCode == 1 && Has(Stores[1], take), $"a copy goes before its rule is recorded: {early}");
    }

    public async Task ShortenAsync()
    {
        var (raw, film) = (Write("raw/take"), Write("film/take"));
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "10y");
        await RunAsync("policy", "set", "film", "--folder", Node.PathOf("film"), "--keep", "10y");
        await RunAsync("run", "--once");
        Files.Remove("raw");
        Files.Remove("film");
        await RunAsync("policy", "remove", "raw");
        await RunAsync("policy", "remove", "film");
        await CleanDailyAsync(2);
        Require((await TryAsync("clean", "--shorten", "rwa")).Prints("No rule rwa"), "a wrong name is accepted");
        await RunAsync("clean", "--shorten", "raw", "--dry-run");
        Require(Has(Stores[0], raw), "the removal of a rule deletes a version");
        await RunAsync("clean", "--shorten", "raw");
        Require(!Has(Stores[0], raw) && Has(Stores[0], film), "--shorten deletes the wrong versions");
    }

    public async Task RetireAsync(bool isLengthened = false)
    {
        var raw = Write("raw/take");
        await SetRuleAsync(isLengthened ? "2d" : "4d");
        await RunAsync("run", "--once");
        Files.Remove("raw/take");
        await CleanDailyAsync(1);
        var state = Checkpoint.Take(world, Volume);
        _node = _node with { Volume = world.Site.AddVolume().Id };
        _ = await _node.Rebuild(state, isLatest: true).RequireAsync(world);
        _ = world.Guarantees.Destroyed.Add(0);
        world.Guarantees.Retire(0, isImmediate: false);
        await RunAsync("run", "--once");
        if (isLengthened)
            await SetRuleAsync("4d");
        Require((await RunAsync("policy", "list")).Prints("keep 4d"), "a rebuild loses a rule");
        await RunAsync("retire", state.Number);
        await CleanDailyAsync(3);
        Require(Has(Stores[0], raw), "a retired volume expires before its rule allows");
        await CleanDailyAsync(4);
        Require(!Has(Stores[0], raw), "a retired volume stays after the rule's period");

        Task SetRuleAsync(string age) =>
            RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", age);
    }

    // Some of the containers that are merged have surplus copies, and the others were never replicated.
    public async Task MergeAsync()
    {
        List<Content> secret = [], common = [];
        Files.Write("secret/first", Applications.LargeBytes);
        for (int round = 0; round < 8; round++)
        {
            if (round == 3)
                await RunAsync("policy", "set", "secret", "--folder", Node.PathOf("secret"), "--stores", "primary");
            foreach (string folder in (string[])["secret", "common"])
            {
                Files.Write($"{folder}/keep{round}", Applications.SmallBytes);
                Files.Write($"{folder}/dead/{round}", 4000);
                if (round >= 3 || folder == "common")
                    (folder == "common" ? common : secret).Add(Volume.Find($"{folder}/keep{round}")!.Content!);
                if (round < 3)
                    await RunAsync("run", "--once");
            }

            await RunAsync("run", "--once");
        }

        Files.Remove("secret/dead");
        Files.Remove("common/dead");
        await CleanDailyAsync(3);
        Require(Stores[1].Objects.Keys.Any(ContainerKey.IsMerged), "no merge reaches the further store");
        Require(!secret.Exists(one => Has(Stores[1], one)), "a store has data of other stores");
        await RunAsync("clean", "--drop-surplus");
        Require(!Has(Stores[1], Volume.Find("secret/keep0")!.Content!), "a surplus container stays");
        Require(common.TrueForAll(one => Has(Stores[1], one)), "a store lacks its data");
        await RunAsync("verify");
    }

    public async Task DropHalfOfContainerAsync()
    {
        await RunAsync("policy", "set", "one", "--pattern", "member", "--stores", "primary");
        await RunAsync("run", "--once");
        var drop = await RunAsync("clean", "--drop-surplus");
        Require(Has(Stores[1], Volume.Find("small")!.Content!), "a store lacks its data");
        Require(drop.Prints("share a container"), $"a surplus copy stays unreported: {drop}");
    }

    public async Task DropBesideDamageAsync()
    {
        var file = Volume.Find("large")!;
        await RunAsync("release", Node.PathOf("large"));
        await RunAsync("policy", "set", "one", "--stores", "primary");
        await RunAsync("run", "--once");
        world.Damage(Stores[0], file.Tag!.Copy!.Key, Fault.Corrupt);
        var drop = await TryAsync("clean", "--drop-surplus");
        Require(drop.Job.ExitCode == 1 && Has(Stores[1], file.Content!), $"the last good copy is dropped: {drop}");
        Require((await TryAsync("status", "--json")).Prints("archive-damaged"), "the bad copy is not reported");
    }

    public async Task RemoveFirstAsync()
    {
        var proxy = Write("proxies/take");
        await RunAsync("policy", "set", "proxies", "--folder", Node.PathOf("proxies"), "--stores", "primary");
        await RunAsync("run", "--once");
        world.PlacedCopies = _ => 1;
        await RunAsync("release", Node.PathOf("proxies"));
        var first = Stores[0];
        world.Site.Detached.Add(first);
        _ = Stores.Remove(first);
        first.IsDown = true;
        var refusal = await TryAsync("init");
        Require(refusal.Job.ExitCode != 0 && refusal.Prints("proxies/take"), $"the only copy is given up: {refusal}");
        first.IsDown = false;
        await RunAsync("init");
        world.Site.Detached.Clear();
        Require(Has(Stores[0], proxy) && !Has(Stores[1], proxy), "the new first store does not get the only copy");
        Require((await TryAsync("status", "--json")).Prints("rule-conflict"), "a rule's lost store is not reported");
    }

    public async Task AbandonOnlyCopyAsync()
    {
        _ = Write("proxies/only");
        await RunAsync("policy", "set", "proxies", "--folder", Node.PathOf("proxies"), "--stores", "primary");
        await RunAsync("run", "--once");
        world.PlacedCopies = _ => 1;
        await RunAsync("release", Node.PathOf("proxies/only"));
        string[] state = ["state", "--json", Node.PathOf("proxies/only")];
        Require((await RunAsync(state)).Prints("\"archived\":true"), "state does not find a copy");
        Stores[0].IsDown = true;
        Require((await TryAsync(state)).Prints("is unavailable"), "state vouches for an unavailable copy");
        world.Guarantees.Damage(() => Stores.RemoveAt(0));
        var init = await RunAsync("init", "--abandon", "primary");
        Require(init.Prints("The files of the rule proxies are not released"), $"init ignores a rule: {init}");
        var lost = await TryAsync(state);
        Require(lost.Job.ExitCode == 1 && lost.Prints("\"archived\":false"), $"a lost file is archived: {lost}");
        var versions = await TryAsync("versions", "--json", Node.PathOf("proxies/only"));
        Require(versions.Prints("\"restorable\":false"), $"a lost version is restorable: {versions}");
        await RunAsync("state", Node.PathOf("large"));
        Require((await TryAsync("usage")).Prints("Copies are missing"), "usage hides a loss");
        Require((await RunAsync("history", "--json")).Prints("--abandon primary"), "the journal lacks the removal");

        await TryAsync("run", "--once");
        Files.Remove("proxies/only");
        var dry = await TryAsync("restore", Node.PathOf("proxies/only"), "--dry-run");
        Require(dry.Job.ExitCode == 1 && dry.Prints("No store has the data"), $"a lost file is restorable: {dry}");
        await RunAsync("policy", "remove", "proxies");
        await RunAsync("verify", "--accept-loss");
        Stores.Add(new SimStore("third"));
        await RunAsync("init");
        await RunAsync("run", "--once");
        world.Guarantees.Damage(() => Stores[0] = new SimStore("second"));
        await RunAsync("init", "--replace", "second");
        Require((await TryAsync("status")).Prints("): incomplete"), "an empty store is up to date");
        await RunAsync("run", "--once");
        await RunAsync("verify");
    }

    private static bool Has(SimStore store, Content content) => PlacementModel.Has(store, content);

    private static void Require(bool holds, string violation)
    {
        if (!holds)
            throw new ViolationException(violation, "");
    }

    private Content Write(string path)
    {
        Files.Write(path, Applications.LargeBytes);
        return Volume.Find(path)!.Content!;
    }

    // Returns a deleted version that only the recorded rule keeps, and the parts that have that rule.
    private async Task<(Content Version, string[] Parts)> KeepByRemovedRuleAsync()
    {
        var raw = Write("raw/take");
        await RunAsync("run", "--once");
        Files.Remove("raw/take");
        string[] earlier = [.. Stores[0].Objects.Keys];
        await RunAsync("policy", "set", "raw", "--folder", Node.PathOf("raw"), "--keep", "10y");
        await RunAsync("run", "--once");
        string[] parts = [.. Stores[0].Objects.Keys.Except(earlier).Where(ManualRecovery.IsPart)];
        await RunAsync("policy", "remove", "raw");
        await RunAsync("run", "--once");
        return (raw, parts);
    }

    // A crash leaves the record of the copy, but not the file's tag.
    private async Task<Content> ExcludeBeforeTagAsync(string path)
    {
        var content = Write(path);
        await RunAsync("run", "--once");
        Volume.Put(Volume.Find(path)! with { Tag = null });
        await RunAsync("policy", "set", "scratch", "--folder", Node.PathOf("scratch"), "--copy", "no");
        await RunAsync("run", "--once");
        return content;
    }

    private async Task CleanDailyAsync(int days)
    {
        for (int day = 0; day < days; day++)
        {
            await RunAsync("run", "--once");
            await RunAsync("clean");
            world.Scheduler.Now += TimeSpan.FromDays(1);
        }
    }

    private Task<Invocation> RunAsync(params string[] args) => new Request(_node, args).RequireAsync(world);

    private Task<Invocation> TryAsync(params string[] args) =>
        new Request(_node, args) { MayFail = true }.RunAsync(world);
}
