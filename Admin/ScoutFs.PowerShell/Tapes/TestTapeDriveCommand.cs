using System.Globalization;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Test-ScoutFsTapeDrive.</summary>
[Cmdlet(VerbsDiagnostic.Test, "ScoutFsTapeDrive", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description(
    "Tests the drives and the library with a blank cartridge, which counts as blank afterwards.")]
[Example("Test-ScoutFsTapeDrive A00001L9 -TracePath trace.txt", "Qualify a new library")]
public sealed class TestTapeDriveCommand : TapeCmdlet
{
    /// <summary>The cartridge.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "A blank cartridge.")]
    public string Barcode { get; set; } = "";

    /// <summary>The drives.</summary>
    [Parameter(HelpMessage = "Drives, as the configuration names them. Default: all.")]
    [ValidateNotNullOrEmpty]
    public string[] Drive { get; set; } = [];

    /// <summary>The length of the test.</summary>
    [Parameter(HelpMessage = "What each drive writes. Default: 1024.")]
    [ValidateRange(1, 100_000)]
    public int Megabytes { get; set; } = 1024;

    /// <summary>The trace.</summary>
    [Parameter(HelpMessage = "A new file for the SCSI commands.")]
    [ValidateNotNullOrEmpty]
    public string? TracePath { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (!ShouldProcess(Barcode, "Write test data"))
            return;
        string[] options =
        [
            .. Drive.SelectMany(drive => Option("--drive", drive)),
            .. Option("--megabytes", Megabytes.ToString(CultureInfo.InvariantCulture)),
            .. Option("--trace", FullPathOf(TracePath)),
        ];
        RunForResults("test", [.. options, "--", Barcode]);
    }
}
