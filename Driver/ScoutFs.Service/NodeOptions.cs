using System.Collections.Immutable;
using ScoutFs.Driver.WinFsp;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service;

/// <summary>What cuts off nodes that are gone.</summary>
internal enum FenceKind
{
    /// <summary>An administrator, who confirms that they are dead.</summary>
    Confirm,

    /// <summary>The disks, by persistent reservations.</summary>
    Scsi,

    /// <summary>A program of the administrator.</summary>
    Program,

    /// <summary>Nothing: whoever is gone is taken for dead.</summary>
    None,
}

/// <summary>Options of one mount, as <c>-o</c> and the configuration have them (engine §11.1); valid.</summary>
internal sealed record NodeOptions
{
    /// <summary>What the engine takes.</summary>
    public MountOptions Engine { get; init; } = new();

    /// <summary>Memory that the program may take, MiB.</summary>
    public int MemoryMib { get; init; } = 1024;

    /// <summary>Memory for contents of files that were read, bytes; of a volume that other nodes have mounted as well,
    /// since the system keeps none of them.</summary>
    public long FileCacheBytes { get; init; } = 96 << 20;

    /// <summary>Quorum slot, 0..14; null: the first that is configured.</summary>
    public int? QuorumSlot { get; init; }

    /// <summary>Other nodes may have the volume mounted at the same time.</summary>
    public bool IsCluster { get; init; }

    /// <summary>Files may have shared mappings all the same.</summary>
    public bool HasSharedMappings { get; init; } = true;

    /// <summary>Certificate of the volume's authority; null: all nodes are on this machine.</summary>
    public string? AuthorityPath { get; init; }

    /// <summary>Certificate of this node; with its key, unless that has a file of its own.</summary>
    public string? CertificatePath { get; init; }

    /// <summary>Key of this node; null: it is in the certificate's file.</summary>
    public string? KeyPath { get; init; }

    /// <summary>What cuts off nodes that are gone.</summary>
    public FenceKind Fence { get; init; }

    /// <summary>Program that does it, with <see cref="FenceKind.Program"/>.</summary>
    public string? FenceProgram { get; init; }

    /// <summary>Seconds that a run of it may take.</summary>
    public int FenceTimeoutSec { get; init; } = 30;

    /// <summary>Seconds that it is not run for hosts that may still be booting after a restart of the cluster.
    /// </summary>
    public int FenceBootWaitSec { get; init; } = 60;

    /// <summary>Metadata device, or null.</summary>
    public string? MetaPath { get; init; }

    /// <summary>POSIX ACLs.</summary>
    public bool HasAcl { get; init; } = true;

    /// <summary>Other users may use the mount.</summary>
    public bool AllowsOthers { get; init; }

    /// <summary>Seconds after which the kernel ends the mount if it has no answer; 0: as the system wants it.</summary>
    public int RequestTimeoutSec { get; init; }

    /// <summary>Seconds between looks for files that are read from the kernel's cache alone.</summary>
    public int UnseenReadsSec { get; init; } = 21_600;

    /// <summary>Threads that serve requests, 0: chosen for the machine.</summary>
    public int Workers { get; init; }

    /// <summary>Keep idle processors awake while many requests come.</summary>
    public bool KeepsProcessorsAwake { get; init; } = true;

    /// <summary>Use io_uring; null: when the kernel offers it.</summary>
    public bool? UsesIoUring { get; init; }

    /// <summary>Whoever ends the network unmounts this first.</summary>
    public bool NeedsNetwork { get; init; }

    /// <summary>Give free blocks back to whoever holds the devices; null: to those who hold image files.</summary>
    public bool? Discards { get; init; }

    /// <summary>Time without a heartbeat after which a leader counts as lost; needs several nodes.</summary>
    public int HeartbeatTimeoutMs { get; init; } = 10_000;

    /// <summary>Time after which a silent connection counts as lost; needs several nodes.</summary>
    public int KeepaliveTimeoutMs { get; init; } = 24_000;

    /// <summary>How the volume appears in Windows; the mount point comes with the mount.</summary>
    public WinFspOptions Windows { get; init; } = new() { MountPoint = "" };

    /// <summary>Options that the system interprets for any filesystem, in their order.</summary>
    public ImmutableArray<string> General { get; init; } = [];
}
