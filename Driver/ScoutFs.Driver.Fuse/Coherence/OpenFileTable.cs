using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>In cluster mode, the files that are open or have cached pages.</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="writable">Counts the files whose pages may be mapped writable.</param>
internal sealed class OpenFileTable(FileSystem fs, WritablePages writable)
{
    private const int FewFiles = 1024;
    private const SharedAccess BufferedWriter = SharedAccess.ChangesPages | SharedAccess.UsesPageCache;

    // The dictionary is the lock for itself and for the limit.
    private readonly Dictionary<ulong, OpenFileState> _files = [];
    private int _limit = FewFiles;

    /// <summary>Records an open.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="access">What it is opened for.</param>
    public OpenFileState Open(ulong ino, SharedAccess access)
    {
        lock (_files)
        {
            if (!_files.TryGetValue(ino, out var file))
                _files.Add(ino, file = new OpenFileState(ino));
            file.OpenCount++;
            file.WriterCount += (access & SharedAccess.ChangesPages) != 0 ? 1 : 0;
            file.ReaderCount += (access & SharedAccess.Reads) != 0 ? 1 : 0;
            file.CachedReaderCount += (access & SharedAccess.UsesPageCache) != 0 ? 1 : 0;
            if ((access & BufferedWriter) == BufferedWriter)
                file.Buffered ??= new BufferedWrites();
            if (file.HasPages)
                OnSupplying(file);
            if (_files.Count >= _limit)
                Prune();
            return file;
        }
    }

    /// <summary>Records a close, after mappings were written back. The parameters are those of the open.</summary>
    public void Close(ulong ino, SharedAccess access)
    {
        lock (_files)
        {
            var file = _files[ino];
            file.WriterCount -= (access & SharedAccess.ChangesPages) != 0 ? 1 : 0;
            file.ReaderCount -= (access & SharedAccess.Reads) != 0 ? 1 : 0;
            file.CachedReaderCount -= (access & SharedAccess.UsesPageCache) != 0 ? 1 : 0;
            if (file is { WriterCount: 0, HasWritablePages: true })
            {
                file.HasWritablePages = false;
                writable.Add(-1);
            }

            if (--file.OpenCount == 0 && !file.HasPages)
                _ = _files.Remove(ino);
        }
    }

    /// <summary>Records that the kernel gets pages of a file, which its writers can map.</summary>
    public void OnSupplying(OpenFileState file)
    {
        lock (_files)
        {
            if (file.WriterCount == 0 || file.HasWritablePages)
                return;
            file.HasWritablePages = true;
            writable.Add(1);
        }
    }

    /// <summary>Records that a file has got a name, even if it has been closed in the meantime.</summary>
    public void OnLinked(ulong ino)
    {
        lock (_files)
            _files.GetValueOrDefault(ino)?.IsLinkable = false;
    }

    /// <summary>Finds an open file; returns null if it is not open.</summary>
    public OpenFileState? FindOpen(ulong ino)
    {
        lock (_files)
            return _files.TryGetValue(ino, out var file) && file.OpenCount > 0 ? file : null;
    }

    /// <summary>Returns the inode numbers of the files that are open for reading.</summary>
    public ulong[] ListOpenForReading()
    {
        lock (_files)
            return [.. _files.Values.Where(static file => file.ReaderCount > 0).Select(static file => file.Ino)];
    }

    /// <summary>Selects the given files whose pages must be dropped before their lock is released. Files that
    /// are not open are only marked, because their pages are clean and cannot be reached without an open.</summary>
    public List<OpenFileState> SelectForDrop(IEnumerable<ulong> inos)
    {
        var selected = new List<OpenFileState>();
        lock (_files)
        {
            foreach (ulong ino in inos)
            {
                if (!_files.TryGetValue(ino, out var file) || !file.HasPages)
                    continue;
                if (file.OpenCount == 0)
                    file.HasStalePages = true;
                else
                    selected.Add(file);
            }
        }

        return selected;
    }

    /// <summary>Marks the pages of a file as stale, unless it is open for reading and they must be dropped
    /// now.</summary>
    public bool TryMarkStale(OpenFileState file)
    {
        lock (_files)
        {
            if (file.ReaderCount == 0)
                file.HasStalePages = true;
            return file.ReaderCount == 0;
        }
    }

    // The kernel drops a file's pages when it forgets the inode.
    private void Prune()
    {
        foreach (var (ino, file) in _files)
        {
            if (file.OpenCount == 0 && !(file.HasPages && fs.IsInUse(ino)))
                _ = _files.Remove(ino);
        }

        _limit = Math.Max(FewFiles, 2 * _files.Count);
    }
}
