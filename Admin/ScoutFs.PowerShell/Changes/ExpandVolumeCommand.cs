using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Expand-ScoutFsVolume.</summary>
[Cmdlet(VerbsData.Expand, "ScoutFsVolume", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(string))]
[SameAs("cluster grow")]
[Example("Expand-ScoutFsVolume", "Use all of both disks")]
public sealed class ExpandVolumeCommand : ChangeCmdlet
{
    /// <summary>New size of the metadata device, in bytes.</summary>
    [Parameter(HelpMessage = "New size of the metadata device, in bytes.")]
    [ValidateRange(1UL, ulong.MaxValue)]
    public ulong MetaSize { get; set; }

    /// <summary>New size of the data device, in bytes.</summary>
    [Parameter(HelpMessage = "New size of the data device, in bytes.")]
    [ValidateRange(1UL, ulong.MaxValue)]
    public ulong DataSize { get; set; }

    /// <inheritdoc/>
    protected override void Run() => Change("GROW", "Grow", ("metaBytes", MetaSize), ("dataBytes", DataSize));
}
