using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Sorting;

/// <summary>A stable external merge sort of records with an item key and a value of up to 2 KiB.</summary>
/// <remarks>Adding is synchronous and always succeeds. To bound the memory, call <see cref="SpillAsync"/> after every
/// few records.</remarks>
internal sealed class RecordSorter(ScratchSpace scratch) : IDisposable
{
    private const int MinFanIn = 4;

    private readonly List<RecordRun> _runs = [];

    // Chunks of the scratch space, so that the same memory later serves to merge the runs.
    private readonly List<Memory<byte>> _values = [];
    private SortKey[] _keys = [];
    private int _count;
    private int _valueBytes;
    private bool _isSorted = true;
    private SortKey _lastSpilled;

    /// <summary>The number of records added.</summary>
    public long Count { get; private set; }

    /// <summary>Adds a record.</summary>
    public void Add(in ItemKey key, ReadOnlySpan<byte> value = default) => value.CopyTo(Reserve(key, value.Length));

    /// <summary>Adds a record whose value is a struct and further bytes.</summary>
    public void AddStruct<T>(in ItemKey key, in T head, ReadOnlySpan<byte> tail = default)
        where T : unmanaged
    {
        var value = Reserve(key, Disk.SizeOf<T>() + tail.Length);
        Disk.Ref<T>(value) = head;
        tail.CopyTo(value[Disk.SizeOf<T>()..]);
    }

    /// <summary>Moves the records to the scratch space if they have used up their memory.</summary>
    public ValueTask SpillAsync() =>
        ((long)_count * SortKey.Bytes) + _valueBytes >= scratch.SorterBytes ? WriteRunAsync() : default;

    /// <summary>Ends the input, and merges runs until few enough remain for one reader.</summary>
    /// <returns>The runs, oldest first.</returns>
    public async ValueTask<IReadOnlyList<RecordRun>> FinishAsync()
    {
        await WriteRunAsync();
        ReturnKeys();
        int fanIn = Math.Max(MinFanIn, scratch.SorterBytes / ScratchSpace.ChunkBytes);
        for (int at = 0; _runs.Count > fanIn; at++)
        {
            if (at >= _runs.Count - 1)
                at = 0;
            int count = Math.Min(Math.Min(fanIn, _runs.Count - fanIn + 1), _runs.Count - at);
            var merged = await MergeAsync(_runs.GetRange(at, count));
            _runs.RemoveRange(at, count);
            _runs.Insert(at, merged);
        }

        return _runs;
    }

    /// <summary>Saves the records, or loads them into an empty sorter. More may be added afterward.</summary>
    public async ValueTask SaveOrLoadAsync(SavedState state)
    {
        // A later merge could not reuse the space of its pinned inputs.
        _ = await FinishAsync();
        _lastSpilled = new SortKey(ItemKey.Max, 0);
        Count = state.SaveOrLoad(Count);
        for (int i = 0, count = state.SaveOrLoad(_runs.Count); i < count; i++)
        {
            if (!state.IsSaving)
                _runs.Add(new RecordRun(scratch));
            await _runs[i].SaveOrLoadAsync(state);
        }
    }

    /// <summary>Gives back the scratch space.</summary>
    public void Dispose()
    {
        _runs.ForEach(static run => run.Free());
        _runs.Clear();
        ClearRecords();
        ReturnKeys();
    }

    private Span<byte> Reserve(in ItemKey key, int length)
    {
        if (_valueBytes + sizeof(ushort) + length > _values.Count * ScratchSpace.ChunkBytes)
        {
            _valueBytes = _values.Count * ScratchSpace.ChunkBytes;
            _values.Add(scratch.Rent());
        }

        if (_count == _keys.Length)
            _keys = scratch.GrowKeys(_keys);
        var packed = new SortKey(key, _valueBytes);
        _isSorted = _isSorted && (_count == 0 || _keys[_count - 1].IsBefore(packed));
        _keys[_count++] = packed;
        Count++;
        var stored = ValueAt(_valueBytes);
        Disk.Ref<ushort>(stored) = (ushort)length;
        _valueBytes = checked(_valueBytes + sizeof(ushort) + length);
        return stored.Slice(sizeof(ushort), length);
    }

    // A value is preceded by its length, and never crosses the end of a chunk.
    private Span<byte> ValueAt(int offset) =>
        _values[offset / ScratchSpace.ChunkBytes].Span[(offset % ScratchSpace.ChunkBytes)..];

    private void ClearRecords()
    {
        foreach (var chunk in _values)
            scratch.Return(chunk);
        _values.Clear();
        (_count, _valueBytes, _isSorted) = (0, 0, true);
    }

    private void ReturnKeys()
    {
        scratch.ReturnKeys(_keys);
        _keys = [];
    }

    private async ValueTask WriteRunAsync()
    {
        if (_count == 0)
            return;
        if (!_isSorted)
            _keys.AsSpan(0, _count).Sort();

        // Input that arrives in order stays one run.
        if (_runs.Count == 0 || new SortKey(_keys[0], 0).IsBefore(_lastSpilled))
            _runs.Add(new RecordRun(scratch));
        var run = _runs[^1];
        for (int next = 0; next < _count;)
        {
            next = Fill(run, next);
            await run.FlushAsync();
        }

        _lastSpilled = new SortKey(_keys[_count - 1], 0);
        ClearRecords();
    }

    private int Fill(RecordRun run, int next)
    {
        for (; next < _count; next++)
        {
            var stored = ValueAt(_keys[next].Tag);
            if (!run.TryAppend(_keys[next], stored.Slice(sizeof(ushort), Disk.Ref<ushort>(stored))))
                break;
        }

        return next;
    }

    private async ValueTask<RecordRun> MergeAsync(List<RecordRun> inputs)
    {
        var merged = new RecordRun(scratch);
        using var reader = await RecordReader.OpenAsync(scratch, inputs);
        while (reader.HasRecord)
        {
            if (merged.TryAppend(new SortKey(reader.Key, 0), reader.Value))
                await reader.AdvanceAsync();
            else
                await merged.FlushAsync();
        }

        await merged.FlushAsync();
        inputs.ForEach(static run => run.Free());
        return merged;
    }
}
