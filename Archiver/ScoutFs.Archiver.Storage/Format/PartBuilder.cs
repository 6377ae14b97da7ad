using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;

namespace ScoutFs.Archiver.Format;

/// <summary>Compresses sorted lines into the bytes of one catalogue part. Not thread-safe.</summary>
/// <param name="isIndexed">Whether the part has blocks and a <see cref="BlockTable"/>.</param>
internal sealed class PartBuilder(bool isIndexed) : IDisposable
{
    // About 600 records, which compress to 50 KB.
    private const int BlockTextBytes = 256 << 10;

    private readonly MemoryStream _text = new();
    private readonly MemoryStream _compressed = new();
    private readonly List<BlockTable.Block> _blocks = [];
    private readonly List<ulong> _inos = [];
    private (ulong Low, ulong High) _keys;
    private GZipStream? _gzip;
    private int _blockStart;

    /// <summary>No line has been added.</summary>
    public bool IsEmpty => _text.Length + _compressed.Length == 0;

    /// <summary>Its approximate length.</summary>
    public long Bytes => _compressed.Length + (_text.Length / 4);

    /// <summary>All further lines would go into one block. Another is left for the <see cref="InodeList"/>.</summary>
    public bool IsFull => _blocks.Count == BlockTable.MaxBlocks - 2;

    /// <summary>Adds a line.</summary>
    public void Add(InodeRecord record)
    {
        if (_text.Length >= BlockTextBytes && record.Ino > _keys.High)
            Compress(endsBlock: isIndexed && !IsFull);
        _keys = (_text.Length == 0 && _gzip is null ? record.Ino : _keys.Low, record.Ino);
        if (isIndexed && record.Ino <= KeyRanges.LastIno && (_inos.Count == 0 || _inos[^1] != record.Ino))
            _inos.Add(record.Ino);
        CatalogueLine.Write(_text, record);
    }

    /// <summary>Returns the part, whose memory is valid until the next line, and begins another.</summary>
    public (byte[] Table, ReadOnlyMemory<byte> Blocks) Finish()
    {
        if (_text.Length > 0)
            Compress(endsBlock: true);
        byte[] list = InodeList.Insert(_inos, _blocks);
        byte[] table = isIndexed && _blocks.Count > 0 ? [.. BlockTable.Write(_blocks), .. list] : [];
        var blocks = _compressed.GetBuffer().AsMemory(0, (int)_compressed.Length);
        _blocks.Clear();
        _inos.Clear();
        _blockStart = 0;
        _compressed.SetLength(0);
        return (table, blocks);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _gzip?.Dispose();
        _text.Dispose();
        _compressed.Dispose();
    }

    private void Compress(bool endsBlock)
    {
        _text.WriteTo(_gzip ??= new GZipStream(_compressed, CompressionLevel.Fastest, leaveOpen: true));
        _text.SetLength(0);
        if (!endsBlock)
            return;
        _gzip.Dispose();
        var block = _compressed.GetBuffer().AsSpan(_blockStart..(int)_compressed.Length);
        _blocks.Add(new BlockTable.Block(_keys.Low, _keys.High, block.Length, BlockTable.HashOf(block)));
        (_gzip, _blockStart) = (null, _blockStart + block.Length);
    }
}
