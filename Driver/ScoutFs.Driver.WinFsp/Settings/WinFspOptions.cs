using System;
using System.Collections.Immutable;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp.Settings;

/// <summary>Options of a Windows mount.</summary>
public sealed record WinFspOptions
{
    // The indexes take less than an eighth of the daemon's memory.
    private const int FoldedNamesPerMib = 10_000;

    /// <summary>A directory or drive: "X:", or "\\.\X:" to make it visible in all sessions.</summary>
    public required string MountPoint { get; init; }

    /// <summary>Label of a volume that has none of its own.</summary>
    public string Label { get; init; } = "ScoutFS";

    /// <summary>Mounts the volume as the network share "\\scoutfs\name", so that Explorer does not read files for
    /// thumbnails. Null mounts it as a local disk.</summary>
    public string? ShareName { get; init; }

    /// <summary>Sector size, 512 or 4096. Unbuffered I/O must be aligned to it.</summary>
    public int SectorBytes { get; init; } = 4096;

    /// <summary>Enables the system cache for file data. Small reads and writes are faster, but recent writes are lost
    /// if the host crashes. Valid only if no other node changes the volume.</summary>
    public bool IsCached { get; init; }

    /// <summary>Change notifications are sent between NotifyBegin and NotifyEnd, which keeps them in order and excludes
    /// renames. False where that can deadlock: see <see cref="WinFspRelease.HasFixes"/>.</summary>
    public bool UsesNotifySessions { get; init; } = true;

    /// <summary>Other nodes may have the volume mounted (cluster mode).</summary>
    public bool IsShared { get; init; }

    /// <summary>The file system name reported to Windows. Elevated programs start from few file systems other than
    /// NTFS.</summary>
    public string FileSystemName { get; init; } = "NTFS";

    /// <summary>Names are case-sensitive.</summary>
    public bool IsCaseSensitive { get; init; }

    /// <summary>Maps characters that Windows forbids as macOS clients do (SFM), not as Cygwin does (SFU).</summary>
    public bool HasMacNames { get; init; }

    /// <summary>Rejects reserved DOS device names, such as NUL and COM1, as new names.</summary>
    public bool RefusesDeviceNames { get; init; }

    /// <summary>Files whose names begin with a dot are hidden until an application sets their attributes.</summary>
    public bool HidesDotFiles { get; init; } = true;

    /// <summary>Where Linux nodes mount the volume, for absolute symlinks; null: unknown.</summary>
    public string? SymlinkRoot { get; init; }

    /// <summary>Maps SIDs to UIDs and GIDs; null: the default map of a host without a domain.</summary>
    public CurrentIdMap? Ids { get; init; }

    /// <summary>Maximum entries of a directory for case-insensitive lookup. In larger directories, names must match
    /// exactly.</summary>
    public int MaxFoldedNames { get; init; } = 1024 * FoldedNamesPerMib;

    /// <summary>Memory limit for the case-insensitive indexes.</summary>
    public long FoldedNameBytes { get; init; } = 1024L * FoldedNamesPerMib * PositionTable.MaxEntryBytes;

    /// <summary>Windows processes that read files in the background.</summary>
    public static ImmutableArray<string> Scanners { get; } =
        ["SearchIndexer", "SearchProtocolHost", "MsMpEng", ProcessNames.ThumbnailHost, "prevhost"];

    /// <summary>Reading offline data triggers a recall.</summary>
    public bool RecallsFiles { get; init; } = true;

    /// <summary>Offline data counts toward a file's size on disk.</summary>
    public bool CountsOfflineSpace { get; init; } = true;

    /// <summary>Processes that never trigger a recall, without ".exe". The default is the background
    /// scanners.</summary>
    public ImmutableArray<string> NeverRecallingPrograms { get; init; } = Scanners;

    /// <summary>Timeout of an open, read or write that waits for a recall.</summary>
    public TimeSpan RecallLimit { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The administrator has chosen <see cref="RecallLimit"/>, so no archive agent may extend it.</summary>
    public bool IsRecallLimitExplicit { get; init; }

    /// <summary>Processes that wait for recalls without a timeout, without ".exe".</summary>
    public ImmutableArray<string> AlwaysRecallPrograms { get; init; } = [];

    /// <summary>Opens wait for recalls on a second, hidden volume, if Windows supports that.</summary>
    public bool UsesWaitVolume { get; init; } = true;

    /// <summary>Timeout of a dispatcher thread that waits for disks or other nodes. It outlasts the failover of an
    /// array or a leader, and ends before WinFsp fails the requests in its queue, after 300 s.</summary>
    public TimeSpan WaitLimit { get; init; } = TimeSpan.FromSeconds(240);

    /// <summary>Whether a new name is refused as a DOS device name.</summary>
    internal bool Refuses(ReadOnlySpan<char> name) => RefusesDeviceNames && DeviceNames.Matches(name);

    /// <summary>Sizes the case-insensitive indexes for the daemon's memory limit.</summary>
    public WinFspOptions WithMemory(int mebibytes)
    {
        // With more names, most lookups would meet a hash collision.
        const int maxNames = 1_000_000_000;
        long names = (long)mebibytes * FoldedNamesPerMib;
        return this with
        {
            MaxFoldedNames = (int)Math.Min(names, maxNames),
            FoldedNameBytes = names * PositionTable.MaxEntryBytes,
        };
    }
}
