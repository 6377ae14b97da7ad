using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Sorting;

/// <summary>Records in ascending order, in chunks of the scratch space.</summary>
/// <remarks>A chunk has the checksum, the offset of its end, and records. A record is a <see cref="SortKey"/> whose tag
/// is the length of the value, and the value.</remarks>
internal sealed class RecordRun(ScratchSpace scratch)
{
    /// <summary>The offset of a chunk's first record.</summary>
    public const int FirstOffset = ScratchSpace.ChecksumBytes + sizeof(int);

    private List<int> _slots = [];
    private Memory<byte> _chunk;
    private int _end = FirstOffset;

    /// <summary>The stored chunks, in order.</summary>
    public IReadOnlyList<int> Slots => _slots;

    /// <summary>The offset at which the records of a chunk end.</summary>
    public static int EndOf(ReadOnlySpan<byte> chunk) => Disk.Ref<int>(chunk, ScratchSpace.ChecksumBytes);

    /// <summary>Appends a record.</summary>
    /// <returns>False if the chunk is full. The record fits after <see cref="FlushAsync"/>.</returns>
    public bool TryAppend(in SortKey key, ReadOnlySpan<byte> value)
    {
        if (_end + SortKey.Bytes + value.Length > ScratchSpace.ChunkBytes)
            return false;
        if (_chunk.IsEmpty)
            _chunk = scratch.Rent();
        var bytes = _chunk.Span;
        Disk.Ref<SortKey>(bytes, _end) = new SortKey(key, value.Length);
        value.CopyTo(bytes[(_end + SortKey.Bytes)..]);
        _end += SortKey.Bytes + value.Length;
        return true;
    }

    /// <summary>Stores the chunk that is being filled.</summary>
    public async ValueTask FlushAsync()
    {
        if (_chunk.IsEmpty)
            return;
        Disk.Ref<int>(_chunk.Span, ScratchSpace.ChecksumBytes) = _end;
        _slots.Add(await scratch.WriteAsync(_chunk));
        scratch.Return(_chunk);
        (_chunk, _end) = (default, FirstOffset);
    }

    /// <summary>Saves or loads a run that is flushed.</summary>
    public async ValueTask SaveOrLoadAsync(SavedState state)
    {
        for (int i = 0; i < _slots.Count; i++)
            state.Slots.Add(_slots[i] = await scratch.PinAsync(_slots[i]));
        _slots = [.. state.SaveOrLoadAll(_slots)];
    }

    /// <summary>Gives back all chunks.</summary>
    public void Free()
    {
        _slots.ForEach(scratch.Free);
        _slots.Clear();
    }
}
