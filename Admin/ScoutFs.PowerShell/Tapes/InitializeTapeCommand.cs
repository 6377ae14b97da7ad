using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Initialize-ScoutFsTape.</summary>
[Cmdlet(VerbsData.Initialize, "ScoutFsTape", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description(
    "Labels cartridges for a store. It refuses those that are not blank, unless told to overwrite them.")]
[Example("Get-ScoutFsTape | Where-Object State -eq unknown | Initialize-ScoutFsTape", "All new cartridges")]
public sealed class InitializeTapeCommand : CartridgeCmdlet
{
    /// <summary>Overwrites foreign data.</summary>
    [Parameter(HelpMessage = "Overwrites foreign or unreadable data.")]
    public SwitchParameter Force { get; set; }

    /// <summary>The store whose cartridges may be overwritten.</summary>
    [Parameter(HelpMessage = "Overwrites cartridges of the store with this ID.")]
    [ValidateNotNullOrEmpty]
    public string? EraseStore { get; set; }

    /// <inheritdoc/>
    internal override bool Accepts(string barcode) => Force || EraseStore is not null
        ? Dares(barcode, "Overwrite the cartridge", $"All data on {barcode} will be lost.")
        : ShouldProcess(barcode, "Label the cartridge");

    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) =>
        RunForResults("label", [.. Flag("--force", Force), .. Option("--erase-store", EraseStore), "--", .. barcodes]);
}
