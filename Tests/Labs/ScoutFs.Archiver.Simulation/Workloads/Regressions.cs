using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>Histories that few seeds reach. A seed would mean another history after any change of the code.</summary>
internal sealed class Regressions(World world)
{
    private readonly Node _node = new(0, 0) { KeepDays = 0 };

    public static IReadOnlyList<(string Name, int StoreCount, Func<Regressions, Task> Run)> All { get; } =
    [
        ("dead-archiver", 1, one => one.RunAfterDeadArchiverAsync(TimeSpan.FromHours(1))),
        ("just-killed-archiver", 1, one => one.RunAfterDeadArchiverAsync(TimeSpan.FromSeconds(1))),
        ("power-after-exit", 1, one => one.LosePowerAfterExitAsync()),
        ("power-after-cleaning", 2, one => one.LosePowerAfterCleaningAsync()),
        ("deleted-before-tag", 1, one => one.DeleteBeforeTagAsync()),
        ("encrypted-part", 1, one => one.ReadDamagedEncryptedPartAsync()),
        ("renamed-retention", 1, one => one.RenameEncryptedRetentionAsync()),
        ("unreadable-retention", 1, one => one.CleanWithUnreadableRetentionAsync()),
        ("directory-version-after-loss", 1, one => one.RestoreDirectoryAfterLossAsync()),
        ("removal-meets-damage", 2, one => one.RemoveBesideDamagedPartAsync()),
        ("removal-after-race", 2, one => one.RemoveAfterLateAnnouncementAsync()),
        ("removal-after-verify", 2, one => one.RemoveAfterNewRecordAsync()),
        ("removal-beside-new-heir", 1, one => one.RemoveBesideNewHeirAsync(HeirRun.None)),
        ("removal-beside-interrupted-heir", 1, one => one.RemoveBesideNewHeirAsync(HeirRun.Interrupted)),
        ("removal-beside-early-heir", 1, one => one.RemoveBesideNewHeirAsync(HeirRun.BeforeRebuild)),
        ("undelete", 1, one => one.UndeleteAcrossCleaningAsync()),
        ("failed-file", 1, one => one.ArchiveIntoFullStoreAsync()),
        ("other-settings", 1, one => one.ShortenRetentionBesideServiceAsync()),
        ("other-policies", 1, one => one.ReleaseBesideOtherPoliciesAsync()),
        ("bad-sector", 1, one => one.RecallBesideBadMemberAsync(Fault.Unreadable)),
        ("bad-sector-beside-outage", 2, one => one.RecallBesideBadMemberAsync(Fault.Unreadable)),
        ("bad-member-beside-outage", 2, one => one.RecallBesideBadMemberAsync(Fault.Corrupt)),
        ("state-meets-loss", 1, one => one.ListLostFileAsync()),
        ("state-after-corruption", 1, one => one.ListCorruptFileAsync()),
        ("cleaning-with-an-early-clock", 1, one => one.CleanWithEarlyClockAsync()),
        ("stale-tag", 1, one => one.RecallWithStaleTagAsync()),
        ("dropped-member", 1, one => one.RollBackToDroppedMemberAsync()),
        ("reused-directory-number", 1, one => one.FillDirectoryAfterRollbackAsync()),
        ("partial-directory", 1, one => one.Restores.FillAfterRecordedPartialDirectoryAsync()),
        ("omitted-below-new-directory", 1, one => one.Restores.RestoreBelowNewDirectoryAsync()),
        ("unarchived-beside-omitted", 1, one => one.Restores.RestoreWithUnarchivedEntryAsync()),
        ("recorded-leftover", 1, one => one.Restores.RestoreAfterRecordedLeftoverAsync()),
        ("time-after-loss", 1, one => one.Restores.RestoreTimeAfterLossAsync()),
        ("time-of-replaced-path", 1, one => one.Restores.RestoreTimeOfReplacedPathAsync()),
        ("recall-budget", 1, one => one.Restores.RestoreManyPathsAsync()),
        ("rebuild-into-rollback", 1, one => one.RebuildIntoRollbackAsync()),
        ("rebuild-unfinished-cloned", 2, one => one.Rebuilds.CopyUnfinishedAsync(isClone: true)),
        ("rebuild-unfinished-rolled-back", 2, one => one.Rebuilds.CopyUnfinishedAsync(isClone: false)),
        ("rebuild-with-refused-file", 1, one => one.Rebuilds.RetireAfterRefusalAsync(isRolledBack: false)),
        ("rebuild-with-refused-file-rolled-back", 1, one => one.Rebuilds.RetireAfterRefusalAsync(isRolledBack: true)),
        ("rebuild-from-unfinished", 1, one => one.Rebuilds.RebuildFromUnfinishedAsync()),
        ("rebuild-resumed-at-other-time", 1, one => one.Rebuilds.RepeatWithOtherTimeAsync(isInterrupted: true)),
        ("rebuild-repeated-at-other-time", 1, one => one.Rebuilds.RepeatWithOtherTimeAsync(isInterrupted: false)),
        ("removal-after-rebuild", 2, one => one.Rebuilds.RemoveOnlyCopyAsync()),
        ("repair-on-full-store", 1, one => one.RepairOnFullStoreAsync()),
        ("verify-replicates-loss", 2, one => one.VerifyBesideLostCopyAsync()),
        ("inherited-copy", 2, one => one.VerifyInheritedCopyAsync()),
        ("history-of-lost-volume", 1, one => one.Damages.VerifyOtherVolumeAsync()),
        ("history-of-lost-volume-in-two-stores", 2, one => one.Damages.VerifyOtherVolumeAsync()),
        ("damage-before-rollback", 1, one => one.Damages.InheritAsync(isRebuild: false)),
        ("damage-before-rebuild", 1, one => one.Damages.InheritAsync(isRebuild: true)),
        ("repair-meets-damage", 2, one => one.Damages.RepairFromDamagedSourceAsync()),
        ("release-after-killed-repair", 2, one => one.Damages.ReleaseAfterKilledRepairAsync()),
        ("rule-keeps", 2, one => one.Rules.KeepAsync(isIncremental: false)),
        ("rule-keeps-incrementally", 1, one => one.Rules.KeepAsync(isIncremental: true)),
        ("rule-and-gaining-clock", 1, one => one.Rules.KeepWhileClockGainsAsync()),
        ("rule-not-yet-applied", 1, one => one.Rules.KeepUnvisitedAsync(isIncremental: false)),
        ("rule-not-yet-applied-incrementally", 2, one => one.Rules.KeepUnvisitedAsync(isIncremental: true)),
        ("rule-after-its-versions", 1, one => one.Rules.KeepOlderVersionsAsync(isIncremental: false)),
        ("rule-after-its-versions-incrementally", 2, one => one.Rules.KeepOlderVersionsAsync(isIncremental: true)),
        ("rule-lengthened-and-removed", 1, one => one.Rules.KeepLengthenedAsync()),
        ("rule-and-expired-time", 1, one => one.Rules.RestoreExpiredTimeAsync()),
        ("rule-in-damaged-part", 1, one => one.Rules.CleanWithDamagedRulesAsync()),
        ("rule-in-damaged-part-of-retired-volume", 1, one => one.Rules.RetireWithDamagedRulesAsync()),
        ("rule-and-lost-mark", 1, one => one.Rules.RecoverMarkAsync()),
        ("rule-of-moved-folder", 2, one => one.Rules.DropAfterMoveAsync()),
        ("rule-with-another-store", 3, one => one.Rules.DropBeforeReplacementAsync()),
        ("rule-excludes-untagged", 1, one => one.Rules.ExcludeUntaggedAsync(isIncremental: false)),
        ("rule-excludes-untagged-incrementally", 1, one => one.Rules.ExcludeUntaggedAsync(isIncremental: true)),
        ("rule-excludes-lost-copy", 1, one => one.Rules.AbandonExcludedCopyAsync()),
        ("rule-shortened", 1, one => one.Rules.ShortenAsync()),
        ("rule-of-retired-volume", 1, one => one.Rules.RetireAsync()),
        ("rule-of-retired-volume-in-two-stores", 2, one => one.Rules.RetireAsync()),
        ("rule-lengthened-after-rebuild", 1, one => one.Rules.RetireAsync(isLengthened: true)),
        ("rule-and-merges", 2, one => one.Rules.MergeAsync()),
        ("rule-and-shared-container", 2, one => one.Rules.DropHalfOfContainerAsync()),
        ("rule-and-bad-copy", 2, one => one.Rules.DropBesideDamageAsync()),
        ("rule-and-removal", 3, one => one.Rules.RemoveFirstAsync()),
        ("rule-and-lost-store", 2, one => one.Rules.AbandonOnlyCopyAsync()),
    ];

