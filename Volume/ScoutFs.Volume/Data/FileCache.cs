using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Data;

/// <summary>Identifies one state of a file's data: every change of the data changes this value.</summary>
/// <remarks>
/// The inode's change counter is not enough. If a node crashes, its overwrites since the last commit stay on the device
/// while the counter reverts. The data_version does not revert, because it is durably incremented before any overwrite
/// (docs/internals/transactions.md). The kernel module increments neither for a release, a punch-offline or an
/// overwrite; the block counts and the lock generation cover those.
/// </remarks>
/// <param name="Ino">Inode number.</param>
/// <param name="Version">The inode's change counter.</param>
/// <param name="DataVersion">The inode's data_version.</param>
/// <param name="Size">File size in bytes.</param>
public readonly record struct ContentState(ulong Ino, ulong Version, ulong DataVersion, ulong Size)
{
    /// <summary>Blocks on the data device.</summary>
    public ulong OnlineBlocks { get; init; }

    /// <summary>Released blocks.</summary>
    public ulong OfflineBlocks { get; init; }

    /// <summary>Refresh generation of the inode's lock: another mount may have written if it has changed.</summary>
    public ulong LockGeneration { get; init; }

    /// <summary>The state of an inode item that was read under a lock of that generation.</summary>
    public static ContentState Of(ulong ino, in InodeItem item, ulong lockGeneration) =>
        new(ino, item.Version, item.DataVersion, item.Size)
        {
            OnlineBlocks = item.OnlineBlocks,
            OfflineBlocks = item.OfflineBlocks,
            LockGeneration = lockGeneration,
        };

    /// <summary>Whether the states are equal apart from the lock generation.</summary>
    public bool HasSameItem(in ContentState other) => this with { LockGeneration = other.LockGeneration } == other;
}

/// <summary>A read cache of file data, for front ends that cannot use the OS page cache in cluster mode.</summary>
/// <remarks>
/// <para>Each cached chunk is tagged with the state of its file. A reader first gets the current state under the
/// cluster lock and never matches an older one, so nothing has to be invalidated when a lock is released or a file
/// changes. Chunks from an earlier grant of the lock are used only after <see cref="Revalidate"/>.</para>
/// <para>Chunks are 64 KiB, aligned within the file, and evicted in LRU order. Thread-safe, with or without the
/// mount-wide lock.</para>
/// </remarks>
public sealed class FileCache : IDisposable
{
    /// <summary>Size of a chunk in bytes.</summary>
    public const int PieceBytes = BlockPool.BlockBytes;

    private const int TouchCount = 4096;

    private readonly Lock _lock = new();
    private readonly BlockPool _pool;
    private readonly Dictionary<(ulong Ino, ulong Nr), LinkedListNode<Piece>> _pieces = [];

    // Least recently used last.
    private readonly LinkedList<Piece> _order = [];

    // Direct-mapped history of where reads ended and which chunks they touched. A collision replaces the entry.
    private readonly (ulong Ino, ulong End)[] _ends = new (ulong, ulong)[TouchCount];
    private readonly (ulong Ino, ulong Nr)[] _touched = new (ulong, ulong)[TouchCount];

    /// <summary>Creates an empty cache.</summary>
    /// <param name="capacityBytes">Capacity, at least 1 MiB; allocated on demand.</param>
    public FileCache(long capacityBytes) => _pool = new BlockPool((int)(capacityBytes / PieceBytes));

    /// <summary>Memory used by cached data, in bytes.</summary>
    public long MemoryBytes
    {
        get
        {
            lock (_lock)
                return (long)_pieces.Count * PieceBytes;
        }
    }

    /// <summary>Whether a file is small enough to be cached whole without displacing all other files.</summary>
    public bool Fits(ulong fileBytes) => fileBytes <= (ulong)_pool.CapacityBlocks * PieceBytes / 4;

    /// <summary>Copies a range if all of it is cached.</summary>
    /// <param name="state">Current state of the file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes; must not extend past EOF. Undefined after a miss.</param>
    public bool TryRead(in ContentState state, ulong offset, Span<byte> target)
    {
        while (!target.IsEmpty)
        {
            int skip = (int)(offset % PieceBytes);
            int count = Math.Min(target.Length, PieceBytes - skip);
            lock (_lock)
            {
                if (!_pieces.TryGetValue((state.Ino, offset / PieceBytes), out var node))
                    return false;
                var piece = node.Value;
                if (piece.State != state)
                {
                    if (!piece.State.HasSameItem(state))
                        Remove(node);
                    return false;
                }

                _order.Remove(node);
                _order.AddFirst(node);
                piece.Block.GetSpan().Slice(skip, count).CopyTo(target);
            }

            target = target[count..];
            offset += (ulong)count;
        }

        return true;
    }

