using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>Names of a directory by what they have in common whatever their case: hashes and positions, 12 bytes
/// each.</summary>
/// <remarks>Entries are verified by whoever finds them, so what was removed since does no harm. Any thread; one at a
/// time adds.</remarks>
internal sealed class CaseFoldIndex
{
    private const int EntryBytes = sizeof(uint) + sizeof(ulong);

    private readonly Lock _latch = new();
    private uint[] _hashes = new uint[16];

    // 0: free. Positions begin at 2.
    private ulong[] _positions = new ulong[16];
    private ulong _nextPos;

    /// <summary>Whoever reads the directory to add to the index.</summary>
    public AsyncMutex Turn { get; } = new();

    /// <summary>All names below this position are in the index; 0: none was read yet.</summary>
    public ulong NextPos
    {
        get
        {
            lock (_latch)
                return _nextPos;
        }

        set
        {
            lock (_latch)
                _nextPos = value;
        }
    }

    /// <summary>The directory has more names than an index may hold.</summary>
    public bool IsTooLarge { get; private set; }

    /// <summary>Entries, removed names among them.</summary>
    public int Count { get; private set; }

    /// <summary>Length of their names together.</summary>
    public ulong NameBytes { get; private set; }

    /// <summary>Memory that it takes.</summary>
    public long Bytes => (long)_hashes.Length * EntryBytes;

    /// <summary>Memory that <see cref="CaseFoldIndexCache"/> has counted for it.</summary>
    public long CountedBytes { get; set; }

    /// <summary>Adds a name.</summary>
    public void Add(ulong hash, ulong pos, int nameBytes)
    {
        lock (_latch)
        {
            if (Count >= _hashes.Length / 4 * 3)
                Grow();
            Put(_hashes, _positions, (uint)hash, pos);
            Count++;
            NameBytes += (ulong)nameBytes;
        }
    }

    /// <summary>Finds the first name with a hash behind a position; 0: there is none.</summary>
    public ulong FindAfter(ulong hash, ulong pos)
    {
        lock (_latch)
            return FindAfterLocked(hash, pos);
    }

    /// <summary>Where a name with a hash would come that the directory does not have yet.</summary>
    /// <returns>Position of the directory's next name if all names of the directory are in the index; 0: one has the
    /// hash already, or nothing is known.</returns>
    public ulong FindPlace(ulong hash)
    {
        lock (_latch)
            return FindAfterLocked(hash, 0) == 0 ? _nextPos : 0;
    }

    /// <summary>Forgets all names, to read them again or, where they are too many, never more.</summary>
    public void Clear(bool isTooLarge)
    {
        lock (_latch)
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
