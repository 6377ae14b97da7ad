using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>What the daemon knows about the last page of a file's buffered WRITE (see docs/internals/fuse.md).
/// </summary>
/// <remarks>The kernel keeps that page locked until the reply if the write covers only part of it, and the page was not
/// cached. The request does not say whether it was. Thread-safe.</remarks>
internal sealed class BufferedWrites
{
    private const ulong PageBytes = FormatConstants.SmallBlockBytes;
    private const int MaxRanges = 1 << 16;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly List<(ulong From, ulong To)> _supplied = [];
    private (ulong From, ulong To) _partialPage;
    private CancellationTokenSource? _arrival;
    private bool _isWaiting;

    /// <summary>The page that the pending WRITE may have locked; empty if there is none.</summary>
    public (ulong From, ulong To) PartialPage
    {
        get
        {
            lock (_mutex)
                return _partialPage;
        }
    }

    /// <summary>Canceled while a WRITE that may have locked a page is waiting for the page lock.</summary>
    public CancellationToken Arrival
    {
        get
        {
            lock (_mutex)
                return _isWaiting ? new CancellationToken(canceled: true) : (_arrival ??= new()).Token;
        }
    }

    /// <summary>Records the arrival of a buffered WRITE.</summary>
    public void OnBegun(in FuseWriteIn write)
    {
        ulong end = write.Offset + write.Length;
        if (end % PageBytes == 0 && write.Length >= PageBytes)
            return;
        lock (_mutex)
            _partialPage = OpenFileState.PagesOf(end - 1, 1);
    }

    /// <summary>Records that a WRITE starts or stops waiting for the page lock.</summary>
    public void SetWaiting(bool isWaiting)
    {
        lock (_mutex)
        {
            _isWaiting = isWaiting && _partialPage != default;
            if (!_isWaiting)
                return;
            _ = _arrival?.CancelAsync();
            _arrival = null;
        }
    }

    /// <summary>Records that the WRITE is about to be answered.</summary>
    public void OnEnded()
    {
        lock (_mutex)
            _partialPage = default;
    }

    /// <summary>Records pages that a READ supplies.</summary>
    public void OnSupplied((ulong From, ulong To) pages)
    {
        lock (_mutex)
        {
            if (_supplied.Count > 0 && (_supplied[^1].To == pages.From || _supplied.Count == MaxRanges))
                _supplied[^1] = (Math.Min(_supplied[^1].From, pages.From), Math.Max(_supplied[^1].To, pages.To));
            else
                _supplied.Add(pages);
        }
    }

    /// <summary>Forgets the supplied pages: they were dropped, or no write can have stored data in them yet.</summary>
    public void ForgetSupplied()
    {
        lock (_mutex)
            _supplied.Clear();
    }

    /// <summary>Whether a page may have been read again after the pending WRITE stored its data in it.</summary>
    public bool WasSupplied((ulong From, ulong To) page)
    {
        lock (_mutex)
        {
            foreach (var (from, to) in _supplied)
            {
                if (from < page.To && page.From < to)
                    return true;
            }

            return false;
        }
    }
}
