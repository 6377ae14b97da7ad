using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Workloads;
using ScoutFs.Testing.Archive;
using static ScoutFs.Archiver.Simulation.TapeWorkloads.TapeAdministrator;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>A record that is missing or unreadable is no evidence that its data is unneeded.</summary>
internal sealed class EvidenceCases(TapeAdministrator admin) : TapeHistory(admin)
{
    private static readonly string[] Steps =
    [
        "recover --partial",
        .. from verb in new[] { "scan", "verify", "repack", "forget" }
           from barcode in new[] { First, Second }
           select $"{verb} {barcode}",
    ];

    private string Key => Admin.Volume.Find("large")!.Tag!.Copy!.Key;

    public static IEnumerable<TapeCase> List() =>
    [
        Case("12-evidence/pointer-missing", one => one.LosePointerAsync(null)),
        Case("12-evidence/pointer-damaged", one => one.LosePointerAsync(new([0], 0))),
        Case("12-evidence/pointer-damaged-before-tape", one => one.DamageQueuedPointerAsync(3)),
        Case("12-evidence/pointer-damaged-when-new", one => one.DamageQueuedPointerAsync(0)),
        Case("12-evidence/pointer-repaired/missing", one => one.RepairQueuedPointerAsync(null)),
        Case("12-evidence/pointer-repaired/damaged", one => one.RepairQueuedPointerAsync(new([0], 0))),
        Case("12-evidence/pointer-has-other-checksum", one => one.RecallWithWrongPointerAsync()),
        Case("12-evidence/lock-of-killed-mover", one => one.InheritLockAsync()),
        Case("12-evidence/part-damaged-in-cache", one => one.RepackDamagedPartAsync()),
        Case("12-evidence/damage-beside-tape", one => one.RecallPastDamagedStoreAsync()),
        Case("12-evidence/index-unknown", one => one.RepackUnknownFileAsync()),
        Case("12-evidence/reuse-past-read-error", one => one.ReuseLastCopyAsync(endsEarly: false)),
        Case("12-evidence/reuse-past-early-end", one => one.ReuseLastCopyAsync(endsEarly: true)),
        Case("12-evidence/damage-outlasts-scan", one => one.ForgetDamageAsync(losesCache: false)),
        Case("12-evidence/damage-outlasts-recovery", one => one.ForgetDamageAsync(losesCache: true)),
        Case("12-evidence/damage-lost-with-cache", one => one.ReuseAfterRecoveryAsync(isDamaged: true)),
        Case("12-evidence/reuse-after-recovery", one => one.ReuseAfterRecoveryAsync(isDamaged: false)),
        .. from damage in new[] { "data", "checkpoint", "backup" }
           select Case($"12-evidence/reuse-reads/{damage}", one => one.ReuseDamagedAsync(damage)),
        Case("12-evidence/reuse-reads/repacked", one => one.ReuseAfterCleaningAsync(1, isEncrypted: false)),
        Case("12-evidence/reuse-reads/merged", one => one.ReuseAfterCleaningAsync(4, isEncrypted: true)),
        .. from count in new[] { 1, 4 }
           from loss in new[] { "missing", "damaged", "queued", "unplaced", "unindexed" }
           select Case(
               $"12-evidence/reuse-reads/pointers-{loss}-{count}",
               one => one.ReuseAfterCleaningAsync(count, isEncrypted: false, loss)),
        Case("12-evidence/given-up-in-the-future", one => one.ForgetWithClockAheadAsync()),
        Case("12-evidence/failed-command", one => one.FailCommandAsync()),
        Case("12-evidence/reuse-reads/exported", one => one.ReuseWithoutSuccessorAsync()),
        Case("12-evidence/reuse-reads/operator", one => one.ReuseInSingleDriveAsync()),
        Case("12-evidence/loss-during-reuse", one => one.InterruptReuseAsync()),
        Case("12-evidence/later-version-unreadable", one => one.ScanOlderVersionAsync()),
        .. from damage in new[] { "data", "index" }
           from first in Steps
           from next in Steps
           select Case($"erase/{damage}/{first}/{next}", one => one.TryErasingAsync(damage == "index", first, next)),
    ];