    /// <summary>Whether a chunk is cached for the file's current state.</summary>
    public bool Has(in ContentState state, ulong nr)
    {
        lock (_lock)
            return _pieces.TryGetValue((state.Ino, nr), out var node) && node.Value.State == state;
    }

    /// <summary>Whether a range has a chunk whose state differs only in the lock generation.</summary>
    public bool NeedsRevalidation(in ContentState state, ulong offset, int bytes)
    {
        lock (_lock)
        {
            for (ulong nr = offset / PieceBytes; nr * PieceBytes < offset + (ulong)bytes; nr++)
            {
                if (FindOfOtherGrant(state, nr) is not null)
                    return true;
            }

            return false;
        }
    }

    /// <summary>Accepts such chunks for the current grant. Valid only if every writer of the volume changes the inode
    /// item.</summary>
    public void Revalidate(in ContentState state, ulong offset, int bytes)
    {
        lock (_lock)
        {
            for (ulong nr = offset / PieceBytes; nr * PieceBytes < offset + (ulong)bytes; nr++)
            {
                if (FindOfOtherGrant(state, nr) is { } piece)
                    piece.State = state;
            }
        }
    }

    /// <summary>Records a cache miss and returns whether to read whole chunks for it: true if the read starts the file,
    /// continues the previous read, or touches the same chunk again.</summary>
    public bool IsWorthWhole(ulong ino, ulong offset, int bytes)
    {
        ulong nr = offset / PieceBytes;
        lock (_lock)
        {
            ref var end = ref _ends[ino % TouchCount];
            ref var touched = ref _touched[(ino + nr) % TouchCount];
            bool isWorth = offset == 0 || end == (ino, offset) || touched == (ino, nr);
            end = (ino, offset + (ulong)bytes);
            touched = (ino, nr);
            return isWorth;
        }
    }

    /// <summary>Rents memory for a chunk. Returns null if in-flight reads are using all of it.</summary>
    /// <remarks>Pass the memory to <see cref="Add"/> or <see cref="Relinquish"/>.</remarks>
    public PooledBlock? Rent()
    {
        var block = _pool.TryRent();
        if (block is not null)
            return block;
        lock (_lock)
        {
            if (_order.Last is { } last)
                Remove(last);
        }

        return _pool.TryRent();
    }

    /// <summary>Returns rented memory that was not filled.</summary>
    public void Relinquish(PooledBlock block) => _pool.Return(block);

    /// <summary>Caches a chunk.</summary>
    /// <param name="state">The file's state when it was read.</param>
    /// <param name="nr">Index of the chunk in the file.</param>
    /// <param name="block">The chunk's data, valid up to EOF.</param>
    public void Add(in ContentState state, ulong nr, PooledBlock block)
    {
        lock (_lock)
        {
            if (_pieces.TryGetValue((state.Ino, nr), out var old))
                Remove(old);
            _pieces.Add((state.Ino, nr), _order.AddFirst(new Piece(state, nr, block)));
        }
    }

    /// <summary>Caches the whole chunks within a range that was read.</summary>
    /// <param name="state">The file's state when it was read.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">The data, which may end at EOF.</param>
    public void Keep(in ContentState state, ulong offset, ReadOnlySpan<byte> bytes)
    {
        ulong end = offset + (ulong)bytes.Length;
        for (ulong nr = (offset + PieceBytes - 1) / PieceBytes; nr * PieceBytes < end; nr++)
        {
            ulong pieceEnd = Math.Min(state.Size, (nr + 1) * PieceBytes);
            if (pieceEnd > end || Rent() is not { } block)
                return;
            bytes[(int)((nr * PieceBytes) - offset)..(int)(pieceEnd - offset)].CopyTo(block.GetSpan());
            Add(state, nr, block);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            while (_order.Last is { } last)
                Remove(last);
        }

        _pool.Dispose();
    }

    private Piece? FindOfOtherGrant(in ContentState state, ulong nr) =>
        _pieces.TryGetValue((state.Ino, nr), out var node) && node.Value.State != state
            && node.Value.State.HasSameItem(state)
            ? node.Value
            : null;

    private void Remove(LinkedListNode<Piece> node)
    {
        _ = _pieces.Remove((node.Value.State.Ino, node.Value.Nr));
        _order.Remove(node);
        _pool.Return(node.Value.Block);
    }

    private sealed record Piece(ContentState State, ulong Nr, PooledBlock Block)
    {
        public ContentState State { get; set; } = State;
    }
}
