using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.Fuse;

/// <summary>Has the kernel write out and drop the pages of mapped files once another node may change them.</summary>
/// <remarks>That happens a moment after the lock has gone, not before: the kernel waits for pages that are being read
/// or written, and those wait for the lock. Any thread.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="files">Its files, through the kernel.</param>
internal sealed class SharedPages(FileSystem fs, OwnFiles files)
{
    private const int FewFiles = 1024;
    private const int MostAttempts = 3;

    // Files of which the kernel has asked for pages since they were dropped last; locked by itself, as is the limit.
    private readonly HashSet<ulong> _paged = [];
    private int _limit = FewFiles;

    /// <summary>The kernel wants pages of a file. Before they are read: whoever drops them meanwhile waits for them.
    /// </summary>
    public void OnRead(ulong ino)
    {
        lock (_paged)
        {
            if (!_paged.Add(ino) || _paged.Count < _limit)
                return;
            _ = _paged.RemoveWhere(other => !fs.IsInUse(other));
            _limit = Math.Max(FewFiles, 2 * _paged.Count);
        }
    }

    /// <summary>The lock over some inodes goes.</summary>
    public void Drop(ulong[] inos)
    {
        lock (_paged)
            inos = Array.FindAll(inos, _paged.Remove);

        // Opening a file is enough, as the kernel is never told to keep its pages. Each by itself: one may have to wait
        // for the archive.
        foreach (ulong ino in inos)
            _ = DropAsync(ino);
    }

    // Others than root open by a path, which another node may just be changing.
    private async Task DropAsync(ulong ino)
    {
        for (int attempt = 0; attempt < MostAttempts; attempt++)
        {
            if (!fs.IsInUse(ino) || await files.UseAsync(ino, static _ => { }))
                return;
        }

        // With the next lock that goes.
        OnRead(ino);
    }
}
