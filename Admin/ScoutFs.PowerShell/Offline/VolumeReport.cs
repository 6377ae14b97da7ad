using System.Collections.Generic;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>The result of a consistency check.</summary>
public sealed class VolumeReport
{
    /// <summary>Reads what <c>check --json</c> prints.</summary>
    internal VolumeReport(string metaDevice, string dataDevice, Json report)
    {
        (MetaDevice, DataDevice) = (metaDevice, dataDevice);
        IsSound = report["result"].Text == "clean";
        ErrorCount = report["errors"].Number;
        WarningCount = report["warnings"].Number;
        Findings = [.. report["findings"].Items.Select(finding => new VolumeFinding(finding))];
        Notes = [.. report["notes"].Items.Select(note => note.Text)];
        NotChecked = [.. report["not_checked"].Items.Select(note => note.Text)];
        Statistics = report["statistics"].Members.ToDictionary(count => count.Key, count => count.Value.Number);
    }

    /// <summary>Metadata device.</summary>
    public string MetaDevice { get; }

    /// <summary>Data device.</summary>
    public string DataDevice { get; }

    /// <summary>The volume is consistent; there may be warnings.</summary>
    public bool IsSound { get; }

    /// <summary>Number of format violations.</summary>
    public ulong ErrorCount { get; }

    /// <summary>Number of known, harmless deviations.</summary>
    public ulong WarningCount { get; }

    /// <summary>Errors and warnings. Repeated findings are limited to the first ones.</summary>
    public VolumeFinding[] Findings { get; }

    /// <summary>Informational messages.</summary>
    public string[] Notes { get; }

    /// <summary>What could not be checked, and why.</summary>
    public string[] NotChecked { get; }

    /// <summary>Counts of what the volume contains, by name.</summary>
    public IReadOnlyDictionary<string, ulong> Statistics { get; }
}
