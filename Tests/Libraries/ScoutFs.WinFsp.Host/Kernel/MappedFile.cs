using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.WinFsp.Host.Threads;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>
/// The pages of a file that programs have mapped. They are read when first touched and written some time later, perhaps
/// after the Cleanup, all through the open that was mapped first: its Close comes when the last view is gone.
/// </summary>
internal sealed class MappedFile(SimulatedVolume volume, OpenFile file)
{
    private const int PageSize = 4096;

    private readonly FairLock _lock = new(volume.Activity);
    private readonly SortedDictionary<long, byte[]> _pages = [];
    private readonly HashSet<long> _dirty = [];
    private int _countViews = 1;
    private bool _isClosed;

    /// <summary>True while somebody has a view: the file must not get shorter.</summary>
    public bool HasViews => _countViews > 0;

    /// <summary>Adds to the view that there is from the start; false when the last one is gone.</summary>
    public bool TryAddView()
    {
        _lock.EnterExclusive();
        bool hasViews = HasViews;
        _countViews += hasViews ? 1 : 0;
        _lock.Exit();
        return hasViews;
    }

    /// <summary>Ends a view; the last one writes what was changed.</summary>
    public void RemoveView()
    {
        _lock.EnterExclusive();
        bool isLast = --_countViews == 0;
        _lock.Exit();
        if (!isLast)
            return;
        Flush();
        if (_isClosed)
            volume.Closer.Forget(file.FileNode, file.FileDesc);
    }

    /// <summary>Notes that the handle of an open is closed; true when its Close has to wait for the views.</summary>
    public bool Defers(OpenFile closed)
    {
        if (closed != file || !HasViews)
            return false;
        _isClosed = true;
        return true;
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

    /// <summary>Writes changed pages; those that cannot be written are lost, as on Windows.</summary>
    public int Flush()
    {
        _lock.EnterExclusive();
        int[] failures =
        [
            .. _dirty.Order().Select(at => volume.Data.WritePage(file, at, _pages[at])).Where(status => status < 0),
        ];
        _dirty.Clear();
        _lock.Exit();
        return failures.FirstOrDefault(STATUS_SUCCESS);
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
