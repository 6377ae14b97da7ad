using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Reads from tape the copies that replace a repacked cartridge. Their places are no evidence for an erasure,
/// because a copy can decay, and a cache can come from a backup.</summary>
internal sealed class SuccessorCheck(TapePool pool, Cartridge old)
{
    // An operator who feeds a single drive needs one command for each cartridge.
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    // A replacement whose pointer is unreadable.
    private string? _damagedKey;

    private TapeCache Cache => pool.Cache;

    /// <summary>Fails unless all are intact. An earlier read counts only for a cartridge that is absent now.</summary>
    public async Task RunAsync(CancellationToken end)
    {
        List<string> absent = [];
        foreach (var (barcode, copies) in await ListAsync(end))
        {
            string id = $"{barcode} {copies.Count} {copies.Max(copy => copy.Sequence)}";
            var age = pool.Time.GetUtcNow() - (old.SuccessorReads?.GetValueOrDefault(id) ?? default);
            if (pool.Library.Has(barcode))
            {
                await ReadAsync(barcode, new(copies.OrderBy(copy => (copy.File, copy.Offset))), end);
                _ = await pool.UpdateAsync(
                    old.Barcode,
                    one => one with { SuccessorReads = new(one.SuccessorReads ?? []) { [id] = pool.Time.GetUtcNow() } },
                    end);
            }
            else if (pool.Library.HasChanger || age.Duration() > MaxAge)
            {
                absent.Add(barcode);
            }
        }

        await CheckCheckpointAsync(end);
        if (absent is not [])
        {
            throw TapePool.Refusal(
                "The new copies of its data must be read before it is erased. "
                + (pool.Library.HasChanger ? $"Import {string.Join(", ", absent)}" : $"Insert {absent[0]}")
                + ", and repeat the command.");
        }
    }

    private async Task<Dictionary<string, HashSet<Copy>>> ListAsync(CancellationToken end)
    {
        Dictionary<string, HashSet<Copy>> copies = [];
        await foreach (var place in ListPlacesAsync(end))
        {
            var (entry, file, offset) = place.Member;
            _ = copies.TryAdd(place.Barcode, []);
            _ = copies[place.Barcode].Add(new(place.Sequence, file, offset, entry.Version, entry.Key));
        }

        return copies;
    }

    // The successor of an object is its own copy, or those of the objects which have replaced it.
    private async IAsyncEnumerable<TapePlace> ListPlacesAsync([EnumeratorCancellation] CancellationToken end)
    {
        using var archive = pool.OpenArchive();
        HashSet<string> families = [];
        await foreach (var entry in Cache.ListEntriesAsync(old.Label, end))
        {
            if (!TapeKeys.IsVersioned(entry.Key))
            {
                if (await Cache.HasAsync(entry.Key, end))
                    yield return await RequirePlaceAsync(entry, end);
            }
            else if (await Cache.IsDeadAsync(entry, end))
            {
                foreach (string key in await ListReplacementsAsync(archive, entry.Key, end))
                {
                    _ = families.Add(FamilyOf(key));
                    if (await Cache.FindAsync(key, end) is { } current)
                        yield return await RequirePlaceAsync(current, end);
                    else if (await Cache.HasAsync(TapeKeys.Pointers + key, end))
                        _damagedKey = key;
                }
            }
            else if (await Cache.LocateAsync(entry, end) is { Cartridge.IsKept: true, Place: var place })
            {
                // CartridgeRepack judges a current version without another copy, which may be that of a failed write.
                yield return place;
            }
        }

        if (families.Count > 0)
            await RequirePointersAsync(families, end);
    }

    // One name for all generations of a container, their indexes and its forward.
    private static string FamilyOf(string key) =>
        ContainerKey.TryParse(key) is { First: var first } ? ContainerKey.ForwardOf(first) : key;

    // Only a tombstone is evidence that a replacement was deleted. The queue and the indexes show all replacements.
    private async Task RequirePointersAsync(HashSet<string> families, CancellationToken end)
    {
        if (await Cache.ListAsync(TapeKeys.Queue, end).FirstOrDefaultAsync(IsOrphanAsync, end) is { } queued)
            throw Lacks(queued.Key);
        foreach (var cartridge in await Cache.ListCartridgesAsync(end))
        {
            if (cartridge.State == CartridgeState.Unscanned)
                throw TapePool.Refusal(cartridge.FindProblem()!);
            if (cartridge.Label.Id is "")
                continue;
            if (await Cache.ListEntriesAsync(cartridge.Label, end).FirstOrDefaultAsync(IsOrphanAsync, end) is { } lost)
                throw NeedsScan(cartridge, lost.Key);

            var indexes = await Cache.ListIndexesAsync(cartridge.Label, end);
            if (cartridge.IsTrusted
                && Enumerable.Range(1, cartridge.LastFile).Except(indexes).Any(cartridge.HasVerified))
                throw NeedsScan(cartridge, $"a bundle on {cartridge.Barcode}");
        }

        if (_damagedKey is not null)
            throw Lacks(_damagedKey);

        async ValueTask<bool> IsOrphanAsync(BundleEntry entry, CancellationToken token) =>
            families.Contains(FamilyOf(entry.Key))
            && await Cache.FindAsync(entry.Key, token) is null && !await Cache.IsDeadAsync(entry, token);
    }

