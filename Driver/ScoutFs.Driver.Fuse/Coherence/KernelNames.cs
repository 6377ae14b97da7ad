using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>The directory entries that the kernel may have cached, by inode; for cluster mode.</summary>
/// <remarks>A cached entry keeps its inode in use even after another node has removed the name, and the kernel can
/// invalidate an entry only by directory and name. Repeating a known lookup allocates nothing. Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
internal sealed class KernelNames(FileSystem fs)
{
    private readonly Lock _mutex = new();
    private readonly HashSet<Entry> _byName = new(new ByName());

    // The first entry of each inode; hard links follow in a doubly linked list.
    private readonly Dictionary<ulong, Entry> _byInode = [];

    /// <summary>A reply gives the kernel an entry; the inode is already in use.</summary>
    /// <returns>False if the kernel may have had that entry already.</returns>
    public bool Add(ulong directory, ReadOnlySpan<byte> name, ulong ino)
    {
        lock (_mutex)
        {
            var known = Find(directory, name);
            if (known?.Ino == ino)
                return false;
            Unlink(known);
            Link(directory, name, ino);
            return true;
        }
    }

    /// <summary>A reply tells the kernel that a name does not exist.</summary>
    public void Remove(ulong directory, ReadOnlySpan<byte> name)
    {
        lock (_mutex)
            Unlink(Find(directory, name));
    }

    /// <summary>The kernel moves an entry, or exchanges two.</summary>
    public void Rename(ulong from, ReadOnlySpan<byte> name, ulong to, ReadOnlySpan<byte> newName, bool isExchange)
    {
        lock (_mutex)
        {
            var source = Find(from, name);
            Unlink(source);
            var target = Find(to, newName);
            Unlink(target);
            if (source is not null)
                Link(to, newName, source.Ino);
            if (target is not null && isExchange)
                Link(from, name, target.Ino);
        }
    }

    /// <summary>Drops the entries of an inode if the kernel has forgotten it.</summary>
    public void OnForget(ulong ino)
    {
        // Checked under the lock, or the entry of a concurrent lookup could be dropped.
        lock (_mutex)
        {
            if (fs.IsInUse(ino))
                return;
            while (_byInode.TryGetValue(ino, out var entry))
                Unlink(entry);
        }
    }

    /// <summary>Whether the kernel may have an entry for an inode.</summary>
    public bool Contains(ulong ino)
    {
        lock (_mutex)
            return _byInode.ContainsKey(ino);
    }

    /// <summary>Removes and returns one entry of an inode; null if there is none.</summary>
    public (ulong Directory, byte[] Name)? Take(ulong ino)
    {
        lock (_mutex)
        {
            if (!_byInode.TryGetValue(ino, out var entry))
                return null;
            Unlink(entry);
            return (entry.Directory, entry.Name);
        }
    }

    private Entry? Find(ulong directory, ReadOnlySpan<byte> name) =>
        _byName.GetAlternateLookup<Key>().TryGetValue(new Key(directory, name), out var entry) ? entry : null;

    private void Link(ulong directory, ReadOnlySpan<byte> name, ulong ino)
    {
        var entry = new Entry(directory, name.ToArray(), ino) { Next = _byInode.GetValueOrDefault(ino) };
        entry.Next?.Previous = entry;
        _byInode[ino] = entry;
        _ = _byName.Add(entry);
    }

    private void Unlink(Entry? entry)
    {
        if (entry is null)
            return;
        _ = _byName.Remove(entry);
        entry.Next?.Previous = entry.Previous;
        if (entry.Previous is not null)
            entry.Previous.Next = entry.Next;
        else if (entry.Next is not null)
            _byInode[entry.Ino] = entry.Next;
        else
            _ = _byInode.Remove(entry.Ino);
    }

    private readonly ref struct Key(ulong directory, ReadOnlySpan<byte> name)
    {
        public ulong Directory { get; } = directory;

        public ReadOnlySpan<byte> Name { get; } = name;
    }

    private sealed class Entry(ulong directory, byte[] name, ulong ino)
    {
        public ulong Directory { get; } = directory;

        public byte[] Name { get; } = name;

        public ulong Ino { get; } = ino;

        public Entry? Next { get; set; }

        public Entry? Previous { get; set; }
    }

    private sealed class ByName : IEqualityComparer<Entry>, IAlternateEqualityComparer<Key, Entry>
    {
        public bool Equals(Entry? x, Entry? y) => Equals(new Key(x!.Directory, x.Name), y!);

        public bool Equals(Key alternate, Entry other) =>
            alternate.Directory == other.Directory && alternate.Name.SequenceEqual(other.Name);

        public int GetHashCode(Entry obj) => GetHashCode(new Key(obj.Directory, obj.Name));

        public int GetHashCode(Key alternate)
        {
            var hash = default(HashCode);
            hash.Add(alternate.Directory);
            hash.AddBytes(alternate.Name);
            return hash.ToHashCode();
        }

        public Entry Create(Key alternate) => new(alternate.Directory, alternate.Name.ToArray(), 0);
    }
}