    private enum HeirRun
    {
        None,
        Interrupted,
        BeforeRebuild,
    }

    private SimVolume Volume => world.Site.Volumes[0];

    private SimStore Store => world.Site.Stores[^1];

    private RuleHistories Rules => new(world, _node);

    private RebuildHistories Rebuilds => new(world, _node);

    private RestoreHistories Restores => new(world, _node);

    private DamageHistories Damages => new(world, _node);

    private Applications Files => new(world, Volume);

    /// <summary>Archives two members of a container and a larger file, and then runs a history.</summary>
    public async Task RunAsync(int storeCount, Func<Regressions, Task> history)
    {
        Installation.Prepare(world, _node, storeCount, null);
        await ExpectAsync(0, new Request(_node, "init"));
        Files.Write("small", Applications.SmallBytes);
        Files.Write("member", 4000);
        Files.Write("large", Applications.LargeBytes);
        await ExpectAsync(0, _node.RunOnce());
        await history(this);
    }

    private async Task RunAfterDeadArchiverAsync(TimeSpan delay)
    {
        var service = world.Start(_node, ["run"]);
        await world.PassAsync(TimeSpan.FromSeconds(1));
        service.Job.Kill();
        await world.PassAsync(delay);
        for (int file = 0; file < 3; file++)
            Files.Write($"new{file}", Applications.SmallBytes);
        await ExpectAsync(0, (_node with { Mount = 1 }).RunOnce());
    }

