using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Has objects appended to one cartridge, on this host or another, and records their places only after a
/// <see cref="WritePass"/> has read them back. After a failure it can run again, for the objects that are left.
/// </summary>
/// <param name="pool">The store.</param>
/// <param name="snapshot">The source of the objects.</param>
/// <param name="entries">The objects, of which it writes the first.</param>
/// <param name="digest">If it is not null, the objects are a checkpoint, which counts only as a whole.</param>
internal sealed class WriteTurn(
    TapePool pool, StoreSnapshot snapshot, IReadOnlyList<BundleEntry> entries, string? digest)
{
    /// <summary>Concurrent calls to the cache.</summary>
    public const int ParallelCount = 16;

    // The records of one bundle are written while the drive reads the next.
    private Task _recording = Task.CompletedTask;
    private int _recordedCount;

    // A pass that was flushed, and whose read-back has not ended.
    private (WriteOrder Order, WriteProgress Progress)? _unverified;

    /// <summary>The objects that are on tape now.</summary>
    public HashSet<BundleEntry> Done { get; } = [];

    /// <summary>Those that the cache has lost or damaged.</summary>
    public List<BundleEntry> Unreadable { get; } = [];

    /// <summary>One that has filled an empty cartridge.</summary>
    public BundleEntry? TooLarge { get; private set; }

    /// <summary>Writes with a drive of this host, or reads back what a failed drive or host has written.</summary>
    public Task RunAsync(MountedTape tape, Cartridge cartridge, CancellationToken end)
    {
        return _unverified is var (written, _)
            && (cartridge.Label, cartridge.Sequence) == (written.Cartridge.Label, written.Sequence)
                ? FinishAsync(written, ReadBackAsync, end)
                : RunAsync(cartridge, async order => (await MakePass(order).RunAsync(tape, end), null), end);

        async Task<(WriteProgress, TapeException?)> ReadBackAsync(WriteOrder order) =>
            (await MakePass(order).ReadBackAsync(tape, _unverified!.Value.Progress, end), null);

        WritePass MakePass(WriteOrder order) => new(order, pool.Counters, pool.Time)
        {
            Open = entry => snapshot.OpenAsync(entry, end),
            Begin = _ => BeginAsync(order, end),
            Advance = progress => Advance(order, progress, end),
            ShouldYield = tape.ShouldYield,
        };
    }

    /// <summary>Has another host write.</summary>
    public Task RunAsync(DriveLender.Loan loan, Cartridge cartridge, Func<bool> shouldYield, CancellationToken end) =>
        RunAsync(
            cartridge,
            order => loan.WriteAsync(
                order,
                snapshot.CopyRoot(),
                () => BeginAsync(order, end),
                progress => Advance(order, progress, end),
                shouldYield,
                end),
            end);

    private async Task RunAsync(
        Cartridge cartridge,
        Func<WriteOrder, Task<(WriteProgress Progress, TapeException? SourceFault)>> write,
        CancellationToken end)
    {
        if (Split(entries.Except(Done).Except(Unreadable)).ToList() is not [_, ..] bundles)
            return;
        var order = new WriteOrder(cartridge, await pool.NextSequenceAsync(end), digest is not null, bundles)
        {
            LastCheckpoint = await pool.FindLastCheckpointAsync(end),
        };
        (_recording, _recordedCount, _unverified) = (Task.CompletedTask, 0, null);
        await FinishAsync(order, write, end);
    }

    private async Task FinishAsync(
        WriteOrder order,
        Func<WriteOrder, Task<(WriteProgress Progress, TapeException? SourceFault)>> pass,
        CancellationToken end)
    {
        try
        {
            var (progress, sourceFault) = await pass(order);
            _unverified = null;
            await _recording.WaitAsync(CancellationToken.None);
            await JudgeAsync(order, progress, sourceFault, end);
        }
        catch (TapeException exception) when (exception.Fault == TapeFault.Medium)
        {
            // What one drive cannot read may be a weak recording, so it is written again.
            _unverified = null;
            throw;
        }
        finally
        {
            await _recording.WaitAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task<Cartridge> BeginAsync(WriteOrder order, CancellationToken end) =>
        pool.UpdateAsync(order.Cartridge.Barcode, one => one with { Sequence = order.Sequence, Doubt = null }, end);

    private void Advance(WriteOrder order, WriteProgress progress, CancellationToken end)
    {
        _unverified = progress.IsFlushed ? (order, progress) : null;
        for (; _recordedCount < progress.Counts.Count; _recordedCount++)
        {
            var (before, index) = (_recording, _recordedCount);
            _recording = Task.Run(
                async () =>
                {
                    await before;
                    if (progress.Counts[index] > 0)
                        await RecordAsync(order.LayOut(index, progress), progress.Counts[index], end);
                },
                CancellationToken.None);
        }
    }

    private async Task JudgeAsync(
        WriteOrder order, WriteProgress progress, TapeException? sourceFault, CancellationToken end)
    {
        string barcode = order.Cartridge.Barcode;
        string? note = progress.HasPartitions ? "Only its first partition is used. Repack and reuse it." : null;
        if (progress.IsNearEnd)
            _ = await pool.UpdateAsync(barcode, one => one.Close(CartridgeState.Full, note), end);
        foreach (var (index, count) in progress.Counts.Index().Where(one => one.Item < order.Bundles[one.Index].Count))
        {
            var failed = order.Bundles[index][count];
            if (!await snapshot.IsIntactAsync(failed, end))
            {
                Unreadable.Add(failed);
            }
            else if (sourceFault is not null || !progress.IsNearEnd || index < progress.Counts.Count - 1)
            {
                throw sourceFault ?? new TapeException(
                    TapeFault.Medium,
                    $"{barcode} does not return what was just written. Check the drive and its adapter.");
            }
            else if (progress.FirstFile == 1 && Done.Count + Unreadable.Count == 0)
            {
                TooLarge = failed;
            }
        }
    }

    private IEnumerable<IReadOnlyList<BundleEntry>> Split(IEnumerable<BundleEntry> left)
    {
        var (members, bytes) = (new List<BundleEntry>(), 0L);
        foreach (var entry in left)
        {
            if (digest is null && bytes >= pool.Settings.BundleBytes)
            {
                yield return Arrange();
                (members, bytes) = ([], 0);
            }

            members.Add(entry);
            bytes += entry.Bytes;
        }

        // The next write seeks back to the header of the last bundle, and then over that bundle, so it is kept short.
        if (digest is null && bytes >= pool.Settings.BundleBytes / 4 && members is [_, .., var last])
        {
            members.RemoveAt(members.Count - 1);
            yield return Arrange();
            members = [last];
        }

        if (members.Count > 0)
            yield return Arrange();

        // A scan reads only the objects that stay in the cache, so they come first.
        List<BundleEntry> Arrange() => [.. snapshot.Root, .. members.OrderBy(one => TapeKeys.IsEvictable(one.Key))];
    }

    private async Task RecordAsync(Bundle bundle, int count, CancellationToken end)
    {
        var (header, isWhole) = (bundle.Header, count == bundle.Members.Count);
        var good = bundle.Members.Take(count).ToList();
        await pool.Cache.WriteIndexAsync(bundle, end);
        _ = await pool.UpdateAsync(
            header.Label.Barcode,
            one => (isWhole ? one.WithVerified(header.File) : one) with
            {
                LastFile = header.File,
                Bytes = one.Bytes + good.Sum(member => member.Entry.Bytes),
                Checkpoint = isWhole && digest is not null ? new(header.Sequence, header.File, digest) : one.Checkpoint,
            },
            end);
        await Parallel.ForEachAsync(
            good.Where(member => member.Entry.Version != TapeKeys.Unversioned),
            Concurrency.Of(ParallelCount, end),
            async (member, token) => await pool.Cache.WritePlaceAsync(TapePlace.Of(header, member), token));
        await pool.Cache.Medium.FlushAsync(end);
        foreach (var part in good.Where(member => TapeKeys.IsPart(member.Entry.Key)))
            snapshot.WrittenParts[part.Entry.Key] = TapePlace.Of(header, part);
        if (!isWhole && digest is not null)
            return;
        var written = good.Skip(snapshot.Root.Count).Select(member => member.Entry).ToList();
        Done.UnionWith([.. written]);
        await Parallel.ForEachAsync(
            written.Where(entry => TapeKeys.IsVersioned(entry.Key)),
            Concurrency.Of(ParallelCount, end),
            async (entry, token) => await pool.Cache.DequeueAsync(entry, token));
    }
}
