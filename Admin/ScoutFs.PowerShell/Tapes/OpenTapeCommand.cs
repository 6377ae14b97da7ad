using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Open-ScoutFsTape.</summary>
[Cmdlet(VerbsCommon.Open, "ScoutFsTape", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Lets cartridges take data again after Close-ScoutFsTape.")]
[Example("Open-ScoutFsTape A00001L9", "A cartridge that has returned")]
public sealed class OpenTapeCommand : CartridgeCmdlet
{
    /// <inheritdoc/>
    internal override bool Accepts(string barcode) => ShouldProcess(barcode, "Reopen the cartridge");

    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) => RunForResults("reopen", ["--", .. barcodes]);
}
