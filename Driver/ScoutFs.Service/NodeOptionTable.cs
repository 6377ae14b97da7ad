using System;
using System.Collections.Frozen;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.IO;
using System.Linq;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Windows;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Service;

/// <summary>All mount options: those of the volume (engine §11.1), ours, and the system's for any mount.</summary>
internal static class NodeOptionTable
{
    private const long Mebibyte = 1 << 20;

    /// <summary>Options with a meaning for us, in the order of help.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        NodeOption.Flag(
            "acl", options => options with { HasAcl = true }, options => options.HasAcl, "POSIX ACLs; the default"),
        NodeOption.Flag(
            "noacl", options => options with { HasAcl = false }, options => !options.HasAcl, "no POSIX ACLs"),
        NodeOption.Flag(
            "cluster", options => options with { IsCluster = true }, options => options.IsCluster,
            "other nodes may have the volume mounted at the same time; all of them need this option"),
        new(
            "cluster_authority", "a path",
            (options, text) => text.Length > 0 ? options with { AuthorityPath = text } : null,
            options => options.AuthorityPath)
        { Meaning = "CA certificate; by default the one that \"scoutfs cluster init\" or \"join\" installed" },
        new(
            "cluster_certificate", "a path",
            (options, text) => text.Length > 0 ? options with { CertificatePath = text } : null,
            options => options.CertificatePath)
        { Meaning = "certificate of this node" },
        new(
            "cluster_key", "a path",
            (options, text) => text.Length > 0 ? options with { KeyPath = text } : null,
            options => options.KeyPath)
        { Meaning = "key of this node; by default in the certificate's file, or beside it as NAME.key" },
        NodeOption.Number(
            "data_prealloc_blocks", 1, (1UL << 52) - 1,
            (options, value) => options.WithEngine(engine => engine with { DataPreallocBlocks = value }),
            options => options.Engine.DataPreallocBlocks,
            "blocks of 4 KiB allocated ahead of a file at most") with { IsChangeable = true },
        NodeOption.Number(
            "data_prealloc_contig_only", 0, 1,
            (options, value) => options.WithEngine(engine => engine with { DataPreallocContigOnly = value == 1 }),
            options => options.Engine.DataPreallocContigOnly ? 1UL : 0,
            "1: only files that grow at their end get blocks ahead") with { IsChangeable = true },
        new(
            "fence", "confirm, scsi, program or none",
            (options, text) => Enum.TryParse<FenceKind>(text, ignoreCase: true, out var fence)
                && NameOf(fence) == text ? options with { Fence = fence } : null,
            options => options.IsCluster ? NameOf(options.Fence) : null)
        {
            Meaning = "what cuts off nodes that are gone, the same on all nodes: an administrator who confirms that "
                + "they are dead, the disks by persistent reservations, a program, or nothing, for trials",
        },
        new(
            "fence_program", "an absolute path",
            (options, text) => Path.IsPathFullyQualified(text) ? options with { FenceProgram = text } : null,
            options => options.FenceProgram) { Meaning = "program of fence=program" },
        NodeOption.Number(
            "fence_timeout_s", 1, 600,
            (options, value) => options with { FenceTimeoutSec = (int)value },
            options => options.Fence == FenceKind.Program ? (ulong)options.FenceTimeoutSec : null,
            "seconds that a run of the program may take"),
        NodeOption.Number(
            "fence_boot_wait_s", 0, 3600,
            (options, value) => options with { FenceBootWaitSec = (int)value },
            options => options.Fence == FenceKind.Program ? (ulong)options.FenceBootWaitSec : null,
            "seconds that hosts get to boot after a restart of the cluster"),
        NodeOption.Number(
            "ino_alloc_per_lock", 1, 1024,
            (options, value) => options.WithEngine(engine => engine with { InoAllocPerLock = value }),
            options => options.Engine.InoAllocPerLock,
            "inode numbers used of each group of 1024") with { IsChangeable = true },
        NodeOption.Number(
            "lock_idle_count", 32, 100_000,
            (options, value) => options.WithEngine(engine => engine with { LockIdleCount = (int)value }),
            options => (ulong)options.Engine.LockIdleCount,
            "idle cluster locks to keep") with { IsChangeable = true },
        NodeOption.Number(
            "log_merge_wait_timeout_ms", 100, 60_000,
            (options, value) => options.WithEngine(
                engine => engine with { LogMergeWaitTimeout = TimeSpan.FromMilliseconds(value) }),
            options => (ulong)options.Engine.LogMergeWaitTimeout.TotalMilliseconds,
            "how long the leader waits for mounts to commit before it merges") with { IsChangeable = true },
        new(
            "metadev_path", "a path",
            (options, text) => text.Length > 0 ? options with { MetaPath = text } : null,
            options => options.MetaPath) { Meaning = "metadata device, as --meta" },
        NodeOption.Number(
            "orphan_scan_delay_ms", 100, 60_000,
            (options, value) => options.WithEngine(
                engine => engine with { OrphanScanDelay = TimeSpan.FromMilliseconds(value) }),
            options => (ulong)options.Engine.OrphanScanDelay.TotalMilliseconds,
            "time between scans for deleted files that crashed mounts have left")
            with { IsChangeable = true, IsSingle = true },
        NodeOption.Number(
            "quorum_heartbeat_timeout_ms", 2000, 60_000,
            (options, value) => options with { HeartbeatTimeoutMs = (int)value },
            options => (ulong)options.HeartbeatTimeoutMs,
            "milliseconds after which a silent leader counts as lost, with cluster"),
        NodeOption.Number(
            "quorum_slot_nr", 0, 14,
            (options, value) => options with { QuorumSlot = (int)value },
            options => (ulong?)options.QuorumSlot,
            "quorum slot to take; without it the first that is configured, with cluster the one of this machine's "
            + "address") with { IsSingle = true },
        NodeOption.Number(
            "srch_compact_delay_ms", 1000, 60_000,
            (options, value) => options.WithEngine(
                engine => engine with { SrchCompactDelay = TimeSpan.FromMilliseconds(value) }),
            options => (ulong)options.Engine.SrchCompactDelay.TotalMilliseconds,
            "time between questions for work on search logs when there was none") with { IsChangeable = true },
        NodeOption.Number(
            "tcp_keepalive_timeout_ms", 3001, int.MaxValue,
            (options, value) => options with { KeepaliveTimeoutMs = (int)value },
            options => (ulong)options.KeepaliveTimeoutMs,
            "accepted, without effect"),
        NodeOption.Number(
            "memory_mib", 640, 1 << 20,
            (options, value) => options.WithMemory((int)value),
            options => (ulong)options.MemoryMib,
            "memory that the program takes at most; sets the next four, which may be given after it"),
        NodeOption.Number(
            "item_cache_mib", 1, 1 << 20,
            (options, value) => options.WithEngine(engine => engine with { ItemCacheBytes = (long)value * Mebibyte }),
            options => (ulong)(options.Engine.ItemCacheBytes / Mebibyte),
            "memory for metadata items that are in use"),
        NodeOption.Number(
            "block_cache_mib", 4, 1 << 20,
            (options, value) => options.WithEngine(engine => engine with { BlockCacheBytes = (long)value * Mebibyte }),
            options => (ulong)(options.Engine.BlockCacheBytes / Mebibyte),
            "memory for metadata blocks"),
        NodeOption.Number(
            "data_buffer_mib", 4, 1 << 20,
            (options, value) => options.WithEngine(engine => engine with { DataBufferBytes = (long)value * Mebibyte }),
            options => (ulong)(options.Engine.DataBufferBytes / Mebibyte),
            "memory for file contents on their way to the device"),
        NodeOption.Number(
            "file_cache_mib", 0, 1 << 20,
            (options, value) => options with { FileCacheBytes = (long)value * Mebibyte },
            options => (ulong)(options.FileCacheBytes / Mebibyte),
            "memory for file contents that were read, with cluster; the system keeps them otherwise"),
        NodeOption.Number(
            "request_timeout_s", 0, 65_535,
            (options, value) => options with { RequestTimeoutSec = (int)value },
            options => (ulong)options.RequestTimeoutSec,
            "seconds without an answer after which the kernel ends the mount; 0: as fs.fuse.max_request_timeout says"),
        NodeOption.Number(
            "unseen_reads_s", 1, 86_400,
            (options, value) => options with { UnseenReadsSec = (int)value },
            options => (ulong)options.UnseenReadsSec,
            "seconds between looks for files that are read from the kernel's cache alone, whose times of access "
            + "would grow old"),
        NodeOption.Number(
            "workers", 0, 64,
            (options, value) => options with { Workers = (int)value },
            options => (ulong)options.Workers,
            "threads that serve requests; 0: chosen for the machine"),
        NodeOption.Number(
            "shared_mappings", 0, 1,
            (options, value) => options with { HasSharedMappings = value == 1 },
            options => options.IsCluster ? (options.HasSharedMappings ? 1UL : 0) : null,
            "1 or 0: whether files may have shared mappings on Linux, with cluster"),
        NodeOption.Number(
            "keep_awake", 0, 1,
            (options, value) => options with { KeepsProcessorsAwake = value == 1 },
            options => options.KeepsProcessorsAwake ? 1UL : 0,
            "1 or 0: whether idle processors stay awake while many requests come; only root can"),
        NodeOption.Number(
            "io_uring", 0, 1,
            (options, value) => options with { UsesIoUring = value == 1 },
            options => options.UsesIoUring switch { true => 1, false => 0, null => null },
            "1 or 0: talk to the kernel by io_uring or not; when the kernel offers it without this option"),
        NodeOption.Flag(
            "discard", options => options with { Discards = true }, options => options.Discards == true,
            "blocks that stay free are discarded; the default for image files, which get holes"),
        NodeOption.Flag(
            "nodiscard", options => options with { Discards = false }, options => options.Discards == false,
            "free blocks keep their room; the default for disks, and all there is with ro and cluster"),
        NodeOption.Flag(
            "allow_other", options => options with { AllowsOthers = true }, options => options.AllowsOthers,
            "other users may use the mount, too"),
        NodeOption.Flag(
            "_netdev", options => options with { NeedsNetwork = true }, options => options.NeedsNetwork,
            "the system unmounts the volume before it ends the network, as with any filesystem"),
        .. DriveOptions.All,
    ];

    // Of mount(8), for any filesystem.
    private static readonly FrozenSet<string> General = FrozenSet.Create(
        StringComparer.Ordinal,
        "ro", "rw", "suid", "nosuid", "dev", "nodev", "exec", "noexec", "sync", "async", "dirsync", "atime", "noatime",
        "diratime", "nodiratime", "relatime", "strictatime", "lazytime");

    // For whoever reads /etc/fstab, not for filesystems.
    private static readonly FrozenSet<string> Ignored = FrozenSet.Create(
        StringComparer.Ordinal, "defaults", "auto", "noauto", "nofail", "user", "nouser", "users", "owner");

    private static readonly FrozenDictionary<string, NodeOption> ByName =
        All.ToFrozenDictionary(option => option.Name, StringComparer.Ordinal);

    /// <summary>Reads a list of options, as <c>-o</c> takes it.</summary>
    /// <param name="lists">"NAME,NAME=VALUE" each; later ones win.</param>
    /// <exception cref="NodeException">One is unknown, out of its range or given twice.</exception>
    public static NodeOptions Parse(IEnumerable<string> lists)
    {
        var options = new NodeOptions();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (string item in lists.SelectMany(list => list.Split(',', StringSplitOptions.RemoveEmptyEntries)))
        {
            int equals = item.IndexOf('=', StringComparison.Ordinal);
            string name = equals < 0 ? item : item[..equals];
            string? value = equals < 0 ? null : item[(equals + 1)..];
            bool isRepeated = !seen.Add(name);
            if (ByName.TryGetValue(name, out var option))
            {
                if (isRepeated && option.IsSingle)
                    throw Refusal($"Mount option {name} is given twice; give it once.");
                options = Set(options, option, value);
            }
            else if (value is null && General.Contains(name))
            {
                options = options with { General = options.General.Add(name) };
            }
            else if (!Ignored.Contains(name) && !name.StartsWith("x-", StringComparison.Ordinal))
            {
                throw Unknown(item, name);
            }
        }

        RequireWholeFence(options);

        // Windows would write out what others have changed since.
        if (options is { IsCluster: true, Windows.IsCached: true })
        {
            throw Refusal(
                "With the mount option cluster other nodes change files, too, and Windows must keep none of them in "
                + "memory: leave out kernel_cache=1.");
        }

        // Who rescues files mounts read-only: what such a volume takes for free may be in use after all.
        if (options.IsCluster || IsReadOnly(options.General))
        {
            if (options is { IsCluster: true, Discards: true })
                throw Refusal("With the mount option cluster nothing is discarded yet; leave out discard.");
            options = options with { Discards = false };
        }

        return options.WithEngine(engine => engine with
        {
            AccessTimes = AccessTimesOf(options.General),
            IgnoresDirectoryAccess = options.General.LastOrDefault(name => name is "diratime" or "nodiratime")
                == "nodiratime",
        });
    }

    /// <summary>Changes an option of a mount that runs.</summary>
    /// <exception cref="NodeException">It is unknown, out of its range, or cannot change while mounted.</exception>
    public static NodeOptions Change(NodeOptions options, string name, string value)
    {
        if (!ByName.TryGetValue(name, out var option))
            throw Unknown(name, name);
        if (!option.IsChangeable)
        {
            string changeable = string.Join(", ", All.Where(other => other.IsChangeable).Select(other => other.Name));
            throw Refusal(
                $"{name} cannot change while the volume is mounted; unmount, and mount with it. These can: "
                + $"{changeable}.");
        }

        return Set(options, option, value);
    }

    /// <summary>Whether an option is a matter of the front end, not of the volume.</summary>
    public static bool IsOfFrontEnd(string name) => ByName[name].IsOfFrontEnd;

    /// <summary>All options as they are in force, by name; flags have an empty value.</summary>
    public static IEnumerable<KeyValuePair<string, string>> List(NodeOptions options)
    {
        foreach (var option in All)
        {
            if (option.TextOf(options) is { } text)
                yield return new(option.Name, text);
        }

        foreach (string name in options.General.Distinct(StringComparer.Ordinal))
            yield return new(name, "");
    }

    private static string NameOf(FenceKind fence) => fence.ToString().ToLowerInvariant();

    // Whoever believes in a fence that is not there loses a volume.
    private static void RequireWholeFence(NodeOptions options)
    {
        if (options.Fence != FenceKind.Confirm && !options.IsCluster)
        {
            throw Refusal(
                $"fence={NameOf(options.Fence)} is for volumes that several nodes mount: give cluster, too, or leave "
                + "it out.");
        }

        if ((options.Fence == FenceKind.Program) != (options.FenceProgram is not null))
            throw Refusal("fence=program and fence_program=PATH need each other: give both, or none.");
    }

    private static bool IsReadOnly(ImmutableArray<string> general) =>
        general.LastOrDefault(static name => name is "ro" or "rw") == "ro";

    // The kernel leaves times of access to filesystems on FUSE.
    private static AccessTimeRule AccessTimesOf(ImmutableArray<string> general)
    {
        if (IsReadOnly(general))
            return AccessTimeRule.Never;
        return general.LastOrDefault(static name => name is "noatime" or "atime" or "relatime" or "strictatime") switch
        {
            "noatime" => AccessTimeRule.Never,
            "strictatime" => AccessTimeRule.Always,
            _ => AccessTimeRule.Relative,
        };
    }

    private static NodeOptions Set(NodeOptions options, NodeOption option, string? value)
    {
        if (option.Range.Length == 0)
        {
            return value is null
                ? option.With(options, "")!
                : throw Refusal($"Mount option {option.Name} takes no value; it was given \"{value}\".");
        }

        return option.With(options, value ?? "")
            ?? throw Refusal($"Mount option {option.Name} must be {option.Range}; it was given \"{value}\".");
    }

    private static NodeOptions WithEngine(this NodeOptions options, Func<MountOptions, MountOptions> change) =>
        options with { Engine = change(options.Engine) };

    // The program itself, what is being written, and requests need the same whatever the caches have; what these have
    // the runtime takes almost twice.
    private static NodeOptions WithMemory(this NodeOptions options, int mebibytes)
    {
        long bytes = (mebibytes - 448) * Mebibyte / 9;
        return (options with { MemoryMib = mebibytes, FileCacheBytes = bytes / 2 * 3 }).WithEngine(engine => engine with
        {
            ItemCacheBytes = 2 * bytes,
            BlockCacheBytes = 2 * bytes,
            DataBufferBytes = bytes,
        });
    }

    private static NodeException Unknown(string item, string name)
    {
        string meant = NearestName.Find(name, All.Select(option => option.Name).Concat(General)) is { } near
            ? $" Did you mean {near}?"
            : "";
        return Refusal(
            $"There is no mount option \"{item}\".{meant} \"scoutfs mount --help\" says how to list those that there "
            + "are.");
    }

    private static NodeException Refusal(string message) => new(message, ExitCodes.Usage);
}
