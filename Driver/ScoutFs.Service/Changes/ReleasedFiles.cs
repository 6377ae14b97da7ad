using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Changes;

/// <summary>Looks for released files, which a read on a kernel-module node does not recall.</summary>
/// <remarks>A volume does not count them. The search begins with the oldest data, which is released first.</remarks>
internal static class ReleasedFiles
{
    private const int BatchInodes = 1024;
    private const int MaxPathBytes = 4096;
    private const string Advice = "A read of a released file on a kernel-module node waits until another node recalls "
        + "it. Run \"scoutfs forward-recalls\" there, or recall all files with \"scoutfs-archiver recall\" before you "
        + "mount there.";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns a warning, or null if a complete search has found no released file.</summary>
    public static async Task<string?> FindWarningAsync(
        FileSystem fs, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var (error, ino) = await FindAsync(fs, either.Token);
        if (error != FsError.None)
            return $"The volume may have released files: not all files could be checked. {Advice}";
        if (ino == 0)
            return null;
        (error, _, byte[] path) = await fs.FindPathAsync(ino, 0, 0, MaxPathBytes, either.Token);
        string name = error == FsError.None ? $"\"{NameText.Printable(path)}\"" : $"inode {ino}";
        return $"The volume has released files, such as {name}. {Advice}";
    }

    private static async Task<(FsError Error, ulong Ino)> FindAsync(FileSystem fs, CancellationToken end)
    {
        var (error, committed) = await fs.GetCommittedSeqAsync(end);
        var (next, last) = (default(IndexedInode), new IndexedInode(committed, ulong.MaxValue));
        var files = new List<IndexedInode>();
        while (error == FsError.None && !end.IsCancellationRequested)
        {
            error = next.Seq <= committed
                ? await fs.WalkInodesAsync(InodeIndex.DataSeq, next, last, files, BatchInodes, end)
                : await fs.WalkUncommittedInodesAsync(InodeIndex.DataSeq, next, files, BatchInodes, end);
            if (files.Count == 0 && next.Seq > committed)
                return (error, 0);
            foreach (var file in files)
            {
                var (result, inode) = await fs.GetAttributesAsync(file.Ino, end);
                if (result != FsError.NotFound && (result != FsError.None || inode.OfflineBlocks.Value > 0))
                    return (result, file.Ino);
            }

            next = files.Count > 0 ? new(files[^1].Seq, files[^1].Ino + 1) : new(committed + 1, 0);
        }

        return (error.Or(FsError.Cancelled), 0);
    }
}