    private Task LosePowerAfterExitAsync()
    {
        Store.LosePower(_ => true);
        return ExpectAsync(0, _node.Status());
    }

    private async Task LosePowerAfterCleaningAsync()
    {
        Files.Remove("large");
        await ExpectAsync(0, _node.RunOnce());
        await ExpectAsync(0, _node.Clean("--full"));
        Store.LosePower(_ => true);
        if (Store.Objects.Keys.Where(ManualRecovery.IsPart).Except(world.Site.Stores[0].Objects.Keys).Any())
            throw new ViolationException("a part comes back without its tombstone", "");
    }

    private async Task DeleteBeforeTagAsync()
    {
        Files.Write("large", Applications.LargeBytes);
        int count = ManualRecovery.ListRecords(Store).Count;
        world.Scheduler.InlinePercent = 0;
        var run = world.Start(_node, ["run", "--once"]);
        _ = await world.Scheduler.RunAsync(
            TimeSpan.FromMinutes(1), () => ManualRecovery.ListRecords(Store).Count > count);

        // Only the file goes, as when an unlinked one is closed, so the archiver has nothing more to write.
        var root = Volume.Inodes[SimVolume.Root];
        Files.Remove("large");
        Volume.Put(root);
        Volume.Commit();
        await world.WaitAsync(run);
    }

    // The damage shows when the part is opened, and the other store delivers it.
    private async Task ReadDamagedEncryptedPartAsync()
    {
        var first = new SimStore("encrypted") { IsEncrypted = true };
        world.Site.Stores.Insert(0, first);
        await ExpectAsync(0, new Request(_node, "init"));
        await ExpectAsync(0, _node.ProveKey(first.Name));
        await ExpectAsync(0, _node.RunOnce());
        await ExpectAsync(0, _node.Status());
        foreach (string key in first.Objects.Keys.Where(ManualRecovery.IsPart).ToList())
            world.Damage(first, key, Fault.Corrupt, 0, 20);
        await ExpectAsync(0, new Request(_node, "versions", Node.PathOf("large")));
        await ExpectAsync(1, _node.Status());
    }

