using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Read;

/// <summary>Reads the data of one regular file sequentially in large chunks ("pieces").</summary>
/// <remarks>
/// <para>Reading has two steps, so that several reads can be in flight. <see cref="LocateAsync"/> finds the next stored
/// bytes in the metadata, skipping holes of any size, and <see cref="ReadPieceAsync"/> reads them. Locating uses the
/// <see cref="VolumeReader"/> and is not thread-safe. Reading pieces does not use it, so any number of reads may run
/// concurrently.</para>
/// <para>Sparse and unwritten ranges are zeros. Extents past the end of the file are preallocation and ignored.</para>
/// </remarks>
public sealed class FileContents
{
    private const int BlockBytes = FormatConstants.SmallBlockBytes;
    private const int PageExtents = 512;

    private readonly VolumeReader _reader;
    private readonly IBlockDevice _device;
    private readonly ulong _ino;

    // A page of extents. _index is the first extent that ends after _block, the block most recently requested.
    private readonly List<FileExtent> _page = [];
    private bool _hasMore = true;
    private int _index;
    private ulong _block;

    /// <summary>Prepares to read a file.</summary>
    /// <param name="reader">Reader of a volume whose data device is open.</param>
    /// <param name="ino">Inode number of a regular file.</param>
    /// <param name="inode">Its inode.</param>
    /// <exception cref="VolumeException">The data device is not open.</exception>
    public FileContents(VolumeReader reader, ulong ino, in InodeItem inode)
    {
        _reader = reader;
        _ino = ino;
        _device = reader.Volume.DataDevice ?? throw new VolumeException(
            FsError.Invalid, $"The contents of inode {ino} are on the data device, which was not given.");
        SizeBytes = inode.Size;
    }

    /// <summary>Size of the file in bytes.</summary>
    public ulong SizeBytes { get; }

    private ulong EndBlock => (SizeBytes / BlockBytes) + (SizeBytes % BlockBytes == 0 ? 0UL : 1);

    /// <summary>Finds the first bytes at or after an offset that are stored or offline.</summary>
    /// <param name="piece">Receives what was found.</param>
    /// <param name="offsetBytes">A multiple of 4096.</param>
    /// <param name="maxBytes">Maximum length of the piece, a multiple of 4096. Offline pieces may be longer.</param>
    /// <param name="cancellationToken">Checked between blocks.</param>
    /// <returns>False if the rest of the file reads as zeros.</returns>
    /// <exception cref="VolumeException">The extents are corrupt or unreadable.</exception>
    public async ValueTask<bool> LocateAsync(
        FilePiece piece, ulong offsetBytes, int maxBytes, CancellationToken cancellationToken)
    {
        Invariant.Require(offsetBytes % BlockBytes == 0);
        Invariant.Require(maxBytes > 0 && maxBytes % BlockBytes == 0);
        ulong block = offsetBytes / BlockBytes;
        if (await NextStoredAsync(block, cancellationToken) is not { } extent)
        {
            piece.Begin(offsetBytes, 0, isOffline: false);
            return false;
        }

        ulong first = Math.Max(block, extent.LogicalBlock);
        if (extent.IsOffline)
        {
            ulong end = Math.Min(extent.EndBlock, EndBlock);
            piece.Begin(first * BlockBytes, LengthOf(first, end), isOffline: true);
            return true;
        }

        piece.Begin(first * BlockBytes, 0, isOffline: false);
        ulong limit = Math.Min(first + ((ulong)maxBytes / BlockBytes), EndBlock);
        block = first;
        while (true)
        {
            ulong end = Math.Min(extent.EndBlock, limit);
            ulong physical = extent.PhysicalBlock + (block - extent.LogicalBlock);
            piece.Add(
                new FileRun(
                    (int)((block - first) * BlockBytes), (long)physical * BlockBytes, (int)(end - block) * BlockBytes),
                LengthOf(first, end));
            if (end == limit || await NextStoredAsync(end, cancellationToken) is not { } next)
                return true;
            if (next.IsOffline || next.LogicalBlock >= limit)
                return true;
            block = Math.Max(end, next.LogicalBlock);
            extent = next;
        }
    }

    /// <summary>Finds the next range that is not a hole, however many extents it is made of.</summary>
    /// <param name="offsetBytes">A multiple of 4096.</param>
    /// <param name="cancellationToken">Checked between blocks.</param>
    /// <returns>
    /// The start and end in bytes, with the end clamped to EOF, or null if only a hole remains. Offline and unwritten
    /// ranges are not holes.
    /// </returns>
    /// <exception cref="VolumeException">The extents are corrupt or unreadable.</exception>
    public async ValueTask<(ulong StartBytes, ulong EndBytes)?> NextSegmentAsync(
        ulong offsetBytes, CancellationToken cancellationToken)
    {
        ulong block = offsetBytes / BlockBytes;
        if (await NextExtentAsync(block, withUnwritten: true, cancellationToken) is not { } extent)
            return null;
        ulong first = Math.Max(block, extent.LogicalBlock);
        ulong end = extent.EndBlock;
        while (await NextExtentAsync(end, withUnwritten: true, cancellationToken) is { } next
            && next.LogicalBlock <= end)
        {
            end = next.EndBlock;
        }

        end = Math.Min(end, EndBlock);
        return (first * BlockBytes, (first * BlockBytes) + LengthOf(first, end));
    }

