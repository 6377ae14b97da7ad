using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Bytes that the kernel has handed over and the engine has not taken yet.</summary>
/// <remarks>
/// A program's bytes are in the kernel's cache before we are asked to write them, and others read them there. Where the
/// write has to wait, the kernel may forget the page, and ask for it again: it must get these bytes, or everybody would
/// go on reading the old ones after the write has ended. Any thread.
/// </remarks>
internal sealed class PendingWriteOverlay
{
    private readonly Lock _latch = new();
    private readonly Dictionary<ulong, List<PendingWrite>> _byIno = [];
    private volatile int _count;

    /// <summary>Notes a write that waits.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">The bytes; they stay in place until <see cref="Remove"/>.</param>
    public PendingWrite Add(ulong ino, ulong offset, ReadOnlyMemory<byte> bytes)
    {
        var write = new PendingWrite(ino, offset, bytes);
        lock (_latch)
        {
            if (!_byIno.TryGetValue(ino, out var writes))
                _byIno.Add(ino, writes = []);
            writes.Add(write);
            _count++;
        }

        return write;
    }

    /// <summary>The engine has taken the bytes, or refused them.</summary>
    public void Remove(PendingWrite write)
    {
        lock (_latch)
        {
            var writes = _byIno[write.Ino];
            _ = writes.Remove(write);
            if (writes.Count == 0)
                _ = _byIno.Remove(write.Ino);
            _count--;
            write.IsOver = true;
        }
    }

    /// <summary>Writes that wait when a read of the file begins; null: none.</summary>
    public PendingWrite[]? Find(ulong ino)
    {
        if (_count == 0)
            return null;
        lock (_latch)
            return _byIno.TryGetValue(ino, out var writes) ? [.. writes] : null;
    }

    /// <summary>Puts waiting bytes over what was read.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="before">From <see cref="Find"/> before the read.</param>
    /// <param name="offset">First byte that was read.</param>
    /// <param name="target">What was wanted.</param>
    /// <param name="read">Bytes that were read; more, where the file is about to grow.</param>
    /// <returns>False: one of them has ended meanwhile, so that the file must be read again.</returns>
    public bool TryShow(ulong ino, PendingWrite[]? before, ulong offset, Span<byte> target, ref int read)
    {
        if (before is null && _count == 0)
            return true;
        lock (_latch)
        {
            foreach (var write in before ?? [])
            {
                if (write.IsOver)
                    return false;
            }

            if (!_byIno.TryGetValue(ino, out var writes))
                return true;
            foreach (var write in writes)
                Show(write, offset, target, ref read);
        }

        return true;
    }

    /// <summary>Finds the first byte from one on that waits.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte of interest.</param>
    /// <param name="end">Byte behind those that wait together with it.</param>
    /// <returns>All ones when there is none.</returns>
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

/// <summary>A write that the engine has not taken yet.</summary>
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

    /// <summary>The engine has taken or refused them; guarded by the set.</summary>
    public bool IsOver { get; set; }
}
