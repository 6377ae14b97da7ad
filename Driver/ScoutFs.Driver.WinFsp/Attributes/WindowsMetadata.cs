using System;
using System.Threading;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>What xattrs say about an inode.</summary>
/// <param name="Ino">Inode number.</param>
/// <param name="Mode">Its mode, which some of them depend on.</param>
internal sealed record WindowsMetadata(ulong Ino, uint Mode)
{
    private ulong _version;

    /// <summary>Of an inode without xattrs.</summary>
    public static WindowsMetadata None { get; } = new(0, 0);

    /// <summary>The inode's count of changes for which they hold.</summary>
    public ulong Version
    {
        get => Volatile.Read(ref _version);
        init => _version = value;
    }

    /// <summary>They hold after one change more, if they did before it.</summary>
    public void HoldAfter(ulong version) => _ = Interlocked.CompareExchange(ref _version, version, version - 1);

    /// <summary>Attributes of Windows; null: none were ever set.</summary>
    public DosAttributes? Dos { get; init; }

    /// <summary>Data of a reparse point that is none of Linux; empty: it is none.</summary>
    public ReadOnlyMemory<byte> ReparseData { get; init; }

    /// <summary>Whether it is to stay here, or in the archive; none: nobody has said so.</summary>
    public WindowsAttributes Pin { get; init; }

    /// <summary>Size of the extended attributes, as Windows counts it.</summary>
    public uint EaBytes { get; init; }

    /// <summary>It has xattrs that an overwrite removes: streams, extended attributes or their flags.</summary>
    public bool HasExtras { get; init; }

    /// <summary>At least one extended attribute has FILE_NEED_EA.</summary>
    public bool HasNeededEas { get; init; }

    /// <summary>Whether Windows created the symlink as a directory link; null: Windows did not create it.</summary>
    public bool? IsDirectoryLink { get; init; }

    /// <summary>Length of the xattr with the data of a symlink itself; 0: there is none.</summary>
    public ushort LinkDataBytes { get; init; }

    /// <summary>An ACL of Windows that says what the mode says, too; null: there is none, or the mode has changed
    /// since.</summary>
    public byte[]? NtDescriptor { get; init; }

    /// <summary>POSIX ACL; empty: the mode says all.</summary>
    public byte[] AccessAcl { get; init; } = [];

    /// <summary>POSIX ACL that new files in the directory get; empty: none.</summary>
    public byte[] DefaultAcl { get; init; } = [];
}
