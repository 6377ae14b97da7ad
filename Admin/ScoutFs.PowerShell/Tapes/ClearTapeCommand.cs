using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Clear-ScoutFsTape.</summary>
[Cmdlet(VerbsCommon.Clear, "ScoutFsTape", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Erases cartridges for reuse. It refuses those with live data.")]
[Example("Optimize-ScoutFsTape A00001L9 | Clear-ScoutFsTape", "Reclaim the space of expired copies")]
public sealed class ClearTapeCommand : CartridgeCmdlet
{
    /// <inheritdoc/>
    internal override bool Accepts(string barcode) =>
        Dares(barcode, "Erase the cartridge", $"Expired copies on {barcode} will be lost.");

    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) => RunForResults("reuse", ["--", .. barcodes]);
}
