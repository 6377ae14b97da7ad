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
    private const int SlackBytes = 128 << 10;

    private readonly List<RecordRun> _runs = [];
    private SortKey[] _keys = [];
    private byte[] _values = [];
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
        (_keys, _values) = ([], []);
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

    /// <summary>Gives back the scratch space.</summary>
    public void Dispose()
    {
        _runs.ForEach(static run => run.Free());
        _runs.Clear();
    }

    // Small volumes stay small, and large ones reach the final size without leaving much garbage.
    private static void Grow<T>(ref T[] array, int used, int needed, int limit)
    {
        long length = array.Length == 0 ? limit / 128 : array.Length < limit ? limit : array.Length * 3L / 2;
        var larger = GC.AllocateUninitializedArray<T>((int)Math.Clamp(length, needed, Array.MaxLength));
        array.AsSpan(0, used).CopyTo(larger);
        array = larger;
    }

    private Span<byte> Reserve(in ItemKey key, int length)
    {
        int end = _valueBytes + sizeof(ushort) + length;
        if (end > _values.Length)
            Grow(ref _values, _valueBytes, end, scratch.SorterBytes + SlackBytes);
        if (_count == _keys.Length)
            Grow(ref _keys, _count, _count + 1, (scratch.SorterBytes + SlackBytes) / SortKey.Bytes);
        var packed = new SortKey(key, _valueBytes);
        _isSorted = _isSorted && (_count == 0 || _keys[_count - 1].IsBefore(packed));
        _keys[_count++] = packed;
        Count++;
        Disk.Ref<ushort>(_values.AsSpan(), _valueBytes) = (ushort)length;
        _valueBytes = end;
        return _values.AsSpan(end - length, length);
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
        (_count, _valueBytes, _isSorted) = (0, 0, true);
    }

    private int Fill(RecordRun run, int next)
    {
        ReadOnlySpan<byte> values = _values;
        for (; next < _count; next++)
        {
            int offset = _keys[next].Tag;
            if (!run.TryAppend(_keys[next], values.Slice(offset + sizeof(ushort), Disk.Ref<ushort>(values, offset))))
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
