using System;
using System.Threading;

namespace ScoutFs.Volume.Data;

/// <summary>Where the data of a read is.</summary>
internal enum ReadSource
{
    /// <summary>In the cache, because it was read before.</summary>
    Cached,

    /// <summary>In the cache, because it was read ahead.</summary>
    Prefetched,

    /// <summary>On its way into the cache; the reader waits.</summary>
    Loading,

    /// <summary>Only on the device.</summary>
    Device,
}

/// <summary>Recognizes sequential reads of a file, and keeps a window of data in flight ahead of each reader.</summary>
/// <remarks>A stream is identified by its file and offset, so one file can have several. Its window grows only while
/// the reader has to wait, and in proportion to what it has read, which bounds the waste when it stops. Thread-safe;
/// call without the mount-wide lock.</remarks>
/// <param name="prefetcher">Reads the data.</param>
/// <param name="time">Clock.</param>
internal sealed class StreamReadahead(Prefetcher prefetcher, TimeProvider time)
{
    private const int MaxStreams = 128;
    private const ulong ChunkBytes = FileCache.PieceBytes;
    private const ulong MinWindowBytes = 2 * ChunkBytes;

    // 4 GB/s at a latency of 8 ms.
    private const ulong MaxWindowBytes = 32 << 20;

    // Of a larger read only this much is read ahead. That keeps the device busy, and the rest needs no copy.
    private const ulong MaxCopiedBytes = 8 << 20;

    // Linux reads 4 MiB around a page fault, and up to twice that ahead of a reader who may already have stopped.
    private const ulong MinPagingBytes = 12 << 20;

    // Concurrent requests of one reader arrive out of order, by up to this many.
    private const ulong MaxReordered = 8;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Stream[] _streams = new Stream[MaxStreams];
    private int _clockHand;

    /// <summary>Records a read, and reads ahead if it continues a stream.</summary>
    /// <param name="state">The file's current state.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">Length, which ends at or before EOF.</param>
    /// <param name="source">Where its data is.</param>
    /// <param name="mayStart">False to serve only the streams that are already being read ahead.</param>
    /// <param name="osReadsAhead">Whether the OS reads ahead too, so that only a long stream needs more.</param>
    public void OnRead(
        in ContentState state, ulong offset, ulong bytes, ReadSource source, bool mayStart, bool osReadsAhead)
    {
        if (bytes == state.Size)
            return;
        int index;
        ulong from;
        ulong to;
        lock (_mutex)
        {
            long now = time.GetTimestamp();
            index = Find(state.Ino, offset, bytes, osReadsAhead);
            if (index < 0)
            {
                if (mayStart && TakeSlot(now) is >= 0 and var slot)
                    _streams[slot] = Stream.Start(state, offset, bytes);
                return;
            }

            ref var stream = ref _streams[index];
            if (!Advance(ref stream, state, offset, bytes, source))
                return;
            stream.UsedAt = now;
            stream.IsFromStart &= !osReadsAhead;
            mayStart &= !osReadsAhead || stream.RunBytes >= MinPagingBytes;
            if (stream.Window == 0 ? mayStart && source != ReadSource.Cached : source >= ReadSource.Loading)
                Grow(ref stream, bytes);
            if (!TryReserve(ref stream, bytes, now, out from, out to))
                return;
        }

        Prefetcher.Batch? batch = null;
        ulong reached = prefetcher.Add(ref batch, state, from, to);
        prefetcher.Submit(batch);
        if (reached >= to)
            return;
        lock (_mutex)
        {
            ref var stream = ref _streams[index];
            if (stream.State.Ino == state.Ino && stream.AheadEnd == to)
                stream.AheadEnd = reached;
        }
    }

    private static ulong RoundUp(ulong offset) => (offset + ChunkBytes - 1) / ChunkBytes * ChunkBytes;

    // Returns false if the stream starts again, because what was read ahead has been lost: the file has changed, or the
    // data was evicted or could not be read.
    private static bool Advance(ref Stream stream, in ContentState state, ulong offset, ulong bytes, ReadSource source)
    {
        if (state.Size > stream.State.Size && state.LockGeneration != stream.State.LockGeneration)
        {
            // Another node has extended the file. The reader is likely to read as much as under the last grant.
            ulong window = Math.Min(Math.Min(stream.Window, stream.RunBytes / 2), MaxCopiedBytes);
            stream = Stream.Start(state, offset, bytes) with { Window = window };
            return true;
        }

        if (!stream.State.HasSameItem(state)
            || (source == ReadSource.Device && offset >= stream.Next && offset + bytes <= stream.AheadEnd))
        {
            stream = Stream.Start(state, offset, bytes);
            return false;
        }

        stream.Next = Math.Max(stream.Next, offset + bytes);
        stream.RunBytes += bytes;
        stream.ReadCount++;
        return true;
    }

