using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>A case-insensitive index of one directory. It maps name hashes to directory positions, at 12 bytes per
/// slot.</summary>
/// <remarks>Callers verify every match, so stale entries are harmless. Thread-safe, with one writer at a
/// time.</remarks>
internal sealed class CaseFoldIndex
{
    private const int EntryBytes = sizeof(uint) + sizeof(ulong);

    private readonly Lock _mutex = new();
    private uint[] _hashes = new uint[16];

    // 0 marks a free slot. Positions begin at 2.
    private ulong[] _positions = new ulong[16];
    private ulong _nextPos;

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

    /// <summary>The directory has more names than an index may hold.</summary>
    public bool IsTooLarge { get; private set; }

    /// <summary>Number of entries, including names that were removed.</summary>
    public int Count { get; private set; }

    /// <summary>Total length of the indexed names.</summary>
    public ulong NameBytes { get; private set; }

    /// <summary>Memory used by the index.</summary>
    public long Bytes => (long)_hashes.Length * EntryBytes;

    /// <summary>Memory that <see cref="CaseFoldIndexCache"/> has counted for it.</summary>
    public long CountedBytes { get; set; }

    /// <summary>Adds a name.</summary>
    public void Add(ulong hash, ulong pos, int nameBytes)
    {
        lock (_mutex)
        {
            if (Count >= _hashes.Length / 4 * 3)
                Grow();
            Put(_hashes, _positions, (uint)hash, pos);
            Count++;
            NameBytes += (ulong)nameBytes;
        }
    }

    /// <summary>Returns the first position after <paramref name="pos"/> that has this hash; 0 if there is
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

    /// <summary>Empties the index, either to rebuild it or permanently because the directory is too large.</summary>
    public void Clear(bool isTooLarge)
    {
        lock (_mutex)
        {
            _hashes = new uint[16];
            _positions = new ulong[16];
            Count = 0;
            NameBytes = 0;
            _nextPos = 0;
            IsTooLarge = isTooLarge;
        }
    }

    private ulong FindAfterLocked(ulong hash, ulong pos)
    {
        ulong found = 0;
        int mask = _hashes.Length - 1;
        for (int slot = (int)(uint)hash & mask; _positions[slot] != 0; slot = (slot + 1) & mask)
        {
            ulong at = _positions[slot];
            if (_hashes[slot] == (uint)hash && at > pos && (found == 0 || at < found))
                found = at;
        }

        return found;
    }

    private static void Put(uint[] hashes, ulong[] positions, uint hash, ulong pos)
    {
        int mask = hashes.Length - 1;
        int slot = (int)hash & mask;
        while (positions[slot] != 0)
            slot = (slot + 1) & mask;
        hashes[slot] = hash;
        positions[slot] = pos;
    }

    private void Grow()
    {
        uint[] hashes = new uint[_hashes.Length * 2];
        ulong[] positions = new ulong[hashes.Length];
        for (int slot = 0; slot < _hashes.Length; slot++)
        {
            if (_positions[slot] != 0)
                Put(hashes, positions, _hashes[slot], _positions[slot]);
        }

        (_hashes, _positions) = (hashes, positions);
    }
}
