using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Platform.Text;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Makes the cache agree with what is on one cartridge. It writes nothing to the tape. For one use.</summary>
/// <param name="pool">The store.</param>
/// <param name="cartridge">Its record, which has the label that is on the tape.</param>
/// <param name="isThorough">Read all data. Otherwise only that of bundles for which no later one vouches.</param>
/// <param name="isRecovering">The cache was lost, so it needs the places of catalogue parts too.</param>
internal sealed class CartridgeScan(TapePool pool, Cartridge cartridge, bool isThorough, bool isRecovering)
{
    private readonly List<int> _unknownFiles = [];

    // The files that the tape's last header vouches for.
    private Cartridge _vouched = cartridge with { Verified = [] };
    private Cartridge _found = Cartridge.Unknown(cartridge.Barcode);
    private bool _hasFaults;

    /// <summary>The beginning of the cartridge that it does not read, because the cache has all its records.</summary>
    public PlaceManifest.Coverage Skipped { get; init; } = new(0, 0);

    private bool IsBackground { get; init; }

    private TapeCache Cache => pool.Cache;

    /// <summary>Reads all of a cartridge, which the caller has marked as busy, and returns a summary.</summary>
    public static async Task<string> VerifyAsync(
        TapePool pool, string barcode, bool isBackground, CancellationToken end)
    {
        _ = await pool.Cache.RequireStoreIdAsync(end);
        _ = await pool.RequireAsync(barcode, end);

        // A write that is in progress ends first.
        await pool.UseAsync(barcode, "identifying", (tape, _) => tape.IdentifyAsync(), end);
        var cartridge = await pool.RequireAsync(barcode, end);
        return await new CartridgeScan(pool, cartridge, isThorough: true, isRecovering: false)
        {
            IsBackground = isBackground,
        }.RunAsync(end);
    }

    /// <summary>Scans, and returns a summary.</summary>
    /// <exception cref="TapeException">Data is lost. All the rest is recorded.</exception>
    public async Task<string> RunAsync(CancellationToken end)
    {
        string barcode = cartridge.Barcode;
        int lostBefore = pool.LossCounts.GetValueOrDefault(barcode);
        _found = cartridge.Until(Skipped) with { LastFile = cartridge.LastFile, Doubt = null };
        if (!isThorough)
        {
            int late = 1;
            await pool.UseAsync(barcode, "listing", async (tape, _) => late = await tape.FindLateFileAsync(), end);
            late = Math.Max(1, late);
            _ = await pool.WalkAsync(
                barcode, "listing", (_, _, bundle) => Task.FromResult(NoteHeader(bundle)), null, end, late);
        }

        int last = await pool.WalkAsync(
            barcode,
            isThorough ? "verifying" : "scanning",
            (tape, file, bundle) => VisitAsync(tape, file, bundle, end),
            null,
            end,
            Skipped.LastFile + 1,
            IsBackground);
        _hasFaults |= last != _found.LastFile;

        // The cartridge's record may have been lost, so the copies of the indexes tell which files it has had.
        foreach (int file in (await Cache.ListIndexesAsync(cartridge.Label, end)).Where(file => file > last))
        {
            foreach (var member in await Cache.FindMembersAsync(cartridge.Label, file, end) ?? [])
                await CondemnAsync(member, end);
        }

        // A recall may have met damage between two turns.
        int lostCount = pool.LossCounts.GetValueOrDefault(barcode) - lostBefore;
        _hasFaults |= lostCount > 0;
        var unknown = _unknownFiles.FindAll(file => MayHaveData(file) || file > _found.LastFile);

        // If the cache knew the whole cartridge, the other files are those of failed writes.
        var unaccounted = unknown
            .Where(file => cartridge.State == CartridgeState.Unscanned || cartridge.MayHaveData(file))
            .Union(cartridge.UnknownFiles?.Where(file => file > last || file <= Skipped.LastFile) ?? []).ToList();
        var state = cartridge.State switch
        {
            CartridgeState.Full or CartridgeState.Draining or CartridgeState.Empty => cartridge.State,
            CartridgeState.Closed or CartridgeState.Suspect when !isThorough || IsBackground => cartridge.State,
            _ => _hasFaults || cartridge.IsSealed ? CartridgeState.Closed : CartridgeState.Open,
        };
        _ = await pool.UpdateAsync(
            barcode,
            one => _found with
            {
                // A recall may have closed it meanwhile.
                State = one.State == cartridge.State ? state : one.State,
                VerifiedAt = isThorough ? pool.Time.GetUtcNow() : one.VerifiedAt,
                HadReadError = one.HadReadError || _found.HadReadError,
                UnknownFiles = unaccounted is [] ? null : unaccounted,
                Sequence = Math.Max(one.Sequence, _found.Sequence),
                IsDamaged = lostCount > 0 || (!isThorough && one.IsDamaged),
                Note = _hasFaults ? "It has missing, foreign or unreadable files."
                    : one.State != cartridge.State ? one.Note
                    : (isThorough && !IsBackground && !one.IsSealed) || state != cartridge.State ? null
                    : one.Note,
            },
            end);

        string? fault = unknown.Count > 0
            ? $"From its file {unknown[0]} on, {barcode} has unreadable indexes, so some of its data is "
                + "unknown. Clean the drive, and try again."
            : lostCount > 0
                ? $"{lostCount} objects on {barcode} are unreadable. \"scoutfs-archiver verify\" names their files, "
                    + "and replaces the copies if it can. If they came from a cartridge that is not reused yet, repack "
                    + "that one again."
                : null;
        return fault is null
            ? $"It has {last} bundles with {ByteText.Of(_found.Bytes)}." + (isThorough ? " No data is lost." : "")
            : throw new TapeException(TapeFault.Medium, fault);
    }