    // The OS splits a large random read into consecutive ones, so a stream that starts inside a file is trusted less.
    private static void Grow(ref Stream stream, ulong bytes)
    {
        if (stream.ReadCount < (stream.IsFromStart ? 2 : 4))
            return;
        ulong window = stream.IsFromStart ? 4 * stream.RunBytes : stream.RunBytes;
        if (stream.Window != 0)
            window = Math.Clamp(window, stream.Window, 4 * stream.Window);
        stream.Window = Math.Clamp(Math.Max(window, 2 * bytes), MinWindowBytes, MaxWindowBytes);
    }

    // Waits until a good part of the window is missing, so that requests are large.
    private bool TryReserve(ref Stream stream, ulong bytes, long now, out ulong from, out ulong to)
    {
        from = Math.Max(stream.AheadEnd, stream.Next / ChunkBytes * ChunkBytes);
        to = EndOfWindow(stream);
        ulong minBytes = Math.Min(Prefetcher.BatchBytes, stream.Window / 4);
        if (stream.Window == 0 || to <= from || (to - from < minBytes && to < stream.State.Size))
            return false;
        ulong active = 0;
        foreach (ref readonly var other in _streams.AsSpan())
            active += IsActive(other, now) ? 1UL : 0;
        ulong share = (ulong)prefetcher.BudgetBytes / Math.Max(active, 1);
        stream.Window = Math.Min(stream.Window, Math.Max(share, MinWindowBytes));

        // A read of up to one batch is served from the cache only if all of it is there.
        if (bytes > MaxCopiedBytes)
            stream.Window = Math.Min(stream.Window, MaxCopiedBytes);
        to = stream.Window < 2 * Math.Min(bytes, Prefetcher.BatchBytes) ? from : EndOfWindow(stream);
        stream.AheadEnd = Math.Max(stream.AheadEnd, to > from ? to : 0);
        return to > from;
    }

    private static ulong EndOfWindow(in Stream stream) =>
        RoundUp(Math.Min(stream.State.Size, stream.Next + stream.Window));

    private bool IsActive(in Stream stream, long now) =>
        stream.Window != 0 && stream.Next < stream.State.Size && now - stream.UsedAt < time.TimestampFrequency;

    // The reads of an OS that reads ahead are concurrent from the start, long before the stream has a window.
    private int Find(ulong ino, ulong offset, ulong bytes, bool osReadsAhead)
    {
        int near = -1;
        for (int i = 0; i < _streams.Length; i++)
        {
            ref readonly var stream = ref _streams[i];
            if (stream.State.Ino != ino || (stream.Next >= stream.State.Size && stream.Next != offset))
                continue;
            if (stream.Next == offset)
                return i;
            ulong distance = Math.Max(offset, stream.Next) - Math.Min(offset, stream.Next);
            if ((stream.Window != 0 || osReadsAhead) && offset != 0 && distance <= MaxReordered * bytes
                && (near < 0 || stream.RunBytes > _streams[near].RunBytes))
            {
                near = i;
            }
        }

        return near;
    }

    // Random reads must not displace active streams.
    private int TakeSlot(long now)
    {
        for (int i = 0; i < _streams.Length; i++)
        {
            _clockHand = (_clockHand + 1) % _streams.Length;
            if (!IsActive(_streams[_clockHand], now))
                return _clockHand;
        }

        return -1;
    }

    private struct Stream
    {
        public ContentState State;
        public bool IsFromStart;
        public long ReadCount;
        public ulong RunBytes;
        public long UsedAt;

        // The end of the furthest read, and of what was read ahead.
        public ulong Next;
        public ulong AheadEnd;

        // 0 until readahead starts.
        public ulong Window;

        public static Stream Start(in ContentState state, ulong offset, ulong bytes) => new()
        {
            State = state,
            IsFromStart = offset == 0,
            ReadCount = 1,
            RunBytes = bytes,
            Next = offset + bytes,
        };
    }
}
