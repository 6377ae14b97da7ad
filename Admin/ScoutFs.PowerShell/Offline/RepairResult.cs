using System;
using System.Globalization;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>The result of a repair.</summary>
public sealed class RepairResult
{
    /// <summary>Reads what <c>repair --json</c> prints.</summary>
    internal RepairResult(Json report)
    {
        IsRepaired = report["result"].Text != "dry_run";
        InodeCount = report["inodes"].Number;
        DamagedBlockCount = report["damaged_blocks"].Number;
        NeededMetaBytes = report["meta_bytes_needed"].Number;
        KernelNeededMetaBytes = report["kernel_meta_bytes_needed"].Number;
        NewestChange = report["newest_change"].IsThere
            ? DateTime.Parse(report["newest_change"].Text, CultureInfo.InvariantCulture)
            : null;
        Files = [.. report["files"].Items.Select(file => new RepairedFile(file))];
        Gaps = [.. report["gaps"].Items.Select(gap => gap.Text)];
        Notes = [.. report["notes"].Items.Select(note => note.Text)];
    }

    /// <summary>The new device is now the volume's metadata device. False after a dry run.</summary>
    public bool IsRepaired { get; }

    /// <summary>Number of inodes of the repaired volume.</summary>
    public ulong InodeCount { get; }

    /// <summary>Number of corrupt metadata blocks that were found.</summary>
    public ulong DamagedBlockCount { get; }

    /// <summary>The minimum size of the new metadata device.</summary>
    public ulong NeededMetaBytes { get; }

    /// <summary>The minimum size on which a kernel-module node can create files.</summary>
    public ulong KernelNeededMetaBytes { get; }

    /// <summary>The time of the newest change in the metadata. If files were written later, it is an outdated copy.
    /// </summary>
    public DateTime? NewestChange { get; }

    /// <summary>The affected files.</summary>
    public RepairedFile[] Files { get; }

    /// <summary>Evidence of losses that cannot be traced to files.</summary>
    public string[] Gaps { get; }

    /// <summary>Messages about the volume as a whole.</summary>
    public string[] Notes { get; }
}
