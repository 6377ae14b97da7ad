using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Get-ScoutFsTapeFile.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsTapeFile")]
[OutputType(typeof(TapeFile))]
[System.ComponentModel.Description("Lists the files that have data on cartridges.")]
[Example("Get-ScoutFsTapeFile A00001L9 | Where-Object IsOffline", "Files whose readers would wait after an export")]
public sealed class GetTapeFileCommand : CartridgeCmdlet
{
    /// <inheritdoc/>
    internal override void RunFor(string[] barcodes)
    {
        foreach (var file in RunTape("files", ["--", .. barcodes]))
            WriteObject(new TapeFile(file));
    }
}