    private static TapeCase Case(string name, Func<EvidenceCases, Task> run) => new(name, admin => run(new(admin)));

    private TapeObject FindBlock() => Admin.Guarantees.MembersOf(Cache).Last(member => member.Key == Key).Blocks[^1];

    private async Task RecallWithWrongPointerAsync()
    {
        await BeginAsync();
        World.Damage(Cache, SimStore.Pointers + Key, Fault.Corrupt, 0, 64);
        _ = await ExpectAsync(0, "recall ~");
    }

    private async Task RepackDamagedPartAsync()
    {
        await BeginAsync();
        var (key, part) = Cache.Objects.Last(one => one.Key.Contains("/catalogue/", StringComparison.Ordinal));
        World.Damage(Cache, key, Fault.Corrupt);
        Admin.Guarantees.Covered.Clear();
        _ = await ExpectAsync(0, $"tape repack {First}");
        _ = await ExpectAsync(0, $"tape reuse {First}");
        Require(
            Admin.Guarantees.MembersOf(Cache).Any(member => member.Object.Bytes.SequenceEqual(part.Bytes)),
            "the last intact copy of a catalogue part is erased");
    }

    private async Task RecallPastDamagedStoreAsync()
    {
        await BeginAsync(new() { Stores = "TD" });
        World.Damage(World.Site.Stores[1], Key, Fault.Corrupt);
        _ = await ExpectAsync(0, "recall ~", "It was repaired");
    }

    // The next mover on the same host never uses the cartridge.
    private async Task InheritLockAsync()
    {
        await BeginAsync();
        _ = await StrikeAsync($"tape verify {First}", ScsiFault.Kill, Operation.Read, 3);
        Require(Drive.IsLocked, "the killed mover has left no lock");
        _ = await ExpectAsync(1, $"tape reuse {First}");
        SwitchNode();
        _ = await ExpectAsync(0, $"tape verify {Second}");
    }

    // The cache has the only copy of an old object when its pointer is lost.
    private async Task LosePointerAsync(SimObject? damaged)
    {
        await BeginAsync();
        _ = await ExpectAsync(0, "recall ~");
        _ = await ExpectAsync(0, "release ~");
        World.Scheduler.Now += TimeSpan.FromDays(3);
        _ = await ExpectAsync(0, $"tape forget {First}");
        Admin.Guarantees.Damage(() => _ = Room.TryTakeOut(Room[First]) && Room.Cartridges.Remove(Room[First]));
        Cache.Replace($"tape/pointers/{Key}", damaged);
        await EndAsync();
    }

    // The markers are empty, as after a crash, so the mover cannot repair the pointer.
    private async Task DamageQueuedPointerAsync(int ageDays)
    {
        await BeginAsync();
        _ = await QueueAsync(1);
        foreach (var (key, _) in Cache.Objects.Where(one => one.Key.Split('/') is ["tape", "queue", ..]).ToList())
            Cache.Replace(key, new([], 0));
        World.Scheduler.Now += TimeSpan.FromDays(ageDays);
        Admin.Guarantees.Damage(
            () => Cache.Replace($"tape/pointers/{Admin.Volume.Find("new1")!.Tag!.Copy!.Key}", new([0], 0)));
        _ = await ExpectAsync(1, "tape flush", "are damaged");
        _ = await Admin.RunAsync("verify");
        await Admin.InsistAsync("run --once");
        await EndAsync();
    }

    private async Task RepairQueuedPointerAsync(SimObject? damaged)
    {
        await BeginAsync();
        _ = await QueueAsync(1);
        Admin.Guarantees.Damage(
            () => Cache.Replace($"tape/pointers/{Admin.Volume.Find("new1")!.Tag!.Copy!.Key}", damaged));
        _ = await ExpectAsync(0, "tape flush");
        Require(IsOnTape("new1"), "a successful flush omits a file");
        await EndAsync();
    }

