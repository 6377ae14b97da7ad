using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Update-ScoutFsTape.</summary>
[Cmdlet(VerbsData.Update, "ScoutFsTape", SupportsShouldProcess = true, DefaultParameterSetName = ByBarcode)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Scans cartridges and records their contents.")]
[Example("Update-ScoutFsTape A00001L9", "A cartridge that was outside the library during a recovery")]
public sealed class UpdateTapeCommand : LongJobCmdlet
{
    /// <summary>Names no cartridge.</summary>
    [Parameter(ParameterSetName = "All", Mandatory = true, HelpMessage =
        "Scans all cartridges in the library.")]
    public SwitchParameter All { get; set; }

    /// <inheritdoc/>
    internal override bool Accepts(string barcode) => ShouldProcess(barcode, "Scan the cartridge");

    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) => RunJob("scan", barcodes);

    /// <inheritdoc/>
    protected override void Run()
    {
        if (!All)
            base.Run();
        else if (ShouldProcess(StoreTarget, "Scan the library"))
            RunFor([]);
    }
}
