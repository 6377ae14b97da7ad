using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>The drive's part of a <see cref="WriteTurn"/>, on any host: it appends bundles, flushes the drive, and
/// reads them back in one pass. It changes no record.</summary>
internal sealed class WritePass(WriteOrder order, TapeCounters counters, TimeProvider time)
{
    // After this time of writing, a task that waits gets the drive.
    private static readonly TimeSpan Turn = TimeSpan.FromMinutes(5);

    /// <summary>Opens an object.</summary>
    public required Func<BundleEntry, Task<Stream>> Open { get; init; }

    /// <summary>Gets the first progress, and returns when the order's sequence is in the cartridge's record.</summary>
    public required Func<WriteProgress, Task> Begin { get; init; }

    /// <summary>Gets the progress after the flush, and after each bundle that was read back. It must not block.
    /// </summary>
    public required Action<WriteProgress> Advance { get; init; }

    /// <summary>Whether another task waits for the drive.</summary>
    public required Func<bool> ShouldYield { get; init; }

    /// <summary>Runs the pass, and returns its last progress.</summary>
    public async Task<WriteProgress> RunAsync(MountedTape tape, CancellationToken end)
    {
        var cartridge = order.Cartridge;
        await tape.ProveEndAsync(cartridge.Label, cartridge.LastFile, cartridge.Sequence);
        var progress = new WriteProgress(tape.EndFile, [], []) { HasPartitions = tape.HasPartitions };
        await Begin(progress);

        for (long start = time.GetTimestamp(); progress.Blocks.Count < order.Bundles.Count && !tape.IsNearEnd;)
        {
            if (time.GetElapsedTime(start) > Turn && ShouldYield())
                break;
            progress = progress with { Blocks = [.. progress.Blocks, tape.EndBlock] };
            var bundle = order.LayOut(progress.Blocks.Count - 1, progress);
            await BundleWriter.WriteAsync(tape, bundle, Open, bytes => counters.Written.Add(bytes), end);
        }

        await tape.FlushAsync();
        Advance(progress = progress with { IsNearEnd = tape.IsNearEnd, IsFlushed = true });
        return await ReadBackAsync(tape, progress, end);
    }

    /// <summary>Reads back the rest of a pass that was flushed, in any drive, and returns its last progress.</summary>
    public async Task<WriteProgress> ReadBackAsync(MountedTape tape, WriteProgress progress, CancellationToken end)
    {
        while (progress.Counts.Count < progress.Blocks.Count)
        {
            var bundle = order.LayOut(progress.Counts.Count, progress);
            int count = await tape.ReadBackAsync(bundle, bytes => counters.Read.Add(bytes), end);
            Advance(progress = progress with { Counts = [.. progress.Counts, count] });
        }

        return progress;
    }
}
