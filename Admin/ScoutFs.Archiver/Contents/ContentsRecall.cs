using System;
using System.Buffers;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Contents;

/// <summary>Brings contents of files back from their copies. Any thread.</summary>
/// <remarks>Only blocks that are in the archive alone are written: a file that was changed since it was released keeps
/// its changes. That they still are is what the data_version says, which every step names.</remarks>
internal sealed class ContentsRecall
{
    // A file that is written to all the time gets another version each time; then programs wait for themselves.
    private const int MaxTries = 100;
    private const ulong BlockBytes = 4096;

    private readonly IArchiveVolume _volume;
    private readonly ContentsArchive _archive;

    /// <summary>Makes one.</summary>
    public ContentsRecall(IArchiveVolume volume, ContentsArchive archive) => (_volume, _archive) = (volume, archive);

    /// <summary>Brings back what is in the archive alone of a range.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes.</param>
    /// <param name="cancellationToken">Ends it; what was brought back stays.</param>
    /// <returns>Bytes that came back; null when the archive has no copy of the file.</returns>
    /// <exception cref="DamagedCopyException">The copy is not what was copied.</exception>
    public async Task<ulong?> RecallAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        ulong recalled = 0;
        bool wasDamaged = false;
        for (int tries = 1; ; tries++)
        {
            CopyRecord? copy = null;
            try
            {
                if (await _volume.DescribeAsync([ino], cancellationToken)
                    is not [{ Inode: { OfflineBlocks: > 0 } inode } found])
                    return recalled;
                copy = OfflineCopy.Of(found);
                if (copy is null)
                    return null;
                var missing = await ListMissingAsync(inode, offset, length, cancellationToken);
                if (missing.Count == 0)
                    return recalled;
                recalled += await StageAsync(inode, copy, missing, cancellationToken);
                return recalled;
            }
            catch (StoreException exception) when (exception.IsCold && copy is not null)
            {
                await _archive.RequestRestoreAsync(copy, cancellationToken);
                throw;
            }
            catch (DamagedCopyException)
            {
                // A gateway's web page has the wrong checksum, too. Only a second read of a working store is proof.
                await _archive.RequireStoreAsync(cancellationToken);
                if (wasDamaged)
                    throw;
                wasDamaged = true;
            }
            catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Gone)
            {
                return recalled;
            }
            catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Changed && tries < MaxTries)
            {
                // Somebody has written to other parts of the file; these are still missing.
            }
        }
    }

    private async Task<IReadOnlyList<FileExtent>> ListMissingAsync(
        InodeState inode, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        ulong end = Math.Min(offset + length, inode.Size);
        if (offset >= end)
            return [];

        // All of a small file, as most are.
        if (inode.OnlineBlocks == 0 && inode.OfflineBlocks == (inode.Size + BlockBytes - 1) / BlockBytes)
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
        var pieces = await _archive.ReadMapAsync(copy, cancellationToken);
        int next = FirstBehind(pieces, missing[0].Offset);
        ulong staged = 0;
        int room = (int)Math.Min(ContentsPiece.MaxBytes, RoundUp(Math.Max(inode.Size, copy.Size)));
        byte[] window = ArrayPool<byte>.Shared.Rent(room);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(room);
        try
        {
            // Window by window: each is put together from its pieces, and between them are zeros.
            var (start, end) = (0UL, 0UL);
            foreach (var extent in missing)
            {
                for (ulong at = extent.Offset; at < extent.End;)
                {
                    if (at >= end)
                    {
                        start = at / ContentsPiece.MaxBytes * ContentsPiece.MaxBytes;
                        end = start + ContentsPiece.MaxBytes;
                        await FillAsync(start, end);
                    }

                    ulong stop = Math.Min(extent.End, end);
                    await _volume.StageAsync(
                        inode.Ino,
                        inode.DataVersion,
                        at,
                        window.AsMemory((int)(at - start), (int)(stop - at)),
                        cancellationToken);
                    staged += stop - at;
                    at = stop;
                }
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(window);
            ArrayPool<byte>.Shared.Return(buffer);
        }

        return staged;

        async Task FillAsync(ulong start, ulong end)
        {
            window.AsSpan(0, (int)Math.Min((ulong)window.Length, end - start)).Clear();
            while (next < pieces.Count && pieces[next].Offset < end)
            {
                var piece = pieces[next++];
                if (piece.End <= start)
                    continue;
                await _archive.ReadPieceAsync(copy, piece, buffer, cancellationToken);
                buffer.AsSpan(0, (int)piece.Length).CopyTo(window.AsSpan((int)(piece.Offset - start)));
            }
        }
    }

    private static int FirstBehind(IReadOnlyList<ContentsPiece> pieces, ulong offset)
    {
        ulong window = offset / ContentsPiece.MaxBytes * ContentsPiece.MaxBytes;
        int index = 0;
        while (index < pieces.Count && pieces[index].End <= window)
            index++;
        return index;
    }

    private static ulong RoundUp(ulong bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;
}
