using System;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Export;

/// <summary>The destination of an export in a local filesystem.</summary>
/// <remarks>
/// <para>The target is a cursor with a current directory, where entries are created, and a current node, which receives
/// attributes. Names are volume names and must be valid (<see cref="DirectoryEntry.IsUsableName"/>).</para>
/// <para>Invariants: 1. Nothing that already exists is modified or overwritten. 2. Nothing is created outside the
/// destination, whatever names and links the volume contains: exported symbolic links are never followed.</para>
/// <para>Methods throw <see cref="ExportException"/> on failure. Not thread-safe.</para>
/// </remarks>
internal abstract class ExportTarget : IDisposable
{
    /// <summary>The destination path as typed.</summary>
    public abstract string Destination { get; }

    /// <summary>True if creating a symbolic link requires knowing whether its target is a directory.</summary>
    public virtual bool NeedsLinkKind => false;

    /// <summary>Opens the implementation for this OS.</summary>
    /// <param name="destination">Path of the copy. Its parent must exist.</param>
    /// <param name="map">The volume's mapping to Windows names; null: none on Linux, the default on Windows.</param>
    public static ExportTarget Open(string destination, NameMap? map = null) => OperatingSystem.IsLinux() && map is null
        ? new ExportTargetLinux(destination)
        : new ExportTargetPortable(destination, map);

    /// <summary>Creates a directory and makes it the current directory and node.</summary>
    /// <param name="name">Its name. The top level uses the destination's name instead.</param>
    /// <param name="isTop">True for the destination itself, which may already exist if it is empty.</param>
    public abstract void EnterDirectory(ReadOnlySpan<byte> name, bool isTop);

    /// <summary>Makes the current directory the current node again, to set its attributes.</summary>
    public abstract void TakeDirectory();

    /// <summary>Returns to the parent directory.</summary>
    public abstract void LeaveDirectory();

    /// <summary>Creates a file and makes it the current node.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="sizeBytes">Its size; everything not written is a hole.</param>
    public abstract void CreateFile(ReadOnlySpan<byte> name, ulong sizeBytes);

    /// <summary>Writes to the current file.</summary>
    public abstract void Write(ReadOnlySpan<byte> bytes, ulong offsetBytes);

    /// <summary>Creates a symbolic link and makes it the current node.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="target">The link target.</param>
    /// <param name="isToDirectory">See <see cref="NeedsLinkKind"/>.</param>
    public abstract void CreateSymlink(ReadOnlySpan<byte> name, ReadOnlySpan<byte> target, bool isToDirectory);

    /// <summary>Creates a FIFO, socket or device node and makes it the current node.</summary>
    /// <returns>False if this OS or user cannot create one.</returns>
    public abstract bool TryCreateSpecial(ReadOnlySpan<byte> name, in InodeItem inode);

    /// <summary>Creates a hard link to an exported path. There is no current node afterward.</summary>
    /// <param name="firstPath">The existing path, relative to the destination and separated by slashes.</param>
    /// <param name="name">The name of the new link.</param>
    /// <returns>False if the link cannot be created.</returns>
    public abstract bool TryLink(ReadOnlySpan<byte> firstPath, ReadOnlySpan<byte> name);

    /// <summary>Sets the current node's owner, if permitted. Call this before setting xattrs, because chown(2) clears
    /// some of them.</summary>
    /// <param name="inode">The source inode.</param>
    /// <returns>Null, or the reason for the failure.</returns>
    public virtual string? SetOwner(in InodeItem inode) => null;

    /// <summary>Sets an extended attribute on the current node.</summary>
    /// <returns>Null, or the reason for the failure.</returns>
    public abstract string? TrySetXattr(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value);

    /// <summary>Sets the current node's mode and timestamps, if permitted. Call this after setting the owner.</summary>
    /// <param name="inode">The source inode.</param>
    /// <returns>Null, or what could not be set.</returns>
    public abstract string? SetAttributes(in InodeItem inode);

    /// <summary>Applies changes that were deferred until all paths exist.</summary>
    /// <returns>Null, or what could not be done.</returns>
    public virtual string? Complete() => null;

    /// <summary>Closes the current node, which is complete.</summary>
    public abstract void CloseNode();

    /// <summary>Removes the current file or link, which is incomplete. Does nothing if there is none.</summary>
    public abstract void AbandonNode();

    /// <inheritdoc/>
    public void Dispose()
    {
        Dispose(isDisposing: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Closes everything.</summary>
    protected abstract void Dispose(bool isDisposing);

    /// <summary>The error for a file that exceeds the destination filesystem's size limit.</summary>
    protected static ExportException TooLargeFailure(string shownPath, ulong sizeBytes) => new(
        $"{shownPath} has {sizeBytes} bytes, including holes, which exceeds the destination's maximum file size. "
        + "Copy it to another filesystem (XFS allows 8 EiB, NTFS 16 TiB, ext4 16 TiB).",
        FsError.Invalid);

    /// <summary>The error for a destination that already exists.</summary>
    protected ExportException ExistsFailure() => new(
        $"{Destination} already exists and is not overwritten. Specify a new path, or an empty directory when copying "
        + "a directory.",
        FsError.Exists,
        isFatal: true);
}
