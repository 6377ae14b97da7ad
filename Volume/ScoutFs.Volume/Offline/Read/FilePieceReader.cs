using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Read;

/// <summary>Reads files piece by piece, with readahead.</summary>
/// <remarks>Owns its buffers and is reused for one file after another. Not thread-safe.</remarks>
public sealed class FilePieceReader
{
    private readonly int _pieceBytes;
    private readonly Slot[] _slots;
    private readonly Queue<Slot> _free = new();
    private readonly Queue<Slot> _reading = new();
    private Slot? _current;
    private FileContents? _contents;
    private ulong _nextBytes;
    private ulong _endBytes;

    /// <summary>Creates a reader and its buffers.</summary>
    /// <param name="pieceBytes">Maximum length of a piece, a multiple of 4096.</param>
    /// <param name="countPieces">Number of buffers, at least 1. All but one are used for readahead.</param>
    public FilePieceReader(int pieceBytes, int countPieces)
    {
        Invariant.Require(countPieces >= 1);
        _pieceBytes = pieceBytes;
        _slots = new Slot[countPieces];
        for (int i = 0; i < countPieces; i++)
            _free.Enqueue(_slots[i] = new Slot(AlignedBuffer.Create(pieceBytes)));
    }

    /// <summary>The current piece. Valid until the next call.</summary>
    public FilePiece Piece => _current!.Piece;

    /// <summary>The current piece's bytes, empty if it is offline. Valid until the next call.</summary>
    public ReadOnlyMemory<byte> Bytes => Piece.IsOffline ? default : _current!.Buffer[..(int)Piece.LengthBytes];

    /// <summary>Waits for the previous file's reads, then starts reading a range of a file.</summary>
    /// <param name="contents">The file.</param>
    /// <param name="startBytes">A multiple of 4096.</param>
    /// <param name="endBytes">A multiple of 4096, or the end of the file.</param>
    public async ValueTask StartAsync(FileContents contents, ulong startBytes, ulong endBytes)
    {
        await DrainAsync();
        _contents = contents;
        _nextBytes = startBytes;
        _endBytes = endBytes;
    }

    /// <summary>Moves to the next stored or offline piece. Gaps between pieces read as zeros.</summary>
    /// <returns>False when there are no more.</returns>
    /// <exception cref="VolumeException">The file is corrupt or unreadable.</exception>
    public async ValueTask<bool> MoveNextAsync(CancellationToken cancellationToken)
    {
        if (_current is not null)
            _free.Enqueue(_current);
        _current = null;
        while (_nextBytes < _endBytes && _free.TryPeek(out var slot))
        {
            int wanted = WholeBlocks(_endBytes - _nextBytes);
            bool isFound = await _contents!.LocateAsync(slot.Piece, _nextBytes, wanted, cancellationToken);
            if (!isFound || slot.Piece.OffsetBytes >= _endBytes)
            {
                _nextBytes = _endBytes;
                break;
            }

            if (slot.Piece.EndBytes > _endBytes && !slot.Piece.IsOffline)
            {
                // The piece starts after a hole and extends past the range, so locate a shorter one.
                wanted = WholeBlocks(_endBytes - slot.Piece.OffsetBytes);
                _ = await _contents.LocateAsync(slot.Piece, slot.Piece.OffsetBytes, wanted, cancellationToken);
            }

            _nextBytes = slot.Piece.EndBytes;
            _ = _free.Dequeue();
            slot.Read = slot.Piece.IsOffline
                ? Task.CompletedTask
                : _contents.ReadPieceAsync(slot.Piece, slot.Buffer, cancellationToken).AsTask();
            _reading.Enqueue(slot);
        }

        if (!_reading.TryDequeue(out _current))
            return false;
        await _current.Read;
        return true;
    }

    /// <summary>Waits for the reads in flight and discards their results and errors.</summary>
    public async ValueTask DrainAsync()
    {
        if (_current is not null)
            _free.Enqueue(_current);
        _current = null;
        while (_reading.TryDequeue(out var slot))
        {
            await Task.WhenAny(slot.Read);
            _ = slot.Read.Exception;
            _free.Enqueue(slot);
        }
    }

    private int WholeBlocks(ulong byteCount)
    {
        const ulong BlockBytes = FormatConstants.SmallBlockBytes;
        return byteCount >= (ulong)_pieceBytes
            ? _pieceBytes
            : (int)((byteCount + BlockBytes - 1) / BlockBytes * BlockBytes);
    }

    /// <summary>A buffer and what is being read into it.</summary>
    private sealed class Slot(Memory<byte> buffer)
    {
        public FilePiece Piece { get; } = new();

        public Memory<byte> Buffer { get; } = buffer;

        public Task Read { get; set; } = Task.CompletedTask;
    }
}
