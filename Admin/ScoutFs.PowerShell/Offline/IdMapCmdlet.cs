using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>A cmdlet for a volume's mapping of Windows SIDs to UIDs and GIDs.</summary>
public abstract class IdMapCmdlet : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [SameAs("volume windows META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [SameAs("volume windows DATA")]
    public string DataDevice { get; set; } = "";

    /// <summary>Runs the command and writes the resulting mappings.</summary>
    /// <param name="sid">The SID to show; null for all.</param>
    /// <param name="option">The option that makes a change; null for none.</param>
    private protected void Change(string? sid, string? option)
    {
        var settings = RunCommand(
            "volume", "windows", "--json", option, "--", ResolveDevice(MetaDevice), ResolveDevice(DataDevice));
        var entries = settings["numbers"].Items.Select(entry => new IdMapEntry(entry));
        WriteObject(entries.Where(entry => sid is null || entry.Sid == sid).ToList(), enumerateCollection: true);
    }
}
