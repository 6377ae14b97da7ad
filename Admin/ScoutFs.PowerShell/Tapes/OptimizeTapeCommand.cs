using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Optimize-ScoutFsTape.</summary>
[Cmdlet(VerbsCommon.Optimize, "ScoutFsTape", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description(
    "Repacks the live data of cartridges onto others. Clear-ScoutFsTape then makes them writable again.")]
[Example("Get-ScoutFsTape | Where-Object State -eq suspect | Optimize-ScoutFsTape", "Drain suspect cartridges")]
public sealed class OptimizeTapeCommand : LongJobCmdlet
{
    /// <inheritdoc/>
    internal override bool Accepts(string barcode) => ShouldProcess(barcode, "Repack the cartridge");

    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) => RunJob("repack", barcodes);
}
