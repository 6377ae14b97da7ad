using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Compare-ScoutFsFile.</summary>
[Cmdlet(VerbsData.Compare, "ScoutFsFile", SupportsShouldProcess = true, DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(ArchiverResult))]
[System.ComponentModel.Description(
    "Compares the online data of files with the archive's SHA-256. A corrupt file is an error, and is marked as "
    + "damaged. A marked file that matches loses its mark.")]
[Example(@"Compare-ScoutFsFile S:\", "Find corrupt files in a tree")]
[Example("Compare-ScoutFsFile -Marked -Restore", "After a repair, clear or restore the marked files")]
public sealed class CompareFileCommand() : ArchiverFileCmdlet("compare", "Compare with the archive")
{
    /// <summary>Selects the marked files.</summary>
    [Parameter(ParameterSetName = "Marked", Mandatory = true, HelpMessage =
        "Compare all files that are marked as damaged.")]
    public SwitchParameter Marked { get; set; }

    /// <summary>Restores corrupt files.</summary>
    [Parameter(HelpMessage = "Replace corrupt data with the archived data of the same version.")]
    public SwitchParameter Restore { get; set; }

    /// <inheritdoc/>
    internal override string[] Options => Restore ? ["--restore"] : [];

    /// <inheritdoc/>
    protected override void Run()
    {
        if (!Marked)
            base.Run();
        else if (ShouldProcess("all marked files", "Compare with the archive"))
            RunForFiles("compare", [.. Options, "--marked"]);
    }
}
