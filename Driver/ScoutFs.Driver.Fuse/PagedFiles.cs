using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse;

/// <summary>The files of a shared volume that are open, or of which the kernel has pages.</summary>
/// <remarks>Any thread.</remarks>
/// <param name="fs">The filesystem.</param>
internal sealed class PagedFiles(FileSystem fs)
{
    private const int FewFiles = 1024;

    // Locked by itself, as is the limit.
    private readonly Dictionary<ulong, PagedFile> _files = [];
    private int _limit = FewFiles;

    /// <summary>A file is being opened.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="access">What it is opened for.</param>
    public PagedFile Open(ulong ino, SharedAccess access)
    {
        lock (_files)
        {
            if (!_files.TryGetValue(ino, out var file))
                _files.Add(ino, file = new PagedFile(ino));
            file.CountOpens++;
            file.CountWriters += (access & SharedAccess.ChangesPages) != 0 ? 1 : 0;
            file.CountReaders += (access & SharedAccess.Reads) != 0 ? 1 : 0;
            if (_files.Count >= _limit)
                Prune();
            return file;
        }
    }

    /// <summary>A file was closed, and its mappings have been written out; parameters as when it was opened.</summary>
    public void Close(ulong ino, SharedAccess access)
    {
        lock (_files)
        {
            var file = _files[ino];
            file.CountWriters -= (access & SharedAccess.ChangesPages) != 0 ? 1 : 0;
            file.CountReaders -= (access & SharedAccess.Reads) != 0 ? 1 : 0;
            if (--file.CountOpens == 0 && !file.HasPages)
                _ = _files.Remove(ino);
        }
    }

    /// <summary>Finds a file that is open; null: it is not.</summary>
    public PagedFile? FindOpen(ulong ino)
    {
        lock (_files)
            return _files.TryGetValue(ino, out var file) && file.CountOpens > 0 ? file : null;
    }

    /// <summary>Those of some files of which the kernel may have pages.</summary>
    public PagedFile[] ListWithPages(IEnumerable<ulong> inos)
    {
        lock (_files)
            return [.. inos.Select(_files.GetValueOrDefault).OfType<PagedFile>().Where(static file => file.HasPages)];
    }

    // Pages go with their inode.
    private void Prune()
    {
        foreach (var (ino, file) in _files)
        {
            if (file.CountOpens == 0 && !(file.HasPages && fs.IsInUse(ino)))
                _ = _files.Remove(ino);
        }

        _limit = Math.Max(FewFiles, 2 * _files.Count);
    }
}