    private async Task RenameEncryptedRetentionAsync()
    {
        var (node, vault) = (_node with { KeepDays = null }, new SimStore("encrypted") { IsEncrypted = true });
        world.Site.Stores.Add(vault);
        await ExpectAsync(0, new Request(node, "init"));
        await ExpectAsync(0, node.ProveKey(vault.Name));
        await ExpectAsync(0, new Request(node, "retention", "--keep-days", "365"));
        vault.Replace("retention/9.0", vault["retention/1.31536000"]);
        await ExpectAsync(0, node.RunOnce());
        await ExpectAsync(0, node.Clean());
        if (await new Request(node, "retention").RunAsync(world) is var shown && !shown.Prints("for 365 days"))
            throw new ViolationException("the owner of an encrypted store has shortened the retention", $"{shown}");
        shown = await new Request(node with { KeepDays = 400 }, "retention").RunAsync(world);
        if (!shown.Prints("data for 365 days") || !shown.Prints("to 400 days"))
            throw new ViolationException("a period that is only configured is shown as recorded", $"{shown}");
    }

    private async Task CleanWithUnreadableRetentionAsync()
    {
        world.Damage(Store, "retention/1.0", Fault.Unreadable);
        Files.Remove("large");
        await ExpectAsync(0, _node.Clean());
    }

    private async Task RestoreDirectoryAfterLossAsync()
    {
        var node = _node with { KeepDays = 30 };
        Files.Write("d/kept", Applications.SmallBytes);
        await ExpectAsync(0, node.RunOnce());
        string[] earlier = [.. Store.Objects.Keys];
        Files.Write("d/gone", Applications.LargeBytes);
        await ExpectAsync(0, node.RunOnce());
        Files.Remove("d/gone");
        foreach (string key in Store.Objects.Keys.Except(earlier).Where(ManualRecovery.IsPart).ToList())
            world.Damage(Store, key, Fault.Missing);
        _ = await (node.Verify() with { MayFail = true }).RunAsync(world);
        string[] list = ["versions", "--json", Node.PathOf("d")];
        var versions = await new Request(node, list) { MayFail = true }.RunAsync(world);
        string version = (string)JsonNode.Parse(versions.Job.Output.First(line => line[0] == '{'))!["version"]!;
        string[] restore = ["restore", Node.PathOf("d"), "--all", "--version", version, "--to", Node.PathOf("all")];
        await ExpectAsync(1, new Request(node, restore) { MayFail = true });
        if (Volume.Find("all/kept") is null)
            throw new ViolationException("a loss stops the restore of other files", "all/kept");
    }

    private async Task RemoveBesideDamagedPartAsync()
    {
        foreach (string key in Store.Objects.Keys.Where(ManualRecovery.IsPart).ToList())
            world.Damage(Store, key, Fault.Corrupt);
        var first = world.Site.Stores[0];
        world.Site.Detached.Add(first);
        world.Site.Stores.RemoveAt(0);
        await ExpectAsync(1, new Request(_node with { Mount = 1 }, "init"));
        world.Site.Stores.Insert(0, first);
        await ExpectAsync(1, _node.Status());
    }

    private Task RemoveAfterLateAnnouncementAsync()
    {
        world.Site.Stores.RemoveAt(1);
        string key = $"volumes/{world.Numbers[0]}/announced";
        Store.Replace(key, Store.History.Last(change => change.Key == key).Before);
        return ExpectAsync(0, new Request(_node, "init"));
    }

    // "verify" records the other of two intact copies, which is no repair.
    private async Task RemoveAfterNewRecordAsync()
    {
        var first = Volume.Find("member")!.Tag;
        Volume.Put(Volume.Find("member")! with { Tag = null });
        await ExpectAsync(0, _node.RunOnce());
        Volume.Put(Volume.Find("member")! with { Tag = first });
        await ExpectAsync(0, _node.Verify());
        world.Site.Detached.Add(world.Site.Stores[0]);
        world.Site.Stores.RemoveAt(0);
        await ExpectAsync(0, new Request(_node, "init"));
    }

