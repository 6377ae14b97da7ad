using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Disable-ScoutFsTapeDrive.</summary>
[Cmdlet(VerbsLifecycle.Disable, "ScoutFsTapeDrive", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Stops the use of drives on all nodes, and tries to empty them.")]
[Example("Get-ScoutFsTapeDrive | Where-Object State -eq failed | Disable-ScoutFsTapeDrive", "Before a repair")]
public sealed class DisableTapeDriveCommand : TapeCmdlet
{
    /// <summary>The drives.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Drives, as the configuration names them.")]
    public string[] Drive { get; set; } = [];

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(string.Join(", ", Drive), "Disable the drive"))
            RunForResults("disable", ["--", .. Drive]);
    }
}
