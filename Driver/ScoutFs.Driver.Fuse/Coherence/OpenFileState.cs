using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>A file of a shared volume that is open, or of which the kernel has pages.</summary>
/// <remarks>Any thread.</remarks>
/// <param name="ino">Inode number.</param>
internal sealed class OpenFileState(ulong ino)
{
    /// <summary>Behind the last page that a file can have.</summary>
    public const ulong End = long.MaxValue - PageBytes + 1;

    private const ulong PageBytes = FormatConstants.SmallBlockBytes;

    // Guarded by _latch.
    private readonly Lock _latch = new();
    private readonly List<(ulong From, ulong To)> _unanswered = [];
    private int _countAsked;

    private volatile LockMode _lent;
    private SplitAppend? _append;

    /// <summary>Inode number.</summary>
    public ulong Ino { get; } = ino;

    /// <summary>Pages are read, and programs write, one at a time.</summary>
    public AsyncMutex AsyncMutex { get; } = new();

    /// <summary>The kernel is told its size by one at a time.</summary>
    public AsyncMutex Sizing { get; } = new();

    /// <summary>Times that it is open; guarded by the set of such files.</summary>
    public int OpenCount { get; set; }

    /// <summary>Those of them by which pages can be changed; likewise.</summary>
    public int WriterCount { get; set; }

    /// <summary>Those of them that are open for reading; likewise.</summary>
    public int ReaderCount { get; set; }

    /// <summary>The append whose next request is expected, or null; accessed with Interlocked.</summary>
    public ref SplitAppend? Append => ref _append;

    /// <summary>End of the last write that was at EOF and may be continued; accessed under the kernel's inode lock.
    /// </summary>
    public ulong? LastEnd { get; set; }

    /// <summary>It was created by O_TMPFILE and has had no name yet.</summary>
    public bool IsLinkable { get; set; }

    /// <summary>Tick count at which the kernel was told to drop all pages; 0 once it has.</summary>
    public long DropStartedMs { get; set; }

    /// <summary>Least mode under which the kernel has got pages since it gave all back; Null: it has got none.
    /// </summary>
    public LockMode Lent
    {
        get => _lent;
        set => _lent = value;
    }

    /// <summary>The kernel may have pages.</summary>
    public bool HasPages => _lent != LockMode.Null;

    /// <summary>Changes whenever the kernel begins to wait for more pages.</summary>
    public int AskedCount => Volatile.Read(ref _countAsked);

    /// <summary>The whole pages that some bytes lie in.</summary>
    public static (ulong From, ulong To) PagesOf(ulong offset, ulong length)
    {
        ulong from = Math.Min(offset, End);
        ulong to = from + Math.Min(length, End - from);
        return (from / PageBytes * PageBytes, (to + PageBytes - 1) / PageBytes * PageBytes);
    }

    /// <summary>The kernel keeps pages locked and empty until it has them from us.</summary>
    public void OnAsked((ulong From, ulong To) pages)
    {
        lock (_latch)
        {
            _unanswered.Add(pages);
            _countAsked++;
        }
    }

    /// <summary>It gets its answer without further waiting.</summary>
    public void OnAnswered((ulong From, ulong To) pages)
    {
        lock (_latch)
            _ = _unanswered.Remove(pages);
    }

    /// <summary>The parts of a range for which the kernel does not wait, ascending.</summary>
    public List<(ulong From, ulong To)> ListAnswered((ulong From, ulong To) pages)
    {
        var parts = new List<(ulong From, ulong To)>();
        ulong at = pages.From;
        lock (_latch)
        {
            _unanswered.Sort();
            foreach (var (from, to) in _unanswered)
            {
                if (at < Math.Min(from, pages.To))
                    parts.Add((at, Math.Min(from, pages.To)));
                at = Math.Max(at, to);
            }
        }

        if (at < pages.To)
            parts.Add((at, pages.To));
        return parts;
    }
}
