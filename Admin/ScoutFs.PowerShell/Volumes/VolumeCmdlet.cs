using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>A cmdlet for one mounted volume.</summary>
public abstract class VolumeCmdlet : ScoutFsCmdlet
{
    /// <summary>Where the volume is mounted.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true, HelpMessage =
        "Mount point (drive or directory) of the volume. Optional if only one volume is mounted or the "
        + "current location is on it.")]
    [Alias("MountPoint")]
    [ArgumentCompleter(typeof(MountPointCompleter))]
    public string? Volume { get; set; }
}
