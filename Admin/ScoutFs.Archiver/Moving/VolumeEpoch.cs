using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Moving;

/// <summary>A volume since it was last set back to a snapshot, and its number in the archive. One caller.</summary>
/// <remarks>
/// <para>A volume that was set back gives out inode numbers, versions and seqs a second time. So the archive takes it
/// for another volume, with the next number, which inherits the copies that its files name.</para>
/// <para>Before changes up to a seq are archived, that seq is made durable on the volume, and then in the store. A
/// snapshot that has this mark has all these changes. So a volume was set back if its mark is behind that of the store,
/// however far its seqs have come since. No clocks are compared.</para>
/// <para>What was found holds for one mount.</para>
/// </remarks>
internal sealed class VolumeEpoch
{
    private readonly IArchiveVolume _volume;
    private readonly IObjectStore _store;

    // Durable on the volume and in the store.
    private EpochMarker _reached;

    private VolumeEpoch(IArchiveVolume volume, IObjectStore store, EpochMarker reached) =>
        (_volume, _store, _reached) = (volume, store, reached);

    /// <summary>What stands for the fsid in the archive: the fsid itself, until the volume is set back.</summary>
    public required ulong Number { get; init; }

    /// <summary>Its number at the time of the snapshot, if it was set back and not archived since.</summary>
    public required ulong? Earlier { get; init; }

    /// <summary>A sentence for people that says so; null when there is nothing to say.</summary>
    public string? Notice => Earlier is null
        ? null
        : "The volume was set back to an earlier state. The archive keeps what it had of it, and records it anew as "
            + $"{Number:x16}.";

    /// <summary>Finds that of a mount. Nothing is changed.</summary>
    public static async Task<VolumeEpoch> FindAsync(
        IArchiveVolume volume, IObjectStore store, CancellationToken cancellationToken)
    {
        ulong fsid = (await volume.GetSpaceAsync(cancellationToken)).Fsid;
        for (ulong life = 0; ; life++)
        {
            // The store first: other movers write the other way round.
            ulong number = unchecked(fsid + life);
            var seqs = await ListReachedAsync(store, number, cancellationToken);
            var stored = new EpochMarker(life, seqs.DefaultIfEmpty().Max());
            var mark = await volume.FindMarkAsync(cancellationToken);
            if (mark.Life > life || (seqs.Count > 0 && mark.IsBefore(stored)))
                continue;
            ulong? earlier = mark.Life < life ? unchecked(fsid + mark.Life) : null;
            return new VolumeEpoch(volume, store, stored) { Number = number, Earlier = earlier };
        }
    }

    /// <summary>Prepares for archiving changes up to a seq. Where there are none, nothing is written.</summary>
    /// <param name="lastSeq">The seq.</param>
    /// <param name="committedSeq">What the volume has committed; no less.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>Up to where they may be archived. Behind that only the root has changed, as it does by each
    /// mark.</returns>
    public async Task<ulong> ReachAsync(ulong lastSeq, ulong committedSeq, CancellationToken cancellationToken)
    {
        if (lastSeq <= _reached.Seq)
            return lastSeq;

        // That of another mover will do.
        var seqs = await ListReachedAsync(_store, Number, cancellationToken);
        _reached = _reached with { Seq = seqs.Append(_reached.Seq).Max() };
        if (lastSeq <= _reached.Seq
            || !await _volume.ListChangesAsync(_reached.Seq + 1, lastSeq, cancellationToken)
                .AnyAsync(change => change.Ino != InodeState.RootIno, cancellationToken))
            return Math.Min(lastSeq, _reached.Seq);

        await MarkAsync(committedSeq, cancellationToken);
        return lastSeq;
    }

    /// <summary>Notes a committed seq on the volume and in the store.</summary>
    public async Task MarkAsync(ulong committedSeq, CancellationToken cancellationToken)
    {
        if (committedSeq <= _reached.Seq)
            return;

        // A new mark would hide it.
        if (await FindStoreRollbackAsync(cancellationToken) is not null)
            throw new StoreException($"The archive {_store.Name} was rolled back.");
        var seqs = await ListReachedAsync(_store, Number, cancellationToken);
        if (Earlier is { } earlier && seqs.Count == 0)
            await VolumeRecord.AddHeirAsync(_store, earlier, Number, cancellationToken);
        var mark = _reached with { Seq = committedSeq };
        await _store.WriteTextAsync(
            ArchiveKeys.Announced(Number), mark.Seq.ToString(CultureInfo.InvariantCulture), cancellationToken);
        await _volume.SetMarkAsync(mark, cancellationToken);
        await ConfirmAsync(mark.Seq, cancellationToken);
        foreach (ulong seq in seqs.Where(seq => seq < mark.Seq))
            await _store.DiscardAsync(KeyOf(seq), cancellationToken);
    }

    /// <summary>Finds out whether the store has lost what was written to it, as by a restore from a backup.</summary>
    /// <returns>The seq of the volume's mark that the store has never heard of; null when all is well.</returns>
    public async Task<ulong?> FindStoreRollbackAsync(CancellationToken cancellationToken)
    {
        // The volume first: a mark is announced in the store before it is there.
        var mark = await _volume.FindMarkAsync(cancellationToken);
        if (mark.Life != _reached.Life || mark.Seq == 0
            || (await ListReachedAsync(_store, Number, cancellationToken)).Any(seq => seq >= mark.Seq))
            return null;
        string? text = await _store.ReadTextAsync(ArchiveKeys.Announced(Number), cancellationToken);
        return ulong.TryParse(text, CultureInfo.InvariantCulture, out ulong announced) && announced >= mark.Seq
            ? null
            : mark.Seq;
    }

    /// <summary>Notes the seq of the volume's mark in the store.</summary>
    public async Task ConfirmAsync(ulong seq, CancellationToken cancellationToken)
    {
        await _store.WriteTextAsync(KeyOf(seq), "The volume has come so far.\n", cancellationToken);
        await _store.FlushAsync(cancellationToken);
        _reached = _reached with { Seq = Math.Max(_reached.Seq, seq) };
    }

    private static async Task<IReadOnlyList<ulong>> ListReachedAsync(
        IObjectStore store, ulong number, CancellationToken cancellationToken)
    {
        string folder = ArchiveKeys.Reached(number);
        var seqs = new List<ulong>();
        await foreach (var found in store.ListAsync(folder, cancellationToken))
        {
            if (ulong.TryParse(found.Key.AsSpan(folder.Length), CultureInfo.InvariantCulture, out ulong seq))
                seqs.Add(seq);
        }

        return seqs;
    }

    private string KeyOf(ulong seq) => ArchiveKeys.Reached(Number) + seq.ToString(CultureInfo.InvariantCulture);
}
