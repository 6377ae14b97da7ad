using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Transactions;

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

/// <summary>A cache of file data that was read ahead, or read where the OS cannot cache it.</summary>
/// <remarks>
/// <para>Each cached chunk is tagged with the state of its file. A reader first gets the current state under the
/// cluster lock and never matches an older one, so nothing has to be invalidated when a lock is released or a file
/// changes. Chunks from an earlier grant of the lock are used only after <see cref="Revalidate"/>.</para>
/// <para>Chunks are 64 KiB, aligned within the file, and evicted in about LRU order. A chunk is pinned while it is
/// loaded or copied, which happens outside the cache's lock. Thread-safe, with or without the mount-wide
/// lock.</para>
/// </remarks>
public sealed class FileCache : IDisposable
{
    /// <summary>Size of a chunk in bytes.</summary>
    public const int PieceBytes = BlockPool.BlockBytes;

    private const int TouchCount = 4096;

    private readonly Lock _lock = new();
    private readonly BlockPool _pool;
    private readonly Dictionary<(ulong Ino, ulong Nr), Piece> _pieces = [];
    private readonly Stack<Piece> _free = new();

    // Least recently used last. Chunks that are loading are not listed.
    private readonly LinkedList<Piece> _order = [];

    // Direct-mapped hints for reads without the lock. An entry may since have been evicted, or reused for other data.
    private readonly Piece?[] _reread = new Piece?[TouchCount];

    // Direct-mapped history of where reads ended and which chunks they touched. A collision replaces the entry.
    private readonly (ulong Ino, ulong End)[] _ends = new (ulong, ulong)[TouchCount];
    private readonly (ulong Ino, ulong Nr)[] _touched = new (ulong, ulong)[TouchCount];

    /// <summary>Creates an empty cache.</summary>
    /// <param name="capacityBytes">Capacity, at least 1 MiB; allocated on demand.</param>
    /// <param name="advise">Receives the address and size of that memory before its first use.</param>
    public FileCache(long capacityBytes, Action<nint, long>? advise = null) =>
        _pool = new BlockPool((int)(capacityBytes / PieceBytes), advise);

    /// <summary>The capacity in bytes.</summary>
    public long CapacityBytes => (long)_pool.CapacityBlocks * PieceBytes;

    /// <summary>Memory used by cached data, in bytes.</summary>
    public long MemoryBytes => (long)_pool.RentedBlocks * PieceBytes;

    /// <summary>Whether a file is small enough to be cached whole without displacing all other files.</summary>
    public bool Fits(ulong fileBytes) => fileBytes <= (ulong)CapacityBytes / 4;

    /// <summary>Copies a range if all of it is cached.</summary>
    /// <param name="state">Current state of the file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="target">Receives the bytes; must not extend past EOF. Undefined after a miss.</param>
    /// <param name="pinned">If not null, receives the chunks instead of a copy. Empty before, and after a miss.</param>
    public bool TryRead(in ContentState state, ulong offset, Span<byte> target, PinnedChunks? pinned = null) =>
        (target.Length <= PieceBytes || HasAll(state, offset, target.Length))
        && TryCopy(state, offset, target, pinned, takesLock: true);

    /// <summary>Like <see cref="TryRead"/> without the cache's lock, for bytes that were read before.
    /// </summary>
    public bool TryReadAgain(in ContentState state, ulong offset, Span<byte> target, PinnedChunks? pinned) =>
        TryCopy(state, offset, target, pinned, takesLock: false);

    /// <summary>Whether a chunk is cached or loading for the file's current state.</summary>
    public bool Has(in ContentState state, ulong nr)
    {
        lock (_lock)
            return _pieces.TryGetValue((state.Ino, nr), out var piece) && piece.State == state;
    }

    /// <summary>Counts the bytes at the start of a range that are cached or loading.</summary>
    internal int CountLeading(in ContentState state, ulong offset, int bytes)
    {
        ulong end = offset + (ulong)bytes;
        ulong nr = offset / PieceBytes;
        while (nr * PieceBytes < end && Has(state, nr))
            nr++;
        return (int)(Math.Clamp(nr * PieceBytes, offset, end) - offset);
    }

    /// <summary>Returns what is completed when the last loading chunk of a range has been loaded or dropped. Null if
    /// none is loading, or if a chunk is missing.</summary>
    internal PendingEvent? FindLoad(in ContentState state, ulong offset, int bytes)
    {
        lock (_lock)
        {
            Piece? loading = null;
            for (ulong nr = offset / PieceBytes; nr * PieceBytes < offset + (ulong)bytes; nr++)
            {
                if (Find(state, nr) is not { } piece)
                    return null;
                loading = piece.IsLoading ? piece : loading;
            }

            return loading is null ? null : loading.Loaded ??= new PendingEvent();
        }
    }

