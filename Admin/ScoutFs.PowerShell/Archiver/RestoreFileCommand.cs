using System;
using System.Globalization;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Restore-ScoutFsFile.</summary>
[Cmdlet(VerbsData.Restore, "ScoutFsFile", SupportsShouldProcess = true)]
[OutputType(typeof(ArchiverResult))]
[System.ComponentModel.Description(
    "Restores a deleted file or directory, or an earlier version, from the archive. It never overwrites a file.")]
[Example(@"Restore-ScoutFsFile S:\deleted.mov", "Undelete")]
[Example(
    @"Restore-ScoutFsFile S:\film.mov -At (Get-Date).AddDays(-1) -Destination S:\yesterday.mov",
    "Yesterday's version, beside the current one")]
public sealed class RestoreFileCommand : ArchiverHistoryCmdlet
{
    /// <summary>The new path.</summary>
    [Parameter(Position = 1, HelpMessage =
        "The new path, on the volume. Without -Missing, it must be unused or an unfinished restore. "
        + "Default: the old path.")]
    public string? Destination { get; set; }

    /// <summary>The version.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true, HelpMessage =
        "A version from Get-ScoutFsFileVersion. Default: the newest, unless -At is given.")]
    public string? Version { get; set; }

    /// <summary>The time.</summary>
    [Parameter(HelpMessage = "The newest state that was archived up to this time.")]
    public DateTime? At { get; set; }

    /// <summary>Includes earlier deletions.</summary>
    [Parameter(HelpMessage = "Also restore what was deleted from a directory earlier, unless its name was reused.")]
    public SwitchParameter All { get; set; }

    /// <summary>Fills in a directory.</summary>
    [Parameter(HelpMessage = "Restore only what an existing directory lacks.")]
    public SwitchParameter Missing { get; set; }

    /// <summary>Recalls nothing.</summary>
    [Parameter(HelpMessage = "Do not recall the data.")]
    public SwitchParameter Offline { get; set; }

    /// <summary>Changes nothing.</summary>
    [Parameter(HelpMessage = "Only list each file that would be restored.")]
    public SwitchParameter DryRun { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string? destination = FullPathOf(Destination);
        string action = $"Restore {LiteralPath} from the archive";
        if (!DryRun && !ShouldProcess(destination ?? FullPathOf(LiteralPath), action))
            return;
        string? time = At?.ToUniversalTime().ToString("o", CultureInfo.InvariantCulture);
        RunForFiles(
            "restore",
            [
                .. Option("--to", destination), .. Option("--version", Version), .. Option("--at", time),
                .. Flag("--all", All), .. Flag("--missing", Missing), .. Flag("--offline", Offline),
                .. Flag("--dry-run", DryRun), .. Arguments,
            ]);
    }
}
