using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Sync-ScoutFsTapeCache.</summary>
[Cmdlet(VerbsData.Sync, "ScoutFsTapeCache", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Writes waiting data to tape now.")]
[Example("Sync-ScoutFsTapeCache", "Before a release or an export")]
public sealed class SyncTapeCacheCommand : TapeCmdlet
{
    /// <summary>Empties the cache.</summary>
    [Parameter(HelpMessage = "Then removes the data that is on tape from the cache.")]
    public SwitchParameter Evict { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(StoreTarget, "Write the cache to tape"))
            RunForResults("flush", Flag("--evict", Evict));
    }
}
