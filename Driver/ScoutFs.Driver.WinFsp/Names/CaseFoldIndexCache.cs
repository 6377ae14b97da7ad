using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>An LRU cache of the indexes of directories that had case-insensitive lookups.</summary>
/// <remarks>
/// <para>A directory is read in full once. Positions only increase, so later reads cover only entries added since, by
/// any node. The directory's inode holds the next position.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class CaseFoldIndexCache
{
    private const int BatchEntries = 1024;

    private readonly FileSystem _fs;
    private readonly NameMap _map;
    private readonly UpcaseTable _upcase;
    private readonly int _maxEntries;
    private readonly long _budgetBytes;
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
            index.Add(HashOf(name), pos, name.Length);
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
        if (index.IsTooLarge)
            return (FsError.None, null);
        if (IsComplete(index, item))
            return (FsError.None, index);
        if (await index.FillLock.EnterAsync(cancellationToken) != FsError.None)
            return (FsError.Cancelled, null);
        try
        {
            var error = index.IsTooLarge || IsComplete(index, item)
                ? FsError.None
                : await ReadAsync(directory, index, item, cancellationToken);
            return (error, error != FsError.None || index.IsTooLarge ? null : index);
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

    private async ValueTask<FsError> ReadAsync(
        ulong directory, CaseFoldIndex index, InodeItem item, CancellationToken cancellationToken)
    {
        if (index.NextPos != 0 && index.NextPos >= item.NextReaddirPos)
            index.Clear(isTooLarge: false);
        var entries = new List<ListedEntry>();
        ulong next = index.NextPos;
        while (true)
        {
            var (error, isEnd) = await _fs.ListAsync(directory, next, entries, BatchEntries, cancellationToken);
            if (error != FsError.None)
                return error;
            foreach (var entry in entries)
            {
                ulong hash = HashOf(entry.Name);
                if (index.FindAfter(hash, 0) != 0)
                    _ = Interlocked.Increment(ref _hidingStamp);
                index.Add(hash, entry.Pos, entry.Name.Length);
            }

            if (index.Count > _maxEntries)
            {
                index.Clear(isTooLarge: true);
                TooLarge(directory);
                return FsError.None;
            }

            if (entries.Count > 0)
                next = entries[^1].Pos + 1;
            index.NextPos = isEnd ? Math.Max(next, item.NextReaddirPos) : next;
            if (isEnd)
                return FsError.None;
        }
    }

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
