using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Restores a <see cref="PlaceIndex"/> from tape, which saves the scan of all that it covers. Thread-safe.
/// </summary>
internal sealed class IndexRecovery(TapePool pool) : IDisposable
{
    private readonly SemaphoreSlim _recovering = new(1);
    private readonly RunSet _runs = new(pool);

    private TapeCache Cache => pool.Cache;

    /// <summary>Restores the damaged runs of a cache that is in use, and returns a summary; null if it has none.
    /// </summary>
    public async Task<string?> RepairAsync(CancellationToken end)
    {
        using var held = await _recovering.HoldAsync(end);
        List<TapePlace?> places = [];
        foreach (var run in (await Cache.Index.ReadManifestAsync(end)).Runs)
        {
            if (!await Cache.IsIntactAsync(run.Entry, end))
                places.Add(await Cache.FindPlaceAsync(run.Entry, end));
        }

        if (places is [])
            return null;
        RequirePresent(places, "");
        return await RestoreAsync(places, end) ? $"{places.Count} runs of its index were restored." : throw
            TapePool.Refusal("No cartridge has an intact copy of a damaged run of the index. Stop all archivers, "
                + "provide an empty cache, and repeat the command.");
    }

    /// <summary>Gives a lost cache the index of the last checkpoint, unless it knows a cartridge already.</summary>
    /// <param name="present">The cartridges in the library.</param>
    /// <param name="isPartial">Scan all cartridges if one with a run is missing.</param>
    /// <param name="end">Cancels the call.</param>
    public async Task InstallAsync(IEnumerable<string> present, bool isPartial, CancellationToken end)
    {
        await UndoAsync(end);
        using var held = await _recovering.HoldAsync(end);
        if (!pool.Library.HasChanger || await Cache.ListCartridgesAsync(end) is not []
            || await new CheckpointSearch(pool).RunAsync(present, end)
                is not (var header, { Index: { Runs.Count: > 0 } index, Places: { } places } checkpoint))
            return;
        var sources = index.Runs.Select(run => places.FirstOrDefault(one => one.Member.Entry == run.Entry)).ToList();
        if (!isPartial)
            RequirePresent(sources, " Without them, --partial scans all cartridges, which takes hours for each.");
        if (!await Cache.WriteAsync(TapeKeys.Recovering, header.Label.Store, end, mayReplace: false))
            return;

        // Until the last step, the empty manifest shows that the records of the cartridges claim too much.
        var empty = await _runs.OpenAsync(end);
        if (!await RestoreAsync(sources, end))
        {
            pool.Report.Warn("The index on tape cannot be read, so the recovery scans all cartridges.");
            await DiscardAsync(end);
            return;
        }

        foreach (var place in places)
            await Cache.WritePlaceAsync(place with { IsUnread = true }, end);
        foreach (var known in checkpoint.Cartridges)
        {
            if (index.Covered.TryGetValue(known.Label.Id, out var covered) || known.State == CartridgeState.Lost)
                _ = await pool.UpdateAsync(known.Barcode, _ => Trim(known, covered), end);
        }

        _ = await _runs.PublishAsync(
            index with { Number = empty.Number, Runs = [.. index.Runs.Select(run => run with { IsUnread = true })] },
            end);

        static Cartridge Trim(Cartridge known, PlaceManifest.Coverage? covered) =>
            known.State is CartridgeState.Empty or CartridgeState.Lost
                || (known.State != CartridgeState.Open && covered!.LastFile == known.LastFile)
                ? known
                : known.Until(covered!) with { State = CartridgeState.Unscanned };
    }

    /// <summary>Removes from a lost cache what an interrupted <see cref="InstallAsync"/> has left.</summary>
    public async Task UndoAsync(CancellationToken end)
    {
        using var held = await _recovering.HoldAsync(end);
        if (await Cache.HasAsync(TapeKeys.Recovering, end) && await Cache.FindStoreIdAsync(end) is null
            && await Cache.Index.ReadManifestAsync(end) is { Number: > 0, Runs: [] })
            await DiscardAsync(end);
    }

    /// <inheritdoc/>
    public void Dispose() => _recovering.Dispose();

    private async Task DiscardAsync(CancellationToken end)
    {
        foreach (var cartridge in await Cache.ListCartridgesAsync(end))
            await Cache.DeleteAsync(TapeKeys.Cartridges + cartridge.Barcode, end);
        await foreach (var (key, _) in Cache.Medium.ListAsync(TapeKeys.Places, end))
            await Cache.DeleteAsync(key, end);
        await _runs.SweepAsync(end);
        await Cache.Medium.FlushAsync(end);
        await Cache.DeleteAsync($"{TapeKeys.Runs}{(await _runs.OpenAsync(end)).Number}", end);
        await Cache.Medium.FlushAsync(end);
    }

    private void RequirePresent(List<TapePlace?> places, string alternative)
    {
        if (places.OfType<TapePlace>().Select(place => place.Barcode).Distinct().Where(one => !pool.Library.Has(one))
            .ToList() is [_, ..] absent)
        {
            throw TapePool.Refusal(
                $"The index of the store is on {string.Join(", ", absent)}. Bring these cartridges, and repeat the "
                + $"command.{alternative}");
        }
    }

    // Returns whether all are intact. The checksums identify the data, so no label is compared.
    private async Task<bool> RestoreAsync(List<TapePlace?> places, CancellationToken end)
    {
        var byCartridge = places.OfType<TapePlace>().ToLookup(place => place.Barcode, place => place.Member);
        bool[] results = await Task.WhenAll(byCartridge.Select(members => Task.Run(
            async () =>
            {
                bool isIntact = false;
                if (!pool.Library.Has(members.Key))
                    return false;
                await pool.Library.UseAsync(members.Key, "reading the index on", async tape =>
                {
                    isIntact = tape.Label is not null && await members.OrderBy(one => (one.File, one.Offset))
                        .ToAsyncEnumerable().AllAsync(async (one, _) => await pool.RestoreAsync(tape, one, end), end);
                }, end);
                return isIntact;
            },
            end)));
        await Cache.Medium.FlushAsync(end);
        return !places.Contains(null) && !results.Contains(false);
    }
}
