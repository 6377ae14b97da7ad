using System;
using System.Threading;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>The Windows metadata of an inode, parsed from its xattrs.</summary>
/// <param name="Ino">Inode number.</param>
/// <param name="Mode">The inode's mode, on which some of the metadata depends.</param>
internal sealed record WindowsMetadata(ulong Ino, uint Mode)
{
    private ulong _version;

    /// <summary>The metadata of an inode without xattrs.</summary>
    public static WindowsMetadata None { get; } = new(0, 0);

    /// <summary>The inode version for which this metadata is valid.</summary>
    public ulong Version
    {
        get => Volatile.Read(ref _version);
        init => _version = value;
    }

    /// <summary>Extends the validity to a version, if the metadata was valid for the preceding one.</summary>
    public void HoldAfter(ulong version) => _ = Interlocked.CompareExchange(ref _version, version, version - 1);

    /// <summary>Windows attributes; null if they were never set.</summary>
    public DosAttributes? Dos { get; init; }

    /// <summary>Stored reparse data that has no Linux equivalent; empty if there is none.</summary>
    public ReadOnlyMemory<byte> ReparseData { get; init; }

    /// <summary>Pinned, Unpinned, or None if no hint is set.</summary>
    public WindowsAttributes Pin { get; init; }

    /// <summary>Total size of the extended attributes (EaSize).</summary>
    public uint EaBytes { get; init; }

    /// <summary>It has xattrs that an overwrite removes: streams, extended attributes or their flags.</summary>
    public bool HasExtras { get; init; }

    /// <summary>At least one extended attribute has FILE_NEED_EA.</summary>
    public bool HasNeededEas { get; init; }

    /// <summary>Whether Windows created the symlink as a directory link; null: Windows did not create it.</summary>
    public bool? IsDirectoryLink { get; init; }

    /// <summary>Length of the xattr with the data of a symlink itself; 0: there is none.</summary>
    public ushort LinkDataBytes { get; init; }

    /// <summary>The stored Windows security descriptor; null if there is none, or if a mode change has made it
    /// stale.</summary>
    public byte[]? NtDescriptor { get; init; }

    /// <summary>The accounts of the stored descriptor; null unless it is stale.</summary>
    public FormerAccounts? Former { get; init; }

    /// <summary>POSIX access ACL; empty if only the mode applies.</summary>
    public byte[] AccessAcl { get; init; } = [];

    /// <summary>POSIX default ACL of a directory; empty if there is none.</summary>
    public byte[] DefaultAcl { get; init; } = [];
}
