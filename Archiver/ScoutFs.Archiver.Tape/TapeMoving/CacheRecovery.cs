using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Rebuilds the records of a cache from the tapes. Each step can be repeated.</summary>
/// <remarks>A lost cache gets its mark last, so no archiver can take a part of the archive for the whole.</remarks>
internal sealed class CacheRecovery(TapePool pool)
{
    // Has the sequence of the checkpoint whose small objects are in the cache.
    private const string Installed = "tape/installed";

    private TapeCache Cache => pool.Cache;

    /// <summary>Fails unless the cache is empty, or is being recovered.</summary>
    public async Task RequireLostAsync(CancellationToken end)
    {
        if (await Cache.FindStoreIdAsync(end) is not null || (!await Cache.HasAsync(TapeKeys.Recovering, end)
            && (await Cache.HasAsync(TapeKeys.Mark, end)
                || await Cache.Medium.ListAsync(StoreKeys.Volumes, end).AnyAsync(end))))
        {
            throw TapePool.Refusal(
                $"{Cache.Medium.Name} has an archive. To recover a lost cache, provide an empty one, and do not run "
                + "\"init\". If this one has only lost some files, run \"scoutfs-archiver init\" and "
                + "\"scoutfs-archiver tape scan\".");
        }
    }

    /// <summary>Scans a cartridge, and returns a summary.</summary>
    /// <param name="barcode">The cartridge.</param>
    /// <param name="isNamed">The user has named it, so it must be of this store, whatever that was called.</param>
    /// <param name="end">Cancels the call.</param>
    public async Task<string> ScanAsync(string barcode, bool isNamed, CancellationToken end)
    {
        string? id = await Cache.FindStoreIdAsync(end);
        bool isRecovering = id is null;
        if (isRecovering)
            await RequireLostAsync(end);
        id ??= await Cache.Medium.ReadTextAsync(TapeKeys.Recovering, end);

        (TapeLabel? label, bool isWorm, TapeContent? refusedContent) = (null, false, null);
        var refusal = await Attempt.CatchAsync(
            () => pool.Library.UseAsync(barcode, "identifying", IdentifyAsync, end),
            failure => refusedContent is not null && failure is TapeException);
        if (refusal is not null)
        {
            // The pool stops counting the copies of a cartridge that has lost its label.
            if (!isRecovering && await Cache.FindCartridgeAsync(barcode, end) is { IsTrusted: true })
                await pool.UseAsync(barcode, "identifying", (_, _) => Task.CompletedTask, end);
            return isNamed || refusedContent is TapeContent.Unreadable or TapeContent.Encrypted
                ? throw refusal
                : refusal.Message;
        }

        if (label!.Barcode != barcode)
            throw TapePool.Refusal($"The cartridge is labeled {label.Barcode}, not {barcode}. Give it that barcode.");
        if (id is null && !await Cache.WriteAsync(TapeKeys.Recovering, label.Store, end, mayReplace: false))
            throw TapePool.Refusal("Another command is recovering another store into this cache.");
        var cartridge = await pool.UpdateAsync(
            barcode,
            one => one.Label == label
                ? one with { State = one.State == CartridgeState.Lost ? CartridgeState.Unscanned : one.State }
                : one.Label.Sequence < label.Sequence || one.State == CartridgeState.Lost
                    ? new(label, CartridgeState.Unscanned, []) { Sequence = label.Sequence, IsWorm = isWorm }
                    : throw TapePool.Refusal($"A newer cartridge of this store has the name {barcode}."),
            end);
        var covered = isRecovering ? (await Cache.Index.ReadManifestAsync(end)).Covered : null;
        return await new CartridgeScan(pool, cartridge, isThorough: false, isRecovering)
        {
            Skipped = covered?.GetValueOrDefault(label.Id) ?? new(0, 0),
        }.RunAsync(end);

        async Task IdentifyAsync(MountedTape tape)
        {
            await tape.IdentifyAsync();
            (label, isWorm) = (tape.Label, tape.Medium.IsWorm);
            if (label is { IsOfTest: false }
                && (id is null ? isNamed || label.StoreName == pool.Name : label.Store == id))
                return;
            string text = label is null ? $"It is {$"{tape.Content}".ToLowerInvariant()}."
                : label.IsOfTest ? "It has only the data of \"tape test\"."
                : $"It belongs to another store: \"{label.StoreName}\", with the ID {label.Store}.";
            if (isRecovering && label?.StoreName == pool.Name)
                throw TapePool.Refusal($"{text} To recover that one, empty the cache, and scan this cartridge first.");
            refusedContent = tape.Content;
            throw TapePool.Refusal(text);
        }
    }

