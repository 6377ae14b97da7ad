using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Writes of the kernel that are not done yet, so that none undoes a newer one.</summary>
/// <remarks>
/// <para>A program's bytes are in the kernel's page before we hear of them, and others may change that page through a
/// mapping at once. The kernel then hands it over as a whole beside the first write. It has the bytes of that write or
/// newer ones, so they are put into the write as well: it does not matter any more which of both the engine takes last.
/// </para>
/// <para>The other way round the kernel waits: it sends no program's write to a page that it is handing over.</para>
/// <para>Any thread. Allocates nothing once it has grown.</para>
/// </remarks>
internal sealed class InFlightWrites
{
    private const int GroupCount = 64;

    private readonly Group[] _groups = new Group[GroupCount];
    private long _lastId;

    /// <summary>Creates it for a mount.</summary>
    public InFlightWrites()
    {
        for (int i = 0; i < GroupCount; i++)
            _groups[i] = new Group();
    }

    /// <summary>A write begins.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">The bytes; a program's may be replaced by newer ones until <see cref="End"/>.</param>
    /// <param name="isOfPages">They are whole pages that were changed through a mapping.</param>
    /// <returns>A number for <see cref="End"/>.</returns>
    public long Begin(ulong ino, ulong offset, Memory<byte> bytes, bool isOfPages)
    {
        var change = new Change(Interlocked.Increment(ref _lastId), ino, offset, bytes, isOfPages);
        var group = _groups[ino % GroupCount];
        lock (group.Latch)
        {
            foreach (var other in group.Changes)
            {
                if (other.Ino == ino && other.IsOfPages != isOfPages)
                    Renew(isOfPages ? other : change, isOfPages ? change : other);
            }

            group.Changes.Add(change);
        }

        return change.Id;
    }

    /// <summary>The write is done or refused; to be called before the kernel hears of it.</summary>
    public void End(ulong ino, long id)
    {
        var group = _groups[ino % GroupCount];
        lock (group.Latch)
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
        public readonly Lock Latch = new();
        public readonly List<Change> Changes = [];
    }

    private readonly record struct Change(long Id, ulong Ino, ulong Offset, Memory<byte> Bytes, bool IsOfPages)
    {
        public ulong End => Offset + (ulong)Bytes.Length;
    }
}