    /// <summary>Records that a range was read, and returns whether any of it had been read ahead.</summary>
    /// <param name="state">Current state of the file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">Length.</param>
    /// <param name="keeps">False to drop the chunks that were read ahead and have now been read to their end.</param>
    internal bool Consume(in ContentState state, ulong offset, int bytes, bool keeps)
    {
        ulong end = offset + (ulong)bytes;
        bool wasAhead = false;
        lock (_lock)
        {
            for (ulong nr = offset / PieceBytes; nr * PieceBytes < end; nr++)
            {
                if (Find(state, nr) is not { IsAhead: true } piece)
                    continue;
                int reached = (int)Math.Min(end - (nr * PieceBytes), PieceBytes);
                wasAhead |= reached > piece.ConsumedBytes;
                piece.ConsumedBytes = Math.Max(piece.ConsumedBytes, reached);
                piece.IsAhead = Math.Min(state.Size, (nr + 1) * PieceBytes) > end;
                if (!piece.IsAhead && !keeps)
                    Remove(piece);
            }
        }

        return wasAhead;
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
        lock (_lock)
        {
            var block = _pool.TryRent();
            int chances = _order.Count;
            for (; block is null && _order.Last is { } last; block = _pool.TryRent())
            {
                if (last.Value.IsReread && chances-- > 0)
                    MoveToFront(last.Value);
                else
                    Remove(last.Value);
            }

            return block;
        }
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
            _order.AddFirst(Insert(state, nr, block).Node);
    }

    /// <summary>Adds a chunk that is being read ahead. It cannot be read or evicted until
    /// <see cref="EndLoad"/>.</summary>
    internal Piece BeginLoad(in ContentState state, ulong nr, PooledBlock block)
    {
        lock (_lock)
        {
            var piece = Insert(state, nr, block);
            piece.IsLoading = piece.IsAhead = true;
            piece.ConsumedBytes = 0;
            _ = piece.TryPin();
            return piece;
        }
    }

    /// <summary>Makes a loading chunk readable, or drops it, and wakes its readers.</summary>
    internal void EndLoad(Piece piece, bool isValid)
    {
        lock (_lock)
        {
            piece.IsLoading = false;
            if (_pieces.GetValueOrDefault((piece.State.Ino, piece.Nr)) == piece)
            {
                _order.AddFirst(piece.Node);
                if (!isValid)
                    Remove(piece);
            }

            piece.Loaded?.Complete();
            piece.Loaded = null;
            Unpin(piece);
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
                Remove(last.Value);
        }

        _pool.Dispose();
    }

    /// <summary>Ends one use of a chunk's data.</summary>
    internal void Unpin(Piece piece)
    {
        if (!piece.Unpin())
            return;
        lock (_lock)
        {
            _pool.Return(piece.Block);
            _free.Push(piece);
        }
    }

    private bool TryCopy(in ContentState state, ulong offset, Span<byte> target, PinnedChunks? pinned, bool takesLock)
    {
        while (!target.IsEmpty)
        {
            int skip = (int)(offset % PieceBytes);
            int count = Math.Min(target.Length, PieceBytes - skip);
            ulong nr = offset / PieceBytes;
            if ((takesLock ? TryPin(state, nr) : TryPinAgain(state, nr, skip + count)) is not { } piece)
            {
                pinned?.Release();
                return false;
            }

            if (pinned is null)
            {
                piece.Block.GetSpan().Slice(skip, count).CopyTo(target);
                Unpin(piece);
            }
            else
            {
                pinned.Add(this, piece, skip, count);
            }

            target = target[count..];
            offset += (ulong)count;
        }

        return true;
    }

    private ref Piece? HintOf(ulong ino, ulong nr) =>
        ref _reread[(((ino * 0x9e3779b97f4a7c15) >> 52) + nr) % TouchCount];

    // A pinned chunk is not reused, so it is identified only after it has been pinned.
    private Piece? TryPinAgain(in ContentState state, ulong nr, int end)
    {
        if (Volatile.Read(ref HintOf(state.Ino, nr)) is not { IsPublished: true } piece || !piece.TryPin())
            return null;
        if (piece.IsPublished && piece.Nr == nr && piece.State == state
            && (!piece.IsAhead || end <= piece.ConsumedBytes))
        {
            piece.IsReread = true;
            return piece;
        }

        Unpin(piece);
        return null;
    }

