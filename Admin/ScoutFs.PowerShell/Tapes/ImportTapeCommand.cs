using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Import-ScoutFsTape.</summary>
[Cmdlet(VerbsData.Import, "ScoutFsTape", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description(
    "Moves cartridges from the library's ports to free slots. Recalls that wait for them continue.")]
[Example("Import-ScoutFsTape", "After inserting cartridges")]
public sealed class ImportTapeCommand : TapeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(StoreTarget, "Import cartridges"))
            RunForResults("import");
    }
}
