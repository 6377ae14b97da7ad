using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Handles;

/// <summary>What a recorded page means for the earlier versions of that page.</summary>
internal enum PageRecord
{
    /// <summary>It equals the one that is known, if there is one.</summary>
    Same,

    /// <summary>Windows may hold this version or an earlier one.</summary>
    Further,

    /// <summary>Windows holds this version.</summary>
    Only,
}

/// <summary>The checksums of the versions that Windows may hold of some pages of a file. Thread-safe.</summary>
internal sealed class PageChecksums
{
    /// <summary>The size of a page.</summary>
    public const int PageBytes = 4096;

    /// <summary>The memory that a chunk takes. It covers 512 KiB of the file.</summary>
    public const int ChunkBytes = ChunkPages * sizeof(uint);

    private const int ChunkPages = 128;
    private const int MaxFurtherPages = 4096;
    private const int MaxFurtherVersions = 8;

    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, uint[]> _chunks = [];
    private readonly Dictionary<ulong, uint[]> _further = [];
    private readonly Dictionary<ulong, uint> _refused = [];

    // Spans the pages with data that were not recorded for lack of memory.
    private (ulong First, ulong Last) _skipped = (ulong.MaxValue, 0);

    /// <summary>The number of chunks.</summary>
    public int ChunkCount => _chunks.Count;

    /// <summary>Whether a range consists of whole pages, as that of paging I/O does.</summary>
    public static bool IsAligned(ulong offset, int length) => (offset | (uint)length) % PageBytes == 0;

    /// <summary>Returns the checksum of a page, padded with zeros; never 0.</summary>
    public static uint Of(ReadOnlySpan<byte> page)
    {
        if (page.Length >= PageBytes)
            return Crc32C.Compute(page[..PageBytes]) | 1;
        Span<byte> padded = stackalloc byte[PageBytes];
        padded.Clear();
        page.CopyTo(padded);
        return Crc32C.Compute(padded) | 1;
    }

    /// <summary>Returns the recorded checksums of a page.</summary>
    public uint[] Find(ulong page)
    {
        lock (_mutex)
        {
            return _chunks.TryGetValue(page / ChunkPages, out uint[]? chunk) && chunk[page % ChunkPages] != 0
                ? [chunk[page % ChunkPages], .. _further.GetValueOrDefault(page, [])]
                : [];
        }
    }

    /// <summary>Whether Windows may hold data in a page although it has no checksum.</summary>
    public bool MayHaveSkipped(ulong page)
    {
        lock (_mutex)
            return page >= _skipped.First && page <= _skipped.Last;
    }

    /// <summary>Notes that a page was refused; false if this repeats its last refusal.</summary>
    public bool TryRefuse(ulong page, ReadOnlySpan<byte> data)
    {
        uint checksum = Of(data);
        lock (_mutex)
            return !(_refused.Remove(page, out uint last) && last == checksum) && _refused.TryAdd(page, checksum);
    }

    /// <summary>Records the checksums of consecutive pages.</summary>
    /// <param name="page">The first page.</param>
    /// <param name="data">Their contents.</param>
    /// <param name="kind">How they relate to the recorded ones.</param>
    /// <param name="copies">Receives the new pages; may be null.</param>
    /// <param name="mayGrow">False skips the pages that would need a new chunk.</param>
    /// <returns>The number of new chunks.</returns>
    public int Record(ulong page, ReadOnlySpan<byte> data, PageRecord kind, PageCopies? copies, bool mayGrow)
    {
        lock (_mutex)
        {
            int before = _chunks.Count;
            for (int at = 0; at < data.Length; at += PageBytes, page++)
            {
                if (!_chunks.TryGetValue(page / ChunkPages, out uint[]? chunk) && mayGrow)
                    _chunks.Add(page / ChunkPages, chunk = new uint[ChunkPages]);
                if (chunk is null && data[at..Math.Min(data.Length, at + PageBytes)].ContainsAnyExcept((byte)0))
                    _skipped = (Math.Min(_skipped.First, page), Math.Max(_skipped.Last, page));
                if (chunk is null || (kind == PageRecord.Same && chunk[page % ChunkPages] != 0))
                    continue;
                uint checksum = Of(data[at..]);
                copies?.Add(checksum, data[at..]);
                ref uint first = ref chunk[page % ChunkPages];
                if (first == 0 || kind == PageRecord.Only)
                {
                    first = checksum;
                    _ = _further.Remove(page);
                }
                else if (first != checksum && (_further.Count < MaxFurtherPages || _further.ContainsKey(page)))
                {
                    uint[] known = _further.GetValueOrDefault(page, []);
                    if (!known.Contains(checksum))
                        _further[page] = [checksum, .. known.Take(MaxFurtherVersions - 1)];
                }
            }

            return _chunks.Count - before;
        }
    }

    /// <summary>Forgets the pages from <paramref name="first"/> up to, but excluding, <paramref name="end"/>.</summary>
    public void Forget(ulong first, ulong end)
    {
        lock (_mutex)
        {
            if ((end - first) / ChunkPages > (ulong)_chunks.Count)
            {
                foreach (var (index, chunk) in _chunks)
                    Clear(index, chunk, first, end);
                return;
            }

            for (ulong index = first / ChunkPages; index * ChunkPages < end; index++)
            {
                if (_chunks.TryGetValue(index, out uint[]? chunk))
                    Clear(index, chunk, first, end);
            }
        }
    }

    private static void Clear(ulong index, uint[] chunk, ulong first, ulong end)
    {
        ulong start = index * ChunkPages;
        int from = (int)(Math.Clamp(first, start, start + ChunkPages) - start);
        int to = (int)(Math.Clamp(end, start, start + ChunkPages) - start);
        chunk.AsSpan(from..to).Clear();
    }
}
