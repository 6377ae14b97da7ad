using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>The destination volume of an import or dry run.</summary>
/// <remarks>
/// Inodes are identified by number. Failures throw <see cref="VolumeException"/>. Cancellation throws
/// <see cref="OperationCanceledException"/>.
/// </remarks>
internal abstract class ImportTarget : IPathNodes
{
    /// <summary>Creates a target.</summary>
    protected ImportTarget() => Paths = new PathLookup(this);

    /// <summary>True if nothing is changed, so file data need not be read.</summary>
    public abstract bool IsDryRun { get; }

    /// <summary>Maximum number of concurrent calls.</summary>
    public abstract int MaxCalls { get; }

    /// <summary>Resolves paths in the volume.</summary>
    public PathLookup Paths { get; }

    /// <inheritdoc/>
    public abstract ValueTask<InodeItem> GetRootAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    public abstract ValueTask<(ulong Ino, InodeItem Inode)?> FindAsync(
        ulong directory, ReadOnlyMemory<byte> name, CancellationToken cancellationToken);

    /// <inheritdoc/>
    public abstract ValueTask<byte[]> ReadSymlinkAsync(
        ulong ino, InodeItem inode, CancellationToken cancellationToken);

    /// <summary>Creates an inode without data, and without setting its timestamps.</summary>
    /// <param name="directory">The parent directory.</param>
    /// <param name="name">The entry's name.</param>
    /// <param name="node">Type, mode, owner, device number.</param>
    /// <param name="linkTarget">Target of a symbolic link.</param>
    /// <param name="cancellationToken">Cancels a wait, in which case nothing is created.</param>
    /// <returns>Inode number.</returns>
    public abstract ValueTask<ulong> CreateAsync(
        ulong directory, byte[] name, ImportNode node, byte[] linkTarget, CancellationToken cancellationToken);

    /// <summary>Creates a hard link.</summary>
    public abstract ValueTask LinkAsync(
        ulong ino, ulong directory, byte[] name, CancellationToken cancellationToken);

    /// <summary>Renames an entry within its directory, and atomically replaces any that has the new name.</summary>
    public abstract ValueTask RenameAsync(
        ulong directory, byte[] oldName, byte[] newName, CancellationToken cancellationToken);

    /// <summary>Unlinks a non-directory.</summary>
    public abstract ValueTask UnlinkAsync(ulong directory, byte[] name, CancellationToken cancellationToken);

    /// <summary>Writes file data.</summary>
    public abstract ValueTask WriteAsync(
        ulong ino, ulong offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>Sets the size.</summary>
    public abstract ValueTask SetSizeAsync(ulong ino, ulong size, CancellationToken cancellationToken);

    /// <summary>Sets an extended attribute.</summary>
    /// <param name="ino">The inode.</param>
    /// <param name="xattr">Name and value.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>Null, or why the volume cannot store the attribute.</returns>
    public abstract ValueTask<string?> TrySetXattrAsync(
        ulong ino, ImportXattr xattr, CancellationToken cancellationToken);

    /// <summary>Reads all extended attributes of an inode.</summary>
    public abstract ValueTask<List<ImportXattr>> ReadXattrsAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Removes an extended attribute.</summary>
    public abstract ValueTask RemoveXattrAsync(ulong ino, byte[] name, CancellationToken cancellationToken);

    /// <summary>Sets mode, owner and times.</summary>
    public abstract ValueTask SetAttributesAsync(
        ulong ino, AttributeChanges changes, CancellationToken cancellationToken);
}
