using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Close-ScoutFsTape.</summary>
[Cmdlet(VerbsCommon.Close, "ScoutFsTape", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Stops the writing to cartridges, which are still read.")]
[Example("Close-ScoutFsTape A00001L9 | Export-ScoutFsTape", "Send a cartridge off site")]
public sealed class CloseTapeCommand : CartridgeCmdlet
{
    /// <inheritdoc/>
    internal override bool Accepts(string barcode) => ShouldProcess(barcode, "Close the cartridge");

    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) => RunForResults("close", ["--", .. barcodes]);
}
