using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Forest;

/// <summary>
/// Iterates over the filesystem's current items by merging fs_root and all log trees in key order. The version with the
/// greatest seq wins, deleted items are hidden, and totals are summed (format §9.5).
/// </summary>
/// <remarks>
/// <para>Uses a heap of btree cursors, so each item costs one heap step and no allocation. Each tree leases one leaf,
/// so the cache needs at least <c>2 × sources + 16</c> blocks.</para>
/// <para>A search within one lock range skips the log trees whose bloom filters exclude that range. After a call
/// returns <see cref="BtreeStatus.NeedBlock"/>, await <see cref="LoadAsync"/> and retry; no item is lost. Not
/// thread-safe.</para>
/// </remarks>
public sealed class ForestCursor : IDisposable
{
    private readonly BlockCache _cache;
    private readonly IReadOnlyList<ForestSource> _sources;
    private readonly BtreeCursor[] _cursors;
    private readonly byte[] _totals = new byte[16];
    private SourceHeap _heap;

    // _toMove[0.._toMoveCount-1] holds the sources that still need positioning. They are processed from the end.
    private readonly int[] _toMove;
    private int _toMoveCount;
    private bool _isSeeking;
    private ItemKey _seekKey;
    private ItemKey _end;
    private int _neededSource;
    private BlockRef _neededBloom;

    private int _winner;
    private ulong _winnerSeq;
    private bool _isTotal;

    /// <summary>Creates a cursor over one committed state of the forest.</summary>
    /// <param name="cache">Cache of the metadata device.</param>
    /// <param name="roots">The roots of that state.</param>
    /// <param name="readAheadBlocks">The number of leaves to read ahead in each tree; 0 for lookups.</param>
    public ForestCursor(BlockCache cache, ForestRoots roots, int readAheadBlocks = 0)
    {
        _cache = cache;
        _sources = roots.Sources;
        _cursors = new BtreeCursor[_sources.Count];
        _heap = new SourceHeap(_sources.Count);
        _toMove = new int[_sources.Count];
        for (int i = 0; i < _cursors.Length; i++)
        {
            _cursors[i] = new BtreeCursor(cache, readAheadBlocks);
            _cursors[i].SetRoot(_sources[i].Root);
        }
    }

    /// <summary>Describes the corruption after <see cref="BtreeStatus.Corrupt"/>.</summary>
    public Corruption Fault { get; private set; }

    /// <summary>The cause of <see cref="BtreeStatus.Corrupt"/>: Corrupt, Stale, Io, NoBuffers or Cancelled.</summary>
    public FsError Error { get; private set; }

    /// <summary>Key of the current item; valid after Found until the next call.</summary>
    public ref readonly ItemKey Key => ref _heap.KeyOf(_winner);

    /// <summary>Seq of the winning version; for totals the greatest seq of all versions.</summary>
    public ulong Seq => _winnerSeq;

    /// <summary>Value of the current item; valid until the next call.</summary>
    public ReadOnlySpan<byte> Value => _isTotal ? _totals : _cursors[_winner].Value;

    /// <summary>Block the winning version is in, for messages.</summary>
    public ulong LeafBlkno => _cursors[_winner].LeafBlkno;

    /// <summary>Tree the winning version is in, for messages.</summary>
    public ForestSource Source => _sources[_winner];

    /// <summary>Moves to the first item in start..end (inclusive).</summary>
    /// <returns>Found, End, NeedBlock (load, then call <see cref="MoveNext"/>) or Corrupt.</returns>
    public BtreeStatus Seek(in ItemKey start, in ItemKey end)
    {
        _seekKey = start;
        _end = end;
        _isSeeking = true;
        _heap.Clear();
        _toMoveCount = _sources.Count;
        for (int i = 0; i < _toMoveCount; i++)
            _toMove[i] = i;
        return MoveNext();
    }

    /// <summary>Moves to the next item, or resumes a move that returned NeedBlock.</summary>
    /// <returns>Found, End, NeedBlock (load, then call this again) or Corrupt.</returns>
    public BtreeStatus MoveNext()
    {
        while (true)
        {
            var status = MoveSources();
            if (status != BtreeStatus.Found)
                return status;
            _isSeeking = false;
            if (_heap.IsEmpty || _heap.FirstKey > _end)
                return BtreeStatus.End;
            if (!TakeVersions(out bool isLive))
                return BtreeStatus.Corrupt;
            if (isLive)
                return BtreeStatus.Found;
        }
    }

    /// <summary>Loads the block that the last call needed.</summary>
    /// <returns>None, or the error, which <see cref="Fault"/> describes.</returns>
    public async ValueTask<FsError> LoadAsync(CancellationToken cancellationToken)
    {
        if (!_neededBloom.IsNone)
        {
            var result = await _cache.LoadAsync(_neededBloom, BlockMagic.Bloom, cancellationToken);
            Error = result.Error;
            Fault = result.Corruption;
        }
        else
        {
            Error = await _cursors[_neededSource].LoadAsync(cancellationToken);
            Fault = _cursors[_neededSource].Fault;
        }

        return Error;
    }

