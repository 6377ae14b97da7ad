using System;
using System.Collections.Immutable;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp;

/// <summary>How a volume appears in Windows.</summary>
public sealed record WinFspOptions
{
    /// <summary>Drive or directory: "X:", for all sessions "\\.\X:".</summary>
    public required string MountPoint { get; init; }

    /// <summary>Label of a volume that has none of its own.</summary>
    public string Label { get; init; } = "ScoutFS";

    /// <summary>Name under which the volume appears as a share of a network, "\\scoutfs\name": Explorer then reads no
    /// files to show pictures of them. Null: it is a local disk.</summary>
    public string? ShareName { get; init; }

    /// <summary>Bytes of a sector, 512 or 4096: what programs that read past all caches must keep to.</summary>
    public int SectorBytes { get; init; } = 4096;

    /// <summary>Windows keeps contents of files in memory: small reads and writes are faster, and what was written last
    /// is lost when the machine fails. Only where no other node changes the volume.</summary>
    public bool IsCached { get; init; }

    /// <summary>Windows is notified of changes by archive agents and other nodes. False where that can deadlock:
    /// see <see cref="WinFspRelease.HasFixes"/>.</summary>
    public bool SendsNotifications { get; init; } = true;

    /// <summary>Other nodes may have the volume, too.</summary>
    public bool IsShared { get; init; }

    /// <summary>Name of the file system. Programs that run with all rights start from few others.</summary>
    public string FileSystemName { get; init; } = "NTFS";

    /// <summary>Case counts: each file has its own name only.</summary>
    public bool IsCaseSensitive { get; init; }

    /// <summary>Characters that Windows does not allow are mapped as on Macintosh clients, not as Cygwin
    /// does.</summary>
    public bool HasMacNames { get; init; }

    /// <summary>Names that programs of old take for devices, such as NUL and COM1, cannot be given.</summary>
    public bool RefusesDeviceNames { get; init; }

    /// <summary>Files whose names begin with a dot are hidden until a program says otherwise.</summary>
    public bool HidesDotFiles { get; init; } = true;

    /// <summary>Where Linux nodes mount the volume, for absolute symlinks; null: unknown.</summary>
    public string? SymlinkRoot { get; init; }

    /// <summary>The machine's domain, "S-1-5-21-a-b-c"; null: none.</summary>
    public string? DomainSid { get; init; }

    /// <summary>Users and groups that have an id by decision.</summary>
    public ImmutableArray<IdMapEntry> Ids { get; init; } = [];

    /// <summary>The directory of the domain says which id users and groups have.</summary>
    public bool UsesDirectoryIds { get; init; }

    /// <summary>Reads that directory. It may throw a <see cref="WinFspException"/> with a sentence that says what is
    /// wrong.</summary>
    public Func<CancellationToken, Task<DirectoryIds>> ReadDirectory { get; init; } =
        static _ => Task.FromResult(DirectoryIds.None);

    /// <summary>Names of a directory that are known by case at most; larger directories find names as they are written
    /// only.</summary>
    public int MaxFoldedNames { get; init; } = 4_000_000;

    /// <summary>Memory for that.</summary>
    public long FoldedNameBytes { get; init; } = 256 << 20;

    /// <summary>Programs of Windows that read files which nobody has asked for.</summary>
    public static ImmutableArray<string> Scanners { get; } =
        ["SearchIndexer", "SearchProtocolHost", "MsMpEng", "dllhost", "prevhost"];

    /// <summary>Reading offline contents brings them from the archive.</summary>
    public bool RecallsFiles { get; init; } = true;

    /// <summary>Contents that are in the archive alone count in a file's size on disk.</summary>
    public bool CountsOfflineSpace { get; init; } = true;

    /// <summary>Programs for which nothing is brought, without ".exe": they read files that nobody asked for.</summary>
    public ImmutableArray<string> NeverRecallingPrograms { get; init; } = Scanners;

    /// <summary>How long a read or write waits for the archive. Meanwhile the system keeps others from the
    /// file.</summary>
    public TimeSpan RecallLimit { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Programs that wait for the archive as long as it takes, without ".exe". Nobody else can open their
    /// files meanwhile.</summary>
    public ImmutableArray<string> AlwaysRecallPrograms { get; init; } = [];

    /// <summary>How long a thread of the system waits for disks and other nodes.</summary>
    public TimeSpan WaitLimit { get; init; } = TimeSpan.FromSeconds(30);
}
