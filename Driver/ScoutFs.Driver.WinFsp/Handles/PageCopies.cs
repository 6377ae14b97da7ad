using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.WinFsp.Handles;

/// <summary>The contents of the pages that were recorded last, by checksum. Thread-safe.</summary>
internal sealed class PageCopies
{
    private const int PageBytes = PageChecksums.PageBytes;
    private const int MaxPages = (16 << 20) / PageBytes;

    // New contents equal the old ones in a few bytes by chance.
    private const int ChanceShare = 16;

    private readonly Lock _mutex = new();
    private readonly Dictionary<uint, byte[]> _pages = [];
    private readonly Queue<uint> _order = [];

    /// <summary>Keeps a page, in place of the oldest.</summary>
    public void Add(uint checksum, ReadOnlySpan<byte> data)
    {
        data = data[..Math.Min(data.Length, PageBytes)];
        lock (_mutex)
        {
            if (_pages.ContainsKey(checksum))
                return;
            if (_order.Count < MaxPages || !_pages.Remove(_order.Dequeue(), out byte[]? page))
                page = new byte[PageBytes];
            data.CopyTo(page);
            page.AsSpan(data.Length).Clear();
            _pages.Add(checksum, page);
            _order.Enqueue(checksum);
        }
    }

    /// <summary>Whether a modified page may stem from an older version: it has that version's bytes where the current
    /// one differs. True if the older version is no longer known.</summary>
    public bool MayStemFrom(uint older, ReadOnlySpan<byte> modified, ReadOnlySpan<byte> current)
    {
        int changed = 0, kept = 0, reverted = 0;
        lock (_mutex)
        {
            if (!_pages.TryGetValue(older, out byte[]? page))
                return true;
            for (int i = 0; i < current.Length; i++)
            {
                if (page[i] == current[i])
                    continue;
                changed++;
                kept += modified[i] == current[i] ? 1 : 0;
                reverted += modified[i] == page[i] ? 1 : 0;
            }
        }

        return reverted > kept + (changed / ChanceShare);
    }
}