    /// <summary><see cref="Seek"/> that waits for blocks; completes synchronously when all are cached.</summary>
    /// <returns>Found, End or Corrupt (also when a block could not be read: see <see cref="Error"/>).</returns>
    public ValueTask<BtreeStatus> SeekAsync(in ItemKey start, in ItemKey end, CancellationToken cancellationToken)
    {
        var status = Seek(start, end);
        return status == BtreeStatus.NeedBlock ? MoveNextSlowAsync(cancellationToken) : new(status);
    }

    /// <summary><see cref="MoveNext"/> that waits for blocks; completes synchronously when all are cached.</summary>
    /// <returns>Found, End or Corrupt (also when a block could not be read: see <see cref="Error"/>).</returns>
    public ValueTask<BtreeStatus> MoveNextAsync(CancellationToken cancellationToken)
    {
        var status = MoveNext();
        return status == BtreeStatus.NeedBlock ? MoveNextSlowAsync(cancellationToken) : new(status);
    }

    /// <summary>Releases all leased leaves. The cursor can seek again.</summary>
    public void Release()
    {
        foreach (var cursor in _cursors)
            cursor.Release();
    }

    /// <inheritdoc/>
    public void Dispose() => Release();

    private async ValueTask<BtreeStatus> MoveNextSlowAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (await LoadAsync(cancellationToken) != FsError.None)
                return BtreeStatus.Corrupt;
            var status = MoveNext();
            if (status != BtreeStatus.NeedBlock)
                return status;
        }
    }

    // Positions every source that has to move and puts it into the heap.
    private BtreeStatus MoveSources()
    {
        while (_toMoveCount > 0)
        {
            int source = _toMove[_toMoveCount - 1];
            var status = _isSeeking ? SeekSource(source) : _cursors[source].MoveNext();
            if (status == BtreeStatus.NeedBlock)
            {
                _neededSource = source;
                return status;
            }

            if (status == BtreeStatus.Corrupt)
            {
                Error = _cursors[source].Error;
                Fault = _cursors[source].Fault;
                return status;
            }

            _toMoveCount--;
            if (status == BtreeStatus.Found)
                _heap.Push(source, _cursors[source].Key);
        }

        return BtreeStatus.Found;
    }

    private BtreeStatus SeekSource(int source)
    {
        _neededBloom = default;
        var tree = _sources[source];
        if (tree.Layer != ForestLayer.Merged)
        {
            var lockStart = Keys.LockStart(_seekKey);
            if (lockStart == Keys.LockStart(_end))
            {
                // A log tree without a bloom block has never had an item (format §9.4).
                if (tree.BloomRef.IsNone)
                    return BtreeStatus.End;
                if (!_cache.TryGet(tree.BloomRef, BlockMagic.Bloom, out var bloom))
                {
                    _neededBloom = tree.BloomRef;
                    return BtreeStatus.NeedBlock;
                }

                bool mayHave = new BloomProbe(lockStart).MayBeIn(bloom.Bytes);
                _cache.Counters.Add(mayHave ? Counter.ForestBloomPass : Counter.ForestBloomFail);
                bloom.Dispose();
                if (!mayHave)
                    return BtreeStatus.End;
            }
        }

        return _cursors[source].Seek(_seekKey);
    }

    // Pops every version of the smallest key, picks the winner and queues their sources to be advanced.
    private bool TakeVersions(out bool isLive)
    {
        isLive = false;
        _toMoveCount = 0;
        var key = _heap.FirstKey;
        _isTotal = key.Zone == KeyZone.XattrTotal;
        _winner = _heap.First;
        _winnerSeq = 0;
        var sum = default(TotalsSum);
        while (!_heap.IsEmpty && _heap.FirstKey == key)
        {
            int source = _heap.Pop();
            ref readonly var item = ref _cursors[source].Item;
            if (_toMoveCount == 0 || item.Seq > _winnerSeq)
            {
                _winner = source;
                _winnerSeq = item.Seq;
            }

            if (_isTotal)
            {
                var value = _cursors[source].Value;
                if (value.Length != _totals.Length)
                {
                    Error = FsError.Corrupt;
                    Fault = new Corruption(
                        CorruptionSite.ItemValueLength,
                        _cursors[source].LeafBlkno,
                        (ulong)_totals.Length,
                        (ulong)value.Length);
                    return false;
                }

                sum.Add(_sources[source].Layer, item.Seq, Disk.Ref<XattrTotalItem>(value));
            }

            _toMove[_toMoveCount++] = source;
        }

        if (_isTotal)
        {
            var result = sum.Result();
            Disk.Ref<XattrTotalItem>(_totals.AsSpan()) = result;
            isLive = result.Total != 0 || result.Count != 0;
        }
        else
        {
            isLive = (_cursors[_winner].Item.Flags & BtreeItem.FlagDeletion) == 0;
        }

        return true;
    }
}
