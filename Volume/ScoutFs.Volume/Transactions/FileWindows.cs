using System;
using System.Collections.Generic;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Transactions;

/// <summary>Sets free extents aside for the next blocks of files, so that they stay contiguous beside other
/// writers and when they are written out of order.</summary>
/// <remarks>A window maps a range of a file to free blocks. It exists only in memory: every commit records its blocks
/// as free. Guarded by the mount lock.</remarks>
/// <param name="time">Clock.</param>
/// <param name="release">Receives blocks that are no longer set aside.</param>
internal sealed class FileWindows(TimeProvider time, Action<FreeExtent> release)
{
    // 8 MiB. Smaller files get only the window that their request names.
    private const ulong MinFileBlocks = 2048;

    // 256 MiB.
    private const ulong MaxWindowBlocks = 65536;

    // 64 MiB. A writer that skips more is taken to write a sparse file.
    private const ulong MaxSkippedBlocks = 16384;
    // Most windows are those of closed files, and each costs every commit some time. So the table grows beyond this
    // only when a file that has lost its window needs another.
    private const int MinFiles = 16;

    // A commit reserves two metadata blocks for each piece, and a mount may have as few as 512.
    private const int MetaBlocksOfFile = 16;
    private const int SparePieces = 48;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<ulong, Window> _windows = [];
    private readonly List<Piece> _suspended = [];

    // Direct-mapped: files that have lost their windows to others.
    private readonly ulong[] _evicted = new ulong[1021];
    private int _capacity = MinFiles;
    private int _maxCapacity = MinFiles;

    /// <summary>The number of extents that are set aside.</summary>
    public int ExtentCount { get; private set; }

    /// <summary>The number of blocks that are set aside.</summary>
    public ulong Blocks { get; private set; }

    /// <summary>Chooses the logical range of a new window for a block that has none.</summary>
    /// <param name="request">The blocks to allocate.</param>
    /// <param name="item">The inode.</param>
    /// <param name="isInterrupted">Whether another file has allocated since this one did.</param>
    /// <returns>A count of 0 if the file should get no window.</returns>
    public (ulong Start, ulong Count) Plan(in BlockRequest request, in InodeItem item, bool isInterrupted)
    {
        var (ino, block, want) = request;
        ulong online = item.OnlineBlocks;
        ulong size = (item.Size.Value + FormatConstants.SmallBlockBytes - 1) / FormatConstants.SmallBlockBytes;
        bool isSizeSet = size > block;
        if (!isSizeSet && !isInterrupted && !_windows.ContainsKey(ino))
            return default;
        ulong end = _windows.TryGetValue(ino, out var window) ? window.End : 0;
        if ((isSizeSet ? size : online) < MinFileBlocks || end > block || block > online + MaxSkippedBlocks)
            return (block, Math.Min(request.Ahead, MaxWindowBlocks));
        ulong start = Math.Max(end, Math.Min(block, online));
        return (start, Math.Min(isSizeSet ? Math.Max(size, block + want) - start : 4 * online, MaxWindowBlocks));
    }

    /// <summary>Sets an extent aside for the blocks of a file from a start.</summary>
    public void Open(ulong ino, ulong start, in FreeExtent extent)
    {
        if (!_windows.TryGetValue(ino, out var window))
        {
            if (_windows.Count >= _capacity && _capacity < _maxCapacity && EvictedSlot(ino) == ino)
                _capacity++;
            while (_windows.Count >= _capacity)
            {
                ulong oldest = LeastRecent();
                EvictedSlot(oldest) = oldest;
                window = Close(oldest);
            }

            _windows.Add(ino, window ??= new Window());
        }

        window.End = Math.Max(window.End, start + extent.Count);
        window.UsedAt = time.GetTimestamp();
        Add(window, new Piece(ino, start, extent));
    }

    /// <summary>Whether blocks are set aside for a place in a file.</summary>
    public bool Has(ulong ino, ulong block) => _windows.TryGetValue(ino, out var window) && window.Find(block) >= 0;

    /// <summary>Takes up to a number of blocks that are set aside for a place in a file.</summary>
    public bool TryTake(ulong ino, ulong block, ulong want, out FreeExtent extent)
    {
        extent = default;
        if (!_windows.TryGetValue(ino, out var window) || window.Find(block) is not (>= 0 and var i))
            return false;
        var (_, first, free) = window.Pieces[i];
        ulong skipped = block - first;
        extent = new FreeExtent(free.Start + skipped, Math.Min(want, free.Count - skipped));
        RemoveAt(window, i);
        Add(window, new Piece(ino, first, free with { Count = skipped }));
        Add(window, new Piece(ino, block + extent.Count, new FreeExtent(extent.End, free.End - extent.End)));
        window.UsedAt = time.GetTimestamp();
        return true;
    }

