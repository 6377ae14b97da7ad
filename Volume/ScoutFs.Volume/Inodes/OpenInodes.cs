using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Inodes;

/// <summary>Inodes that are in use on this mount: open, or known to the host's kernel (engine §6.7).</summary>
/// <remarks>An inode in use is not deleted, here or elsewhere, however many links it has. Takes the gate
/// itself.</remarks>
public sealed class OpenInodes
{
    private readonly Lock _gate;
    private readonly Dictionary<ulong, int> _counts = [];
    private readonly HashSet<ulong> _unlinked = [];
    private readonly HashSet<ulong> _recalling = [];

    /// <summary>Creates the set, empty.</summary>
    public OpenInodes(Lock gate) => _gate = gate;

    /// <summary>Inodes in use.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _counts.Count;
        }
    }

    /// <summary>One more use.</summary>
    public void Open(ulong ino)
    {
        lock (_gate)
            CollectionsMarshal.GetValueRefOrAddDefault(_counts, ino, out _)++;
    }

    /// <summary>Whether the inode is in use.</summary>
    public bool IsOpen(ulong ino)
    {
        lock (_gate)
            return _counts.ContainsKey(ino);
    }

    /// <summary>Whether an unlinked inode is being recalled: from the first wait for its offline data until its last
    /// use ends. The first staged block wakes the reader, and the recall must be able to continue.</summary>
    public bool KeepRecalling(ulong ino, bool hasWaiter)
    {
        lock (_gate)
        {
            if (hasWaiter && _counts.ContainsKey(ino))
                _ = _recalling.Add(ino);
            return _recalling.Contains(ino);
        }
    }

    /// <summary>Lists all in use, ascending: neighbours are stored together.</summary>
    public ulong[] List()
    {
        ulong[] inos;
        lock (_gate)
            inos = [.. _counts.Keys];
        Array.Sort(inos);
        return inos;
    }

    /// <summary>Lists those of a lock's range that are in use, ascending.</summary>
    /// <param name="first">First number.</param>
    /// <param name="last">Last number, fewer than a lock group behind it.</param>
    /// <param name="always">One that counts as in use.</param>
    public ulong[] List(ulong first, ulong last, ulong always)
    {
        var inos = new List<ulong>();
        lock (_gate)
        {
            for (ulong i = 0; i <= last - first; i++)
            {
                ulong ino = first + i;
                if (ino == always || _counts.ContainsKey(ino))
                    inos.Add(ino);
            }
        }

        return [.. inos];
    }

    /// <summary>Ends uses.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="uses">How many.</param>
    /// <param name="isUnlinked">After the last: a deletion was put off until now.</param>
    /// <returns>True when it was the last.</returns>
    public bool Close(ulong ino, int uses, out bool isUnlinked)
    {
        isUnlinked = false;
        lock (_gate)
        {
            bool isOpen = _counts.Remove(ino, out int count);
            Invariant.Require(isOpen && count >= uses);
            if (count > uses)
            {
                _counts[ino] = count - uses;
                return false;
            }

            _ = _recalling.Remove(ino);
            isUnlinked = _unlinked.Remove(ino);
            return true;
        }
    }

    /// <summary>Puts a deletion off until the last use of the inode ends.</summary>
    /// <returns>False when nobody uses it: it may be deleted now.</returns>
    public bool PutOff(ulong ino)
    {
        lock (_gate)
        {
            bool isOpen = _counts.ContainsKey(ino);
            if (isOpen)
                _ = _unlinked.Add(ino);
            return isOpen;
        }
    }

    /// <summary>Sets the bits of a group's inodes in use.</summary>
    public void Read(ulong group, Span<byte> bits)
    {
        bits.Clear();
        lock (_gate)
        {
            // Millions may be in use, but a group has few numbers.
            for (int bit = 0; bit < (int)FormatConstants.LockGroupSize; bit++)
            {
                if (_counts.ContainsKey((group * FormatConstants.LockGroupSize) + (ulong)bit))
                    bits[bit / 8] |= (byte)(1 << (bit % 8));
            }
        }
    }
}
