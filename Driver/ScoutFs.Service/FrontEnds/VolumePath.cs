using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.FrontEnds;

/// <summary>Resolves paths for a front end that shows names exactly as they are stored.</summary>
internal static class VolumePath
{
    /// <summary>Resolves a path from the root without following symbolic links.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="path">Components separated by "/".</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None and the inode number; NotFound, NotDirectory, NameTooLong, Corrupt, Io.</returns>
    public static async ValueTask<(FsError Error, ulong Ino)> FindAsync(
        FileSystem fs, ReadOnlyMemory<byte> path, CancellationToken cancellationToken)
    {
        ulong ino = FormatConstants.RootIno;
        while (!path.IsEmpty)
        {
            int end = path.Span.IndexOf((byte)'/');
            var name = end < 0 ? path : path[..end];
            path = end < 0 ? default : path[(end + 1)..];
            if (name.IsEmpty || name.Span.SequenceEqual("."u8))
                continue;
            (var error, ino, _) = await fs.LookupAsync(ino, name, cancellationToken);
            if (error != FsError.None)
                return (error, 0);
        }

        return (FsError.None, ino);
    }

    /// <summary>Creates a hard link.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="caches">The OS caches to invalidate.</param>
    /// <param name="ino">The inode.</param>
    /// <param name="path">The new path from the root.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, or an error of link(2).</returns>
    public static async ValueTask<FsError> LinkAsync(
        FileSystem fs,
        IPageCacheControl caches,
        ulong ino,
        ReadOnlyMemory<byte> path,
        CancellationToken cancellationToken)
    {
        int end = path.Span.LastIndexOf((byte)'/');
        var name = path[(end + 1)..];
        if (name.IsEmpty || name.Span.SequenceEqual("."u8) || name.Span.SequenceEqual(".."u8))
            return FsError.Exists;
        var (error, directory) = await FindAsync(fs, path[..Math.Max(end, 0)], cancellationToken);
        if (error != FsError.None)
            return error;
        (error, _) = await fs.LinkAsync(ino, directory, name, isUnnamed: false, cancellationToken);
        caches.DropAttributes(ino);
        if (error == FsError.None)
            await caches.DropNameAsync(directory, name.ToArray()).WaitAsync(cancellationToken);
        return error;
    }
}
