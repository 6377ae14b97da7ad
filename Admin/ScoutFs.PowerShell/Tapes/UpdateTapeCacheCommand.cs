using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Update-ScoutFsTapeCache.</summary>
[Cmdlet(VerbsData.Update, "ScoutFsTapeCache", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Lets an older cache keep an index. Older archivers then refuse it.")]
[Example("Update-ScoutFsTapeCache", "After the upgrade of all nodes")]
public sealed class UpdateTapeCacheCommand : TapeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(StoreTarget, "Upgrade the cache"))
            RunForResults("upgrade");
    }
}
