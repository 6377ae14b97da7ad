using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Test-ScoutFsTape.</summary>
[Cmdlet(VerbsDiagnostic.Test, "ScoutFsTape")]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description(
    "Reads cartridges and verifies their checksums. Each damaged cartridge is an error.")]
[Example("Get-ScoutFsTape | Where-Object State -in open, full | Test-ScoutFsTape", "Cartridges in use")]
public sealed class TestTapeCommand : LongJobCmdlet
{
    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes) => RunJob("verify", barcodes);
}
