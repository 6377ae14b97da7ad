using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Invoke-ScoutFsTapeCleaning.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "ScoutFsTapeCleaning", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Cleans drives with a cleaning cartridge.")]
[Example("Invoke-ScoutFsTapeCleaning", "Clean the drives")]
public sealed class InvokeTapeCleaningCommand : TapeCmdlet
{
    /// <summary>The drives.</summary>
    [Parameter(Position = 0, HelpMessage = "Drives, as the configuration names them. Default: all.")]
    [ValidateNotNullOrEmpty]
    public string[] Drive { get; set; } = [];

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Drive.Length == 0 ? StoreTarget : string.Join(", ", Drive), "Clean drives"))
            RunForResults("clean", ["--", .. Drive]);
    }
}
