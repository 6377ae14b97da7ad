using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Finds the last checkpoint of a store whose cache is lost, with all drives and few mounts. For one use.
/// </summary>
/// <remarks>Each header, even that of a label, names the last checkpoint before it. The successor of a checkpoint goes
/// to a cartridge that the checkpoint does not list as full. So a checkpoint is the last if the ends of all those
/// cartridges name no later one. If one of them may be missing, or the checkpoint is old, the labels of the full
/// cartridges are read too, because those may have been reused since.</remarks>
internal sealed class CheckpointSearch(TapePool pool)
{
    // An older checkpoint may be followed by a missing cartridge that it does not list, and then by a reused one.
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private readonly HashSet<string> _examined = [];
    private readonly HashSet<CheckpointLink> _followed = [];

    // All guarded by _lock. The IDs of the stores that have this one's name.
    private readonly HashSet<string> _stores = [];
    private CheckpointLink? _newest;
    private long _lastSequence;
    private bool _hasFailed;
    private (BundleHeader Header, TapeCheckpoint Checkpoint)? _best;

    private long BestSequence => _best?.Header.Sequence ?? 0;

    /// <summary>Returns it with its header; null if the cartridges do not show for certain which one it is.</summary>
    public async Task<(BundleHeader Header, TapeCheckpoint Checkpoint)?> RunAsync(
        IEnumerable<string> present, CancellationToken end)
    {
        var all = present.OrderDescending(StringComparer.Ordinal).ToList();
        while (_stores.Count < 2 && ChooseRound(all) is [_, ..] round)
        {
            // The scan that follows reports a cartridge that fails.
            var failures = await Task.WhenAll(round.Select(visit => Task.Run(
                () => Attempt.CatchAsync(
                    () => pool.Library.UseAsync(visit.Barcode, "searching", visit.Work, end), TapePool.IsFailure),
                end)));
            _hasFailed |= failures.Any(failure => failure is not null);
        }

        return _stores.Count == 1 && !(_newest?.Sequence > BestSequence) ? _best : null;

        List<(string Barcode, Func<MountedTape, Task> Work)> ChooseRound(List<string> barcodes)
        {
            if (_newest is { } link && link.Sequence > BestSequence && barcodes.Contains(link.Barcode)
                && _followed.Add(link))
                return [(link.Barcode, tape => VisitAsync(tape, link.File, end))];

            // Before the links existed, a checkpoint had no index either.
            var states = _best?.Checkpoint is { Index: not null } known && !(_newest?.Sequence > BestSequence)
                ? known.Cartridges.ToDictionary(one => one.Barcode, one => (CartridgeState?)one.State)
                : [];
            var age = pool.Time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(BestSequence);
            bool isInDoubt = _hasFailed || _lastSequence > BestSequence || age.Duration() > MaxAge
                || states.Any(one => one.Value == CartridgeState.Open && !barcodes.Contains(one.Key));
            var left = barcodes.Except(_examined).ToLookup(one => states.GetValueOrDefault(one) == CartridgeState.Full);
            var chosen = left[isInDoubt && !left.Contains(false)]
                .OrderBy(one => (!pool.Library.IsLoaded(one), states.GetValueOrDefault(one) != CartridgeState.Open))
                .Take(Math.Max(1, pool.Library.LocalCount)).ToList();
            _examined.UnionWith([.. chosen]);
            return chosen.ConvertAll(one => (one, (Func<MountedTape, Task>)(tape => ExamineAsync(tape, end))));
        }
    }

    private async Task ExamineAsync(MountedTape tape, CancellationToken end)
    {
        if (tape.Label is not { IsOfTest: false } label || label.StoreName != pool.Name)
            return;
        lock (_lock)
        {
            _ = _stores.Add(label.Store);
            if (_best?.Checkpoint.Cartridges.Any(one => one.Label == label && one.State == CartridgeState.Full) == true)
                return;
        }

        int first = await tape.FindLateFileAsync();
        if (first == 0 && await tape.ReadBlockAsync(0, 0) is { IsEmpty: false } block
            && BundleHeader.TryParse(block.Span) is { } header)
            _ = Note(header);
        for (int file = Math.Max(1, first); await VisitAsync(tape, file, end); file++)
            end.ThrowIfCancellationRequested();
    }

    // Returns whether it is of a later checkpoint than the best.
    private bool Note(BundleHeader header)
    {
        lock (_lock)
        {
            _lastSequence = Math.Max(_lastSequence, header.Sequence);
            _newest = header.LastCheckpoint?.Sequence > (_newest?.Sequence ?? 0) ? header.LastCheckpoint : _newest;
            return header.Checkpoint && header.Sequence > BestSequence;
        }
    }

    // Returns whether the file is a bundle.
    private async Task<bool> VisitAsync(MountedTape tape, int file, CancellationToken end)
    {
        if (tape.Label?.StoreName != pool.Name || (await tape.ReadIndexAsync(file, end)).Bundle is not { } bundle)
            return false;
        var header = bundle.Header;
        if (!Note(header))
            return true;

        // A checkpoint counts only as a whole.
        using var text = new MemoryStream();
        if (bundle.Members is [.., { Entry.Key: TapeCheckpoint.Key } member]
            && await bundle.Members.SkipLast(1).ToAsyncEnumerable()
                .AllAsync(async (other, _) => await pool.VerifyAsync(tape, other, end), end)
            && await tape.TwiceAsync((file, member.Offset), () =>
            {
                text.SetLength(0);
                return tape.CopyAsync(member, bytes => text.WriteAsync(bytes, end), end);
            })
            && StoreCalls.TryParse(Encoding.UTF8.GetString(text.ToArray()), TapeJson.Default.TapeCheckpoint)
                is { } found)
        {
            lock (_lock)
                _best = header.Sequence > BestSequence ? (header, found) : _best;
        }

        return true;
    }
}
