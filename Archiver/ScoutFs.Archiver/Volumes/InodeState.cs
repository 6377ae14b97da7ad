using ScoutFs.Archiver.Format;
using static ScoutFs.AdminApi.ModeBits;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The attributes of an inode on the volume.</summary>
internal sealed record InodeState
{
    /// <summary>Inode number of the root directory.</summary>
    public const ulong RootIno = 1;

    /// <summary>Inode number.</summary>
    public required ulong Ino { get; init; }

    /// <summary>Type and permissions, as in stat(2).</summary>
    public required uint Mode { get; init; }

    /// <summary>Owner.</summary>
    public uint Uid { get; init; }

    /// <summary>Group.</summary>
    public uint Gid { get; init; }

    /// <summary>Length in bytes.</summary>
    public ulong Size { get; init; }

    /// <summary>The seq of its last change of any kind.</summary>
    public ulong MetaSeq { get; init; }

    /// <summary>Transaction that last wrote or truncated it.</summary>
    public ulong DataSeq { get; init; }

    /// <summary>Its data_version.</summary>
    public ulong DataVersion { get; init; }

    /// <summary>The number of online 4 KiB blocks.</summary>
    public ulong OnlineBlocks { get; init; }

    /// <summary>The number of offline 4 KiB blocks.</summary>
    public ulong OfflineBlocks { get; init; }

    /// <summary>Modification time (mtime).</summary>
    public RecordTime Mtime { get; init; }

    /// <summary>Its atime; null: unknown.</summary>
    public RecordTime? Atime { get; init; }

    /// <summary>Creation time (crtime).</summary>
    public RecordTime Crtime { get; init; }

    /// <summary>It is under retention.</summary>
    public bool IsRetained { get; init; }

    /// <summary>Project id.</summary>
    public ulong Project { get; init; }

    /// <summary>A regular file.</summary>
    public bool IsFile => TypeOf(Mode) == FileType;

    /// <summary>A directory.</summary>
    public bool IsDirectory => TypeOf(Mode) == DirectoryType;

    /// <summary>A symbolic link.</summary>
    public bool IsSymbolicLink => TypeOf(Mode) == LinkType;

    private static uint TypeOf(uint mode) => mode & TypeMask;
}
