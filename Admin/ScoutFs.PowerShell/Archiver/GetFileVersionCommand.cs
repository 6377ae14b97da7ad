using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Get-ScoutFsFileVersion.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsFileVersion")]
[OutputType(typeof(ArchivedVersion))]
[System.ComponentModel.Description(
    "Lists the archived versions of a file, or of all files below a directory, including deleted ones. Each path "
    + "takes a search of the whole catalog.")]
[Example(
    @"Get-ScoutFsFileVersion S:\ -Configuration T:\archiver.json -Deleted",
    "Deleted files that can still be restored")]
public sealed class GetFileVersionCommand : ArchiverHistoryCmdlet
{
    /// <summary>Selects deleted files.</summary>
    [Parameter(HelpMessage = "List only the versions of deleted files.")]
    public SwitchParameter Deleted { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var version in RunArchiver("versions", [.. Flag("--deleted", Deleted), .. Arguments]))
            WriteObject(new ArchivedVersion(version));
    }
}
