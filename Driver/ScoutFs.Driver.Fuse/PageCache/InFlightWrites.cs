using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Tracks in-flight FUSE writes so that a write(2) cannot overwrite newer mmap writeback of its
/// page.</summary>
/// <remarks>
/// <para>The data of a write(2) is in the page cache before its request arrives, and another process may immediately
/// change that page through mmap. The kernel then writes back the whole page concurrently with the first request. The
/// page contains that write's bytes or newer ones, so they are copied into the write, and the order in which the engine
/// applies the two no longer matters.</para>
/// <para>The reverse order is safe: the kernel sends no write(2) for a page that is under writeback.</para>
/// <para>Thread-safe. Does not allocate in steady state.</para>
/// </remarks>
internal sealed class InFlightWrites
{
    private const int GroupCount = 64;

    private readonly Group[] _groups = new Group[GroupCount];
    private long _lastId;

    /// <summary>Creates the tracker of a mount.</summary>
    public InFlightWrites()
    {
        for (int i = 0; i < GroupCount; i++)
            _groups[i] = new Group();
    }

    /// <summary>Registers a write.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">The data. That of a write(2) may be replaced by newer bytes until <see cref="End"/>.</param>
    /// <param name="isWriteback">True for mmap writeback of whole pages.</param>
    /// <returns>An ID for <see cref="End"/>.</returns>
    public long Begin(ulong ino, ulong offset, Memory<byte> bytes, bool isWriteback)
    {
        var change = new Change(Interlocked.Increment(ref _lastId), ino, offset, bytes, isWriteback);
        var group = _groups[ino % GroupCount];
        lock (group.SyncRoot)
        {
            foreach (var other in group.Changes)
            {
                if (other.Ino == ino && other.IsWriteback != isWriteback)
                    Renew(isWriteback ? other : change, isWriteback ? change : other);
            }

            group.Changes.Add(change);
        }

        return change.Id;
    }

    /// <summary>Unregisters a write that has completed or failed. Call it before replying.</summary>
    public void End(ulong ino, long id)
    {
        var group = _groups[ino % GroupCount];
        lock (group.SyncRoot)
        {
            int index = 0;
            while (group.Changes[index].Id != id)
                index++;
            group.Changes[index] = group.Changes[^1];
            group.Changes.RemoveAt(group.Changes.Count - 1);
        }
    }

    private static void Renew(in Change write, in Change pages)
    {
        ulong start = Math.Max(write.Offset, pages.Offset);
        ulong end = Math.Min(write.End, pages.End);
        if (start >= end)
            return;
        pages.Bytes.Span[(int)(start - pages.Offset)..(int)(end - pages.Offset)]
            .CopyTo(write.Bytes.Span[(int)(start - write.Offset)..]);
    }

    private sealed class Group
    {
        public readonly Lock SyncRoot = new();
        public readonly List<Change> Changes = [];
    }

    private readonly record struct Change(long Id, ulong Ino, ulong Offset, Memory<byte> Bytes, bool IsWriteback)
    {
        public ulong End => Offset + (ulong)Bytes.Length;
    }
}