    /// <summary>Restores the last checkpoint of the scanned cartridges, and marks the cache.</summary>
    /// <param name="isPartial">Finish although cartridges or catalogue parts are missing.</param>
    /// <param name="end">Cancels the call.</param>
    public async Task<string> FinishAsync(bool isPartial, CancellationToken end)
    {
        await RequireLostAsync(end);
        var scanned = await Cache.ListCartridgesAsync(end);
        var last = scanned.Where(one => one.LastFile > 0).MaxBy(one => (one.Checkpoint?.Sequence ?? 0, one.Bytes))
            ?? throw TapePool.Refusal(
                $"No cartridge with data of a store \"{pool.Name}\" was found. Import its cartridges. If it had "
                + "another name, first run \"scoutfs-archiver tape scan BARCODE\" for one of them.");
        if (await Cache.Medium.ReadTextAsync(Installed, end) != $"{last.Checkpoint?.Sequence}")
            await InstallAsync(last, end);
        var checkpoint = await Cache.Medium.TryReadJsonAsync(TapeCheckpoint.Key, TapeJson.Default.TapeCheckpoint, end);
        List<string> gaps = checkpoint is null ? ["No cartridge has a checkpoint, so there is no catalogue."] : [];
        var missing = await CompareAsync(checkpoint?.Cartridges ?? [], scanned, end);
        string names = string.Join(", ", missing.Select(one => one.Barcode));
        if (missing.Count > 0)
            gaps.Add($"These cartridges were not read, or not to their end: {names}.");
        if ((isPartial || gaps is []) && await RestorePartsAsync(checkpoint, end) is { } fault)
            gaps.Add(fault);
        if (gaps.Count > 0 && !isPartial)
        {
            gaps.Add("Bring the cartridges, and repeat the command. With --partial it finishes without them.");
            throw TapePool.Refusal(string.Join(' ', gaps));
        }

        foreach (var known in missing)
            _ = await pool.UpdateAsync(known.Barcode, _ => known with { State = CartridgeState.Unscanned }, end);
        await Cache.WriteMarkAsync(last.Label.Store, mayPack: checkpoint?.Index is not null, end);
        foreach (string key in new[] { TapeKeys.Recovering, Installed, TapeCheckpoint.Key })
            await Cache.DeleteAsync(key, end);
        var written = DateTimeOffset.FromUnixTimeMilliseconds(last.Checkpoint?.Sequence ?? last.Sequence);
        string at = checkpoint is { TakenAt: null }
            ? $"the start of the flush that ended at {written:u}"
            : $"{checkpoint?.TakenAt ?? written:u}";
        return string.Join(' ', [
            $"The cache has the archive as of {at}, from {last.Barcode}.",
            "If data went to tape later, its cartridge is not in the library: import it, empty the cache, and repeat.",
            .. gaps,
            "Run \"scoutfs-archiver run --once\" and \"verify\", or \"rebuild\" if the volume is lost too."]);
    }

