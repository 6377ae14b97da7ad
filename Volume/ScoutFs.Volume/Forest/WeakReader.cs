using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Forest;

/// <summary>Reads items without cluster locks, from the super block of a recent commit.</summary>
/// <remarks>
/// The roots, log trees and merge status all come from one read of the super block, so each delta is counted exactly
/// once. They are cached for up to 5 s, so results can be that old. Thread-safe; reads are serialized.
/// </remarks>
public sealed class WeakReader : IDisposable
{
    // A read of the super block can be torn by a concurrent write.
    private const int TornAttempts = 4;
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private readonly IBlockDevice _meta;
    private readonly BlockCache _cache;
    private readonly TimeProvider _time;
    private readonly BlockPool _pool = new(1);
    private readonly AsyncMutex _mutex = new();
    private ForestRoots? _roots;
    private (BlockRef Fs, BlockRef Logs) _refs;
    private long _rootsTime;

    /// <summary>Creates a reader over the metadata device.</summary>
    public WeakReader(IBlockDevice meta, BlockCache cache, TimeProvider time)
    {
        _meta = meta;
        _cache = cache;
        _time = time;
    }

    /// <summary>Reads one total.</summary>
    /// <returns>None, whether it exists, and the total; Corrupt, Io, NoBuffers or Cancelled.</returns>
    public async ValueTask<(FsError Error, bool IsFound, XattrTotalItem Total)> ReadTotalAsync(
        ItemKey key, CancellationToken cancellationToken)
    {
        bool isFound = false;
        var total = default(XattrTotalItem);
        var error = await ScanAsync(
            key,
            key,
            cursor =>
            {
                _cache.Counters.Add(Counter.TotlReadItem);
                isFound = true;
                total = Disk.Ref<XattrTotalItem>(cursor.Value);
                return false;
            },
            cancellationToken);
        return (error, isFound, total);
    }

    /// <summary>Scans the items of one zone in key order.</summary>
    /// <remarks>If a block is reused during the scan, the rest of the range is read from newer roots.</remarks>
    /// <param name="first">First key.</param>
    /// <param name="last">Last key, inclusive.</param>
    /// <param name="take">Called for each item. Returning false ends the scan.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>None, Corrupt, Io, NoBuffers or Cancelled.</returns>
    public async ValueTask<FsError> ScanAsync(
        ItemKey first, ItemKey last, Func<ForestCursor, bool> take, CancellationToken cancellationToken)
    {
        if (await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return FsError.Cancelled;
        try
        {
            return await ScanLockedAsync(first, last, take, cancellationToken);
        }
        finally
        {
            _mutex.Leave();
        }
    }

    /// <summary>Reads the current super block.</summary>
    /// <returns>None and the super block; Corrupt, Io, Cancelled.</returns>
    public async ValueTask<(FsError Error, SuperBlock Super)> ReadSuperAsync(CancellationToken cancellationToken)
    {
        if (await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return (FsError.Cancelled, default);
        try
        {
            return await ReadSuperLockedAsync(cancellationToken);
        }
        finally
        {
            _mutex.Leave();
        }
    }

    /// <summary>Drops the cached roots, so that the next read starts from the current super block.</summary>
    public async ValueTask<FsError> InvalidateAsync(CancellationToken cancellationToken)
    {
        if (await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return FsError.Cancelled;
        _roots = null;
        _mutex.Leave();
        return FsError.None;
    }

    /// <inheritdoc/>
    public void Dispose() => _pool.Dispose();

    private async ValueTask<FsError> ScanLockedAsync(
        ItemKey first, ItemKey last, Func<ForestCursor, bool> take, CancellationToken cancellationToken)
    {
        var at = first;
        var stale = default(StaleCheck);
        while (true)
        {
            var error = await LoadRootsAsync(cancellationToken);
            if (error == FsError.None)
            {
                using var cursor = new ForestCursor(_cache, _roots!);
                var status = await cursor.SeekAsync(at, last, cancellationToken);
                while (status == BtreeStatus.Found)
                {
                    at = cursor.Key.Next();
                    if (!take(cursor) || at > last)
                        return FsError.None;
                    status = await cursor.MoveNextAsync(cancellationToken);
                }

                if (status == BtreeStatus.End)
                    return FsError.None;
                error = cursor.Error;
            }

            _roots = null;
            if (error != FsError.Stale)
                return error;
            if (stale.IsDamage(_refs.Fs, _refs.Logs))
                return FsError.Corrupt;
        }
    }

    private async ValueTask<FsError> LoadRootsAsync(CancellationToken cancellationToken)
    {
        if (_roots is not null && _time.GetElapsedTime(_rootsTime) < MaxAge)
            return FsError.None;
        long now = _time.GetTimestamp();
        var (error, super) = await ReadSuperLockedAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        _refs = (super.FsRoot.Ref, super.LogsRoot.Ref);
        (_roots, error, _) = await ForestRoots.LoadAsync(
            _cache, super.FsRoot, super.LogsRoot, super.LogMerge, cancellationToken);
        _rootsTime = now;
        return error;
    }

    private async ValueTask<(FsError Error, SuperBlock Super)> ReadSuperLockedAsync(CancellationToken cancellationToken)
    {
        var block = _pool.TryRent()!;
        try
        {
            for (int attempt = 0; attempt < TornAttempts; attempt++)
            {
                var error = await SmallBlocks.ReadAsync(
                    _meta, FormatConstants.SuperBlkno, block.Memory, cancellationToken);
                if (error != FsError.None)
                    return (error, default);
                var bytes = block.GetSpan()[..FormatConstants.SmallBlockBytes];
                if (!SmallBlocks.Verify(bytes, BlockMagic.Super, FormatConstants.SuperBlkno, _cache.Fsid).IsFound)
                    return (FsError.None, Disk.Ref<SuperBlock>(bytes));
            }

            return (FsError.Corrupt, default);
        }
        finally
        {
            _pool.Return(block);
        }
    }
}