    // Only the heir, whose catalogue does not show it yet, uses the old copy.
    private async Task RemoveBesideNewHeirAsync(HeirRun run)
    {
        var heir = _node with { Volume = world.Site.AddVolume().Id };
        if (run == HeirRun.BeforeRebuild)
            await ExpectAsync(0, heir.RunOnce());
        await ExpectAsync(0, heir.Rebuild(Checkpoint.Take(world, Volume), isLatest: true));
        if (run == HeirRun.Interrupted)
        {
            int count = Store.Objects.Keys.Count(ManualRecovery.IsPart);
            world.Scheduler.InlinePercent = 0;
            var service = world.Start(heir, ["run"]);
            _ = await world.Scheduler.RunAsync(
                TimeSpan.FromMinutes(1), () => Store.Objects.Keys.Count(ManualRecovery.IsPart) > count);
            service.Job.Kill();
        }

        Files.Write("large", Applications.LargeBytes);
        await ExpectAsync(0, _node.RunOnce());
        await world.PassAsync(TimeSpan.FromMinutes(1));
        await ExpectAsync(0, _node.Clean());
        var first = Store;
        world.Site.Stores.Add(new SimStore("second"));
        await ExpectAsync(0, new Request(_node, "init"));
        await ExpectAsync(0, _node.RunOnce());
        await RemoveAsync(1);
        world.Site.Stores.Insert(0, first);
        world.Site.Detached.Clear();
        await ExpectAsync(0, heir.RunOnce());
        await RemoveAsync(0);
        world.Site.Detached.Clear();
        await world.CheckAsync();

        Task RemoveAsync(int exitCode)
        {
            world.Site.Detached.Add(first);
            world.Site.Stores.RemoveAt(0);
            return ExpectAsync(exitCode, new Request(_node, "init") { MayFail = true });
        }
    }

    private async Task UndeleteAcrossCleaningAsync()
    {
        var node = _node with { KeepDays = 30 };
        string[] early = ["d/early", "d/sub/deep", "d/again/old"];
        foreach (string path in early.Append("d/late"))
            Files.Write(path, Applications.SmallBytes);
        Files.Link("small", "d/link");
        await ExpectAsync(0, node.RunOnce());
        await world.PassAsync(TimeSpan.FromHours(1));
        foreach (string path in new[] { "d/early", "d/sub", "d/again", "d/link" })
            Files.Remove(path);
        Files.Write("d/again/new", Applications.SmallBytes);
        await ExpectAsync(0, node.RunOnce());
        await ExpectAsync(0, node.Clean());
        Files.Remove("d");
        await ExpectAsync(0, new Request(node, "restore", Node.PathOf("d"), "--all", "--to", Node.PathOf("all")));
        var restore = await new Request(node, "restore", Node.PathOf("d")).RunAsync(world);
        string advice = restore.Job.Output.Single(line => line.Contains("NEW_PATH", StringComparison.Ordinal));
        string[] options = advice.Split('"')[^2].Split(' ')[..^1];
        await ExpectAsync(0, new Request(node, ["restore", Node.PathOf("d"), .. options, Node.PathOf("advised")]));
        if (Volume.Find("advised/sub/deep") is null)
            throw new ViolationException("the advice of restore does not work", advice);
        foreach (string path in early.Append("d/link"))
        {
            if (!restore.Job.Output.Any(line => line.Contains($"{path.Split('/')[^1]}: ", StringComparison.Ordinal)))
                throw new ViolationException("restore omits a file silently", path);
            if (Volume.Find($"all{path[1..]}") is null)
                await ExpectAsync(0, new Request(node, "restore", Node.PathOf("d/again/old")));
        }
    }