    private async Task RepackUnknownFileAsync()
    {
        await BeginAsync();
        var block = FindBlock();
        Admin.Guarantees.Damage(() => block.IsUnreadable = true);
        await Admin.RecoverAsync(Cache, () => Admin.RunAsync("tape recover --partial"));
        _ = await ExpectAsync(1, $"tape verify {First}", "unreadable indexes");
        _ = await ExpectAsync(1, $"tape repack {First}", "may have data");
        _ = await ExpectAsync(0, $"tape export {First}");
        _ = await ExpectAsync(1, $"tape repack {First}", "may have data");
        _ = await ExpectAsync(0, "tape import");
        await UnchangedAsync(Room[First], () => ExpectAsync(1, $"tape reuse {First}"));
        Admin.Guarantees.Damage(() => block.IsUnreadable = false);
        _ = await ExpectAsync(0, $"tape repack {First}");
        _ = await ExpectAsync(0, $"tape reuse {First}");
        _ = await ExpectAsync(0, "recall ~");
    }

    // Only a later verify clears the warning, and the false date hides no further loss.
    private async Task ForgetWithClockAheadAsync()
    {
        const string Warning = "A cartridge was given up";
        await RepackAsync();
        _ = await ExpectAsync(0, "recall ~");
        _ = await ExpectAsync(0, "verify");
        World.ClockErrors[Admin.Node.Name] = TimeSpan.FromDays(400);
        _ = await ExpectAsync(0, $"tape forget {Second}");
        World.ClockErrors.Clear();
        _ = await ExpectAsync(1, "status", Warning);
        _ = await Admin.RunAsync("verify");
        var status = await Admin.RunAsync("status");
        Require(!Prints(status, Warning), "verify does not clear the warning", status);

        _ = await ExpectAsync(0, "tape flush");
        World.Scheduler.Now += TimeSpan.FromMinutes(1);
        _ = await ExpectAsync(0, "tape forget P003L9");
        _ = await ExpectAsync(1, "status", Warning);
    }

    // The target of a repack is lost, and then the drive fails to list its source.
    private async Task ReuseLastCopyAsync(bool endsEarly)
    {
        await RepackAsync();
        _ = await ExpectAsync(0, $"tape forget {Second}");
        _ = await ExpectAsync(0, "tape flush");
        if (endsEarly)
            Admin.Guarantees.Damage(() => Room[First].Truncate(2));
        else
            Admin.Guarantees.Damage(() => Room[First].Objects[2].IsUnreadable = true);
        await UnchangedAsync(Room[First], () => ExpectAsync(1, $"tape reuse {First}", "may have data"));
    }

    // The target of a repack is damaged, although a later header says that it was read back.
    private async Task DamageTargetAsync(bool hitsIndex)
    {
        await RepackAsync();
        DamageTarget(hitsIndex);
        _ = await ExpectAsync(1, $"tape verify {Second}", "unreadable");
        _ = await ExpectAsync(0, "tape flush");
    }

    private async Task RepackAsync()
    {
        await BeginAsync(new() { CartridgeCount = 3 });
        _ = await ExpectAsync(0, $"tape repack {First}");
        await EvictAsync();
    }

    private void DamageTarget(bool hitsIndex)
    {
        var (objects, block) = (Room[Second].Objects, FindBlock());
        byte[] bytes = new byte[block.Length];
        block.CopyTo(bytes);
        bytes[bytes.AsSpan().IndexOf(Admin.Volume.Find("large")!.Content!.Bytes)] ^= 1;
        var damaged = new TapeObject(bytes, bytes.Length) { IsUnreadable = hitsIndex };
        Admin.Guarantees.Damage(() => objects[objects.IndexOf(block)] = damaged);
    }

    // No checkpoint tells the new cache of the damage.
    private async Task ReuseAfterRecoveryAsync(bool isDamaged)
    {
        await RepackAsync();
        if (isDamaged)
            DamageTarget(hitsIndex: false);
        await Admin.RecoverAsync(Cache);
        _ = await ExpectAsync(0, $"tape repack {First}");
        if (isDamaged)
        {
            await UnchangedAsync(Room[First], () => ExpectAsync(1, $"tape reuse {First}", $"read from {Second}"));
            _ = await ExpectAsync(0, $"tape repack {First}");
        }

        _ = await ExpectAsync(0, $"tape reuse {First}");
        _ = await ExpectAsync(0, "recall ~");
    }

