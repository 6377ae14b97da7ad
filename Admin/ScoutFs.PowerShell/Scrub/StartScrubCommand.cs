using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Scrub;

/// <summary>Start-ScoutFsScrub.</summary>
[Cmdlet(VerbsLifecycle.Start, "ScoutFsScrub", SupportsShouldProcess = true)]
[SameAs("scrub start")]
[Example("Start-ScoutFsScrub -Volume S:", "Verify the metadata in the background")]
public sealed class StartScrubCommand : VolumeCmdlet
{
    /// <summary>Share of the time that the scrub may be busy.</summary>
    [Parameter]
    [SameAs("scrub start --load")]
    [ValidateRange(1, 100)]
    public int? LoadPercent { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Volume ?? "the mounted volume", "Start a scrub"))
            _ = Call("Scrub", Volume, ("action", "SCRUB_ACTION_START"), ("loadPercent", LoadPercent)).Single();
    }
}
