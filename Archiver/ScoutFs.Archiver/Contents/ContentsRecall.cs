using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Copies;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Contents;

/// <summary>Recalls file data from its copies. Thread-safe.</summary>
/// <remarks>Only offline blocks are staged, so a file that was changed after its release keeps those changes. Each
/// stage call names the data_version, which guarantees that the blocks are still offline.</remarks>
internal sealed class ContentsRecall
{
    // Bounds the retries for a file that is written continuously, and so has a new data_version at each attempt.
    private const int MaxAttempts = 100;
    private const ulong BlockBytes = 4096;

    private readonly IArchiveVolume _volume;
    private readonly RecallSources _sources;

    /// <summary>Creates an instance that recalls from the given archive.</summary>
    public ContentsRecall(IArchiveVolume volume, ContentsArchive archive) =>
        (_volume, _sources) = (volume, new RecallSources(archive));

    /// <summary>Receives the bytes of each step of a file that is recalled by itself, for a progress line.</summary>
    public Action<ulong>? Staged { get; init; }

    /// <summary>The volume that it stages to.</summary>
    public IArchiveVolume Volume => _volume;

    /// <summary>The stores that it reads.</summary>
    public RecallSources Sources => _sources;

    /// <summary>Recalls the offline blocks in a range of a file.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes.</param>
    /// <param name="cancellationToken">Cancels the recall. Blocks already staged stay online.</param>
    /// <returns>The number of bytes recalled; null if the archive has no copy of the file.</returns>
    /// <exception cref="DamagedCopyException">The copy is corrupt.</exception>
    public async Task<ulong?> RecallAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        ulong recalled = 0;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                if (await _volume.DescribeAsync([ino], cancellationToken)
                    is not [{ Inode: { OfflineBlocks: > 0 } inode } found])
                    return recalled;
                if (OfflineCopy.Of(found) is not { } copy)
                    return null;
                var missing = await ListMissingAsync(inode, offset, length, cancellationToken);
                if (missing.Count == 0)
                    return recalled;
                recalled += await StageAsync(inode, copy, missing, cancellationToken);
                return recalled;
            }
            catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Gone)
            {
                return recalled;
            }
            catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Changed && attempt < MaxAttempts)
            {
                // A process wrote to another part of the file. Retry, because this range is still offline.
            }
        }
    }

    /// <summary>Whether a file has neither online blocks nor holes.</summary>
    public static bool IsAllOffline(InodeState inode) =>
        inode.OnlineBlocks == 0 && inode.OfflineBlocks == RoundUp(inode.Size) / BlockBytes;

    private async Task<IReadOnlyList<FileExtent>> ListMissingAsync(
        InodeState inode, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        ulong end = Math.Min(offset + length, inode.Size);
        if (offset >= end)
            return [];

        // The common case: a wholly offline file needs no extent listing.
        if (IsAllOffline(inode))
            return [new FileExtent(offset, end - offset, true)];
        var extents = await _volume.ListExtentsAsync(inode.Ino, offset, end - offset, cancellationToken);
        return
        [
            .. from extent in extents
               where extent.IsOffline
               let start = Math.Max(extent.Offset, offset)
               let stop = Math.Min(extent.End, end)
               where start < stop
               select new FileExtent(start, stop - start, true),
        ];
    }

    private async Task<ulong> StageAsync(
        InodeState inode, CopyRecord copy, IReadOnlyList<FileExtent> missing, CancellationToken cancellationToken)
    {
        var maps = new Dictionary<ContentsArchive, IReadOnlyList<ContentsPiece>>();
        int capacity = (int)Math.Min(ContentsPiece.MaxBytes, RoundUp(Math.Max(inode.Size, copy.Size)));

        // Each window is assembled from its pieces, with zeros in the gaps.
        var windows = missing.SelectMany(CutAtWindows).GroupBy(part => WindowOf(part.Offset)).ToList();
        await ReadAhead.RunAsync(windows, capacity, FillAsync, StageWindowAsync, cancellationToken);
        return (ulong)missing.Sum(extent => (long)extent.Length);

        // Each window may come from another store, so damage in all of them need not be a loss.
        Task FillAsync(IGrouping<ulong, FileExtent> parts, Memory<byte> window, CancellationToken cancellation) =>
            _sources.ReadAsync(inode.Ino, copy, from => FillFromAsync(from, parts, window, cancellation), cancellation);

        async Task FillFromAsync(
            ContentsArchive archive, IGrouping<ulong, FileExtent> parts, Memory<byte> window, CancellationToken end)
        {
            // A map is kept only while it leads to good data.
            if (!maps.Remove(archive, out var pieces))
                pieces = await _sources.ReadMapAsync(inode.Ino, copy, archive, end);
            int next = FirstPieceFrom(pieces, parts.Key);
            int filled = 0;
            while (next < pieces.Count && pieces[next].Offset < parts.Key + ContentsPiece.MaxBytes)
            {
                var piece = pieces[next++];
                if (piece.End <= parts.Key)
                    continue;
                if (piece.Offset < parts.Key || piece.End > parts.Key + (ulong)capacity)
                    throw new DamagedCopyException($"{copy.MapKey} is damaged.");
                int start = (int)(piece.Offset - parts.Key);
                window.Span[filled..start].Clear();
                await archive.ReadPieceAsync(copy, piece, window[start..], end);
                filled = start + (int)piece.Length;
            }

            window.Span[filled..capacity].Clear();
            maps[archive] = pieces;
        }

        async Task StageWindowAsync(IGrouping<ulong, FileExtent> parts, Memory<byte> window)
        {
            foreach (var part in parts)
            {
                var data = window.Slice((int)(part.Offset - parts.Key), (int)part.Length);
                await _volume.StageAsync(inode.Ino, inode.DataVersion, part.Offset, data, cancellationToken);
                Staged?.Invoke(part.Length);
            }
        }
    }

    private static IEnumerable<FileExtent> CutAtWindows(FileExtent extent)
    {
        for (ulong at = extent.Offset; at < extent.End;)
        {
            ulong stop = Math.Min(extent.End, WindowOf(at) + ContentsPiece.MaxBytes);
            yield return extent with { Offset = at, Length = stop - at };
            at = stop;
        }
    }

    private static ulong WindowOf(ulong offset) => offset / ContentsPiece.MaxBytes * ContentsPiece.MaxBytes;

    private static int FirstPieceFrom(IReadOnlyList<ContentsPiece> pieces, ulong offset)
    {
        ulong window = WindowOf(offset);
        var (low, high) = (0, pieces.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = pieces[middle].End <= window ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private static ulong RoundUp(ulong bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;
}
