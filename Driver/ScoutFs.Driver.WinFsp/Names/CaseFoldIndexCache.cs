using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>An LRU cache of the indexes of directories that had case-insensitive lookups.</summary>
/// <remarks>
/// <para>A directory is read in full once. New names get higher positions, so later reads cover only those, added by
/// any node. The directory's inode holds the next position. A read that is canceled resumes with the next call.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class CaseFoldIndexCache
{
    private const int BatchEntries = 1024;

    // Reads of more names than this run one at a time, so that indexes under construction stay within the budget.
    private const int LongReadEntries = 1 << 16;
    private const int ProgressEntries = 1 << 20;

    private readonly FileSystem _fs;
    private readonly NameMap _map;
    private readonly UpcaseTable _upcase;
    private readonly int _maxEntries;
    private readonly long _budgetBytes;
    private readonly AsyncMutex _longRead = new();
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, LinkedListNode<(ulong Directory, CaseFoldIndex Index)>> _indexes = [];

    // Most recently used first.
    private readonly LinkedList<(ulong Directory, CaseFoldIndex Index)> _byUse = new();
    private long _bytes;
    private long _hidingStamp;

    /// <summary>Creates an empty cache.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="map">Name mapping.</param>
    /// <param name="upcase">Case-folding table.</param>
    /// <param name="maxEntries">Maximum entries per directory. Larger directories are not indexed.</param>
    /// <param name="budgetBytes">Memory limit for all indexes. Above it, the least recently used are evicted.</param>
    public CaseFoldIndexCache(FileSystem fs, NameMap map, UpcaseTable upcase, int maxEntries, long budgetBytes)
    {
        _fs = fs;
        _map = map;
        _upcase = upcase;
        _maxEntries = maxEntries;
        _budgetBytes = budgetBytes;
    }

    /// <summary>Called with a directory that has too many names for an index.</summary>
    public Action<ulong> TooLarge { get; set; } = static _ => { };

    /// <summary>Called during a long read with the directory, the names indexed, and the percentage done.</summary>
    public Action<ulong, int, int> Progress { get; set; } = static (_, _, _) => { };

    /// <summary>Called with a directory and the names indexed so far when a long read is canceled.</summary>
    public Action<ulong, int> Interrupted { get; set; } = static (_, _) => { };

    /// <summary>Memory of all cached indexes.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Incremented when a newly indexed name may be hidden by an older one, which invalidates earlier lookups
    /// of it.</summary>
    public long HidingStamp => Volatile.Read(ref _hidingStamp);

    /// <summary>Adds a newly created name that collides with no other, if all earlier positions are indexed.</summary>
    public void Add(ulong directory, ulong pos, ReadOnlySpan<byte> name)
    {
        // A concurrent reader of the directory finds the name itself.
        if (Find(directory) is not { } index || !index.FillLock.TryEnter())
            return;
        if (index.NextPos == pos && index.Count < _maxEntries)
        {
            _ = index.Add(HashOf(name), pos, name.Length);
            index.NextPos = pos + 1;
        }

        index.FillLock.Leave();
        if (index.Bytes != index.CountedBytes)
            Account(directory, index);
    }

    /// <summary>Returns a directory's index, which may lack the newest names; null if there is none.</summary>
    public CaseFoldIndex? Find(ulong directory)
    {
        lock (_mutex)
            return _indexes.TryGetValue(directory, out var node) && node.Value.Index.NextPos != 0
                ? node.Value.Index
                : null;
    }

    /// <summary>Returns a directory's index, brought up to date.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="item">Its inode. The index is at least as current as this.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>None, and the index; null for a directory that is too large; NotFound, Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, CaseFoldIndex? Index)> GetAsync(
        ulong directory, InodeItem item, CancellationToken cancellationToken)
    {
        var index = Use(directory);
        if (IsTooLarge(index, item))
            return (FsError.None, null);
        if (IsComplete(index, item))
            return (FsError.None, index);
        if (await index.FillLock.EnterAsync(cancellationToken) != FsError.None)
            return (FsError.Cancelled, null);
        try
        {
            var error = IsTooLarge(index, item) || IsComplete(index, item)
                ? FsError.None
                : await ReadAsync(directory, index, item, cancellationToken);
            return (error, error != FsError.None || index.TooLargeBytes != 0 ? null : index);
        }
        finally
        {
            index.FillLock.Leave();
            Account(directory, index);
        }
    }

    // A directory's size is the total length of its names. An index with over twice that is mostly stale and is
    // rebuilt.
    private static bool IsComplete(CaseFoldIndex index, in InodeItem item) =>
        index.NextPos != 0 && index.NextPos >= item.NextReaddirPos
        && (index.Count < BatchEntries || index.NameBytes <= 2 * item.Size.Value);

    // A directory gets another chance when it has shrunk to half.
    private static bool IsTooLarge(CaseFoldIndex index, in InodeItem item) =>
        index.TooLargeBytes != 0 && item.Size.Value >= index.TooLargeBytes / 2;

    private async ValueTask<FsError> ReadAsync(
        ulong directory, CaseFoldIndex index, InodeItem item, CancellationToken cancellationToken)
    {
        if (index.TooLargeBytes != 0 || (index.NextPos != 0 && index.NextPos >= item.NextReaddirPos))
            index.Clear(tooLargeBytes: 0);

        // Even if all names had the maximum length, there would be too many.
        bool isHopeless = item.Size / FormatConstants.MaxNameBytes > (ulong)_maxEntries;
        bool hasOldNames = index.Count > 0;
        var error = isHopeless ? FsError.None : await ExtendAsync(directory, index, item, cancellationToken);

        // Removed names may be what fills it. Requiring a share of them keeps rebuilds rare.
        if (error == FsError.None && IsFull(index) && hasOldNames && index.NameBytes / 9 * 8 > item.Size)
        {
            index.Clear(tooLargeBytes: 0);
            error = await ExtendAsync(directory, index, item, cancellationToken);
        }

        if (isHopeless || IsFull(index))
        {
            index.Clear(Math.Max(1, item.Size.Value));
            TooLarge(directory);
        }

        return error;
    }

    private bool IsFull(CaseFoldIndex index) => index.Count > _maxEntries || index.IsTooSparse;

    // Reads the names from the index's next position on, until the end or until the index is full.
    private async ValueTask<FsError> ExtendAsync(
        ulong directory, CaseFoldIndex index, InodeItem item, CancellationToken cancellationToken)
    {
        var entries = new List<ListedEntry>();
        int firstCount = index.Count;
        bool isLong = false;
        bool isEnd = false;
        var error = FsError.None;
        try
        {
            while (!isEnd && !IsFull(index))
            {
                if (!isLong && index.Count - firstCount >= LongReadEntries)
                {
                    error = await _longRead.EnterAsync(cancellationToken);
                    if (error != FsError.None)
                        break;
                    isLong = true;
                    index.Reserve(EstimateCount(index, item));
                }

                (error, isEnd) = cancellationToken.IsCancellationRequested && isLong
                    ? (FsError.Cancelled, false)
                    : await _fs.ListAsync(directory, index.NextPos, entries, BatchEntries, cancellationToken);
                if (error != FsError.None)
                    break;
                int before = index.Count;
                AddBatch(index, entries, isEnd ? item.NextReaddirPos : 0);
                Account(directory, index);
                bool isDue = index.Count / ProgressEntries > (isEnd ? 0 : before / ProgressEntries);
                if (isLong && isDue)
                    Progress(directory, index.Count, isEnd ? 100 : PercentOf(index, item));
            }
        }
        finally
        {
            if (isLong)
                _longRead.Leave();
        }

        if (error == FsError.Cancelled && index.Count > firstCount)
            Interrupted(directory, index.Count);
        return error;
    }

    private void AddBatch(CaseFoldIndex index, List<ListedEntry> entries, ulong minNextPos)
    {
        foreach (var entry in entries)
        {
            if (index.Add(HashOf(entry.Name), entry.Pos, entry.Name.Length))
                _ = Interlocked.Increment(ref _hidingStamp);
        }

        index.NextPos = Math.Max(entries.Count > 0 ? entries[^1].Pos + 1 : index.NextPos, minNextPos);
    }

    // Extrapolates from the mean length of the names so far. No directory has more names than it has used positions.
    private int EstimateCount(CaseFoldIndex index, in InodeItem item) => (int)Math.Min(
        (double)item.Size.Value * index.Count / index.NameBytes, Math.Min(item.NextReaddirPos, (ulong)_maxEntries));

    private static int PercentOf(CaseFoldIndex index, in InodeItem item) =>
        (int)Math.Min(99, 100.0 * index.NameBytes / Math.Max(1, item.Size.Value));

    private ulong HashOf(ReadOnlySpan<byte> name)
    {
        Span<char> spelling = stackalloc char[FormatConstants.MaxNameBytes];
        return _upcase.Hash(spelling[.._map.Decode(name, spelling)]);
    }

    private CaseFoldIndex Use(ulong directory)
    {
        lock (_mutex)
        {
            if (_indexes.TryGetValue(directory, out var node))
            {
                _byUse.Remove(node);
                _byUse.AddFirst(node);
            }
            else
            {
                node = _byUse.AddFirst((directory, new CaseFoldIndex()));
                _indexes.Add(directory, node);
                Count(node.Value.Index);
            }

            return node.Value.Index;
        }
    }

    // A caller that is filling an evicted index keeps using it privately.
    private void Account(ulong directory, CaseFoldIndex index)
    {
        lock (_mutex)
        {
            if (!_indexes.TryGetValue(directory, out var node) || node.Value.Index != index)
                return;
            _byUse.Remove(node);
            _byUse.AddFirst(node);
            Count(index);
            while (_bytes > _budgetBytes && _byUse.Last is { } last && last.Value.Directory != directory)
            {
                _byUse.RemoveLast();
                _ = _indexes.Remove(last.Value.Directory);
                _bytes -= last.Value.Index.CountedBytes;
            }
        }
    }

    private void Count(CaseFoldIndex index)
    {
        long bytes = index.Bytes;
        _bytes += bytes - index.CountedBytes;
        index.CountedBytes = bytes;
    }
}
