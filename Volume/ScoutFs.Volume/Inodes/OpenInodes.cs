using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Inodes;

/// <summary>Reference counts of the inodes in use on this mount: open, or cached by the host's kernel.</summary>
/// <remarks>No mount deletes an inode that is in use, even if it has no links. Acquires the mount-wide lock
/// itself.</remarks>
public sealed class OpenInodes
{
    private readonly Lock _gate;
    private readonly Dictionary<ulong, int> _counts = [];

    // How many of those references belong to archive agents.
    private readonly Dictionary<ulong, int> _agentCounts = [];
    private readonly HashSet<ulong> _unlinked = [];

    // Inodes that agents may open although they have no links.
    private readonly HashSet<ulong> _shown = [];

    /// <summary>Creates an empty table.</summary>
    public OpenInodes(Lock gate) => _gate = gate;

    /// <summary>Number of inodes in use.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _counts.Count;
        }
    }

    /// <summary>Number of inodes whose deletion waits for their last reference.</summary>
    public int UnlinkedCount
    {
        get
        {
            lock (_gate)
                return _unlinked.Count;
        }
    }

    /// <summary>Takes a reference.</summary>
    public void Open(ulong ino)
    {
        lock (_gate)
            CollectionsMarshal.GetValueRefOrAddDefault(_counts, ino, out _)++;
    }

    /// <summary>Takes a reference for an archive agent, of which the front end knows nothing.</summary>
    public void OpenForAgent(ulong ino)
    {
        lock (_gate)
        {
            Open(ino);
            CollectionsMarshal.GetValueRefOrAddDefault(_agentCounts, ino, out _)++;
        }
    }

    /// <summary>Drops a reference of <see cref="OpenForAgent"/>. The results are those of <see cref="Close"/>.
    /// </summary>
    public bool CloseForAgent(ulong ino, out bool isUnlinked)
    {
        lock (_gate)
        {
            bool isOpen = _agentCounts.Remove(ino, out int count);
            Invariant.Require(isOpen);
            if (count > 1)
                _agentCounts[ino] = count - 1;
            return Close(ino, 1, out isUnlinked);
        }
    }

    /// <summary>Whether the inode has a reference that is not an agent's.</summary>
    public bool IsOpenInFrontEnd(ulong ino)
    {
        lock (_gate)
            return _counts.GetValueOrDefault(ino) > _agentCounts.GetValueOrDefault(ino);
    }

    /// <summary>Whether the inode is in use.</summary>
    public bool IsOpen(ulong ino)
    {
        lock (_gate)
            return _counts.ContainsKey(ino);
    }

    /// <summary>Lets archive agents open an inode that has no links, until its last reference is dropped. Has no
    /// effect on an inode that is not in use.</summary>
    public void ShowToAgents(ulong ino)
    {
        lock (_gate)
        {
            if (_counts.ContainsKey(ino))
                _ = _shown.Add(ino);
        }
    }

    /// <summary>Whether <see cref="ShowToAgents"/> is in effect for an inode.</summary>
    public bool IsShownToAgents(ulong ino)
    {
        lock (_gate)
            return _shown.Contains(ino);
    }

    /// <summary>Lists all inodes in use, in ascending order because adjacent inodes are stored together.</summary>
    public ulong[] List()
    {
        ulong[] inos;
        lock (_gate)
            inos = [.. _counts.Keys];
        Array.Sort(inos);
        return inos;
    }

    /// <summary>Lists the inodes in use within a lock's range, in ascending order.</summary>
    /// <param name="first">First inode number.</param>
    /// <param name="last">Last inode number; the range spans at most one lock group.</param>
    /// <param name="always">An inode that always counts as in use.</param>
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

    /// <summary>Drops references.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="uses">Number of references to drop.</param>
    /// <param name="isUnlinked">True if the last reference was dropped and a deferred deletion is now due.</param>
    /// <returns>True if the last reference was dropped.</returns>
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

            _ = _shown.Remove(ino);
            isUnlinked = _unlinked.Remove(ino);
            return true;
        }
    }

    /// <summary>Defers a deletion until the inode's last reference is dropped.</summary>
    /// <returns>False if the inode is not in use and may be deleted now.</returns>
    public bool Defer(ulong ino)
    {
        lock (_gate)
        {
            bool isOpen = _counts.ContainsKey(ino);
            if (isOpen)
                _ = _unlinked.Add(ino);
            return isOpen;
        }
    }

    /// <summary>Fills a bitmap of the inodes in use in a lock group.</summary>
    public void Read(ulong group, Span<byte> bits)
    {
        bits.Clear();
        lock (_gate)
        {
            // Iterate over the group, not the table: millions of inodes may be in use.
            for (int bit = 0; bit < (int)FormatConstants.LockGroupSize; bit++)
            {
                if (_counts.ContainsKey((group * FormatConstants.LockGroupSize) + (ulong)bit))
                    bits[bit / 8] |= (byte)(1 << (bit % 8));
            }
        }
    }
}
