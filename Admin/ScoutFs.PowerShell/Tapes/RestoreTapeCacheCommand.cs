using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Restore-ScoutFsTapeCache.</summary>
[Cmdlet(VerbsData.Restore, "ScoutFsTapeCache", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Recovers a lost cache from the cartridges. The new cache must be empty.")]
[Example("Restore-ScoutFsTapeCache", "After replacing the cache disk")]
public sealed class RestoreTapeCacheCommand : TapeCmdlet
{
    /// <summary>Accepts missing cartridges.</summary>
    [Parameter(HelpMessage = "Completes the recovery although cartridges are missing.")]
    public SwitchParameter Partial { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(StoreTarget, "Recover the cache"))
            RunForResults("recover", Flag("--partial", Partial));
    }
}
