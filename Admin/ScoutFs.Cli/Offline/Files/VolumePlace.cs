using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary>A name in a directory of a volume, whether or not there is something of that name.</summary>
/// <param name="Directory">Inode number of the directory.</param>
/// <param name="DirectoryPath">Its path.</param>
/// <param name="Name">The name; empty for the root itself.</param>
/// <param name="Found">What has the name, or null.</param>
/// <param name="IsNamedDirectory">The path ended in a slash: it means a directory.</param>
internal readonly record struct VolumePlace(
    ulong Directory, byte[] DirectoryPath, byte[] Name, (ulong Ino, InodeItem Inode)? Found, bool IsNamedDirectory)
{
    /// <summary>Path for messages.</summary>
    public string ShownPath => Name.Length == 0 ? "/" : NameText.Printable(Join(DirectoryPath, Name));

    /// <summary>True for a directory.</summary>
    public bool IsDirectory =>
        Found is { } found && (found.Inode.Mode & FileMode.TypeMask) == FileMode.Directory;

    /// <summary>Text of the command line as a path.</summary>
    /// <exception cref="VolumeException">No name can be like that.</exception>
    public static byte[] Encode(string path) => NameText.TryEncode(path, out byte[] bytes)
        ? bytes
        : throw new VolumeException(FsError.Invalid, $"'{path}' is no text that a path can have.");

    /// <summary>A name below a path.</summary>
    public static byte[] Join(ReadOnlySpan<byte> path, ReadOnlySpan<byte> name) =>
        path.Length <= 1 ? [(byte)'/', .. name] : [.. path, (byte)'/', .. name];

    /// <summary>Finds the directory of a path's last name, and what has that name.</summary>
    /// <param name="paths">Follows the path.</param>
    /// <param name="nodes">Where it leads through.</param>
    /// <param name="path">The path.</param>
    /// <param name="cancellationToken">Honoured between blocks.</param>
    /// <exception cref="VolumeException">The directory is not there; the last name is "." or ".."; or a slash follows
    /// it, and it is no directory.</exception>
    public static async ValueTask<VolumePlace> FindAsync(
        PathLookup paths, IPathNodes nodes, byte[] path, CancellationToken cancellationToken)
    {
        var (parent, name) = Split(path);
        if (name.Length == 0)
        {
            var root = await nodes.GetRootAsync(cancellationToken);
            return new VolumePlace(FormatConstants.RootIno, [], [], (FormatConstants.RootIno, root), true);
        }

        if (!DirectoryEntry.IsUsable(name))
        {
            throw new VolumeException(
                name.Length > FormatConstants.MaxNameBytes ? FsError.NameTooLong : FsError.Invalid,
                $"{NameText.Printable(path)} does not end in a name of 1 to {FormatConstants.MaxNameBytes} bytes "
                + "other than \".\" and \"..\". Write the path without dots at its end.");
        }

        var directory = await paths.ResolveAsync(parent, followsLast: true, cancellationToken);
        if ((directory.Inode.Mode & FileMode.TypeMask) != FileMode.Directory)
        {
            throw new VolumeException(
                FsError.NotDirectory, $"{NameText.Printable(directory.Path)} is not a directory.");
        }

        var found = await nodes.FindAsync(directory.Ino, name, cancellationToken);
        var place = new VolumePlace(directory.Ino, directory.Path, name, found, path[^1] == (byte)'/');
        if (found is null || place.IsDirectory || !place.IsNamedDirectory)
            return place;
        throw new VolumeException(
            FsError.NotDirectory,
            $"{place.ShownPath} is not a directory, which the slash at the end of {NameText.Printable(path)} means.");
    }

    /// <summary>Finds where something goes: to a path, or under its own name into the directory there.</summary>
    /// <param name="paths">Follows the path, also a link at its end, as cp does.</param>
    /// <param name="nodes">Where it leads through.</param>
    /// <param name="path">The path.</param>
    /// <param name="name">The own name; null: what goes there has none, or becomes the directory itself.</param>
    /// <param name="cancellationToken">Honoured between blocks.</param>
    public static async ValueTask<VolumePlace> FindForAsync(
        PathLookup paths, IPathNodes nodes, byte[] path, byte[]? name, CancellationToken cancellationToken)
    {
        byte[] plain = path.AsSpan().TrimEnd((byte)'/').ToArray();
        var place = await FindAsync(paths, nodes, plain, cancellationToken);
        if (place.Found is { } found && (found.Inode.Mode & FileMode.TypeMask) == FileMode.Symlink)
        {
            var resolved = await paths.ResolveAsync(plain, followsLast: true, cancellationToken);
            place = await FindAsync(paths, nodes, resolved.Path, cancellationToken);
        }

        if (place.IsDirectory && name is not null)
        {
            byte[] directory = place.Name.Length == 0 ? [] : Join(place.DirectoryPath, place.Name);
            return await FindAsync(paths, nodes, Join(directory, name), cancellationToken);
        }

        return place with { IsNamedDirectory = path.Length > plain.Length };
    }

    /// <summary>Refuses a place for a file whose path says that it is a directory.</summary>
    /// <exception cref="VolumeException">It does.</exception>
    public void RequireForFile()
    {
        if (!IsNamedDirectory || IsDirectory)
            return;
        throw new VolumeException(
            FsError.NotDirectory,
            Found is null
                ? $"There is no directory {ShownPath} in the volume to put it into. \"volume mkdir\" makes it; without "
                    + "a slash at its end the path names the new file."
                : $"{ShownPath} is not a directory, which the slash at its end means.");
    }

    /// <summary>The path of the directory and the last name; slashes at the end do not count.</summary>
    public static (byte[] Parent, byte[] Name) Split(ReadOnlySpan<byte> path)
    {
        path = path.TrimEnd((byte)'/');
        int slash = path.LastIndexOf((byte)'/');
        return (path[..(slash + 1)].ToArray(), path[(slash + 1)..].ToArray());
    }
}
