using System;

namespace ScoutFs.Client;

/// <summary>What a file, directory or anything else is at the moment.</summary>
public sealed class FileState
{
    /// <summary>Its number, and that of its contents.</summary>
    public required FileVersion Version { get; init; }

    /// <summary>Inode number.</summary>
    public ulong Ino => Version.Ino;

    /// <summary>Type and permissions, as in stat(2).</summary>
    public required uint Mode { get; init; }

    /// <summary>It has contents that can be archived: it is no directory, link or device.</summary>
    public bool IsRegularFile => (Mode & 0xf000) == 0x8000;

    /// <summary>It is a directory.</summary>
    public bool IsDirectory => (Mode & 0xf000) == 0x4000;

    /// <summary>Bytes.</summary>
    public required long Size { get; init; }

    /// <summary>Bytes, in whole blocks, that are on the volume.</summary>
    public required long OnlineBytes { get; init; }

    /// <summary>Bytes, in whole blocks, that are in the archive alone. Whoever reads them waits for
    /// <see cref="ScoutFsVolume.StageAsync"/>.</summary>
    public required long OfflineBytes { get; init; }

    /// <summary>Place of its last change in the feed of <see cref="ChangeKind.Anything"/>.</summary>
    public required ulong MetaSeq { get; init; }

    /// <summary>Place of its last change in the feed of <see cref="ChangeKind.Contents"/>.</summary>
    public required ulong DataSeq { get; init; }

    /// <summary>When contents last changed.</summary>
    public required FileTime ModifyTime { get; init; }

    /// <summary>Its atime; null when the node is too old to report it.</summary>
    public FileTime? AccessTime { get; init; }

    /// <summary>When anything last changed.</summary>
    public required FileTime ChangeTime { get; init; }

    /// <summary>When it was made.</summary>
    public required FileTime CreationTime { get; init; }

    /// <summary>Owner.</summary>
    public required uint Uid { get; init; }

    /// <summary>Group.</summary>
    public required uint Gid { get; init; }

    /// <summary>Names that it has.</summary>
    public required uint LinkCount { get; init; }

    /// <summary>Contents and most attributes cannot change, and no name can be removed.</summary>
    public required bool IsRetained { get; init; }

    /// <summary>Project, for quotas.</summary>
    public required ulong ProjectId { get; init; }
}

/// <summary>What to set of a file. What is null stays.</summary>
/// <remarks>Restores a file whose contents stay in the archive: make an empty one by its path, and set
/// <see cref="DataVersion"/>, <see cref="Size"/> and <see cref="IsOffline"/> together. Who reads it then waits for the
/// archive as if it had been released.</remarks>
public sealed class FileChanges
{
    /// <summary>Number of the contents, not 0. Only of a regular file that has never had contents.</summary>
    public ulong? DataVersion { get; init; }

    /// <summary>Bytes. Likewise, and together with <see cref="DataVersion"/>.</summary>
    public long? Size { get; init; }

    /// <summary>All of that size is in the archive; else it reads as zeros.</summary>
    public bool IsOffline { get; init; }

    /// <summary>When anything last changed.</summary>
    public FileTime? ChangeTime { get; init; }

    /// <summary>When it was made.</summary>
    public FileTime? CreationTime { get; init; }

    /// <summary>Keeps a regular file from being changed or removed. While it is set, it can only be cleared, and alone.
    ///</summary>
    public bool? IsRetained { get; init; }

    /// <summary>Project, for quotas.</summary>
    public ulong? ProjectId { get; init; }
}

/// <summary>A time as volumes have it: finer than <see cref="DateTimeOffset"/>.</summary>
/// <param name="Seconds">Since 1970, UTC.</param>
/// <param name="Nanoseconds">0 to 999999999.</param>
public readonly record struct FileTime(long Seconds, uint Nanoseconds)
{
    private const int NanosecondsInTick = 100;

    /// <summary>The time, less what <see cref="DateTimeOffset"/> cannot have.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It lies before year 1 or after year 9999.</exception>
    public DateTimeOffset ToDateTimeOffset() =>
        DateTimeOffset.FromUnixTimeSeconds(Seconds).AddTicks(Nanoseconds / NanosecondsInTick);

    /// <summary>A time of the framework.</summary>
    public static FileTime FromDateTimeOffset(DateTimeOffset time)
    {
        long seconds = time.ToUnixTimeSeconds();
        long ticks = time.UtcTicks - DateTimeOffset.FromUnixTimeSeconds(seconds).UtcTicks;
        return new FileTime(seconds, (uint)(ticks * NanosecondsInTick));
    }
}