    private async Task ArchiveIntoFullStoreAsync()
    {
        Files.Write("new", Applications.LargeBytes);
        Store.CapacityBytes = Store.UsedBytes + 2000;
        await ExpectAsync(1, _node.Archive("new"));
        world.RestoreService();
        await ExpectAsync(0, _node.Archive("small"));
        await ExpectAsync(1, _node.Status());
        Files.Remove("new");
        await ExpectAsync(0, _node.Status());
    }

    private async Task ShortenRetentionBesideServiceAsync()
    {
        var service = world.Start(_node with { KeepDays = 90, Mount = 1 }, ["run"]);
        await world.PassAsync(TimeSpan.FromMinutes(1));
        var command = await new Request(_node, "retention", "--keep-days", "1") { MayFail = true }.RunAsync(world);
        service.Job.Kill();
        if (command.Job.ExitCode == 0)
            throw new ViolationException("the retention of a running archiver is shortened", $"{command}");
    }

    private async Task ReleaseBesideOtherPoliciesAsync()
    {
        var own = world.Start(_node, ["run"]);
        var strict = world.Start(_node with { ForbidsReleases = true, Mount = 1 }, ["run"]);
        await world.PassAsync(TimeSpan.FromSeconds(15));
        await ExpectAsync(1, _node.Release("large"));
        strict.Job.Signal();
        await world.WaitAsync(strict);
        await ExpectAsync(0, _node.Release("large"));
        own.Job.Kill();
    }

    private async Task RecallBesideBadMemberAsync(Fault fault)
    {
        await ExpectAsync(0, _node.Release());
        var copy = Volume.Find("member")!.Tag!.Copy!;
        world.Damage(world.Site.Stores[0], copy.Key, fault, (long)copy.Offset, (long)copy.Bytes);
        foreach (var other in world.Site.Stores.Skip(1))
            other.IsDown = true;
        await ExpectAsync(1, _node.Recall());
        if (Volume.Find("small")!.Offline != 0)
            throw new ViolationException("an intact copy is not recalled", "small");
    }

    private async Task ListLostFileAsync()
    {
        await ExpectAsync(0, _node.Release());
        Damage("large", Fault.Missing);
        await ExpectAsync(1, new Request(_node, "state", Node.PathOf("large")));
        await ExpectAsync(1, _node.Status());
    }

    private async Task ListCorruptFileAsync()
    {
        await ExpectAsync(0, _node.Release());
        Damage("large", Fault.Corrupt);
        await ExpectAsync(1, _node.Verify());
        var state = await new Request(_node, "state", Node.PathOf("large")).RunAsync(world);
        if (!state.Prints("reads no checksums"))
            throw new ViolationException("state vouches for a corrupt copy", $"{state}");
    }

    private async Task CleanWithEarlyClockAsync()
    {
        await world.PassAsync(TimeSpan.FromSeconds(5));
        string at = ClockLog.TextOf(world.Scheduler.Now.ToUnixTimeSeconds());
        await world.PassAsync(TimeSpan.FromSeconds(5));
        await ExpectAsync(0, _node.Clean());
        world.ClockErrors[_node.Name] = TimeSpan.FromDays(-400);
        Files.Write("large", Applications.LargeBytes);
        await ExpectAsync(0, _node.RunOnce());
        await world.PassAsync(TimeSpan.FromSeconds(5));
        await ExpectAsync(0, _node.Clean());
        world.ClockErrors.Clear();
        string[] restore = ["restore", Node.PathOf(""), "--at", at, "--to", Node.PathOf("earlier")];
        var command = await new Request(_node, restore) { MayFail = true }.RunAsync(world);
        if (!command.Prints("The history is complete only from"))
            throw new ViolationException("an expired state passes for complete", $"{command}");
    }

    private async Task RecallWithStaleTagAsync()
    {
        var stale = Volume.Find("member")!.Tag;
        Damage("member", Fault.Corrupt);
        await ExpectAsync(0, _node.Release("member"));
        Volume.Put(Volume.Find("member")! with { Tag = stale });
        await ExpectAsync(0, _node.Recall());
    }

