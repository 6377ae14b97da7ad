using System;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Get-ScoutFsTape.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsTape")]
[OutputType(typeof(TapeCartridge))]
[System.ComponentModel.Description("Lists cartridges with their states and locations.")]
[Example("Get-ScoutFsTape A* -Usage", "Cartridges, and how much of their data is still needed")]
public sealed class GetTapeCommand : TapeCmdlet
{
    /// <summary>The cartridges.</summary>
    [Parameter(Position = 0, HelpMessage = "Barcodes, with wildcards. Default: all.")]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[] Barcode { get; set; } = [];

    /// <summary>Computes the live data.</summary>
    [Parameter(HelpMessage = "Also computes LiveBytes, which takes longer.")]
    public SwitchParameter Usage { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        var patterns = Barcode.Select(barcode => new WildcardPattern(barcode, WildcardOptions.IgnoreCase)).ToList();
        var cartridges = RunTape("list", Flag("--usage", Usage))
            .Select(answer => new TapeCartridge(answer))
            .Where(cartridge => patterns.Count == 0 || patterns.Exists(pattern => pattern.IsMatch(cartridge.Barcode)))
            .ToList();
        WriteObject(cartridges, enumerateCollection: true);
        var missing = Barcode.Where(barcode => !WildcardPattern.ContainsWildcardCharacters(barcode))
            .Except(cartridges.Select(cartridge => cartridge.Barcode), StringComparer.OrdinalIgnoreCase);
        foreach (string barcode in missing)
        {
            string message = $"There is no cartridge {barcode}. Get-ScoutFsTape lists all.";
            WriteError(new ScoutFsException("NotFound", message).ToRecord(barcode));
        }
    }
}
