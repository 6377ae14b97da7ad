using System;
using System.Collections.Generic;
using System.IO;

namespace ScoutFs.Archiver.Primitives;

/// <summary>Sorts more items than fit in memory, through a temporary file. For one use; not thread-safe.</summary>
/// <param name="order">The order.</param>
/// <param name="write">Serializes an item.</param>
/// <param name="read">The reverse.</param>
internal sealed class ScratchSort<T>(IComparer<T> order, Action<BinaryWriter, T> write, Func<BinaryReader, T> read)
    : IDisposable
{
    private readonly List<T> _items = [];
    private readonly List<(long Offset, int Count)> _runs = [];
    private ScratchFile? _file;
    private long _bytes;

    /// <summary>The memory for items. The merge takes another 4 KiB for each time that it was full.</summary>
    public int RunBytes { get; init; } = 32 << 20;

    /// <summary>Adds an item, given its approximate size in memory.</summary>
    public void Add(T item, int bytes)
    {
        _items.Add(item);
        _bytes += bytes;
        if (_bytes < RunBytes)
            return;
        _file ??= new ScratchFile();
        _runs.Add((_file.Length, _items.Count));
        _items.Sort(order);
        _items.ForEach(one => write(_file.Writer, one));
        _file.Writer.Flush();
        _items.Clear();
        _bytes = 0;
    }

    /// <summary>All items, ascending.</summary>
    public IEnumerable<T> Read()
    {
        _items.Sort(order);
        var heads = new PriorityQueue<IEnumerator<T>, T>(order);
        Advance(_items.GetEnumerator());
        foreach (var (offset, count) in _runs)
            Advance(ReadRun(offset, count));
        while (heads.TryDequeue(out var run, out var item))
        {
            yield return item;
            Advance(run);
        }

        void Advance(IEnumerator<T> run)
        {
            if (run.MoveNext())
                heads.Enqueue(run, run.Current);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file?.Dispose();

    private IEnumerator<T> ReadRun(long offset, int count)
    {
        using var reader = _file!.ReadFrom(offset);
        for (int i = 0; i < count; i++)
            yield return read(reader);
    }
}
