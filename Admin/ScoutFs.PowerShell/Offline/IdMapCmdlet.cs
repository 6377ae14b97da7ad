using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Offline;

/// <summary>A cmdlet for a volume's mapping of Windows SIDs to UIDs and GIDs.</summary>
public abstract class IdMapCmdlet : VolumeCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Position = 0, HelpMessage = "Metadata device or image file, if the volume is not mounted.")]
    [ValidateNotNullOrEmpty]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Position = 1, HelpMessage = "Data device or image file, if the volume is not mounted.")]
    [ValidateNotNullOrEmpty]
    public string DataDevice { get; set; } = "";

    /// <summary>The volume, for messages.</summary>
    private protected string Target => MetaDevice.Length == 0 && Volume is null
        ? "the mounted volume"
        : $"the volume on {Volume ?? MetaDevice}";

    /// <summary>Makes a change through the volume's node or on its devices, and returns the result.</summary>
    /// <param name="option">The change as an option of "volume windows"; null for none.</param>
    /// <param name="request">The same change as the fields of an IdMapChange.</param>
    private protected (string Source, IdMapEntry[] Table) Change(
        string? option, params (string Name, object? Value)[] request)
    {
        if (MetaDevice.Length + DataDevice.Length == 0)
        {
            var reply = Call("SetIdMap", Volume, request).ToList()[0]["answer"];
            if (reply["warning"].Text.Length > 0)
                WriteWarning(reply["warning"].Text);
            return (reply["source"].Text, [.. reply["accounts"].Items.Select(entry => new IdMapEntry(entry))]);
        }

        if (MetaDevice.Length == 0 || DataDevice.Length == 0 || Volume is not null)
        {
            throw new ScoutFsException(
                "Invalid", "Specify either -Volume for a mounted volume, or both devices of an unmounted one.");
        }

        var settings = RunCommand(
            "volume", "windows", "--json", option, "--", ResolveDevice(MetaDevice), ResolveDevice(DataDevice));
        return (settings["ids"].Text, [.. settings["numbers"].Items.Select(entry => new IdMapEntry(entry))]);
    }
}
