using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Platform.Text;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Takes cartridges out of use. Their data passes through the cache, so one drive is enough.</summary>
internal sealed class CartridgeRepack(TapePool pool, TapeWriter writer, CacheEvictor evictor)
{
    private TapeCache Cache => pool.Cache;

    /// <summary>Moves all that is needed to other cartridges. A repetition continues it.</summary>
    public async Task<string> RepackAsync(string barcode, CancellationToken end)
    {
        var cartridge = await pool.RequireAsync(barcode, end);
        if (cartridge.State is CartridgeState.Unscanned or CartridgeState.Suspect or CartridgeState.Lost)
            throw TapePool.Refusal(cartridge.FindProblem() ?? "It was given up. Scan it first.");

        // With an operator, the drive has either this cartridge or the one to write to.
        long moved = 0, queued = 0;
        HashSet<int>? listed = null;
        if (cartridge.State != CartridgeState.Draining || pool.Library.Has(barcode))
        {
            await pool.UseAsync(barcode, "repacking", async (tape, _) =>
            {
                await RestorePartsAsync(tape, cartridge.Label, end);
                cartridge = await pool.UpdateAsync(barcode, one => one with { State = CartridgeState.Draining }, end);
            }, end);
            listed = await WalkAsync(cartridge, "repacking", VisitAsync, FlushAsync, end);
        }

        // An object may be dead because its replacement is still queued, so the last flush follows the verdict.
        await FlushAsync();
        int left = await Cache.ListEntriesAsync(cartridge.Label, end).CountAsync(
            async (entry, token) =>
                await IsUnsettledAsync(entry, token) && await IsPlacedOnAsync(cartridge, entry, token), end);
        if (left > 0)
        {
            throw TapePool.Refusal($"{left} objects are still only on {barcode}. " + (pool.Library.Has(barcode)
                ? "They are unreadable. Run \"scoutfs-archiver verify\", and repeat the command; or give "
                    + "them up with \"tape forget\"."
                : "Insert it, and repeat the command."));
        }

        // While the cartridge is outside, the cache answers for all files except those that a scan could not read.
        listed ??= [.. Enumerable.Range(1, cartridge.LastFile)
            .Concat(await Cache.ListIndexesAsync(cartridge.Label, end)).Except(cartridge.UnknownFiles ?? [])];
        await RequireRestUnneededAsync(cartridge, listed, end);
        await writer.FlushAsync(isForced: true, end);
        _ = await pool.UpdateAsync(barcode, one => one with { State = CartridgeState.Empty, Note = null }, end);
        await writer.FlushAsync(isForced: false, end);
        return $"{ByteText.Of(moved)} were moved. Nothing on it is needed now.";

        async Task FlushAsync()
        {
            await writer.FlushAsync(isForced: false, end);
            await evictor.TrimAsync(isFull: false, end);
            queued = 0;
        }

        async Task<bool> VisitAsync(MountedTape tape, List<BundleMember> unsettled)
        {
            foreach (var member in unsettled)
            {
                var entry = member.Entry;
                if (!await Cache.IsIntactAsync(entry, end) && !await pool.RestoreAsync(tape, member, end))
                {
                    await pool.CondemnAsync(cartridge.Label, member, end);
                    continue;
                }

                await Cache.RepairPointerAsync(entry, end);
                _ = await pool.RequeueAsync(entry, end);
                (moved, queued) = (moved + entry.Bytes, queued + entry.Bytes);
            }

            return queued < writer.BatchBytes;
        }
    }

    /// <summary>Fails if a repacked cartridge has anything that cannot be read from another.</summary>
    public async Task RequireUnneededAsync(Cartridge cartridge, CancellationToken end)
    {
        await RequireRestUnneededAsync(cartridge, await WalkAsync(cartridge, "checking", VisitAsync, null, end), end);
        await new SuccessorCheck(pool, cartridge).RunAsync(end);

        async Task<bool> VisitAsync(MountedTape tape, List<BundleMember> unsettled)
        {
            foreach (var member in unsettled)
            {
                // The missing members of a bundle that was cut short never counted.
                if (cartridge.HasVerified(member.File) || await IsPlacedOnAsync(cartridge, member.Entry, end)
                    || await pool.VerifyAsync(tape, member, end))
                    throw TapePool.Refusal($"No other cartridge has {member.Entry.Key}. Repack this one again.");
            }

            return true;
        }
    }

