using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Changes which runs a <see cref="PlaceIndex"/> has. For one task at a time.</summary>
internal sealed class RunSet(TapePool pool)
{
    // Each run is more than this many times as long as all newer ones together.
    private const int Ratio = 2;

    private TapeCache Cache => pool.Cache;

    /// <summary>Returns the current manifest. A run without one means damage, so the first is written now.</summary>
    public async Task<PlaceManifest> OpenAsync(CancellationToken end) =>
        await Cache.Index.ReadManifestAsync(end) is { Number: > 0 } found
            ? found
            : await PublishAsync(PlaceManifest.None, end);

    /// <summary>Writes a run and reads it back: it is the only copy of its records until the next flush.</summary>
    public async Task<SortedRun> WriteAsync(IAsyncEnumerable<RunRecord> records, long bytes, CancellationToken end)
    {
        var run = await RunWriter.WriteAsync(Cache.Medium, records, bytes, end);
        return await Cache.IsIntactAsync(run.Entry, end) ? run : throw new StoreException(
            $"{Cache.Medium.Name} does not return {run.Key}, which was just written. Check its disk.");
    }

    /// <summary>Makes a manifest durable as the successor of the one whose number it has.</summary>
    public async Task<PlaceManifest> PublishAsync(PlaceManifest changed, CancellationToken end)
    {
        var next = changed with { Number = changed.Number + 1 };
        string text = JsonSerializer.Serialize(next, TapeJson.Default.PlaceManifest);
        await Cache.Medium.FlushAsync(end);

        // The number may have been free because a later mover has deleted it.
        if (!await Cache.WriteAsync($"{TapeKeys.Runs}{next.Number}", text, end, mayReplace: false)
            || (await Cache.Index.ReadManifestAsync(end)).Number != next.Number)
            throw new StoreException($"Another mover has changed {TapeKeys.Runs} in {Cache.Medium.Name}.");
        await Cache.Medium.FlushAsync(end);
        await Cache.DeleteAsync($"{TapeKeys.Runs}{changed.Number}", end);
        return next;
    }

    /// <summary>Merges the newest runs, so that their number stays logarithmic. Returns the current manifest.</summary>
    public async Task<PlaceManifest> MergeAsync(PlaceManifest manifest, CancellationToken end)
    {
        var (count, bytes) = (1, manifest.Runs[0].Bytes);
        for (; count < manifest.Runs.Count && manifest.Runs[count].Bytes <= Ratio * bytes; count++)
            bytes += manifest.Runs[count].Bytes;
        if (count == 1)
            return manifest;

        // The indexes of erased cartridges go, unless a damaged record hides which labels are in use.
        var labels = (await Cache.ListCartridgesAsync(end)).Select(one => one.Label.Id).ToHashSet();
        var records = Cache.Index.Runs.ScanAsync([.. manifest.Runs.Take(count)], "", end)
            .Where(one => !IsIndex(one.Record) || labels.Contains("")
                || labels.Contains(ObjectKind.NamesOf(one.Record.Key)[0]))
            .Select(one => !one.Run.IsUnread || IsIndex(one.Record) ? one.Record
                : one.Record with { Value = PackedKey.Parse(one.Record.Value, one.Run).ToBytes() });
        var merged = await WriteAsync(records, bytes, end);
        return await PublishAsync(manifest with { Runs = [merged, .. manifest.Runs.Skip(count)] }, end);

        static bool IsIndex(RunRecord record) => record.Key.StartsWith(TapeKeys.Indexes, StringComparison.Ordinal);
    }

    /// <summary>Whether <see cref="SweepAsync"/> has work.</summary>
    public async Task<bool> HasGarbageAsync(CancellationToken end) => await ListGarbageAsync(end) is not [];

    /// <summary>Deletes the runs that the manifest does not name, and the earlier manifests. There must be one.
    /// </summary>
    public async Task SweepAsync(CancellationToken end)
    {
        // A paused mover may be about to publish one of these runs. That fails once its manifest's number is taken.
        var manifest = await Cache.Index.ReadManifestAsync(end);
        var garbage = await ListGarbageAsync(end);
        _ = await PublishAsync(manifest, end);
        foreach (string key in garbage)
        {
            await Cache.DeleteAsync(TapeKeys.PlaceOf(TapeKeys.VersionOfPart(key)), end);
            await Cache.DeleteAsync(key, end);
        }
    }

    private async Task<List<string>> ListGarbageAsync(CancellationToken end)
    {
        var names = await Cache.Medium.ListNamesAsync(TapeKeys.Runs, end);
        var manifest = await Cache.Index.ReadManifestAsync(end);
        return [.. names
            .Where(name => name.EndsWith(PlaceIndex.RunEnding, StringComparison.Ordinal)
                || (PlaceIndex.NumberOf(name) is > 0 and long number && number < manifest.Number))
            .Select(name => TapeKeys.Runs + name).Except(manifest.Runs.Select(run => run.Key))];
    }
}
