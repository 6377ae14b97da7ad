using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Scrub;

/// <summary>Stop-ScoutFsScrub.</summary>
[Cmdlet(VerbsLifecycle.Stop, "ScoutFsScrub", SupportsShouldProcess = true)]
[SameAs("scrub cancel")]
[Example("Stop-ScoutFsScrub -Volume S:", "Cancel, so that the next scrub starts over")]
public sealed class StopScrubCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Volume ?? "the mounted volume", "Cancel the scrub"))
            _ = Call("Scrub", Volume, ("action", "SCRUB_ACTION_CANCEL")).Single();
    }
}