    /// <summary>Sets blocks aside again, or releases them if the file has no window that reaches them.</summary>
    public void Restore(ulong ino, ulong block, in FreeExtent extent)
    {
        if (_windows.TryGetValue(ino, out var window) && block < window.End)
            Add(window, new Piece(ino, block, extent));
        else
            release(extent);
    }

    /// <summary>Appends the extents that are set aside.</summary>
    public void ListExtents(List<FreeExtent> extents)
    {
        foreach (var window in _windows.Values)
        {
            foreach (var piece in window.Pieces)
                extents.Add(piece.Extent);
        }
    }

    /// <summary>Gives up the blocks when a transaction ends, but remembers those of files that are in use.</summary>
    /// <param name="metaBlocks">The mount's free metadata blocks in the next transaction.</param>
    public void Suspend(int metaBlocks)
    {
        foreach (var (ino, window) in _windows)
        {
            _suspended.AddRange(window.Pieces);
            window.Pieces.Clear();
            if (time.GetElapsedTime(window.UsedAt) >= IdleTime)
                _ = _windows.Remove(ino);
        }

        _ = _suspended.RemoveAll(piece => !_windows.ContainsKey(piece.Ino));
        _maxCapacity = Math.Max(MinFiles, metaBlocks / MetaBlocksOfFile);
        _capacity = Math.Clamp(_windows.Count, MinFiles, _maxCapacity);
        ExtentCount = 0;
        Blocks = 0;
    }

    /// <summary>Forgets the remembered pieces.</summary>
    public void ForgetSuspended() => _suspended.Clear();

    /// <summary>Gets a remembered piece, which a refill takes from the tree again if it is still free.</summary>
    public bool TryResume(out Piece piece)
    {
        piece = _suspended.Count > 0 ? _suspended[^1] : default;
        if (_suspended.Count == 0)
            return false;
        _suspended.RemoveAt(_suspended.Count - 1);
        return true;
    }

    /// <summary>Releases the blocks of one file.</summary>
    public void Release(ulong ino)
    {
        if (_windows.ContainsKey(ino))
            _ = Close(ino);
    }

    /// <summary>Releases all blocks, because the mount has no others. Returns whether there were any.</summary>
    public bool CloseAll()
    {
        bool hasBlocks = Blocks > 0;
        foreach (ulong ino in _windows.Keys)
            _ = Close(ino);
        return hasBlocks;
    }

    private ref ulong EvictedSlot(ulong ino) => ref _evicted[ino % (ulong)_evicted.Length];

    private ulong LeastRecent()
    {
        var (oldest, usedAt) = (0UL, long.MaxValue);
        foreach (var (ino, window) in _windows)
        {
            if (window.UsedAt < usedAt)
                (oldest, usedAt) = (ino, window.UsedAt);
        }

        return oldest;
    }

    private Window MostSplit()
    {
        Window? most = null;
        foreach (var window in _windows.Values)
            most = window.Pieces.Count > (most?.Pieces.Count ?? 0) ? window : most;
        return most!;
    }

    private Window Close(ulong ino)
    {
        _ = _windows.Remove(ino, out var window);
        while (window!.Pieces.Count > 0)
            release(RemoveAt(window, window.Pieces.Count - 1));
        window.End = 0;
        return window;
    }

    private void Add(Window window, in Piece piece)
    {
        if (piece.Extent.Count == 0)
            return;
        if (ExtentCount >= _capacity + SparePieces)
            release(RemoveAt(MostSplit(), 0));
        window.Pieces.Add(piece);
        ExtentCount++;
        Blocks += piece.Extent.Count;
    }

    private FreeExtent RemoveAt(Window window, int index)
    {
        var extent = window.Pieces[index].Extent;
        window.Pieces.RemoveAt(index);
        ExtentCount--;
        Blocks -= extent.Count;
        return extent;
    }

    /// <summary>Free blocks that are set aside for consecutive blocks of a file.</summary>
    /// <param name="Ino">The file.</param>
    /// <param name="Block">The first logical block.</param>
    /// <param name="Extent">The free blocks.</param>
    internal readonly record struct Piece(ulong Ino, ulong Block, FreeExtent Extent);

    private sealed class Window
    {
        public readonly List<Piece> Pieces = [];

        // The logical block after the range.
        public ulong End;
        public long UsedAt;

        // The index of the piece for a logical block, or -1.
        public int Find(ulong block)
        {
            int i = Pieces.Count - 1;
            while (i >= 0 && (block < Pieces[i].Block || block - Pieces[i].Block >= Pieces[i].Extent.Count))
                i--;
            return i;
        }
    }
}
