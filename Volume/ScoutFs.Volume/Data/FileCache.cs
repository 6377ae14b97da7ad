using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Data;

/// <summary>A state of a file that has one contents: whatever changes them changes it.</summary>
/// <remarks>
/// The count of changes alone would do, were it not for nodes that die: what they overwrote since their last commit
/// stays on the device, and the count goes back. The data_version does not, since it grows durably before anything is
/// overwritten (docs/internals/transactions.md). The kernel module does neither for a release, a
/// punch-offline or an overwrite: the block counts and the lock generation cover those.
/// </remarks>
/// <param name="Ino">Inode number.</param>
/// <param name="Version">The inode's count of changes.</param>
/// <param name="DataVersion">Version of its contents.</param>
/// <param name="Size">Bytes.</param>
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

/// <summary>Contents of files that were read, for front ends that may not keep them because other nodes change the
/// volume, too.</summary>
/// <remarks>
/// <para>What is here belongs to a state of its file. Whoever reads learns the present state first, under the lock, and
/// finds nothing of an older one. So nothing has to be dropped when a lock goes or a file changes. Pieces from an
/// earlier grant of the lock are used only after <see cref="Revalidate"/>.</para>
/// <para>Pieces of 64 KiB of a file, aligned; least recently used ones go first. Any thread, with or without the
/// gate.</para>
/// </remarks>
public sealed class FileCache : IDisposable
{
    /// <summary>Bytes of a piece.</summary>
    public const int PieceBytes = BlockPool.BlockBytes;

    private const int TouchCount = 4096;

    private readonly Lock _latch = new();
    private readonly BlockPool _pool;
    private readonly Dictionary<(ulong Ino, ulong Nr), LinkedListNode<Piece>> _pieces = [];

    // Least recently used last.
    private readonly LinkedList<Piece> _order = [];

    // Where reads of files ended, and pieces of which something was read; what collides is forgotten.
    private readonly (ulong Ino, ulong End)[] _ends = new (ulong, ulong)[TouchCount];
    private readonly (ulong Ino, ulong Nr)[] _touched = new (ulong, ulong)[TouchCount];

    /// <summary>Creates an empty cache.</summary>
    /// <param name="capacityBytes">Memory, at least 1 MiB; taken as it is used.</param>
    public FileCache(long capacityBytes) => _pool = new BlockPool((int)(capacityBytes / PieceBytes));

    /// <summary>Memory of the contents, in bytes.</summary>
    public long MemoryBytes
    {
        get
        {
            lock (_latch)
                return (long)_pieces.Count * PieceBytes;
        }
    }

    /// <summary>Whether a file is so small that reading all of it leaves room for others.</summary>
    public bool Fits(ulong fileBytes) => fileBytes <= (ulong)_pool.CapacityBlocks * PieceBytes / 4;

    /// <summary>Copies a range, if all of it is here.</summary>
    /// <param name="state">Present state of the file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes, none behind the end of the file; undefined without all of them.</param>
    public bool TryRead(in ContentState state, ulong offset, Span<byte> target)
    {
        while (!target.IsEmpty)
        {
            int skip = (int)(offset % PieceBytes);
            int count = Math.Min(target.Length, PieceBytes - skip);
            lock (_latch)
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

    /// <summary>Whether a piece of the file's present state is here.</summary>
    public bool Has(in ContentState state, ulong nr)
    {
        lock (_latch)
            return _pieces.TryGetValue((state.Ino, nr), out var node) && node.Value.State == state;
    }

    /// <summary>Whether a range has a piece whose state differs only in the lock generation.</summary>
    public bool NeedsRevalidation(in ContentState state, ulong offset, int bytes)
    {
        lock (_latch)
        {
            for (ulong nr = offset / PieceBytes; nr * PieceBytes < offset + (ulong)bytes; nr++)
            {
                if (FindOfOtherGrant(state, nr) is not null)
                    return true;
            }

            return false;
        }
    }

    /// <summary>Accepts such pieces for the current grant; only if every writer of the volume changes the inode item.
    /// </summary>
    public void Revalidate(in ContentState state, ulong offset, int bytes)
    {
        lock (_latch)
        {
            for (ulong nr = offset / PieceBytes; nr * PieceBytes < offset + (ulong)bytes; nr++)
            {
                if (FindOfOtherGrant(state, nr) is { } piece)
                    piece.State = state;
            }
        }
    }

    /// <summary>Notes a read that found nothing here, and says whether reading whole pieces for it is worth the while:
    /// where it begins a file, goes on where another ended, or comes back.</summary>
    public bool IsWorthWhole(ulong ino, ulong offset, int bytes)
    {
        ulong nr = offset / PieceBytes;
        lock (_latch)
        {
            ref var end = ref _ends[ino % TouchCount];
            ref var touched = ref _touched[(ino + nr) % TouchCount];
            bool isWorth = offset == 0 || end == (ino, offset) || touched == (ino, nr);
            end = (ino, offset + (ulong)bytes);
            touched = (ino, nr);
            return isWorth;
        }
    }

    /// <summary>Takes memory for a piece; null when others are reading into all of it.</summary>
    /// <remarks>Goes back with <see cref="Add"/> or <see cref="GiveBack"/>.</remarks>
    public PooledBlock? Rent()
    {
        var block = _pool.TryRent();
        if (block is not null)
            return block;
        lock (_latch)
        {
            if (_order.Last is { } last)
                Remove(last);
        }

        return _pool.TryRent();
    }

    /// <summary>Gives memory back that was not filled.</summary>
    public void GiveBack(PooledBlock block) => _pool.Return(block);

    /// <summary>Keeps a piece.</summary>
    /// <param name="state">The file's state when it was read.</param>
    /// <param name="nr">Number of the piece.</param>
    /// <param name="block">Its contents, up to the end of the file.</param>
    public void Add(in ContentState state, ulong nr, PooledBlock block)
    {
        lock (_latch)
        {
            if (_pieces.TryGetValue((state.Ino, nr), out var old))
                Remove(old);
            _pieces.Add((state.Ino, nr), _order.AddFirst(new Piece(state, nr, block)));
        }
    }

    /// <summary>Keeps the whole pieces of what was read.</summary>
    /// <param name="state">The file's state when it was read.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">Contents, perhaps up to the end of the file.</param>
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
        lock (_latch)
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
