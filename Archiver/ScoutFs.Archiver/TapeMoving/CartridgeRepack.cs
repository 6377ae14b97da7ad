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
        if (cartridge.State != CartridgeState.Draining || pool.Library.Has(barcode))
        {
            await pool.UseAsync(
                barcode,
                "repacking",
                async (_, _) => cartridge = await pool.UpdateAsync(
                    barcode, one => one with { State = CartridgeState.Draining }, end),
                end);
            _ = await pool.WalkAsync(barcode, "repacking", VisitAsync, FlushAsync, end);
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

        async Task<bool> VisitAsync(MountedTape tape, int file, Bundle? bundle)
        {
            foreach (var member in await ListUnsettledAsync(cartridge, file, bundle, end))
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

    /// <summary>Fails if a repacked cartridge has anything that no other has. Its successors may have failed since.
    /// </summary>
    public async Task RequireUnneededAsync(Cartridge cartridge, CancellationToken end)
    {
        _ = await pool.WalkAsync(cartridge.Barcode, "checking", VisitAsync, null, end);
        if ((await Cache.ListCartridgesAsync(end)).MaxBy(one => one.Checkpoint?.Sequence) is not { IsKept: true })
            throw TapePool.Refusal("No cartridge in use has the last checkpoint. Run \"scoutfs-archiver tape flush\".");

        async Task<bool> VisitAsync(MountedTape tape, int file, Bundle? bundle)
        {
            foreach (var member in await ListUnsettledAsync(cartridge, file, bundle, end))
            {
                // The missing members of a bundle that was cut short never counted.
                if (cartridge.HasVerified(file) || await IsPlacedOnAsync(cartridge, member.Entry, end)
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

    private async Task<bool> IsPlacedOnAsync(Cartridge cartridge, BundleEntry entry, CancellationToken end) =>
        (await Cache.FindPlaceAsync(entry.Version, end))?.LabelId == cartridge.Label.Id;

    // Each flush takes care of the unversioned objects.
    private async Task<bool> IsUnsettledAsync(BundleEntry entry, CancellationToken end) =>
        TapeKeys.IsVersioned(entry.Key)
            && !await Cache.IsSettledAsync(entry.Version, end) && !await Cache.IsDeadAsync(entry, end);

    private async Task<List<BundleMember>> ListUnsettledAsync(
        Cartridge cartridge, int file, Bundle? bundle, CancellationToken end)
    {
        if (bundle?.Header.Sequence > cartridge.Sequence)
            throw new TapeException(TapeFault.Unrecorded, Cartridge.Unknown(cartridge.Barcode).FindProblem()!);
        if (bundle is not null)
            await Cache.WriteIndexAsync(bundle, end);
        var members = bundle?.Members ?? await Cache.FindMembersAsync(cartridge.Label, file, end);
        if (members is null && cartridge.HasVerified(file))
            throw TapePool.Refusal(
                $"Neither the cache nor {cartridge.Barcode} tells what its file {file} has. Keep it.");
        return await (members ?? []).ToAsyncEnumerable()
            .Where(async (member, token) => await IsUnsettledAsync(member.Entry, token)).ToListAsync(end);
    }
}
