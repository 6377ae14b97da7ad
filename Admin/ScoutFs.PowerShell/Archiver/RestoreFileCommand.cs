using System;
using System.Globalization;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Restore-ScoutFsFile.</summary>
[Cmdlet(VerbsData.Restore, "ScoutFsFile", SupportsShouldProcess = true)]
[OutputType(typeof(ArchiverResult))]
[System.ComponentModel.Description(
    "Restores a deleted file or directory, or an earlier version, from the archive. It never overwrites anything.")]
[Example(@"Restore-ScoutFsFile S:\deleted.mov", "Undelete")]
[Example(
    @"Restore-ScoutFsFile S:\film.mov -At (Get-Date).AddDays(-1) -Destination S:\yesterday.mov",
    "Yesterday's version, beside the current one")]
public sealed class RestoreFileCommand : ArchiverHistoryCmdlet
{
    /// <summary>The new path.</summary>
    [Parameter(Position = 1, HelpMessage = "The new path, on the volume. It must not exist. Default: the old path.")]
    public string? Destination { get; set; }

    /// <summary>The version.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true, HelpMessage =
        "A version from Get-ScoutFsFileVersion. Default: the newest, unless -At is given.")]
    public string? Version { get; set; }

    /// <summary>The time.</summary>
    [Parameter(HelpMessage = "The newest state that was archived up to this time.")]
    public DateTime? At { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string? destination = FullPathOf(Destination);
        if (!ShouldProcess(destination ?? FullPathOf(LiteralPath), $"Restore {LiteralPath} from the archive"))
            return;
        string? time = At?.ToUniversalTime().ToString("o", CultureInfo.InvariantCulture);
        RunForFiles(
            "restore",
            [.. Option("--to", destination), .. Option("--version", Version), .. Option("--at", time), .. Arguments]);
    }
}
