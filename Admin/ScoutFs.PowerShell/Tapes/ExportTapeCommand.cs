using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Export-ScoutFsTape.</summary>
[Cmdlet(VerbsData.Export, "ScoutFsTape", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description(
    "Moves cartridges to the library's ports. Recalls that need them wait until they are imported.")]
[Example("Get-ScoutFsTape | Where-Object State -eq full | Export-ScoutFsTape", "All full cartridges")]
public sealed class ExportTapeCommand : CartridgeCmdlet
{
    /// <inheritdoc/>
    internal override bool Accepts(string barcode) => ShouldProcess(barcode, "Export the cartridge");

    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) => RunForResults("export", ["--", .. barcodes]);
}
