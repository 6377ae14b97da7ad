using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Sorting;

/// <summary>Records in the scratch space that are appended in ascending order and then looked up by key.</summary>
internal sealed class RecordTable(ScratchSpace scratch)
{
    private const int CachedChunks = 64;

    private readonly RecordRun _run = new(scratch);
    private List<ItemKey> _firstKeys = [];
    private readonly (int Index, Memory<byte> Chunk)[] _cache = new (int, Memory<byte>)[CachedChunks];

    /// <summary>Appends a record whose key is greater than all before.</summary>
    public async ValueTask AppendAsync(ItemKey key, ReadOnlyMemory<byte> value)
    {
        while (!_run.TryAppend(new SortKey(key, 0), value.Span))
            await _run.FlushAsync();
        if (_firstKeys.Count == _run.Slots.Count)
            _firstKeys.Add(key);
    }

    /// <summary>Ends the input, and reads all records in order. Lookups are possible from now on.</summary>
    public async ValueTask<RecordReader> FinishAsync()
    {
        await _run.FlushAsync();
        return await RecordReader.OpenAsync(scratch, new List<RecordRun> { _run });
    }

    /// <summary>Saves or loads a table that is finished or empty.</summary>
    public ValueTask SaveOrLoadAsync(SavedState state)
    {
        _firstKeys = [.. state.SaveOrLoadAll(_firstKeys)];
        return _run.SaveOrLoadAsync(state);
    }

    /// <summary>Finds a record.</summary>
    /// <returns>Its value, valid until the next lookup; empty if there is none.</returns>
    public async ValueTask<ReadOnlyMemory<byte>> FindAsync(ItemKey key)
    {
        int index = _firstKeys.BinarySearch(key);
        index = index >= 0 ? index : ~index - 1;
        if (index < 0)
            return default;
        var (cached, chunk) = _cache[index % CachedChunks];
        if (chunk.IsEmpty || cached != index)
        {
            chunk = chunk.IsEmpty ? scratch.Rent() : chunk;
            await scratch.ReadAsync(_run.Slots[index], chunk);
            _cache[index % CachedChunks] = (index, chunk);
        }

        return Search(chunk, new SortKey(key, 0));
    }

    private static ReadOnlyMemory<byte> Search(ReadOnlyMemory<byte> chunk, in SortKey wanted)
    {
        var bytes = chunk.Span;
        int end = RecordRun.EndOf(bytes);
        for (int at = RecordRun.FirstOffset; at < end;)
        {
            ref readonly var key = ref Disk.Ref<SortKey>(bytes, at);
            if (!key.IsBefore(wanted))
                return new SortKey(key, 0) == wanted ? chunk.Slice(at + SortKey.Bytes, key.Tag) : default;
            at += SortKey.Bytes + key.Tag;
        }

        return default;
    }
}