    // Without a checkpoint, the first intact bundle gives the marks and keys.
    private async Task InstallAsync(Cartridge source, CancellationToken end)
    {
        await Cache.DeleteAsync(Installed, end);
        foreach (string folder in StoreSnapshot.RootFolders.Append(StoreKeys.Volumes))
        {
            foreach (string name in await Cache.Medium.ListNamesAsync(folder, end))
                await Cache.DeleteAsync(folder + name, end);
        }

        int file = source.Checkpoint?.File ?? (source.Verified is [[int first, _], ..] ? first : source.LastFile);
        await pool.UseAsync(source.Barcode, "reading the checkpoint on", async (tape, _) =>
        {
            if ((await tape.ReadIndexAsync(file, end)).Bundle is not { Members.Count: > 0 } bundle)
                throw Unreadable();
            foreach (var member in bundle.Members.Where(member => member.Entry.Version == TapeKeys.Unversioned))
            {
                if (!await pool.RestoreAsync(tape, member, end))
                    throw Unreadable();
            }
        }, end);
        await Cache.Medium.FlushAsync(end);
        _ = await Cache.WriteAsync(Installed, $"{source.Checkpoint?.Sequence}", end);

        TapeException Unreadable() => new(
            TapeFault.Medium,
            $"The checkpoint in file {file} of {source.Barcode} is unreadable. Scan that cartridge again "
            + "to use an earlier one.");
    }

    // Returns the cartridges that are missing. The others stay closed if they were.
    private async Task<List<Cartridge>> CompareAsync(
        IEnumerable<Cartridge> known, List<Cartridge> scanned, CancellationToken end)
    {
        var missing = scanned.FindAll(one => one.State == CartridgeState.Unscanned);
        foreach (var old in known.ExceptBy([.. missing.Select(one => one.Barcode)], one => one.Barcode))
        {
            var now = scanned.Find(one => one.Barcode == old.Barcode && one.Label.Sequence >= old.Label.Sequence);

            // The record is from the index of an earlier checkpoint, and the cartridge was repacked since.
            if (scanned.Find(one => one.Barcode == old.Barcode) is { State: CartridgeState.Full } stale
                && (now is null || old.State == CartridgeState.Empty) && pool.Library.Has(old.Barcode))
            {
                var unscanned = stale with { State = CartridgeState.Unscanned };
                missing.Add(await pool.UpdateAsync(old.Barcode, _ => unscanned, end));
                continue;
            }

            var state = old.State == CartridgeState.Full ? old.State : CartridgeState.Closed;
            if (now?.Label == old.Label && old.State != CartridgeState.Open)
                _ = await pool.UpdateAsync(old.Barcode, one => Inherit(one.Close(state, old.Note)), end);

            // Its scan has trusted the headers.
            if (now?.Label == old.Label && old.HadReadError)
                _ = await pool.UpdateAsync(old.Barcode, Distrust, end);
            if (old.State is not (CartridgeState.Empty or CartridgeState.Lost)
                && (now is null || (now.Label == old.Label && now.LastFile < old.LastFile)))
                missing.Add(old);

            Cartridge Inherit(Cartridge one) => one with { IsSealed = old.IsSealed, VerifiedAt = old.VerifiedAt };
        }

        return missing;

        static Cartridge Distrust(Cartridge one) => one with
        {
            State = CartridgeState.Suspect,
            HadReadError = true,
            Note = $"{one.Barcode} had read errors before the recovery.",
        };
    }

    private async Task<string?> RestorePartsAsync(TapeCheckpoint? checkpoint, CancellationToken end)
    {
        var left = new List<TapePlace?>();
        foreach (string part in checkpoint?.Parts ?? [])
        {
            if (await Cache.HasAsync(part, end))
                continue;
            left.Add(await Cache.FindPlaceAsync(TapeKeys.PartOf(part), end)
                ?? checkpoint!.Places?.FirstOrDefault(place => place.Member.Entry.Key == part));
        }

        var byCartridge = left.OfType<TapePlace>().ToLookup(place => place.Barcode);
        var restored = new ConcurrentBag<TapePlace>();
        await Task.WhenAll(byCartridge.Where(same => pool.Library.Has(same.Key)).Select(places => Task.Run(
            () => pool.UseAsync(places.Key, "reading the catalogue on", async (tape, _) =>
            {
                foreach (var place in places.OrderBy(place => (place.Member.File, place.Member.Offset)))
                {
                    if (await pool.RestoreAsync(tape, place.Member, end))
                        restored.Add(place);
                }
            }, end),
            end)));
        _ = left.RemoveAll(restored.Contains!);
        var sources = left.Select(place => place?.Barcode ?? "any cartridge").Distinct();
        return left is [] ? null : $"{left.Count} catalogue parts were not read from {string.Join(", ", sources)}.";
    }
}
