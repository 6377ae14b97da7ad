using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Archiver.Recalling;

/// <summary>A program that may be reading through a tree. Only <see cref="FolderReadahead"/> changes it.</summary>
/// <remarks>Its files are numbered in the order in which it is expected to read them. Its position is known only when
/// it waits.</remarks>
internal sealed class FolderReader(string program, FolderOrders.Place first)
{
    // Parallel readers, and listings of the waiters, come a little behind the position.
    private const int KeptBehind = 256;

    private readonly ConcurrentDictionary<ulong, (long Number, ulong Bytes)> _files = new();
    private readonly Queue<ulong> _order = new();
    private int _pendingCount;

    /// <summary>The name of the program.</summary>
    public string Program => program;

    /// <summary>The last file that it has waited for.</summary>
    public FolderOrders.Place Last { get; set; } = first;

    /// <summary>The last file that was considered for readahead; null until it has read two files in order.</summary>
    public FolderOrders.Place? Frontier { get; set; }

    /// <summary>Its order.</summary>
    public FolderOrders.Order Order { get; set; }

    /// <summary>The depth of the smallest tree with all its files; null while they are in one directory.</summary>
    public int? Top { get; set; }

    /// <summary>It has waited for more than the first piece of a file.</summary>
    public bool ReadsWholeFiles { get; set; }

    /// <summary>It has met a copy that costs a fee to read. Thread-safe.</summary>
    public bool IsBilled { get; set; }

    /// <summary>The number of its files, and their bytes, up to the furthest one that it has waited for.</summary>
    public (long Count, ulong Bytes) Used { get; private set; }

    /// <summary><see cref="Used"/> plus the files that are read ahead.</summary>
    public (long Count, ulong Bytes) Planned { get; private set; }

    /// <summary>Interlocked: the jobs that are queued or running for it.</summary>
    public ref int PendingCount => ref _pendingCount;

    /// <summary>Whether a job is queued or running for it. Thread-safe.</summary>
    public bool IsBusy => Volatile.Read(ref _pendingCount) > 0;

    /// <summary>This program at one of its files, without any plan.</summary>
    public FolderReader RestartAt(FolderOrders.Place place) => new(program, place)
    {
        Frontier = Frontier is null ? null : place,
        Order = Order,
        Top = Top,
        IsBilled = IsBilled,
    };

    /// <summary>Whether a file is one of its own. Thread-safe.</summary>
    public bool Has(ulong ino) => _files.ContainsKey(ino);

    /// <summary>Whether it has got past one of its files.</summary>
    public bool HasPassed(ulong ino) => _files[ino].Number < Used.Count;

    /// <summary>Appends a file.</summary>
    public void Add(ulong ino, ulong bytes)
    {
        if (_files.TryAdd(ino, (Planned.Count + 1, Planned.Bytes + bytes)))
        {
            Planned = _files[ino];
            _order.Enqueue(ino);
        }
    }

    /// <summary>Notes that it waits for one of its files.</summary>
    public void Reach(ulong ino)
    {
        var (number, bytes) = _files[ino];
        Used = (Math.Max(Used.Count, number), Math.Max(Used.Bytes, bytes));
        while (_files[_order.Peek()].Number < Used.Count - KeptBehind)
            _ = _files.TryRemove(_order.Dequeue(), out _);
    }
}