    // The cache has no record of the damage, or has lost it with a restore.
    private async Task ReuseDamagedAsync(string damage)
    {
        await RepackAsync();
        var backup = Cache.Copy();
        if (damage == "checkpoint")
            Admin.Guarantees.Damage(() => Room[Second].Objects[^2].IsUnreadable = true);
        else
            DamageTarget(hitsIndex: false);
        if (damage == "backup")
        {
            _ = await ExpectAsync(1, $"tape verify {Second}");
            World.RestoreBackup(backup);
        }

        await UnchangedAsync(Room[First], () => ExpectAsync(1, $"tape reuse {First}", $"read from {Second}"));
        _ = await ExpectAsync(0, damage == "checkpoint" ? "tape flush" : $"tape repack {First}");
        _ = await ExpectAsync(0, $"tape reuse {First}");
        _ = await ExpectAsync(0, "recall ~");
    }

    // The second cartridge has only what the cleaning has written, and is away when the first is to be erased.
    private async Task ReuseAfterCleaningAsync(int containerCount, bool isEncrypted, string? pointerLoss = null)
    {
        await Admin.InstallAsync(new() { Stores = "DT", CartridgeCount = 3, IsEncrypted = isEncrypted });
        var (old, successor) = (Admin.CartridgesOf(Cache)[0], Admin.CartridgesOf(Cache)[1]);
        foreach (int[] numbers in Enumerable.Range(0, 5 * containerCount).Chunk(5))
        {
            Array.ForEach(numbers, number => Admin.Files.Write($"file{number}", Applications.SmallBytes));
            _ = await ExpectAsync(0, "run --once");
        }

        _ = Room.TryTakeOut(old);
        foreach (int number in Enumerable.Range(0, 5 * containerCount).Where(number => number % 5 > 0))
            Admin.Files.Remove($"file{number}");
        foreach (string line in new[] { "run --once", "clean", "clean", "clean", "tape flush --evict" })
        {
            World.Scheduler.Now += TimeSpan.FromDays(3);
            if (pointerLoss is "queued" && line is "tape flush --evict")
                LosePointers();
            _ = await ExpectAsync(0, line);
        }

        _ = Room.TryTakeOut(successor);
        Admin.Bring(Cache, old);
        _ = await ExpectAsync(0, $"tape repack {old.Barcode}");
        await UnchangedAsync(old, () => ExpectAsync(1, $"tape reuse {old.Barcode}", $"Import {successor.Barcode}"));
        Admin.Bring(Cache, successor);
        if (pointerLoss is not (null or "queued"))
        {
            LosePointers();
            string remedy = $"tape scan {successor.Barcode}";
            await UnchangedAsync(old, () => ExpectAsync(1, $"tape reuse {old.Barcode}", remedy));
            _ = await ExpectAsync(0, remedy);
        }

        _ = await ExpectAsync(0, $"tape reuse {old.Barcode}");

        void LosePointers()
        {
            foreach (var (key, stored) in Cache.Objects.ToList())
            {
                string text = Encoding.UTF8.GetString(stored.Bytes);
                bool isLost = key.Split('/') switch
                {
                    ["tape", "pointers", ..] => true,
                    ["tape", "places", ..] => pointerLoss is "unplaced" or "unindexed" && Has(successor.Barcode)
                        && !Has("/catalogue/"),
                    ["tape", "indexes", ..] => pointerLoss is "unindexed" && Has(successor.Barcode),
                    _ => false,
                };
                if (isLost)
                    Cache.Replace(key, pointerLoss is "damaged" ? new([1], 0) : null);

                bool Has(string part) => text.Contains(part, StringComparison.Ordinal);
            }
        }
    }

    private async Task FailCommandAsync()
    {
        await BeginAsync();
        _ = await ExpectAsync(1, $"tape reuse {First}");
        _ = await ExpectAsync(0, "status");
        Admin.Tapes.ChooseFault = call => call.Task.Operation == Operation.Read ? ScsiFault.Error : ScsiFault.None;
        _ = await ExpectAsync(1, $"tape verify {First}");
        Admin.Tapes.Plan(ScsiFault.None);
        _ = await ExpectAsync(1, "status", "\"tape verify\" failed");
        _ = await ExpectAsync(0, "tape flush");
        _ = await ExpectAsync(0, "status");
    }