    /// <summary>Gives up a cartridge. A scan takes that back.</summary>
    public async Task<string> ForgetAsync(string barcode, CancellationToken end)
    {
        _ = await pool.RequireAsync(barcode, end);
        var cartridge = await pool.UpdateAsync(
            barcode,
            one => one with
            {
                State = CartridgeState.Lost,
                LostAt = one.State is CartridgeState.Empty or CartridgeState.Lost ? one.LostAt : pool.Time.GetUtcNow(),
            },
            end);
        int lost = await Cache.ListEntriesAsync(cartridge.Label, end).CountAsync(
            async (entry, token) =>
                await IsUnsettledAsync(entry, token) && !await pool.RequeueAsync(entry, token), end);
        await Cache.Medium.FlushAsync(end);
        return $"It is given up, with {lost} objects that this store has nowhere else. Run \"scoutfs-archiver "
            + $"verify\" to replace them. \"tape scan {barcode}\" takes the cartridge back.";
    }

    // A flush takes the catalogue parts from the cache, so one that has decayed there would replace its good copy.
    private async Task RestorePartsAsync(MountedTape tape, TapeLabel label, CancellationToken end)
    {
        await foreach (var entry in Cache.ListEntriesAsync(label, end).Where(entry => TapeKeys.IsPart(entry.Key)))
        {
            if (await Cache.FindPlaceAsync(entry, end) is { } place && place.LabelId == label.Id
                && !await Cache.IsIntactAsync(place.Member.Entry, end) && await Cache.HasAsync(entry.Key, end))
                _ = await pool.RestoreAsync(tape, place.Member, end);
        }
    }

    private async Task<bool> IsPlacedOnAsync(Cartridge cartridge, BundleEntry entry, CancellationToken end) =>
        (await Cache.FindPlaceAsync(entry, end))?.LabelId == cartridge.Label.Id;

    // Each flush takes care of the unversioned objects.
    private async Task<bool> IsUnsettledAsync(BundleEntry entry, CancellationToken end) =>
        TapeKeys.IsVersioned(entry.Key)
            && !await Cache.IsSettledAsync(entry, end) && !await Cache.IsDeadAsync(entry, end);

    // Visits the unsettled members of each file, and returns the files whose index the tape has delivered.
    private async Task<HashSet<int>> WalkAsync(
        Cartridge cartridge,
        string activity,
        Func<MountedTape, List<BundleMember>, Task<bool>> visit,
        Func<Task>? betweenTurns,
        CancellationToken end)
    {
        var listed = new HashSet<int>();
        _ = await pool.WalkAsync(cartridge.Barcode, activity, VisitAsync, betweenTurns, end);
        return listed;

        async Task<bool> VisitAsync(MountedTape tape, int file, Bundle? bundle)
        {
            if (bundle?.Header.Sequence > cartridge.Sequence)
                throw new TapeException(TapeFault.Unrecorded, Cartridge.Unknown(cartridge.Barcode).FindProblem()!);

            // A file that ends within its index tells nothing.
            var members = bundle?.Members;
            if (members is [_, ..] && listed.Add(file))
                await Cache.WriteIndexAsync(bundle!, end);
            else
                members = await Cache.FindMembersAsync(cartridge.Label, file, end) ?? [];
            return await visit(tape, await members.ToAsyncEnumerable()
                .Where(async (member, token) => await IsUnsettledAsync(member.Entry, token)).ToListAsync(end));
        }
    }

    // A read error or an early end is no evidence that a file is unneeded. The cache's copy of its index must show it.
    private async Task RequireRestUnneededAsync(Cartridge cartridge, HashSet<int> listed, CancellationToken end)
    {
        var files = Enumerable.Range(1, cartridge.LastFile).Where(cartridge.HasVerified)
            .Concat(cartridge.UnknownFiles ?? [])
            .Concat(await Cache.ListIndexesAsync(cartridge.Label, end));
        foreach (int file in files.Except(listed))
        {
            if (await Cache.FindIndexAsync(cartridge.Label, file, end) is { } entries
                && !await entries.ToAsyncEnumerable()
                    .AnyAsync(async (entry, token) => await IsUnsettledAsync(entry, token), end))
                continue;
            throw TapePool.Refusal(
                $"The file {file} of {cartridge.Barcode} is unreadable, and may have data that no other cartridge has. "
                + (pool.Library.Has(cartridge.Barcode) ? "Clean the drives" : "Insert it")
                + ", and try again; or give the cartridge up with \"tape forget\".");
        }
    }
}
