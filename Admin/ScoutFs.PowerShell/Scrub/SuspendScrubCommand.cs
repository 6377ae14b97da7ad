using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Scrub;

/// <summary>Suspend-ScoutFsScrub.</summary>
[Cmdlet(VerbsLifecycle.Suspend, "ScoutFsScrub", SupportsShouldProcess = true)]
[SameAs("scrub pause")]
[Example("Suspend-ScoutFsScrub -Volume S:", "Pause until Resume-ScoutFsScrub")]
public sealed class SuspendScrubCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Volume ?? "the mounted volume", "Pause the scrub"))
            _ = Call("Scrub", Volume, ("action", "SCRUB_ACTION_PAUSE")).Single();
    }
}
