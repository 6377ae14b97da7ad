using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Remove-ScoutFsTape.</summary>
[Cmdlet(VerbsCommon.Remove, "ScoutFsTape", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Makes a store forget lost cartridges.")]
[Example("Remove-ScoutFsTape A00001L9", "A cartridge that was destroyed")]
public sealed class RemoveTapeCommand : CartridgeCmdlet
{
    /// <inheritdoc/>
    internal override bool Accepts(string barcode) =>
        Dares(barcode, "Forget the cartridge", $"The store will lose all copies on {barcode}.");

    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) => RunForResults("forget", ["--", .. barcodes]);
}