    /// <summary>Reads a piece.</summary>
    /// <param name="piece">A located piece that is not offline.</param>
    /// <param name="buffer">
    /// At least <see cref="FilePiece.BufferBytes"/>, from <see cref="AlignedBuffer"/> or aligned otherwise. Receives
    /// the bytes of the piece and zeros up to a whole block.
    /// </param>
    /// <param name="cancellationToken">Checked before the reads start.</param>
    /// <exception cref="VolumeException">It is offline, or the device cannot read it.</exception>
    public async ValueTask ReadPieceAsync(FilePiece piece, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (piece.IsOffline)
            throw OfflineFailure(piece.OffsetBytes, piece.EndBytes);
        int filled = 0;
        foreach (var run in piece.Runs)
        {
            buffer.Span[filled..run.BufferOffsetBytes].Clear();
            filled = run.BufferOffsetBytes + run.LengthBytes;
        }

        if (piece.Runs.Count == 1)
            Require(await ReadRunAsync(piece.Runs[0], buffer, cancellationToken), piece.Runs[0]);
        else
            await ReadRunsAsync(piece.Runs, buffer, cancellationToken);
        buffer.Span[(int)piece.LengthBytes..filled].Clear();
    }

    /// <summary>Reads any range, holes as zeros.</summary>
    /// <param name="offsetBytes">A multiple of 4096.</param>
    /// <param name="buffer">Aligned, a multiple of 4096 long; filled up to a whole block.</param>
    /// <param name="cancellationToken">Checked between reads.</param>
    /// <returns>Bytes of the file that were read; less than the buffer's length at the end of the file.</returns>
    /// <exception cref="VolumeException">Part of the range is offline, corrupt or unreadable.</exception>
    public async ValueTask<int> ReadAsync(
        ulong offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (offsetBytes >= SizeBytes)
            return 0;
        int wanted = (int)Math.Min((ulong)buffer.Length, SizeBytes - offsetBytes);
        ulong end = offsetBytes + (ulong)wanted;
        var piece = new FilePiece();
        int filled = 0;
        while (filled < wanted)
        {
            ulong at = offsetBytes + (ulong)filled;
            bool isFound = await LocateAsync(piece, at, buffer.Length - filled, cancellationToken);
            if (!isFound || piece.OffsetBytes >= end)
            {
                buffer.Span[filled..].Clear();
                break;
            }

            if (piece.IsOffline)
                throw OfflineFailure(piece.OffsetBytes, piece.EndBytes);
            int hole = (int)(piece.OffsetBytes - at);
            buffer.Span.Slice(filled, hole).Clear();
            filled += hole;

            // The piece may be longer than what is left after the hole.
            if (piece.BufferBytes > buffer.Length - filled)
                _ = await LocateAsync(piece, piece.OffsetBytes, buffer.Length - filled, cancellationToken);
            await ReadPieceAsync(piece, buffer[filled..], cancellationToken);
            filled += piece.BufferBytes;
        }

        return wanted;
    }

    // Returns the bytes from firstBlock to endBlock, clamped to EOF.
    private ulong LengthOf(ulong firstBlock, ulong endBlock) =>
        endBlock == EndBlock ? SizeBytes - (firstBlock * BlockBytes) : (endBlock - firstBlock) * BlockBytes;

    private ValueTask<FileExtent?> NextStoredAsync(ulong block, CancellationToken cancellationToken) =>
        NextExtentAsync(block, withUnwritten: false, cancellationToken);

    // Returns the first extent that ends after the block and starts before EOF.
    private async ValueTask<FileExtent?> NextExtentAsync(
        ulong block, bool withUnwritten, CancellationToken cancellationToken)
    {
        if (block < _block)
        {
            _page.Clear();
            _index = 0;
            _hasMore = true;
        }

        _block = block;
        while (block < EndBlock)
        {
            while (_index < _page.Count && _page[_index].EndBlock <= block)
                _index++;
            for (int i = _index; i < _page.Count; i++)
            {
                var extent = _page[i];
                bool isPreallocation = extent.IsUnwritten && !extent.IsOffline;
                if (withUnwritten || !isPreallocation)
                    return extent.LogicalBlock < EndBlock ? extent : null;
            }

            if (!_hasMore)
                return null;
            ulong from = _page.Count == 0 ? block : Math.Max(block, _page[^1].EndBlock);
            _block = from;
            _index = 0;
            _hasMore = await _reader.ReadExtentsAsync(_ino, from, _page, PageExtents, cancellationToken);
        }

        return null;
    }

    private async ValueTask ReadRunsAsync(
        IReadOnlyList<FileRun> runs, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        // Issue all reads concurrently, so that a fragmented file is read at device speed. A piece has at most one run
        // per block.
        var reads = new Task<FsError>[runs.Count];
        for (int i = 0; i < reads.Length; i++)
            reads[i] = ReadRunAsync(runs[i], buffer, cancellationToken).AsTask();
        for (int i = 0; i < reads.Length; i++)
            _ = await reads[i];
        for (int i = 0; i < reads.Length; i++)
            Require(await reads[i], runs[i]);
    }

    private ValueTask<FsError> ReadRunAsync(FileRun run, Memory<byte> buffer, CancellationToken cancellationToken) =>
        _device.ReadAsync(
            run.DeviceOffsetBytes, buffer.Slice(run.BufferOffsetBytes, run.LengthBytes), cancellationToken);

    private void Require(FsError error, in FileRun run)
    {
        if (error == FsError.None)
            return;
        if (error == FsError.Cancelled)
            throw new OperationCanceledException();
        throw new VolumeException(
            error,
            $"Cannot read {run.LengthBytes} bytes at byte {run.DeviceOffsetBytes} of data device {_device.Name}, "
            + $"contents of inode {_ino}: {FsErrorTable.TextOf(error)}.");
    }

    private VolumeException OfflineFailure(ulong startBytes, ulong endBytes) => new(
        FsError.Offline,
        $"Bytes {startBytes} to {endBytes} of inode {_ino} are offline: their contents are archived elsewhere and must "
        + "be staged on a mounted volume first.");
}
