using System;
using ScoutFs.Driver.Fuse.Operations;

namespace ScoutFs.Driver.Fuse;

/// <summary>How a filesystem is put on a directory of Linux.</summary>
public sealed record FuseOptions
{
    /// <summary>Directory to mount on, absolute; it must exist.</summary>
    public required string MountPoint { get; init; }

    /// <summary>What the system's table of mounts shows as the device.</summary>
    public string Source { get; init; } = "scoutfs";

    /// <summary>Whether other users than the one who mounts may use it. Root only, or where /etc/fuse.conf allows
    /// it.</summary>
    public bool AllowsOthers { get; init; }

    /// <summary>POSIX ACLs (mount option acl).</summary>
    public bool HasAcl { get; init; } = true;

    /// <summary>Options of the system for any mount, separated by commas: ro, nosuid, nodev, noexec, noatime…; empty
    /// for none.</summary>
    public string GeneralOptions { get; init; } = "";

    /// <summary>Whoever ends the network unmounts this first (general option _netdev).</summary>
    public bool NeedsNetwork { get; init; }

    /// <summary>Other nodes change the volume as well: the kernel asks for everything each time, and keeps
    /// nothing.</summary>
    public bool IsShared { get; init; }

    /// <summary>Files of a shared volume may have shared mappings.</summary>
    public bool HasSharedMappings { get; init; } = true;

    /// <summary>Who brings contents from the archive; may change later.</summary>
    public RecallRules Recalls { get; init; } = RecallRules.Open;

    /// <summary>Nothing is changed through this mount (general option ro).</summary>
    public bool IsReadOnly => HasGeneral("ro");

    /// <summary>Seconds after which the kernel ends the mount if it has no answer, 1..65535; 0: as the system
    /// wants it.</summary>
    public int RequestTimeoutSec { get; init; }

    /// <summary>How often files are looked for whose reads the kernel answers from its cache alone.</summary>
    public TimeSpan UnseenReadsInterval { get; init; } = TimeSpan.FromHours(6);

    /// <summary>Changes of names are durable before their callers go on (general options dirsync and sync).</summary>
    public bool SyncsNames => HasGeneral("dirsync") || SyncsAll;

    /// <summary>Changes of attributes, too (general option sync); of contents the kernel sees to it.</summary>
    public bool SyncsAll => HasGeneral("sync");

    /// <summary>Threads that serve requests, 1..64; 0: chosen for the machine.</summary>
    public int Workers { get; init; }

    /// <summary>Keep idle processors awake while many requests come, where the system allows it.</summary>
    public bool KeepsProcessorsAwake { get; init; } = true;

    /// <summary>Talk to the kernel through io_uring; null: when the kernel offers it.</summary>
    public bool? UsesIoUring { get; init; }

    private bool HasGeneral(string name) => Array.IndexOf(GeneralOptions.Split(','), name) >= 0;
}
