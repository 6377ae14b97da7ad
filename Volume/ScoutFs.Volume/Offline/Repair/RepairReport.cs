using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>How a repair ended.</summary>
public enum RepairOutcome
{
    /// <summary>The target is now the volume's metadata device.</summary>
    Repaired,

    /// <summary>Nothing was written.</summary>
    DryRun,

    /// <summary>An earlier run had finished this repair, and the target still passes the check. It was not written,
    /// and the files were reported again.</summary>
    AlreadyRepaired,
}

/// <summary>The summary of a repair.</summary>
public sealed record RepairReport
{
    /// <summary>How it ended.</summary>
    public required RepairOutcome Outcome { get; init; }

    /// <summary>The volume's fsid, which a repair keeps.</summary>
    public required ulong Fsid { get; init; }

    /// <summary>The volume's uuid from now on.</summary>
    public required Guid Uuid { get; init; }

    /// <summary>Items of the new fs root.</summary>
    public required long Items { get; init; }

    /// <summary>Inodes of the repaired volume.</summary>
    public required long Inodes { get; init; }

    /// <summary>Corrupt blocks that were met. Structures that are rebuilt anyway are not all read.</summary>
    public required long DamagedBlocks { get; init; }

    /// <summary>Calls of <see cref="IRepairObserver.OnFile"/>.</summary>
    public required long AffectedFiles { get; init; }

    /// <summary>Blocks of 64 KiB that the new metadata occupies.</summary>
    public required ulong MetaBlocksUsed { get; init; }

    /// <summary>The smallest usable target in blocks of 64 KiB, including the reserve.</summary>
    public required ulong MetaBlocksNeeded { get; init; }

    /// <summary>The smallest target in blocks of 64 KiB on which one kernel-module node can create files.</summary>
    public required ulong KernelMetaBlocksNeeded { get; init; }

    /// <summary>Whether the unreferenced blocks of the device were searched.</summary>
    public required bool WasScanned { get; init; }

    /// <summary>The super block was lost or stale, so commits that left no other trace cannot be noticed.</summary>
    public required bool AreRootsGuessed { get; init; }

    /// <summary>The latest ctime of any inode, in whole seconds. It lets the administrator recognize an outdated copy
    /// of the metadata. Null if no inode has one that is plausible.</summary>
    public required DateTimeOffset? NewestChange { get; init; }

    /// <summary>The number of affected files for each single kind of damage that occurred.</summary>
    public required IReadOnlyDictionary<FileDamage, long> FilesByDamage { get; init; }

    /// <summary>Sentences about evidence of losses that cannot be traced to files.</summary>
    public required IReadOnlyList<string> Gaps { get; init; }

    /// <summary>Whether a file is damaged, or there is a gap.</summary>
    public bool HasLosses => Gaps.Count > 0 || FilesByDamage.Keys.Any(static kind => kind != FileDamage.Recovered);

    /// <summary>Sentences for the administrator about the volume as a whole.</summary>
    public required IReadOnlyList<string> Notes { get; init; }
}