    private async Task ReuseWithoutSuccessorAsync()
    {
        await RepackAsync();
        _ = Room.TryTakeOut(Room[Second]);
        await UnchangedAsync(Room[First], () => ExpectAsync(1, $"tape reuse {First}", $"Import {Second}"));
    }

    private async Task ReuseInSingleDriveAsync()
    {
        await BeginAsync(new() { HasChanger = false });
        await Admin.InsistAsync($"tape repack {First}");
        foreach (int hours in new[] { 25, 1 })
        {
            Admin.Bring(Cache, Room[First]);
            _ = await ExpectAsync(1, $"tape reuse {First}", $"Insert {Second}");
            Admin.Bring(Cache, Room[Second]);
            _ = await ExpectAsync(1, $"tape reuse {First}", $"Insert {First}");
            World.Scheduler.Now += TimeSpan.FromHours(hours);
        }

        Admin.Bring(Cache, Room[First]);
        _ = await ExpectAsync(0, $"tape reuse {First}");
        await EndAsync();
    }

    // The successor is given up after it was read, while the old cartridge returns to the drive.
    private async Task InterruptReuseAsync()
    {
        await RepackAsync();
        Room.Mechanics = new() { Move = TimeSpan.FromSeconds(30) };
        await UnchangedAsync(Room[First], async () =>
        {
            var (reuse, mounts) = (Admin.Start($"tape reuse {First}"), Room[Second].MountCount);
            await UntilAsync(
                5, () => Room[Second].MountCount > mounts && Drive.Cartridge != Room[Second], "no successor is read");
            _ = await ExpectAsync(0, $"tape forget {Second}");
            await Admin.WaitAsync(reuse);
            Require(Prints(reuse, "during the check"), "reuse ignores a concurrent loss", reuse);
        });
        _ = await ExpectAsync(0, $"tape repack {First}");
        _ = await ExpectAsync(0, "recall ~");
    }

    // Each command may fail, but the guarantees must hold.
    private async Task TryErasingAsync(bool hitsIndex, params string[] steps)
    {
        await DamageTargetAsync(hitsIndex);
        foreach (string step in steps.Concat([$"reuse {First}", $"repack {First}", $"reuse {First}"]))
        {
            if (step == Steps[0])
                World.RestoreBackup(new(Cache.Name));
            _ = await Admin.RunAsync($"tape {step}");
        }
    }

    private async Task ForgetDamageAsync(bool losesCache)
    {
        await DamageTargetAsync(hitsIndex: false);
        if (losesCache)
        {
            await Admin.RecoverAsync(Cache);
            _ = await ExpectAsync(1, "status", $"tape verify {Second}");
        }
        else
        {
            _ = await Admin.RunAsync($"tape scan {First} {Second}");
        }

        _ = await ExpectAsync(1, $"tape reuse {First}");
        _ = await ExpectAsync(0, $"tape repack {First}");
        _ = await ExpectAsync(0, $"tape reuse {First}");
        await EndAsync();
    }

    private async Task ScanOlderVersionAsync()
    {
        await BeginAsync();
        _ = Room.TryTakeOut(Room[First]);
        await RewriteAsync(Key, Admin.Volume.Find("large")!.Content!.Bytes);
        _ = await ExpectAsync(0, "tape flush");
        var (pointer, block) = (Cache[$"tape/pointers/{Key}"]!.Stored, FindBlock());
        World.RestoreBackup(new(Cache.Name));
        _ = await ExpectAsync(0, "tape recover --partial");
        Admin.Guarantees.Damage(() => block.IsUnreadable = true);
        _ = await ExpectAsync(1, $"tape verify {Second}");
        Admin.Bring(Cache, Room[First]);
        _ = await ExpectAsync(0, $"tape scan {First}");
        Admin.Guarantees.Damage(() => block.IsUnreadable = false);
        _ = await ExpectAsync(0, $"tape verify {Second}");
        Require(Cache[$"tape/pointers/{Key}"]!.Stored.SequenceEqual(pointer), "a read error has buried a version");
    }
}