    private bool MayHaveData(int file) => _vouched.HasVerified(file) || cartridge.MayHaveData(file);

    private bool NoteHeader(Bundle? bundle)
    {
        _vouched = _vouched with { Verified = bundle?.Header.Verified ?? _vouched.Verified };
        return true;
    }

    private async Task<bool> VisitAsync(MountedTape tape, int file, Bundle? bundle, CancellationToken end)
    {
        // A file that ends within its index is that of an interrupted write, unless it was intact once.
        if (bundle is not { Header: var header } || (bundle.Members is [] && MayHaveData(file)))
        {
            await VisitWithoutIndexAsync(tape, file, end);
            return true;
        }

        await Cache.WriteIndexAsync(bundle, end);
        bool isTrusted = _vouched.HasVerified(file) && !header.Checkpoint && !cartridge.HadReadError;
        var good = new List<BundleMember>();
        foreach (var member in bundle.Members)
        {
            var entry = member.Entry;
            bool isWanted = TapeKeys.IsVersioned(entry.Key) && !TapeKeys.IsEvictable(entry.Key)
                && !await Cache.IsCachedAsync(entry, end) && !await IsBuriedAsync(entry, end);
            if (isWanted ? await pool.RestoreAsync(tape, member, end) : isTrusted
                || await pool.VerifyAsync(tape, member, end))
                good.Add(member);
            else if (_vouched.HasVerified(file))
                await AdoptLostAsync(TapePlace.Of(header, member), end);
            else
                await CondemnAsync(member, end);
        }

        await Parallel.ForEachAsync(
            good.Where(member => member.Entry.Version != TapeKeys.Unversioned),
            Concurrency.Of(WriteTurn.ParallelCount, end),
            async (member, token) => await AdoptAsync(TapePlace.Of(header, member), wasRead: !isTrusted, token));
        bool isWhole = good.Count > 0 && good.Count == bundle.Members.Count;
        _hasFaults |= !isWhole && cartridge.HasVerified(file);
        _found = (isWhole ? _found.WithVerified(file) : _found) with
        {
            LastFile = Math.Max(file, _found.LastFile),
            HadReadError = _found.HadReadError || (!isWhole && MayHaveData(file)),
            Sequence = Math.Max(header.Sequence, _found.Sequence),
            Bytes = _found.Bytes + good.Sum(member => member.Entry.Bytes),
            Checkpoint = !isWhole || !header.Checkpoint ? _found.Checkpoint
                : cartridge.Checkpoint?.File == file ? cartridge.Checkpoint
                : new(header.Sequence, file, ""),
        };
        return true;
    }

