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

/// <summary>The period since a volume's last snapshot rollback, and its number in the archive. Not
/// thread-safe.</summary>
/// <remarks>
/// <para>A volume that was rolled back reuses inode numbers, versions and seqs. The archive therefore treats it as a
/// new volume with the next number, which inherits the copies that its files name.</para>
/// <para>Before changes up to a seq are archived, a marker with that seq is made durable on the volume and then in the
/// store. A snapshot that has the marker has all of these changes. So a volume was rolled back if its marker is older
/// than the store's, however far its seqs have advanced since. No clocks are compared.</para>
/// <para>An instance is valid for one mount.</para>
/// </remarks>
internal sealed class VolumeEpoch
{
    private readonly IArchiveVolume _volume;
    private readonly IObjectStore _store;

    // Durable on the volume and in the store.
    private EpochMarker _reached;

    private VolumeEpoch(IArchiveVolume volume, IObjectStore store, EpochMarker reached) =>
        (_volume, _store, _reached) = (volume, store, reached);

    /// <summary>The volume's number in the archive. It equals the FSID until the first rollback.</summary>
    public required ulong Number { get; init; }

    /// <summary>The number at the time of the snapshot, if the volume was rolled back and not archived since.</summary>
    public required ulong? Earlier { get; init; }

    /// <summary>A message that reports the rollback and ends with <see cref="Number"/>; null if there was none.
    /// </summary>
    public string? Notice => Earlier is null
        ? null
        : "The volume was rolled back to an earlier state. The archive keeps its existing copies (restore them with "
            + $"--from {unchecked(Number - 1):x16}), and records the volume from now on as {Number:x16}.";

    /// <summary>Determines the epoch of a mount without changing anything.</summary>
    public static async Task<VolumeEpoch> FindAsync(
        IArchiveVolume volume, IObjectStore store, CancellationToken cancellationToken)
    {
        ulong fsid = (await volume.GetSpaceAsync(cancellationToken)).Fsid;
        for (ulong epoch = 0; ; epoch++)
        {
            // Read the store first, because other movers write the volume first.
            ulong number = unchecked(fsid + epoch);
            var seqs = await ListReachedAsync(store, number, cancellationToken);
            var stored = new EpochMarker(epoch, seqs.DefaultIfEmpty().Max());
            var mark = await volume.FindMarkAsync(cancellationToken);
            if (mark.Life > epoch || (seqs.Count > 0 && mark.IsBefore(stored)))
                continue;
            ulong? earlier = mark.Life < epoch ? unchecked(fsid + mark.Life) : null;
            return new VolumeEpoch(volume, store, stored) { Number = number, Earlier = earlier };
        }
    }

    /// <summary>Prepares for archiving changes up to a seq. Writes nothing if there are no changes.</summary>
    /// <param name="lastSeq">The seq.</param>
    /// <param name="committedSeq">The volume's committed seq, at least <paramref name="lastSeq"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The seq up to which changes may be archived. Beyond it only the root has changed, as it does with each
    /// marker.</returns>
    public async Task<ulong> ReachAsync(ulong lastSeq, ulong committedSeq, CancellationToken cancellationToken)
    {
        if (lastSeq <= _reached.Seq)
            return lastSeq;

        // A marker written by another mover is sufficient.
        var seqs = await ListReachedAsync(_store, Number, cancellationToken);
        _reached = _reached with { Seq = seqs.Append(_reached.Seq).Max() };
        if (lastSeq <= _reached.Seq
            || !await _volume.ListChangesAsync(_reached.Seq + 1, lastSeq, cancellationToken)
                .AnyAsync(change => change.Ino != InodeState.RootIno, cancellationToken))
            return Math.Min(lastSeq, _reached.Seq);

        await MarkAsync(committedSeq, cancellationToken);
        return lastSeq;
    }

    /// <summary>Writes a marker with a committed seq to the volume and the store.</summary>
    public async Task MarkAsync(ulong committedSeq, CancellationToken cancellationToken)
    {
        if (committedSeq <= _reached.Seq)
            return;

        // A new marker would hide a rollback of the store.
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
    /// <returns>The seq of the volume's marker if the store has no record of it; otherwise null.</returns>
    public async Task<ulong?> FindStoreRollbackAsync(CancellationToken cancellationToken)
    {
        // Read the volume first, because a marker is announced in the store before it is set on the volume.
        var mark = await _volume.FindMarkAsync(cancellationToken);
        if (mark.Life != _reached.Life || mark.Seq == 0
            || (await ListReachedAsync(_store, Number, cancellationToken)).Any(seq => seq >= mark.Seq))
            return null;
        string? text = await _store.ReadTextAsync(ArchiveKeys.Announced(Number), cancellationToken);
        return ulong.TryParse(text, CultureInfo.InvariantCulture, out ulong announced) && announced >= mark.Seq
            ? null
            : mark.Seq;
    }

    /// <summary>Records the seq of the volume's marker in the store.</summary>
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
