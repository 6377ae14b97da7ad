using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Data;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Overlays reads with writes that the kernel has sent and the engine has not yet accepted.</summary>
/// <remarks>
/// The data of a write is in the page cache, and visible, before its request arrives. While the write is blocked, the
/// kernel may evict the page and read it again. That read must return the new data, or the old data would stay cached
/// after the write completes. Thread-safe.
/// </remarks>
internal sealed class PendingWriteOverlay
{
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, List<PendingWrite>> _byIno = [];
    private volatile int _count;

    /// <summary>Registers a blocked write.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">The data; must stay valid until <see cref="Remove"/>.</param>
    public PendingWrite Add(ulong ino, ulong offset, ReadOnlyMemory<byte> bytes)
    {
        var write = new PendingWrite(ino, offset, bytes);
        lock (_mutex)
        {
            if (!_byIno.TryGetValue(ino, out var writes))
                _byIno.Add(ino, writes = []);
            writes.Add(write);
            _count++;
        }

        return write;
    }

    /// <summary>Unregisters a write that the engine has accepted or rejected.</summary>
    public void Remove(PendingWrite write)
    {
        lock (_mutex)
        {
            var writes = _byIno[write.Ino];
            _ = writes.Remove(write);
            if (writes.Count == 0)
                _ = _byIno.Remove(write.Ino);
            _count--;
            write.IsOver = true;
        }
    }

    /// <summary>Returns the pending writes of a file at the start of a read, or null.</summary>
    public PendingWrite[]? Find(ulong ino)
    {
        if (_count == 0)
            return null;
        lock (_mutex)
            return _byIno.TryGetValue(ino, out var writes) ? [.. writes] : null;
    }

    /// <summary>Copies pending writes over the result of a read.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="before">From <see cref="Find"/> before the read.</param>
    /// <param name="offset">First byte that was read.</param>
    /// <param name="target">The read's buffer.</param>
    /// <param name="pinned">Has the data instead, or is empty or null.</param>
    /// <param name="read">Bytes that were read; increased if a pending write extends the file.</param>
    /// <returns>False if a write completed during the read, which must then be repeated.</returns>
    public bool TryShow(
        ulong ino, PendingWrite[]? before, ulong offset, Span<byte> target, PinnedChunks? pinned, ref int read)
    {
        if (before is null && _count == 0)
            return true;
        lock (_mutex)
        {
            foreach (var write in before ?? [])
            {
                if (write.IsOver)
                    return false;
            }

            if (!_byIno.TryGetValue(ino, out var writes))
                return true;
            pinned?.MoveTo(target);
            foreach (var write in writes)
                Show(write, offset, target, ref read);
        }

        return true;
    }

    /// <summary>Finds the first pending byte at or after an offset.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte of interest.</param>
    /// <param name="end">End offset of the write that contains it.</param>
    /// <returns>Its offset, or <c>ulong.MaxValue</c> if there is none.</returns>
    public ulong FindNext(ulong ino, ulong offset, out ulong end)
    {
        ulong found = ulong.MaxValue;
        end = 0;
        foreach (var write in Find(ino) ?? [])
        {
            ulong writeEnd = write.Offset + (ulong)write.Bytes.Length;
            if (writeEnd <= offset || Math.Max(offset, write.Offset) >= found)
                continue;
            found = Math.Max(offset, write.Offset);
            end = writeEnd;
        }

        return found;
    }

    private static void Show(PendingWrite write, ulong offset, Span<byte> target, ref int read)
    {
        ulong from = Math.Max(offset, write.Offset);
        ulong end = Math.Min(offset + (ulong)target.Length, write.Offset + (ulong)write.Bytes.Length);
        if (from >= end)
            return;
        if (from > offset + (ulong)read)
            target[read..(int)(from - offset)].Clear();
        read = Math.Max(read, (int)(end - offset));
        write.Bytes.Span[(int)(from - write.Offset)..(int)(end - write.Offset)].CopyTo(target[(int)(from - offset)..]);
    }
}

/// <summary>A write that the engine has not yet accepted.</summary>
/// <param name="ino">Inode number.</param>
/// <param name="offset">First byte.</param>
/// <param name="bytes">The bytes.</param>
internal sealed class PendingWrite(ulong ino, ulong offset, ReadOnlyMemory<byte> bytes)
{
    /// <summary>Inode number.</summary>
    public ulong Ino { get; } = ino;

    /// <summary>First byte.</summary>
    public ulong Offset { get; } = offset;

    /// <summary>The bytes.</summary>
    public ReadOnlyMemory<byte> Bytes { get; set; } = bytes;

    /// <summary>The engine has accepted or rejected the write; guarded by the overlay's lock.</summary>
    public bool IsOver { get; set; }
}
