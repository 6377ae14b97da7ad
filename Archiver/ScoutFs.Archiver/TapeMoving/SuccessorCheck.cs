using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Reads from tape the copies that replace a repacked cartridge. Their places are no evidence for an erasure,
/// because a copy can decay, and a cache can come from a backup.</summary>
internal sealed class SuccessorCheck(TapePool pool, Cartridge old)
{
    // An operator who feeds a single drive needs one command for each cartridge.
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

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
        await foreach (var entry in Cache.ListEntriesAsync(old.Label, end))
        {
            if (await FindAsync(entry, end) is not { Member: var member } place)
                continue;
            _ = copies.TryAdd(place.Barcode, []);
            _ = copies[place.Barcode].Add(new(place.Sequence, member.File, member.Offset, member.Entry.Version));
        }

        return copies;
    }

    // The successor of an object is its own copy, or that of the version which has replaced it.
    private async Task<TapePlace?> FindAsync(BundleEntry entry, CancellationToken end)
    {
        var current = !TapeKeys.IsVersioned(entry.Key) ? (await Cache.HasAsync(entry.Key, end) ? entry : null)
            : await Cache.IsDeadAsync(entry, end) ? await Cache.FindAsync(entry.Key, end)
            : entry;
        if (current is null)
            return null;
        if (await Cache.LocateAsync(current.Version, end) is { Cartridge.IsKept: true, Place: var place })
            return place;

        // CartridgeRepack judges a current version without another copy, which may be that of a failed write.
        return TapeKeys.IsVersioned(entry.Key) && current == entry ? null : throw TapePool.Refusal(
            $"No other cartridge has the current {entry.Key}. Run \"scoutfs-archiver verify\" and \"tape flush\", and "
            + "repeat the command.");
    }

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
            for (long start = pool.Time.GetTimestamp(); pool.MayContinue(start) && copies.TryDequeue(out var copy);)
            {
                if (await Cache.FindPlaceAsync(copy.Version, end) is not { } place
                    || place.LabelId != cartridge.Label.Id)
                    throw TapePool.Refusal($"A copy has left {barcode} during the check. Repeat the command.");
                if (await pool.VerifyAsync(tape, place.Member, end))
                    continue;
                await pool.CondemnAsync(cartridge.Label, place.Member, end);
                failedCount++;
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

    private readonly record struct Copy(long Sequence, int File, long Offset, string Version);
}
