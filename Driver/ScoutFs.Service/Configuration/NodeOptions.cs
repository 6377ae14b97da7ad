using System;
using System.Collections.Immutable;
using ScoutFs.Devices;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Platform.Linux;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Configuration;

/// <summary>How unresponsive nodes are fenced.</summary>
internal enum FenceKind
{
    /// <summary>An administrator confirms that they are dead.</summary>
    Confirm,

    /// <summary>SCSI persistent reservations.</summary>
    Scsi,

    /// <summary>A program that the administrator provides.</summary>
    Program,

    /// <summary>Power fencing through the hosts' Redfish controllers.</summary>
    Redfish,

    /// <summary>No fencing: unresponsive nodes are presumed dead.</summary>
    None,
}

/// <summary>The validated options of one mount, from <c>-o</c> and the configuration.</summary>
internal sealed record NodeOptions
{
    /// <summary>Options of the engine.</summary>
    public MountOptions Engine { get; init; } =
        new() { FileCacheBytes = 96 << 20, AdviseDataMemory = HugePages.Advise };

    /// <summary>Memory limit of the daemon, in MiB.</summary>
    public int MemoryMib { get; init; } = 1024;

    /// <summary>Quorum slot, 0..14; null: the first that is configured.</summary>
    public int? QuorumSlot { get; init; }

    /// <summary>Other nodes may have the volume mounted at the same time.</summary>
    public bool IsCluster { get; init; }

    /// <summary>Allows shared mmap in cluster mode.</summary>
    public bool HasSharedMappings { get; init; } = true;

    /// <summary>Whether a Linux cluster node protects files that other nodes run or have open on Windows.</summary>
    public bool HasShareModes { get; init; } = true;

    /// <summary>In cluster mode, lets Linux cache dentries, listings and pages under cluster locks.</summary>
    public bool CachesUnderLocks { get; init; } = true;

    /// <summary>How long after the loss of a cluster lock Linux caches nothing new under it.</summary>
    public int CacheDelayMs { get; init; } = FuseOptions.DefaultCacheDelayMs;

    /// <summary>Mounts with the type fuseblk, to which Linux 6.18 and later pass sync(2) and syncfs(2). Null:
    /// if that is necessary and possible.</summary>
    public bool? IsBlockMount { get; init; }

    /// <summary>Features of FUSE versions after 7.N are not used.</summary>
    public int MaxFuseMinor { get; init; } = FuseOptions.AnyProtocolMinor;

    /// <summary>Where flock and fcntl locks apply in cluster mode.</summary>
    public FileLockScope FileLocks { get; init; } = FileLockScope.Cluster;

    /// <summary>The CA certificate; null if none is given.</summary>
    public string? AuthorityPath { get; init; }

    /// <summary>Certificate of this node; with its key, unless that has a file of its own.</summary>
    public string? CertificatePath { get; init; }

    /// <summary>Key of this node; null: it is in the certificate's file.</summary>
    public string? KeyPath { get; init; }

    /// <summary>How unresponsive nodes are fenced.</summary>
    public FenceKind Fence { get; init; }

    /// <summary>The program for <see cref="FenceKind.Program"/>.</summary>
    public string? FenceProgram { get; init; }

    /// <summary>The controllers for <see cref="FenceKind.Redfish"/>; null: the default file.</summary>
    public string? RedfishFile { get; init; }

    /// <summary>A fence affects a whole host, and takes time.</summary>
    public bool FencesHosts => Fence is FenceKind.Program or FenceKind.Redfish;

    /// <summary>How long the fence agent spares hosts that may be booting.</summary>
    public TimeSpan FenceBootWait => TimeSpan.FromSeconds(FencesHosts ? FenceBootWaitSec : 0);

    /// <summary>Timeout for one attempt to fence a host.</summary>
    public int FenceTimeoutSec { get; init; } = 30;

    /// <inheritdoc cref="FenceTimeoutSec"/>
    public TimeSpan FenceTimeout => TimeSpan.FromSeconds(FenceTimeoutSec);

    /// <summary>How long fencing spares hosts that may still be booting after a cluster restart.</summary>
    public int FenceBootWaitSec { get; init; } = 60;

    /// <summary>How long the host of a node must refuse connections before the node is fenced.</summary>
    public int ExitTimeoutMs { get; init; } = 2000;

    /// <summary>How long this host's I/O may hang or fail while that of other hosts works; 0: indefinitely.</summary>
    public int StorageTimeoutMs { get; init; } = PathTimeouts.OfHost?.StorageTimeoutMs ?? 40_000;

    /// <summary>An isolated node unmounts and exits, so that its service mounts the volume again.</summary>
    public bool ExitsWhenIsolated { get; init; }

    /// <summary>How long this node, as the leader, waits for a disconnected mount before it fences it.</summary>
    public int ReconnectTimeoutMs { get; init; } = 20_000;

    /// <summary>Metadata device, or null.</summary>
    public string? MetaPath { get; init; }

    /// <summary>POSIX ACLs.</summary>
    public bool HasAcl { get; init; } = true;

    /// <summary>Other users may use the mount.</summary>
    public bool AllowsOthers { get; init; }

    /// <summary>FUSE request timeout, after which the kernel aborts the mount; 0 for the kernel's default.</summary>
    public int RequestTimeoutSec { get; init; }

    /// <summary>Interval of the atime refresh for files that are read only from the page cache.</summary>
    public int UnseenReadsSec { get; init; } = 21_600;

    /// <summary>Days from the start of one scrub to the start of the next; 0: no schedule.</summary>
    public int ScrubIntervalDays { get; init; }

    /// <summary>Number of request threads; 0 for automatic.</summary>
    public int Workers { get; init; }

    /// <summary>Keeps CPUs out of deep idle states under load.</summary>
    public bool KeepsProcessorsAwake { get; init; } = true;

    /// <summary>Use io_uring; null: when the kernel offers it.</summary>
    public bool? UsesIoUring { get; init; }

    /// <summary>The mount must be unmounted before the network stops (<c>_netdev</c>).</summary>
    public bool NeedsNetwork { get; init; }

    /// <summary>Whether to discard free blocks; null: only on image files.</summary>
    public bool? Discards { get; init; }

    /// <summary>Time without a heartbeat after which the leader is presumed lost; cluster mode only.</summary>
    public int HeartbeatTimeoutMs { get; init; } = 10_000;

    /// <summary>The TCP keepalive timeout of Linux scoutfs; accepted but unused.</summary>
    public int KeepaliveTimeoutMs { get; init; } = 24_000;

    /// <summary>Options of the WinFsp front end. The mount point is filled in at mount time.</summary>
    public WinFspOptions Windows { get; init; } = new() { MountPoint = "" };

    /// <summary>The filesystem-independent options of mount(8), in the order given.</summary>
    public ImmutableArray<string> General { get; init; } = [];
}
