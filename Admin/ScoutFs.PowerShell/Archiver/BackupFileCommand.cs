using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Backup-ScoutFsFile.</summary>
[Cmdlet(VerbsData.Backup, "ScoutFsFile",
    SupportsShouldProcess = true, DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(ArchiverResult))]
[System.ComponentModel.Description(
    "Copies files to the archive now. It does not wait for their quiet time, and needs no running archiver.")]
[Example(@"Backup-ScoutFsFile S:\film.mov", "One file")]
[Example(@"Backup-ScoutFsFile S:\ | Invoke-ScoutFsArchiverRelease", "Archive a tree, and free its space")]
public sealed class BackupFileCommand() : ArchiverFileCmdlet("archive", "Copy to the archive");
