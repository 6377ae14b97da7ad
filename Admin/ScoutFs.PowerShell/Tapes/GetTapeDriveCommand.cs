using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Get-ScoutFsTapeDrive.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsTapeDrive")]
[OutputType(typeof(TapeDrive))]
[System.ComponentModel.Description("Lists the drives of tape stores with their states.")]
[Example("Get-ScoutFsTapeDrive", "All drives")]
public sealed class GetTapeDriveCommand : TapeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var answer in RunTape("drives"))
            WriteObject(new TapeDrive(answer));
    }
}