    private async Task RollBackToDroppedMemberAsync()
    {
        var snapshot = Volume.Copy(world.Scheduler, 0);
        Files.Write("member", Applications.SmallBytes);
        await ExpectAsync(0, _node.RunOnce());
        await world.PassAsync(TimeSpan.FromHours(1));
        await ExpectAsync(0, _node.Clean("--trust-clock"));
        Volume.RollBack(snapshot);
        await ExpectAsync(0, _node.RunOnce());
    }

    private async Task FillDirectoryAfterRollbackAsync()
    {
        var snapshot = Volume.Copy(world.Scheduler, 0);
        ulong closed = Volume.Create(SimVolume.Root, "own", SimVolume.DirectoryMode & ~0x3fu);
        Files.Write("own/secret", Applications.SmallBytes);
        await ExpectAsync(0, _node.RunOnce());
        string earlier = Checkpoint.Take(world, Volume).Number;
        Volume.RollBack(snapshot);
        await world.PassAsync(TimeSpan.FromMinutes(1));
        ulong open = Volume.Create(SimVolume.Root, "own", SimVolume.DirectoryMode | 0x3fu);
        await ExpectAsync(0, _node.RunOnce());
        var restore = new Request(_node, "restore", "--missing", "--from", earlier, Node.PathOf("own"));
        var command = await (restore with { MayFail = true }).RunAsync(world);
        if (open != closed || !command.Prints("wider permissions") || Volume.Find("own/secret") is not null)
            throw new ViolationException("an open directory gets the files of a closed one", $"{command}");
    }

    // The volume is an heir of its earlier number, as the target of an interrupted rebuild is.
    private async Task RebuildIntoRollbackAsync()
    {
        var snapshot = Volume.Copy(world.Scheduler, 0);
        Files.Write("later", Applications.SmallBytes);
        await ExpectAsync(0, _node.RunOnce());
        Volume.RollBack(snapshot);
        Files.Remove("small");
        await ExpectAsync(0, _node.RunOnce());
        string[] rebuild = ["rebuild", Node.PathOf(""), "--from", $"{Volume.Fsid:x16}"];
        var command = await new Request(_node, rebuild) { MayFail = true }.RunAsync(world);
        if (!command.Prints("is not empty") || Volume.Find("small") is not null)
            throw new ViolationException("a rebuild changes a volume that is in use", $"{command}");
    }

    private async Task RepairOnFullStoreAsync()
    {
        Damage("large", Fault.Corrupt);
        Store.CapacityBytes = Store.UsedBytes;
        await ExpectAsync(1, _node.Release("large"));
        world.RestoreService();
        await ExpectAsync(1, _node.Status());
    }

    private async Task VerifyBesideLostCopyAsync()
    {
        Store.IsDown = true;
        Files.Write("late", Applications.LargeBytes);
        await ExpectAsync(1, _node.RunOnce());
        var copy = Volume.Find("late")!.Tag!.Copy!;
        Files.Write("late", Applications.SmallBytes);
        await ExpectAsync(1, _node.RunOnce());
        world.Damage(world.Site.Stores[0], copy.Key, Fault.Missing, 0, (long)copy.Bytes);
        world.RestoreService();
        await ExpectAsync(1, new Request(_node, "verify", Node.PathOf("small")));
    }

    private async Task VerifyInheritedCopyAsync()
    {
        var heir = _node with { Volume = world.Site.AddVolume().Id };
        await ExpectAsync(0, heir.Rebuild(Checkpoint.Take(world, Volume), isLatest: true));
        Damage("large", Fault.Missing);
        await ExpectAsync(1, heir.Verify());
    }

    private void Damage(string path, Fault fault)
    {
        var copy = Volume.Find(path)!.Tag!.Copy!;
        world.Damage(Store, copy.Key, fault, (long)copy.Offset, (long)copy.Bytes);
    }

    private async Task ExpectAsync(int exitCode, Request request)
    {
        if (await request.RunAsync(world) is var command && command.Job.ExitCode != exitCode)
            throw new ViolationException($"{request.Args[0]} does not exit with status {exitCode}", $"{command}");
    }
}