    private void MoveToFront(Piece piece)
    {
        piece.IsReread = false;
        _order.Remove(piece.Node);
        _order.AddFirst(piece.Node);
    }

    private Piece? TryPin(in ContentState state, ulong nr)
    {
        lock (_lock)
        {
            if (Find(state, nr) is not { IsLoading: false } piece)
                return null;
            MoveToFront(piece);
            _ = piece.TryPin();
            piece.IsPublished = true;
            Volatile.Write(ref HintOf(state.Ino, nr), piece);
            return piece;
        }
    }

    private bool HasAll(in ContentState state, ulong offset, int bytes)
    {
        lock (_lock)
        {
            for (ulong nr = offset / PieceBytes; nr * PieceBytes < offset + (ulong)bytes; nr++)
            {
                if (Find(state, nr) is not { IsLoading: false })
                    return false;
            }

            return true;
        }
    }

    // Drops a chunk of another version of the file.
    private Piece? Find(in ContentState state, ulong nr)
    {
        if (!_pieces.TryGetValue((state.Ino, nr), out var piece) || piece.State == state)
            return piece;
        if (!piece.State.HasSameItem(state))
            Remove(piece);
        return null;
    }

    // A chunk that is loading has not been verified under its own grant, and never will be.
    private Piece? FindOfOtherGrant(in ContentState state, ulong nr) =>
        _pieces.TryGetValue((state.Ino, nr), out var piece) && !piece.IsLoading && piece.State != state
            && piece.State.HasSameItem(state)
            ? piece
            : null;

    private Piece Insert(in ContentState state, ulong nr, PooledBlock block)
    {
        if (_pieces.TryGetValue((state.Ino, nr), out var old))
            Remove(old);
        if (!_free.TryPop(out var piece))
            piece = new Piece(block);
        (piece.State, piece.Nr, piece.Block, piece.IsAhead, piece.IsReread) = (state, nr, block, false, false);
        piece.PinFirst();
        _pieces.Add((state.Ino, nr), piece);
        return piece;
    }

    private void Remove(Piece piece)
    {
        _ = _pieces.Remove((piece.State.Ino, piece.Nr));
        if (!piece.IsLoading)
            _order.Remove(piece.Node);
        piece.IsPublished = false;
        Unpin(piece);
    }

    /// <summary>A chunk. Pooled, and guarded by the cache's lock, except for pinning.</summary>
    internal sealed class Piece
    {
        // One while it is in the cache, and one for each load or copy in progress.
        private int _pinCount;
        private volatile bool _isPublished;

        /// <summary>Creates a chunk that is in no list.</summary>
        public Piece(PooledBlock block) => (Block, Node) = (block, new LinkedListNode<Piece>(this));

        /// <summary>Its node in the LRU list.</summary>
        public LinkedListNode<Piece> Node { get; }

        /// <summary>The state of the file that the data belongs to. Constant while it is loading.</summary>
        public ContentState State { get; set; }

        /// <summary>Index in the file.</summary>
        public ulong Nr { get; set; }

        /// <summary>The data.</summary>
        public PooledBlock Block { get; set; }

        /// <summary>Whether it may be read without the lock.</summary>
        public bool IsPublished { get => _isPublished; set => _isPublished = value; }

        /// <summary>Whether it was read without the lock since it was last moved in the LRU list.</summary>
        public bool IsReread { get; set; }

        /// <summary>Whether it is being read from the device.</summary>
        public bool IsLoading { get; set; }

        /// <summary>Whether it was read ahead, and no reader has reached its end.</summary>
        public bool IsAhead { get; set; }

        /// <summary>Of a chunk that was read ahead, the end of the furthest read.</summary>
        public int ConsumedBytes { get; set; }

        /// <summary>Null unless a reader waits for the load.</summary>
        public PendingEvent? Loaded { get; set; }

        /// <summary>Pins a free chunk for the cache.</summary>
        public void PinFirst() => Volatile.Write(ref _pinCount, 1);

        /// <summary>Pins the chunk unless it is free.</summary>
        public bool TryPin()
        {
            while (Volatile.Read(ref _pinCount) is > 0 and var count)
            {
                if (Interlocked.CompareExchange(ref _pinCount, count + 1, count) == count)
                    return true;
            }

            return false;
        }

        /// <summary>Drops a pin, and returns whether it was the last.</summary>
        public bool Unpin() => Interlocked.Decrement(ref _pinCount) == 0;
    }
}