    // A cleaning moves the live members of a container to a later generation, or to a merged container.
    private async Task<IEnumerable<string>> ListReplacementsAsync(
        IObjectStore archive, string key, CancellationToken end)
    {
        if (!ObjectKind.Data.Has(key) || ContainerKey.TryParse(key) is null)
            return [key];
        string forward = ContainerKey.ForwardOf(key);
        var containers = ContainerKey.GenerationsOf(key).ToList();
        if (await Cache.FindAsync(forward, end) is not null)
        {
            containers.AddRange(ContainerKey.GenerationsOf(
                ContainerKey.ParseForward(key, await archive.ReadTextAsync(forward, end)) ?? throw Lacks(forward)));
        }

        return [forward, .. containers, .. containers.Select(ContainerKey.IndexOf)];
    }

    private async Task<TapePlace> RequirePlaceAsync(BundleEntry entry, CancellationToken end) =>
        await Cache.LocateAsync(entry, end) is { Cartridge.IsKept: true, Place: var place }
            ? place
            : throw Lacks(entry.Key);

    private TapeException NeedsScan(Cartridge cartridge, string what) => TapePool.Refusal(
        $"The cache has lost its record of {what}, which may replace data on {old.Barcode}. Run \"scoutfs-archiver "
        + $"tape scan {cartridge.Barcode}\", and repeat the command. If it still fails, keep {old.Barcode}: it has an "
        + "earlier copy, which tar can read.");

    private TapeException Lacks(string key) => TapePool.Refusal(
        $"No other cartridge has the current {key}. Run \"scoutfs-archiver verify\" and \"tape flush\", and repeat the "
        + $"command. If files are lost, keep {old.Barcode}: it has an earlier copy, which tar can read.");

    private async Task ReadAsync(string barcode, Queue<Copy> copies, CancellationToken end)
    {
        int failedCount = 0;
        while (copies.Count > 0)
            await pool.UseAsync(barcode, "checking the new copies on", TakeTurnAsync, end);
        if (failedCount > 0)
        {
            throw TapePool.Refusal(
                $"{failedCount} new copies of its data cannot be read from {barcode}. Nothing was erased. Run "
                + $"\"scoutfs-archiver tape repack {old.Barcode}\" again.");
        }

        async Task TakeTurnAsync(MountedTape tape, Cartridge cartridge)
        {
            // The last block of an earlier turn may still be in memory.
            tape.ForgetPosition();
            for (long start = pool.Time.GetTimestamp(); pool.MayContinue(start) && copies.TryPeek(out var copy);)
            {
                if (await Cache.FindPlaceAsync(new("", 0, copy.Version, copy.Key), end) is not { } place
                    || place.LabelId != cartridge.Label.Id)
                    throw TapePool.Refusal($"A copy has left {barcode} during the check. Repeat the command.");
                if (!await pool.VerifyAsync(tape, place.Member, end))
                {
                    await pool.CondemnAsync(cartridge.Label, place.Member, end);
                    failedCount++;
                }

                // Only now, because a turn that fails is repeated in another drive.
                _ = copies.Dequeue();
            }
        }
    }

    // The cache has all that a checkpoint holds, so no operator is asked for its cartridge.
    private async Task CheckCheckpointAsync(CancellationToken end)
    {
        const string Advice = "Run \"scoutfs-archiver tape flush\", and repeat the command.";
        if ((await Cache.ListCartridgesAsync(end)).MaxBy(one => one.Checkpoint?.Sequence)
            is not { IsKept: true, Checkpoint.File: int file, Barcode: var barcode })
            throw TapePool.Refusal($"No cartridge in use has the last checkpoint. {Advice}");
        if (!pool.Library.Has(barcode))
            return;
        await pool.UseAsync(barcode, "checking the checkpoint on", async (tape, _) =>
        {
            if ((await tape.ReadIndexAsync(file, end)).Bundle is not { Members.Count: > 0 } bundle
                || !await bundle.Members.ToAsyncEnumerable()
                    .AllAsync(async (member, token) => await pool.VerifyAsync(tape, member, token), end))
                throw TapePool.Refusal($"The last checkpoint cannot be read from {barcode}. {Advice}");
        }, end);
    }

    private readonly record struct Copy(long Sequence, int File, long Offset, string Version, string Key);
}
