using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <summary>A frame that one end of a session keeps until the other end has answered or acknowledged it.</summary>
internal sealed class QueuedFrame(byte[] bytes)
{
    /// <summary>Header and payload, followed by unused capacity.</summary>
    public byte[] Bytes { get; } = bytes;

    /// <summary>Length of header and payload in bytes.</summary>
    public int LengthBytes { get; set; }

    /// <summary>The owner's state for a request, or null.</summary>
    public object? State { get; set; }

    /// <summary>The previous frame in seq order.</summary>
    public QueuedFrame? Previous { get; set; }

    /// <summary>The next frame in seq order.</summary>
    public QueuedFrame? Next { get; set; }

    /// <summary>The header.</summary>
    public ref FrameHeader Header => ref Disk.Ref<FrameHeader>(Bytes.AsSpan());
}

/// <summary>Frames in order of seq, of which those from <see cref="Unsent"/> on have yet to be sent.</summary>
internal sealed class FrameQueue
{
    private QueuedFrame? _last;

    /// <summary>Oldest frame.</summary>
    public QueuedFrame? First { get; private set; }

    /// <summary>Oldest frame not yet sent on the current connection.</summary>
    public QueuedFrame? Unsent { get; private set; }

    /// <summary>Frames in the queue.</summary>
    public int Count { get; private set; }

    /// <summary>Appends a frame.</summary>
    public void Append(QueuedFrame frame)
    {
        frame.Previous = _last;
        frame.Next = null;
        if (_last is null)
            First = frame;
        else
            _last.Next = frame;
        _last = frame;
        Unsent ??= frame;
        Count++;
    }

    /// <summary>Removes a frame.</summary>
    public void Remove(QueuedFrame frame)
    {
        if (Unsent == frame)
            Unsent = frame.Next;
        if (frame.Previous is null)
            First = frame.Next;
        else
            frame.Previous.Next = frame.Next;
        if (frame.Next is null)
            _last = frame.Previous;
        else
            frame.Next.Previous = frame.Previous;
        frame.Previous = frame.Next = null;
        Count--;
    }

    /// <summary>Marks the oldest unsent frame as sent.</summary>
    public QueuedFrame? TakeUnsent()
    {
        var frame = Unsent;
        Unsent = frame?.Next;
        return frame;
    }

    /// <summary>Marks all frames as unsent, for a new connection.</summary>
    public void Rewind() => Unsent = First;
}

/// <summary>A per-session pool of frames in two sizes.</summary>
/// <remarks>Reused frames are not cleared; the caller overwrites header and payload.</remarks>
internal sealed class FramePool
{
    // Lock messages (80 bytes) and most others fit; the rest is rare.
    private const int SmallBytes = 128;
    private const int LargeBytes = ReliableSession.MaxFrameBytes;

    // Any more are left to the GC, so that one burst does not pin memory forever.
    private const int MaxKept = 256;

    private readonly Stack<QueuedFrame> _small = new();
    private readonly Stack<QueuedFrame> _large = new();

    /// <summary>Rents a frame of the given length.</summary>
    public QueuedFrame Take(int lengthBytes)
    {
        bool isSmall = lengthBytes <= SmallBytes;
        if (!(isSmall ? _small : _large).TryPop(out var frame))
            frame = new QueuedFrame(new byte[isSmall ? SmallBytes : LargeBytes]);
        frame.LengthBytes = lengthBytes;
        return frame;
    }

    /// <summary>Returns a frame that is not in any queue.</summary>
    public void Return(QueuedFrame frame)
    {
        frame.State = null;
        var kept = frame.Bytes.Length == SmallBytes ? _small : _large;
        if (kept.Count < MaxKept)
            kept.Push(frame);
    }
}
