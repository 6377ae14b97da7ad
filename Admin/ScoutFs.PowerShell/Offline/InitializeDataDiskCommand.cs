using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Initialize-ScoutFsDataDisk.</summary>
[Cmdlet(VerbsData.Initialize, "ScoutFsDataDisk", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[SameAs("prepare-empty-data-device")]
[Example("Initialize-ScoutFsDataDisk $meta $data -WhatIf", "Preview the operation")]
public sealed class InitializeDataDiskCommand : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [SameAs("prepare-empty-data-device META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>The new data device.</summary>
    [Parameter(Mandatory = true, Position = 1, HelpMessage = "The new data device.")]
    public string DataDevice { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(DataDevice, $"Initialize as the data device of the volume on {MetaDevice}"))
        {
            _ = RunCommand(
                "prepare-empty-data-device", "--", ResolveDevice(MetaDevice), ResolveDevice(DataDevice));
        }
    }
}
