using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Get-ScoutFsTapeJob.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsTapeJob")]
[OutputType(typeof(TapeJob))]
[System.ComponentModel.Description(
    "Lists the running jobs, and for at least 30 days those that outlasted their commands.")]
[Example("Get-ScoutFsTapeJob | Where-Object State -eq failed", "Jobs that need attention")]
public sealed class GetTapeJobCommand : TapeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var answer in RunTape("jobs"))
            WriteObject(new TapeJob(answer));
    }
}
