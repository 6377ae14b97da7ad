using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary>A directory and a name in a volume. The entry may or may not exist.</summary>
/// <param name="Directory">Inode number of the directory.</param>
/// <param name="DirectoryPath">Its path.</param>
/// <param name="Name">The name; empty for the root itself.</param>
/// <param name="Found">The existing inode, or null.</param>
/// <param name="IsNamedDirectory">The path had a trailing slash, so it must be a directory.</param>
internal readonly record struct EntryLocation(
    ulong Directory, byte[] DirectoryPath, byte[] Name, (ulong Ino, InodeItem Inode)? Found, bool IsNamedDirectory)
{
    /// <summary>Path for messages.</summary>
    public string ShownPath => Name.Length == 0 ? "/" : NameText.Printable(Join(DirectoryPath, Name));

    /// <summary>True for a directory.</summary>
    public bool IsDirectory =>
        Found is { } found && (found.Inode.Mode & FileMode.TypeMask) == FileMode.Directory;

    /// <summary>Encodes a command-line argument as path bytes.</summary>
    /// <exception cref="VolumeException">The text cannot be encoded.</exception>
    public static byte[] Encode(string path) => NameText.TryEncode(path, out byte[] bytes)
        ? bytes
        : throw new VolumeException(FsError.Invalid, $"'{path}' cannot be encoded as a path.");

    /// <summary>Appends a name to a path.</summary>
    public static byte[] Join(ReadOnlySpan<byte> path, ReadOnlySpan<byte> name) =>
        path.Length <= 1 ? [(byte)'/', .. name] : [.. path, (byte)'/', .. name];

    /// <summary>Resolves a path's parent directory and looks up its last component.</summary>
    /// <param name="paths">The path resolver.</param>
    /// <param name="nodes">Looks up directory entries.</param>
    /// <param name="path">The path.</param>
    /// <param name="cancellationToken">Checked between block reads.</param>
    /// <exception cref="VolumeException">The parent does not exist, the last component is "." or "..", or a trailing
    /// slash follows a non-directory.</exception>
    public static async ValueTask<EntryLocation> FindAsync(
        PathLookup paths, IPathNodes nodes, byte[] path, CancellationToken cancellationToken)
    {
        var (parent, name) = Split(path);
        if (name.Length == 0)
        {
            var root = await nodes.GetRootAsync(cancellationToken);
            return new EntryLocation(FormatConstants.RootIno, [], [], (FormatConstants.RootIno, root), true);
        }

        if (!DirectoryEntry.IsUsable(name))
        {
            throw new VolumeException(
                name.Length > FormatConstants.MaxNameBytes ? FsError.NameTooLong : FsError.Invalid,
                $"{NameText.Printable(path)} does not end in a name of 1 to {FormatConstants.MaxNameBytes} bytes "
                + "other than \".\" and \"..\". Remove any trailing dot components.");
        }

        var directory = await paths.ResolveAsync(parent, followsLast: true, cancellationToken);
        if ((directory.Inode.Mode & FileMode.TypeMask) != FileMode.Directory)
        {
            throw new VolumeException(
                FsError.NotDirectory, $"{NameText.Printable(directory.Path)} is not a directory.");
        }

        var found = await nodes.FindAsync(directory.Ino, name, cancellationToken);
        var place = new EntryLocation(directory.Ino, directory.Path, name, found, path[^1] == (byte)'/');
        if (found is null || place.IsDirectory || !place.IsNamedDirectory)
            return place;
        throw new VolumeException(
            FsError.NotDirectory,
            $"{place.ShownPath} is not a directory, but {NameText.Printable(path)} ends in a slash.");
    }

    /// <summary>Resolves a destination as cp does: the path itself, or a name inside it if it is a directory.</summary>
    /// <param name="paths">The path resolver. A final symbolic link is followed.</param>
    /// <param name="nodes">Looks up directory entries.</param>
    /// <param name="path">The path.</param>
    /// <param name="name">The source's name, or null if it has none or is copied onto the directory itself.</param>
    /// <param name="cancellationToken">Checked between block reads.</param>
    public static async ValueTask<EntryLocation> FindForAsync(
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

    /// <summary>Rejects a file destination that has a trailing slash but is not a directory.</summary>
    /// <exception cref="VolumeException">The destination is invalid.</exception>
    public void RequireForFile()
    {
        if (!IsNamedDirectory || IsDirectory)
            return;
        throw new VolumeException(
            FsError.NotDirectory,
            Found is null
                ? $"There is no directory {ShownPath} in the volume. Create it with \"volume mkdir\", or omit the "
                    + "trailing slash to use the path as the file name."
                : $"{ShownPath} is not a directory, but the path ends in a slash.");
    }

    /// <summary>Splits a path into its parent and last component, ignoring trailing slashes.</summary>
    public static (byte[] Parent, byte[] Name) Split(ReadOnlySpan<byte> path)
    {
        path = path.TrimEnd((byte)'/');
        int slash = path.LastIndexOf((byte)'/');
        return (path[..(slash + 1)].ToArray(), path[(slash + 1)..].ToArray());
    }
}
