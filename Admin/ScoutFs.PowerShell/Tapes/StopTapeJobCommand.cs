using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Stop-ScoutFsTapeJob.</summary>
[Cmdlet(VerbsLifecycle.Stop, "ScoutFsTapeJob", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Ends jobs that are running in the archiver.")]
[Example("Get-ScoutFsTapeJob | Where-Object State -eq running | Stop-ScoutFsTapeJob", "End all jobs")]
public sealed class StopTapeJobCommand : TapeCmdlet
{
    /// <summary>The jobs.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true, HelpMessage =
        "IDs from Get-ScoutFsTapeJob.")]
    public string[] Id { get; set; } = [];

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(string.Join(", ", Id), "End the job"))
            RunForResults("cancel", ["--", .. Id]);
    }
}
