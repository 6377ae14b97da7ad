using System;

namespace ScoutFs.Driver.Fuse.Settings;

/// <summary>Options of a FUSE mount.</summary>
public sealed record FuseOptions
{
    /// <summary>The default of <see cref="CacheDelayMs"/>.</summary>
    public const int DefaultCacheDelayMs = 2000;

    /// <summary>The default of <see cref="MaxProtocolMinor"/>, which hides nothing.</summary>
    public const int AnyProtocolMinor = 99;

    /// <summary>Directory to mount on, absolute; it must exist.</summary>
    public required string MountPoint { get; init; }

    /// <summary>The source that the mount table shows.</summary>
    public string Source { get; init; } = "scoutfs";

    /// <summary>Whether other users may access the mount. Requires root or user_allow_other in
    /// /etc/fuse.conf.</summary>
    public bool AllowsOthers { get; init; }

    /// <summary>POSIX ACLs (mount option acl).</summary>
    public bool HasAcl { get; init; } = true;

    /// <summary>Comma-separated generic mount options, such as ro, nosuid, nodev, noexec and noatime.</summary>
    public string GeneralOptions { get; init; } = "";

    /// <summary>The mount must be unmounted before the network stops (_netdev).</summary>
    public bool NeedsNetwork { get; init; }

    /// <summary>Cluster mode: other nodes also change the volume, so kernel caching is restricted.</summary>
    public bool IsShared { get; init; }

    /// <summary>Allows shared mmap in cluster mode.</summary>
    public bool HasSharedMappings { get; init; } = true;

    /// <summary>Whether a cluster mount protects files that other nodes run or have open on Windows.</summary>
    public bool HasShareModes { get; init; } = true;

    /// <summary>In cluster mode, lets the kernel cache dentries, listings and pages under cluster locks.</summary>
    public bool CachesUnderLocks { get; init; } = true;

    /// <summary>How long after the loss of a cluster lock nothing new is cached under it.</summary>
    public int CacheDelayMs { get; init; } = DefaultCacheDelayMs;

    /// <summary>In cluster mode, file locks apply between nodes; otherwise the kernel keeps them.</summary>
    public bool HasClusterFileLocks { get; init; } = true;

    /// <summary>Which processes may trigger a recall; can be changed while mounted.</summary>
    public RecallRules Recalls { get; init; } = RecallRules.Open;

    /// <summary>The mount is read-only (ro) until it is remounted.</summary>
    public bool IsReadOnly => HasGeneral("ro");

    /// <summary>Request timeout after which the kernel aborts the mount, 1..65535; 0 for the kernel's
    /// default.</summary>
    public int RequestTimeoutSec { get; init; }

    /// <summary>Interval of the atime refresh for files that are read only from the page cache.</summary>
    public TimeSpan AtimeRefreshInterval { get; init; } = TimeSpan.FromHours(6);

    /// <summary>Directory changes are committed before the call returns (dirsync or sync).</summary>
    public bool SyncsNames => HasGeneral("dirsync") || SyncsAll;

    /// <summary>Attribute changes are too (sync). The kernel itself syncs file data.</summary>
    public bool SyncsAll => HasGeneral("sync");

    /// <summary>Number of request threads, 1..64; 0 for automatic.</summary>
    public int Workers { get; init; }

    /// <summary>Keeps CPUs out of deep idle states under load, if the kernel permits.</summary>
    public bool KeepsProcessorsAwake { get; init; } = true;

    /// <summary>Uses FUSE over io_uring; null: if the kernel offers it.</summary>
    public bool? UsesIoUring { get; init; }

    /// <summary>Mounts with the type fuseblk, to which Linux 6.18 and later pass sync(2) and syncfs(2). Null:
    /// if that is necessary and possible.</summary>
    public bool? IsBlockMount { get; init; }

    /// <summary>Features of FUSE versions after 7.N are not used, as if the kernel lacked them.</summary>
    public int MaxProtocolMinor { get; init; } = AnyProtocolMinor;

    private bool HasGeneral(string name) => Array.IndexOf(GeneralOptions.Split(','), name) >= 0;
}
