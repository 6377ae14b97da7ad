using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Sorting;

/// <summary>Merges runs into one ascending sequence. Of equal keys, that of the earlier run comes first.</summary>
internal sealed class RecordReader : IDisposable
{
    private readonly ScratchSpace _scratch;
    private readonly List<Cursor> _cursors = [];

    // A binary heap of each run's next key, tagged with the index of its cursor.
    private readonly SortKey[] _heap;
    private int _count;
    private Cursor _current = null!;
    private ItemKey _key;

    private RecordReader(ScratchSpace scratch, int runs) => (_scratch, _heap) = (scratch, new SortKey[runs]);

    /// <summary>False at the end.</summary>
    public bool HasRecord => _count > 0;

    /// <summary>The key of the current record.</summary>
    public ref readonly ItemKey Key => ref _key;

    /// <summary>Its value, valid until the reader advances.</summary>
    public ReadOnlySpan<byte> Value => _current.Chunk.Span.Slice(_current.Offset + SortKey.Bytes, _current.Length);

    /// <summary>The number of records that the reader has passed.</summary>
    public long Position { get; private set; }

    /// <summary>Ends the input of sorters and reads them together, from the first record.</summary>
    public static async ValueTask<RecordReader> OpenAsync(ScratchSpace scratch, params RecordSorter[] sorters)
    {
        var runs = new List<RecordRun>();
        foreach (var sorter in sorters)
            runs.AddRange(await sorter.FinishAsync());
        return await OpenAsync(scratch, runs);
    }

    /// <summary>Reads runs together, from the first record.</summary>
    public static async ValueTask<RecordReader> OpenAsync(ScratchSpace scratch, List<RecordRun> runs)
    {
        var reader = new RecordReader(scratch, runs.Count);
        foreach (var run in runs)
        {
            if (run.Slots.Count == 0)
                continue;
            var cursor = new Cursor(run, scratch.Rent(), reader._cursors.Count);
            reader._cursors.Add(cursor);
            await cursor.LoadAsync(scratch);
            reader._heap[reader._count++] = cursor.ReadKey();
        }

        reader._heap.AsSpan(0, reader._count).Sort();
        reader.Select();
        return reader;
    }

    /// <summary>The struct at the start of the value.</summary>
    public T Head<T>()
        where T : unmanaged => Disk.Ref<T>(Value);

    /// <summary>The bytes after that struct.</summary>
    public ReadOnlySpan<byte> Tail<T>()
        where T : unmanaged => Value[Disk.SizeOf<T>()..];

    /// <summary>Whether there is a current record and it belongs to an inode.</summary>
    public bool IsAt(ulong ino) => _count > 0 && _key.First.Value == ino;

    /// <summary>Moves to the next record.</summary>
    public ValueTask AdvanceAsync()
    {
        Position++;
        var cursor = _current;
        cursor.Offset += SortKey.Bytes + cursor.Length;
        if (cursor.Offset >= cursor.End)
            return AdvanceChunkAsync(cursor);
        ReplaceTop(cursor.ReadKey());
        return default;
    }

    /// <summary>Gives back the buffers.</summary>
    public void Dispose()
    {
        foreach (var cursor in _cursors)
            _scratch.Return(cursor.Chunk);
        _cursors.Clear();
    }

    private async ValueTask AdvanceChunkAsync(Cursor cursor)
    {
        if (cursor.HasMoreChunks)
        {
            await cursor.LoadAsync(_scratch);
            ReplaceTop(cursor.ReadKey());
        }
        else if (--_count > 0)
        {
            ReplaceTop(_heap[_count]);
        }
    }

    private void ReplaceTop(SortKey key)
    {
        var heap = _heap;
        int at = 0;
        for (int child = 1; child < _count; child = (2 * at) + 1)
        {
            if (child + 1 < _count && heap[child + 1].IsBefore(heap[child]))
                child++;
            if (!heap[child].IsBefore(key))
                break;
            heap[at] = heap[child];
            at = child;
        }

        heap[at] = key;
        Select();
    }

    private void Select()
    {
        if (_count == 0)
            return;
        _current = _cursors[_heap[0].Tag];
        _key = _heap[0].ToKey();
    }

    private sealed class Cursor(RecordRun run, Memory<byte> chunk, int index)
    {
        private int _nextChunk;

        public Memory<byte> Chunk => chunk;

        public int Offset { get; set; }

        public int Length { get; private set; }

        public int End { get; private set; }

        public bool HasMoreChunks => _nextChunk < run.Slots.Count;

        public async ValueTask LoadAsync(ScratchSpace scratch)
        {
            await scratch.ReadAsync(run.Slots[_nextChunk++], chunk);
            (Offset, End) = (RecordRun.FirstOffset, RecordRun.EndOf(chunk.Span));
        }

        public SortKey ReadKey()
        {
            ref var stored = ref Disk.Ref<SortKey>(chunk.Span, Offset);
            Length = stored.Tag;
            return new SortKey(stored, index);
        }
    }
}
