using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>In cluster mode, the state of a file that is open or has cached pages.</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="ino">Inode number.</param>
internal sealed class OpenFileState(ulong ino)
{
    /// <summary>The end offset of the last page that a file can have.</summary>
    public const ulong End = long.MaxValue - PageBytes + 1;

    private const ulong PageBytes = FormatConstants.SmallBlockBytes;
    private const int MaxEnds = 1024;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly List<(ulong From, ulong To)> _unanswered = [];
    private int _readsBegun;
    private ulong? _knownEnd;
    private ulong? _newestEnd;
    private Queue<ulong>? _laterEnds;

    private volatile LockMode _lent;
    private SplitAppend? _append;
    private BufferedWrites? _buffered;

    // Interlocked.
    private int _writebacksBegun;
    private int _writebacksEnded;

    /// <summary>Inode number.</summary>
    public ulong Ino { get; } = ino;

    /// <summary>Shared by page reads; held exclusively by application writes and to drop all pages.</summary>
    public PageLock PageLock { get; } = new();

    /// <summary>Serializes updates of the kernel's i_size.</summary>
    public AsyncMutex Sizing { get; } = new();

    /// <summary>Number of opens; guarded by the open file table.</summary>
    public int OpenCount { get; set; }

    /// <summary>Number of opens that allow writable mappings; same guard.</summary>
    public int WriterCount { get; set; }

    /// <summary>Number of opens for reading; same guard.</summary>
    public int ReaderCount { get; set; }

    /// <summary>Number of opens for which read(2) uses the page cache; same guard.</summary>
    public int CachedReaderCount { get; set; }

    /// <summary>It is counted in <see cref="WritablePages"/>; same guard.</summary>
    public bool HasWritablePages { get; set; }

    /// <summary>Null until it is opened for writes through the page cache; set under the same guard.</summary>
    public BufferedWrites? Buffered
    {
        get => Volatile.Read(ref _buffered);
        set => Volatile.Write(ref _buffered, value);
    }

    /// <summary>Number of writeback requests so far; null while one is pending.</summary>
    public int? WritebackCount =>
        Volatile.Read(ref _writebacksEnded) is var ended && ended == Volatile.Read(ref _writebacksBegun) ? ended : null;

    /// <summary>A process has it open with O_RDWR or O_WRONLY, or the daemon has it open.</summary>
    public bool MayBeOpenForWriting => WriterCount > 0 || OpenCount > ReaderCount;

    /// <summary>The lock was released or the file was written while no process could read it, and its pages were left
    /// to be dropped before it is next opened for reading. Set under the same guard.</summary>
    public bool HasStalePages { get; set; }

    /// <summary>The lock loss or resize after which the kernel's size was last found not to be too large.</summary>
    public long CheckedDoubt { get; set; }

    /// <summary>Serial of the last resize; guarded by <see cref="InodeSizeSync"/>.</summary>
    public long LastResize { get; set; }

    /// <summary>The resize after which the kernel's size was last raised; same guard.</summary>
    public long SettledResize { get; set; }

    /// <summary>The last answered write, until the kernel is known to have raised its size to that end; same guard.
    /// </summary>
    public (uint Thread, ulong End, long AtMs) AnsweredWrite { get; set; }

    /// <summary>A process can see its cached pages, through read(2) or a mapping.</summary>
    public bool ShowsPages => CachedReaderCount > 0 || (ReaderCount > 0 && ReadsBegun != 0);

    /// <summary>The append whose next request is expected, or null; accessed with Interlocked.</summary>
    public ref SplitAppend? Append => ref _append;

    /// <summary>End of the last write that was at EOF and may be continued; accessed under the kernel's inode lock.
    /// </summary>
    public ulong? LastEnd { get; set; }

    /// <summary>The failed write, until the next write or truncate; or null. Accessed under the kernel's inode lock,
    /// which is held from a write until its rollback.</summary>
    public FailedWrite? FailedWrite { get; set; }

    /// <summary>It was created by O_TMPFILE and has had no name yet.</summary>
    public bool IsLinkable { get; set; }

    /// <summary>Tick count at which the kernel was told to drop all pages; 0 once it has.</summary>
    public long DropStartedMs { get; set; }

    /// <summary>The weakest lock mode under which pages were cached since the last full invalidation; Null if none
    /// were.</summary>
    public LockMode LeasedMode
    {
        get => _lent;
        set => _lent = value;
    }

    /// <summary>The kernel may have pages.</summary>
    public bool HasPages => _lent != LockMode.Null;

    /// <summary>Changes whenever the kernel begins to wait for more pages.</summary>
    public int ReadsBegun => Volatile.Read(ref _readsBegun);

