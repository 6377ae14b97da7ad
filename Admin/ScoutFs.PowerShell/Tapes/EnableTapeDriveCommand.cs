using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Enable-ScoutFsTapeDrive.</summary>
[Cmdlet(VerbsLifecycle.Enable, "ScoutFsTapeDrive", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Returns drives to use, and forgets their failures.")]
[Example("Get-ScoutFsTapeDrive | Where-Object State -ne ready | Enable-ScoutFsTapeDrive", "After a repair")]
public sealed class EnableTapeDriveCommand : TapeCmdlet
{
    /// <summary>The drives.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Drives, as the configuration names them.")]
    public string[] Drive { get; set; } = [];

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(string.Join(", ", Drive), "Enable the drive"))
            RunForResults("enable", ["--", .. Drive]);
    }
}
