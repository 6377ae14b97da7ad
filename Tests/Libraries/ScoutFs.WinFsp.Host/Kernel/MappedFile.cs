using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.WinFsp.Host.Threads;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>
/// The section of a file: the pages that programs have mapped. They are read when first touched, and stay in memory,
/// modified or not, after the last view. All paging uses the open that was mapped first, whose Close comes only when
/// the pages are purged.
/// </summary>
internal sealed class MappedFile(SimulatedVolume volume, OpenFile file)
{
    private const int PageSize = 4096;

    private readonly FairLock _lock = new(volume.Activity);
    private readonly SortedDictionary<long, byte[]> _pages = [];
    private readonly HashSet<long> _dirty = [];

    // Guards the lifetime, which changes while a page fault waits.
    private readonly Lock _mutex = new();
    private int _countViews = 1;
    private bool _isClosed;

    /// <summary>True while somebody has a view: the file must not get shorter.</summary>
    public bool HasViews => _countViews > 0;

    /// <summary>False once it has neither views nor pages.</summary>
    public bool Exists { get; private set; } = true;

    /// <summary>Adds to the view that there is from the start; false if the section is gone.</summary>
    public bool TryAddView()
    {
        lock (_mutex)
        {
            _countViews += Exists ? 1 : 0;
            return Exists;
        }
    }

    /// <summary>Ends a view.</summary>
    public void RemoveView()
    {
        lock (_mutex)
            _countViews--;
        EndIfUnused();
    }

    /// <summary>Notes that the handle of an open is closed; true when its Close has to wait for the section.</summary>
    public bool Defers(OpenFile closed)
    {
        lock (_mutex)
        {
            _isClosed |= closed == file;
            return closed == file && Exists;
        }
    }

    /// <summary>Copies from the pages, or into them.</summary>
    /// <param name="copy">Gets a part of a page, and where it lies behind the offset.</param>
    public int Use(long offset, int length, bool changes, Action<Memory<byte>, int> copy)
    {
        _lock.EnterExclusive();
        int status = STATUS_SUCCESS;
        for (int done = 0; done < length && status >= 0;)
        {
            long at = (offset + done) / PageSize * PageSize;
            int start = (int)(offset + done - at);
            int part = Math.Min(length - done, PageSize - start);
            status = Touch(at, out byte[] page);
            if (status >= 0)
                copy(page.AsMemory(start, part), done);
            if (status >= 0 && changes)
                _dirty.Add(at);
            done += part;
        }

        _lock.Exit();
        return status;
    }

    /// <summary>Writes the modified pages of a range. One that cannot be written stays modified.</summary>
    /// <param name="drops">Also drops the pages, even mapped ones, as an uncached write does.</param>
    public int Flush(long offset = 0, long end = long.MaxValue, bool drops = false)
    {
        _lock.EnterExclusive();
        int result = STATUS_SUCCESS;
        foreach (long at in _pages.Keys.Where(at => at + PageSize > offset && at < end).ToArray())
        {
            if (_dirty.Contains(at) && volume.Data.WritePage(file, at, _pages[at]) is < 0 and int status)
            {
                result = status;
                continue;
            }

            _dirty.Remove(at);
            if (drops)
                _pages.Remove(at);
        }

        _lock.Exit();
        EndIfUnused();
        return result;
    }

    /// <summary>Writes the modified pages, and drops all unless there is a view.</summary>
    public void Purge() => Flush(drops: !HasViews);

    /// <summary>Whether a page of a range is in memory, or may be on its way.</summary>
    public bool MayHavePages(long offset, long end)
    {
        if (!_lock.TryEnterShared())
            return true;
        bool hasPages = _pages.Keys.Any(at => at + PageSize > offset && at < end);
        _lock.Exit();
        return hasPages;
    }

    private void EndIfUnused()
    {
        bool isClosed;
        lock (_mutex)
        {
            if (!Exists || HasViews || _pages.Count > 0)
                return;
            (Exists, isClosed) = (false, _isClosed);
        }

        volume.Sections.TryRemove(this, out _);
        file.Node.Lock.EnterExclusive();
        if (file.Node.IsUnused)
            volume.Nodes.Remove(file.Node);
        file.Node.Lock.Exit();
        if (isClosed)
            volume.Closer.Forget(file.FileNode, file.FileDesc);
    }

    private int Touch(long at, out byte[] page)
    {
        if (_pages.TryGetValue(at, out page!))
            return STATUS_SUCCESS;
        int status = volume.Data.ReadPage(file, at, PageSize, out byte[] bytes);
        if (status < 0)
            return status;
        page = new byte[PageSize];
        bytes.CopyTo(page, 0);
        _pages.Add(at, page);
        return STATUS_SUCCESS;
    }
}