    private async Task VisitWithoutIndexAsync(MountedTape tape, int file, CancellationToken end)
    {
        _hasFaults = true;
        var members = await Cache.FindMembersAsync(cartridge.Label, file, end);

        // A file that the drive can read, and that is no bundle, has none of the store's data.
        if (members is null
            && (MayHaveData(file) || !await tape.TwiceAsync((file, 0), async () => !await tape.EndsBeforeAsync(file))))
            _unknownFiles.Add(file);
        foreach (var member in members ?? [])
        {
            if (!await pool.VerifyAsync(tape, member, end))
                await CondemnAsync(member, end);
            else if (await Cache.FindPlaceAsync(member.Entry, end) is { } place
                && place.IsAt(cartridge.Label, member) && (place.IsBad || place.IsUnread))
                await Cache.WritePlaceAsync(place with { IsBad = false, IsUnread = false }, end);
        }
    }

    private Task CondemnAsync(BundleMember member, CancellationToken end) =>
        pool.CondemnAsync(cartridge.Label, member, end);

    // It was intact once, so it is a loss even if the cache has never known it.
    private async Task AdoptLostAsync(TapePlace place, CancellationToken end)
    {
        var entry = place.Member.Entry;
        using var held = await pool.Adopting.EnterAsync(entry.Key, end);
        if (TapeKeys.IsVersioned(entry.Key) && await Cache.FindPlaceAsync(entry, end) is null
            && !await Cache.IsDeadAsync(entry, end))
        {
            await Cache.WritePlaceAsync(place with { IsBad = true }, end);
            _ = await Cache.PointAsync(entry, mayReplace: false, end);
        }

        await CondemnAsync(place.Member, end);
    }

    private async Task<bool> IsBuriedAsync(BundleEntry entry, CancellationToken end) =>
        await Cache.FindCurrentAsync(entry, end) is null
            && await Cache.HasTombstoneAsync(entry, end);

    private async Task AdoptAsync(TapePlace place, bool wasRead, CancellationToken end)
    {
        var entry = place.Member.Entry;
        using var held = await pool.Adopting.EnterAsync(entry.Key, end);
        bool isVersioned = TapeKeys.IsVersioned(entry.Key);
        if (isVersioned ? await IsBuriedAsync(entry, end) : !isRecovering)
            return;
        var known = await Cache.FindPlaceAsync(entry, end);
        if (known?.IsAt(cartridge.Label, place.Member) == true
            ? wasRead && known with { Revision = 0 } != place
            : known?.Sequence < place.Sequence || await Cache.LocateAsync(entry, end) is null)
            await Cache.WritePlaceAsync(place with { IsUnread = !wasRead }, end);
        if (!isVersioned)
            return;

        var current = await Cache.FindAsync(entry.Key, end);
        if (current == entry || await IsBuriedAsync(entry, end))
            return;
        bool isLater = current is not null && (await Cache.FindPlaceAsync(current, end) is { } other
            ? (other.Sequence, other.Member.File).CompareTo((place.Sequence, place.Member.File)) < 0
            : string.CompareOrdinal(current.Version, entry.Version) < 0);

        // A later version that is unreadable gets no tombstone, so that another scan can bring it back.
        if (!await Cache.PointAsync(entry, isLater || current?.Version == entry.Version, end, keepsOld: !isLater))
            await Cache.BuryAsync(entry, end);
    }
}
