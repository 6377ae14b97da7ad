using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Scrub;

/// <summary>Resume-ScoutFsScrub.</summary>
[Cmdlet(VerbsLifecycle.Resume, "ScoutFsScrub", SupportsShouldProcess = true)]
[SameAs("scrub resume")]
[Example("Resume-ScoutFsScrub -Volume S: -LoadPercent 50", "Continue at half of the full speed")]
public sealed class ResumeScrubCommand : VolumeCmdlet
{
    /// <summary>Share of the time that the scrub may be busy.</summary>
    [Parameter]
    [SameAs("scrub resume --load")]
    [ValidateRange(1, 100)]
    public int? LoadPercent { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Volume ?? "the mounted volume", "Resume the scrub"))
            _ = Call("Scrub", Volume, ("action", "SCRUB_ACTION_RESUME"), ("loadPercent", LoadPercent)).Single();
    }
}
