using System;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>A case-insensitive index of one directory. It maps name hashes to directory positions.</summary>
/// <remarks>Callers verify every match, so stale entries are harmless. For the same reason it can store only the low
/// half of a position: in a directory that has had 2^32 entries, a name has several candidates. Thread-safe, with one
/// writer at a time.</remarks>
internal sealed class CaseFoldIndex
{
    // The objects of an empty index, and its entry in the cache.
    private const int FixedBytes = 512;

    // Limits the candidates of a name to 256.
    private const ulong MaxPosSpan = 1UL << 40;

    private readonly Lock _mutex = new();
    private PositionTable _table = new();
    private ulong _firstPos;
    private ulong _lastPos;
    private ulong _nextPos;
    private long _generation = 1;

    /// <summary>Held while reading the directory to extend the index.</summary>
    public AsyncMutex FillLock { get; } = new();

    /// <summary>All names below this position are indexed; 0 if the directory has not been read yet.</summary>
    public ulong NextPos
    {
        get
        {
            lock (_mutex)
                return _nextPos;
        }

        set
        {
            lock (_mutex)
                _nextPos = value;
        }
    }

    /// <summary>The size at which the directory was found to be too large for an index; 0 if it was not.</summary>
    public ulong TooLargeBytes { get; private set; }

    /// <summary>Number of entries, including names that were removed.</summary>
    public int Count => _table.Count;

    /// <summary>Total length of the indexed names.</summary>
    public ulong NameBytes { get; private set; }

    /// <summary>Memory used by the index.</summary>
    public long Bytes => FixedBytes + _table.Bytes;

    /// <summary>Memory that <see cref="CaseFoldIndexCache"/> has counted for it.</summary>
    public long CountedBytes { get; set; }

    /// <summary>The positions are so far apart that a name has too many candidates.</summary>
    public bool IsTooSparse => _lastPos - _firstPos > MaxPosSpan;

    /// <summary>Adds a name, whose position must be the highest so far.</summary>
    /// <returns>Whether an older name may be equal to it.</returns>
    public bool Add(ulong hash, ulong pos, int nameBytes)
    {
        lock (_mutex)
        {
            bool isKnown = FindAfterLocked(hash, 0) != 0;
            if (Count == 0)
                _firstPos = pos;
            _lastPos = pos;
            _table.Add(hash, (uint)pos);
            NameBytes += (ulong)nameBytes;
            return isKnown;
        }
    }

    /// <inheritdoc cref="PositionTable.Reserve"/>
    public void Reserve(int entries)
    {
        lock (_mutex)
            _table.Reserve(entries);
    }

    /// <summary>Returns the first position after <paramref name="pos"/> that may have this hash; 0 if there is
    /// none.</summary>
    public ulong FindAfter(ulong hash, ulong pos)
    {
        lock (_mutex)
            return FindAfterLocked(hash, pos);
    }

    /// <summary>Predicts the position of a new name.</summary>
    /// <returns>The directory's next position, provided that the index is complete; 0 if the hash is already present or
    /// nothing is indexed.</returns>
    public ulong FindPlace(ulong hash)
    {
        lock (_mutex)
            return FindAfterLocked(hash, 0) == 0 ? _nextPos : 0;
    }

    /// <summary>Returns a number that changes when the index is emptied; 0 unless all names below a position are
    /// indexed.</summary>
    public long GenerationAt(ulong nextPos)
    {
        lock (_mutex)
            return _nextPos >= nextPos ? _generation : 0;
    }

    /// <summary>Empties the index.</summary>
    /// <param name="tooLargeBytes">The size of a directory that is too large; 0 to rebuild the index.</param>
    public void Clear(ulong tooLargeBytes)
    {
        lock (_mutex)
        {
            _table = new PositionTable();
            NameBytes = 0;
            (_firstPos, _lastPos, _nextPos) = (0, 0, 0);
            TooLargeBytes = tooLargeBytes;
            _generation++;
        }
    }

    private ulong FindAfterLocked(ulong hash, ulong pos)
    {
        ulong found = pos < _lastPos ? _table.FindFrom(hash, Math.Max(pos + 1, _firstPos)) : 0;
        return found <= _lastPos ? found : 0;
    }
}
