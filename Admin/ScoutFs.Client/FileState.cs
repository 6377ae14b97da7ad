using System;

namespace ScoutFs.Client;

/// <summary>A snapshot of the attributes of an inode of any type.</summary>
public sealed class FileState
{
    /// <summary>Inode number and data version.</summary>
    public required FileVersion Version { get; init; }

    /// <summary>Inode number.</summary>
    public ulong Ino => Version.Ino;

    /// <summary>Type and permissions, as in stat(2).</summary>
    public required uint Mode { get; init; }

    /// <summary>Whether it is a regular file, the only type whose data can be archived.</summary>
    public bool IsRegularFile => (Mode & 0xf000) == 0x8000;

    /// <summary>It is a directory.</summary>
    public bool IsDirectory => (Mode & 0xf000) == 0x4000;

    /// <summary>Size in bytes.</summary>
    public required long Size { get; init; }

    /// <summary>Bytes, in whole blocks, that are on the volume.</summary>
    public required long OnlineBytes { get; init; }

    /// <summary>Offline bytes, in whole blocks. Reading them blocks until <see cref="ScoutFsVolume.StageAsync"/> has
    /// staged them.</summary>
    public required long OfflineBytes { get; init; }

    /// <summary>Sequence number of its last change in the <see cref="ChangeKind.Anything"/> feed.</summary>
    public required ulong MetaSeq { get; init; }

    /// <summary>Sequence number of its last change in the <see cref="ChangeKind.Contents"/> feed.</summary>
    public required ulong DataSeq { get; init; }

    /// <summary>Data modification time (mtime).</summary>
    public required FileTime ModifyTime { get; init; }

    /// <summary>Its atime; null when the node is too old to report it.</summary>
    public FileTime? AccessTime { get; init; }

    /// <summary>Inode change time (ctime).</summary>
    public required FileTime ChangeTime { get; init; }

    /// <summary>Creation time (crtime).</summary>
    public required FileTime CreationTime { get; init; }

    /// <summary>Owner.</summary>
    public required uint Uid { get; init; }

    /// <summary>Group.</summary>
    public required uint Gid { get; init; }

    /// <summary>Number of hard links.</summary>
    public required uint LinkCount { get; init; }

    /// <summary>Under retention: the data and most attributes cannot change, and no link can be removed.</summary>
    public required bool IsRetained { get; init; }

    /// <summary>Project, for quotas.</summary>
    public required ulong ProjectId { get; init; }
}

/// <summary>The attributes to set on a file. Null properties are left unchanged.</summary>
/// <remarks>To restore a file without recalling its data, create an empty file and set <see cref="DataVersion"/>,
/// <see cref="Size"/> and <see cref="IsOffline"/> together. It then behaves as if it had been released.</remarks>
public sealed class FileChanges
{
    /// <summary>Data version, not 0. Allowed only on a regular file that has never been written.</summary>
    public ulong? DataVersion { get; init; }

    /// <summary>Size in bytes. Has the same restriction, and requires <see cref="DataVersion"/>.</summary>
    public long? Size { get; init; }

    /// <summary>Marks the whole size offline. Otherwise the file reads as zeros.</summary>
    public bool IsOffline { get; init; }

    /// <summary>Inode change time (ctime).</summary>
    public FileTime? ChangeTime { get; init; }

    /// <summary>Creation time (crtime).</summary>
    public FileTime? CreationTime { get; init; }

    /// <summary>Protects a regular file from changes and deletion. While it is set, the only permitted change is to
    /// clear it.</summary>
    public bool? IsRetained { get; init; }

    /// <summary>Project, for quotas.</summary>
    public ulong? ProjectId { get; init; }
}

/// <summary>A timestamp with nanosecond resolution, finer than <see cref="DateTimeOffset"/>.</summary>
/// <param name="Seconds">Since 1970, UTC.</param>
/// <param name="Nanoseconds">0 to 999999999.</param>
public readonly record struct FileTime(long Seconds, uint Nanoseconds)
{
    private const int NanosecondsInTick = 100;

    /// <summary>Converts to <see cref="DateTimeOffset"/>, truncating to 100 ns.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It is before year 1 or after year 9999.</exception>
    public DateTimeOffset ToDateTimeOffset() =>
        DateTimeOffset.FromUnixTimeSeconds(Seconds).AddTicks(Nanoseconds / NanosecondsInTick);

    /// <summary>Converts from a <c>DateTimeOffset</c>.</summary>
    public static FileTime FromDateTimeOffset(DateTimeOffset time)
    {
        long seconds = time.ToUnixTimeSeconds();
        long ticks = time.UtcTicks - DateTimeOffset.FromUnixTimeSeconds(seconds).UtcTicks;
        return new FileTime(seconds, (uint)(ticks * NanosecondsInTick));
    }
}
