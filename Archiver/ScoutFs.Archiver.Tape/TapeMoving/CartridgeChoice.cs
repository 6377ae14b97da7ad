using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO.Enumeration;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Gives each stream of writes a cartridge of its own, from the scratch pool if necessary. Thread-safe.
/// </summary>
internal sealed class CartridgeChoice(TapePool pool) : IDisposable
{
    private const int MaxLabelAttempts = 10;

    private static readonly TimeSpan LabelPause = TimeSpan.FromDays(1);

    private readonly SemaphoreSlim _choosing = new(1);
    private readonly ConcurrentDictionary<string, bool> _taken = new();
    private readonly Signal _returned = new();

    // When each cartridge of the scratch pool could not be labeled.
    private readonly ConcurrentDictionary<string, long> _refused = new();

    /// <summary>Whether data may be appended to a cartridge.</summary>
    public bool IsWritable(Cartridge cartridge) =>
        cartridge.State == CartridgeState.Open && !pool.Busy.ContainsKey(cartridge.Barcode);

    /// <summary>Waits for a cartridge, which the caller must <see cref="Return"/>.</summary>
    /// <param name="streamCount">How many may be taken at a time.</param>
    /// <param name="tried">Those that have failed for the caller. They are the last choice.</param>
    /// <param name="prefersLoaded">The robot has failed.</param>
    /// <param name="end">Cancels the call.</param>
    public async Task<string> TakeAsync(
        int streamCount, IReadOnlySet<string> tried, bool prefersLoaded, CancellationToken end)
    {
        for (bool mayLabel = !prefersLoaded; ;)
        {
            var returned = _returned.Next;
            using (await _choosing.HoldAsync(end))
            {
                if (_taken.IsEmpty || _taken.Count < Math.Min(streamCount, pool.Library.WorkingCount))
                {
                    bool isAlone = _taken.IsEmpty;
                    var (best, all) = await FindBestAsync(tried, prefersLoaded, end);
                    bool isGood = best is not null && !tried.Contains(best) && pool.Library.FindFailure(best) is null;
                    if (!isGood && mayLabel && await TryLabelAsync(all, end))
                    {
                        mayLabel = false;
                        continue;
                    }

                    if (best is not null && (isGood || isAlone) && _taken.TryAdd(best, true))
                        return best;
                    if (isAlone)
                        throw HasNone(all);
                }
            }

            await returned.WaitAsync(end);
        }
    }

    /// <summary>Lets other streams use a cartridge.</summary>
    public void Return(string barcode)
    {
        _ = _taken.TryRemove(barcode, out _);
        _returned.Raise();
    }

    /// <inheritdoc/>
    public void Dispose() => _choosing.Dispose();

    // One cartridge is filled before the next is begun.
    private async Task<(string? Best, List<Cartridge> All)> FindBestAsync(
        IReadOnlySet<string> tried, bool prefersLoaded, CancellationToken end)
    {
        await pool.Library.RefreshAsync(expectsChange: true, end);
        var present = pool.Library.Cartridges.ToLookup(one => one.Barcode);
        var all = await pool.Cache.ListCartridgesAsync(end);
        var best = all.Where(one => IsWritable(one) && !_taken.ContainsKey(one.Barcode)
                && present[one.Barcode].ToList() is [{ IsReachable: true }])
            .MinBy(one => (
                prefersLoaded && !pool.Library.IsLoaded(one.Barcode),
                tried.Contains(one.Barcode),
                pool.Library.FindFailure(one.Barcode),
                one.Doubt is not null,
                -one.Bytes));
        return (best?.Barcode, all);
    }

    // Only a blank cartridge is labeled.
    private async Task<bool> TryLabelAsync(List<Cartridge> known, CancellationToken end)
    {
        var candidates = pool.Library.Cartridges.Where(one => one.IsReachable).Select(one => one.Barcode)
            .Except(known.Select(one => one.Barcode)).Where(IsScratch).Order(StringComparer.Ordinal);
        foreach (string barcode in candidates.Except(pool.Busy.Keys).Take(MaxLabelAttempts))
        {
            var failure = await Attempt.CatchAsync(
                () => new CartridgeLabeling(pool).LabelAsync(barcode, isForced: false, eraseStore: null, end),
                exception => exception is TapeException);
            if (failure is null)
            {
                pool.Report.Inform($"{barcode} was taken from the scratch pool, and labeled.");
                return true;
            }

            pool.Report.Warn($"{barcode} cannot be taken from the scratch pool: {failure.Message}");
            if (failure is TapeException { Fault: TapeFault.Device or TapeFault.Reserved or TapeFault.Reset })
                break;
            _refused[barcode] = pool.Time.GetTimestamp();
        }

        return false;
    }

    private bool IsScratch(string barcode) => TapeLabel.IsName(barcode) && !CartridgeLocation.IsCleaning(barcode)
        && pool.Settings.Scratch.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, barcode))
        && !(_refused.TryGetValue(barcode, out long at) && pool.Time.GetElapsedTime(at) < LabelPause);

    private string LocationOf(string barcode) =>
        pool.Library.Cartridges.FirstOrDefault(one => one.Barcode == barcode) is { IsReachable: false } found
            ? $", which is in the {found.Location}"
            : "";

    private TapeException HasNone(List<Cartridge> all) => TapePool.Refusal(
        $"The store \"{pool.Name}\" has no cartridge to write to. "
        + (all.Where(one => one.State == CartridgeState.Open).MaxBy(one => one.Bytes) is { } open
            ? $"Make {open.Barcode} available{LocationOf(open.Barcode)}, or prepare"
            : "Prepare")
        + " a blank one with \"scoutfs-archiver tape label BARCODE\".");
}
