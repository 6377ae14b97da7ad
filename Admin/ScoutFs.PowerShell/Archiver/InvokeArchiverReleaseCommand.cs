using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Invoke-ScoutFsArchiverRelease.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "ScoutFsArchiverRelease",
    SupportsShouldProcess = true, DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(ArchiverResult))]
[System.ComponentModel.Description(
    "Frees the blocks of archived files that have verified copies, whatever their age and size. Pinned and "
    + "excluded files stay online.")]
[Example(@"Get-ChildItem S:\ -Filter *.mov | Invoke-ScoutFsArchiverRelease", "Release the .mov files of a folder")]
public sealed class InvokeArchiverReleaseCommand() : ArchiverFileCmdlet("release", "Verify its copies and release");
