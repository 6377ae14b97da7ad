using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>The files of a shared volume that are open, or of which the kernel has pages.</summary>
/// <remarks>Any thread.</remarks>
/// <param name="fs">The filesystem.</param>
internal sealed class OpenFileTable(FileSystem fs)
{
    private const int FewFiles = 1024;

    // Locked by itself, as is the limit.
    private readonly Dictionary<ulong, OpenFileState> _files = [];
    private int _limit = FewFiles;

    /// <summary>A file is being opened.</summary>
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
            file.WriterCount -= (access & SharedAccess.ChangesPages) != 0 ? 1 : 0;
            file.ReaderCount -= (access & SharedAccess.Reads) != 0 ? 1 : 0;
            if (--file.OpenCount == 0 && !file.HasPages)
                _ = _files.Remove(ino);
        }
    }

    /// <summary>Finds a file that is open; null: it is not.</summary>
    public OpenFileState? FindOpen(ulong ino)
    {
        lock (_files)
            return _files.TryGetValue(ino, out var file) && file.OpenCount > 0 ? file : null;
    }

    /// <summary>Those of some files of which the kernel may have pages.</summary>
    public OpenFileState[] ListWithPages(IEnumerable<ulong> inos)
    {
        lock (_files)
            return [.. inos.Select(_files.GetValueOrDefault).OfType<OpenFileState>().Where(static file => file.HasPages)];
    }

    // Pages go with their inode.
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
