using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Read;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>A read-only target. Lookups are real; creations only return placeholder inode numbers.</summary>
internal sealed class ImportTargetDryRun(VolumeReader reader) : ImportTarget
{
    // Real inode numbers never reach this value.
    private const ulong FirstImaginary = 1UL << 63;

    private ulong _nextImaginary = FirstImaginary;

    /// <inheritdoc/>
    public override bool IsDryRun => true;

    /// <inheritdoc/>
    public override int MaxCalls => 1;

    /// <inheritdoc/>
    public override ValueTask<InodeItem> GetRootAsync(CancellationToken cancellationToken) =>
        reader.GetRootAsync(cancellationToken);

    /// <inheritdoc/>
    public override ValueTask<(ulong Ino, InodeItem Inode)?> FindAsync(
        ulong directory, ReadOnlyMemory<byte> name, CancellationToken cancellationToken) =>
        directory >= FirstImaginary ? default : reader.FindAsync(directory, name, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask<byte[]> ReadSymlinkAsync(
        ulong ino, InodeItem inode, CancellationToken cancellationToken) =>
        reader.ReadSymlinkAsync(ino, inode, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask<ulong> CreateAsync(
        ulong directory, byte[] name, ImportNode node, byte[] linkTarget, CancellationToken cancellationToken) =>
        new(_nextImaginary++);

    /// <inheritdoc/>
    public override ValueTask LinkAsync(
        ulong ino, ulong directory, byte[] name, CancellationToken cancellationToken) => default;

    /// <inheritdoc/>
    public override ValueTask RenameAsync(
        ulong directory, byte[] oldName, byte[] newName, CancellationToken cancellationToken) => default;

    /// <inheritdoc/>
    public override ValueTask UnlinkAsync(ulong directory, byte[] name, CancellationToken cancellationToken) =>
        default;

    /// <inheritdoc/>
    public override ValueTask WriteAsync(
        ulong ino, ulong offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) => default;

    /// <inheritdoc/>
    public override ValueTask SetSizeAsync(ulong ino, ulong size, CancellationToken cancellationToken) => default;

    /// <inheritdoc/>
    public override ValueTask<string?> TrySetXattrAsync(
        ulong ino, ImportXattr xattr, CancellationToken cancellationToken) => default;

    /// <inheritdoc/>
    public override async ValueTask<List<ImportXattr>> ReadXattrsAsync(ulong ino, CancellationToken cancellationToken)
    {
        var xattrs = new List<ImportXattr>();
        foreach (var entry in await reader.ListXattrsAsync(ino, cancellationToken))
        {
            byte[]? value = await reader.ReadXattrAsync(ino, entry, cancellationToken);
            xattrs.Add(new ImportXattr(entry.Name, value, string.Empty));
        }

        return xattrs;
    }

    /// <inheritdoc/>
    public override ValueTask RemoveXattrAsync(ulong ino, byte[] name, CancellationToken cancellationToken) =>
        default;

    /// <inheritdoc/>
    public override ValueTask SetAttributesAsync(
        ulong ino, AttributeChanges changes, CancellationToken cancellationToken) => default;
}
