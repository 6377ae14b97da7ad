using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>Resolves the current type of symlink targets. Windows distinguishes directory links from file links; Linux
/// does not.</summary>
/// <param name="fs">The volume.</param>
/// <param name="root">Where Linux nodes mount it; null: unknown.</param>
internal sealed class LinkTargets(FileSystem fs, string? root)
{
    private const int MaxHops = 8;

    /// <summary>Whether a symlink resolves to a directory on this volume.</summary>
    /// <param name="directory">Directory that the symlink is in.</param>
    /// <param name="target">Its target.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    public async ValueTask<bool> LeadsToDirectoryAsync(
        ulong directory, byte[] target, CancellationToken cancellationToken)
    {
        var names = new Stack<byte[]>();
        ulong at = directory;
        if (!TryPush(names, target, ref at))
            return false;
        int hops = 0;
        while (names.TryPop(out byte[]? name))
        {
            if (name.AsSpan().SequenceEqual("."u8))
                continue;
            if (name.AsSpan().SequenceEqual(".."u8))
            {
                // The root is its own parent.
                var (parentError, parent) = await fs.GetParentAsync(at, cancellationToken);
                if (parentError is not (FsError.None or FsError.NotFound))
                    return false;
                at = parentError == FsError.None ? parent.Directory : FormatConstants.RootIno;
                continue;
            }

            var (error, ino, item) = await fs.LookupAsync(at, name, cancellationToken);
            if (error == FsError.None && InodeAccess.IsSymlink(item))
            {
                (error, byte[] next) = await fs.ReadSymlinkAsync(ino, cancellationToken);
                if (error != FsError.None || ++hops > MaxHops || !TryPush(names, next, ref at))
                    return false;
                continue;
            }

            if (error != FsError.None || !InodeAccess.IsDirectory(item))
                return false;
            at = ino;
        }

        return true;
    }

    // Pushes the components in reverse, so that the first one is popped first.
    private bool TryPush(Stack<byte[]> names, ReadOnlySpan<byte> target, ref ulong at)
    {
        if (target.StartsWith("/"u8))
        {
            target = ReparsePoint.BelowRoot(target, root);
            if (target.IsEmpty)
                return false;
            at = FormatConstants.RootIno;
        }

        while (!target.IsEmpty)
        {
            int slash = target.LastIndexOf((byte)'/');
            if (slash + 1 < target.Length)
                names.Push(target[(slash + 1)..].ToArray());
            target = target[..Math.Max(slash, 0)];
        }

        return true;
    }
}