    /// <summary>Rounds a byte range outward to whole pages.</summary>
    public static (ulong From, ulong To) PagesOf(ulong offset, ulong length)
    {
        ulong from = Math.Min(offset, End);
        ulong to = from + Math.Min(length, End - from);
        return (from / PageBytes * PageBytes, (to + PageBytes - 1) / PageBytes * PageBytes);
    }

    /// <summary>Records the arrival of a writeback request.</summary>
    public void OnWritebackBegun() => Interlocked.Increment(ref _writebacksBegun);

    /// <summary>Records the end of a writeback request.</summary>
    public void OnWritebackEnded() => Interlocked.Increment(ref _writebacksEnded);

    /// <summary>Records that pages were read under a lease.</summary>
    public void OnLeased(LockMode mode)
    {
        lock (_mutex)
            _lent = _lent == LockMode.Read ? LockMode.Read : mode;
    }

    /// <summary>Records a READ. The kernel keeps its pages locked and empty until the reply.</summary>
    public void OnReadBegun((ulong From, ulong To) pages)
    {
        lock (_mutex)
        {
            _unanswered.Add(pages);
            _readsBegun++;
        }
    }

    /// <summary>Records that a READ will be answered without further waiting.</summary>
    public void OnReadReady((ulong From, ulong To) pages)
    {
        lock (_mutex)
            _ = _unanswered.Remove(pages);
    }

    /// <summary>Records the size that the kernel has at the end of a call that holds the inode lock. No later append
    /// can state a smaller size that it had before.</summary>
    public void OnSizeKnown(ulong sizeBytes)
    {
        lock (_mutex)
        {
            _knownEnd = _newestEnd = sizeBytes;
            while (_laterEnds is { Count: > 0 } && _laterEnds.Peek() <= sizeBytes)
                _ = _laterEnds.Dequeue();
        }
    }

    /// <summary>Records the stated end of a write, to which the kernel raises a smaller size.</summary>
    public void OnWritten(ulong end)
    {
        lock (_mutex)
        {
            if (end > _newestEnd)
                OnSizeGiven(end);
        }
    }

    /// <summary>Forgets the kernel's earlier sizes, because this node has truncated the file.</summary>
    public void OnTruncated(ulong sizeBytes)
    {
        lock (_mutex)
        {
            _laterEnds?.Clear();
            OnSizeKnown(sizeBytes);
        }
    }

    /// <summary>Records a size that the kernel may get.</summary>
    public void OnSizeGiven(ulong sizeBytes)
    {
        lock (_mutex)
        {
            bool isRepeated = _newestEnd == sizeBytes;
            _newestEnd = sizeBytes;
            _knownEnd ??= sizeBytes;
            if (isRepeated)
                return;
            if (_knownEnd != sizeBytes)
                (_laterEnds ??= []).Enqueue(sizeBytes);
            if (_laterEnds?.Count > MaxEnds)
                _ = _laterEnds.Dequeue();
        }
    }

    /// <summary>Whether the kernel may have had a size since the last write ended.</summary>
    public bool HasHadSize(ulong sizeBytes)
    {
        lock (_mutex)
            return WasEnd(sizeBytes);
    }

    /// <summary>Whether the kernel may have had an offset as the size when the current write began. Forgets
    /// that offset, so that a positional write succeeds when it is repeated.</summary>
    public bool TakeEnd(ulong offset)
    {
        lock (_mutex)
        {
            if (!WasEnd(offset))
                return false;
            _knownEnd = _knownEnd == offset ? End : _knownEnd;
            for (int left = _laterEnds?.Count ?? 0; left > 0; left--)
            {
                if (_laterEnds!.Dequeue() is var end && end != offset)
                    _laterEnds.Enqueue(end);
            }

            return true;
        }
    }

    /// <summary>Returns the parts of a range that have no pending READ, in ascending order.</summary>
    /// <param name="pages">The range.</param>
    /// <param name="skipped">Further pages to leave out.</param>
    public List<(ulong From, ulong To)> ListIdleRanges(
        (ulong From, ulong To) pages, (ulong From, ulong To) skipped = default)
    {
        var parts = new List<(ulong From, ulong To)>();
        ulong at = pages.From;
        lock (_mutex)
        {
            _unanswered.Add(skipped);
            _unanswered.Sort();
            foreach (var (from, to) in _unanswered)
            {
                if (at < Math.Min(from, pages.To))
                    parts.Add((at, Math.Min(from, pages.To)));
                at = Math.Max(at, to);
            }

            _ = _unanswered.Remove(skipped);
        }

        if (at < pages.To)
            parts.Add((at, pages.To));
        return parts;
    }

    private bool WasEnd(ulong offset) => _knownEnd == offset || _laterEnds?.Contains(offset) == true;
}
