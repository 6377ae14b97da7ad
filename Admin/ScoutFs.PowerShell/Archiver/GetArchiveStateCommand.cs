using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Get-ScoutFsArchiveState.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsArchiveState", DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(ArchiveState))]
[System.ComponentModel.Description("Lists whether files are online, archived and pinned.")]
[Example(
    @"Get-ScoutFsArchiveState S:\ -Configuration T:\archiver.json | Where-Object State -ne online",
    "The offline files of a tree")]
public sealed class GetArchiveStateCommand : ArchiverPathCmdlet
{
    /// <inheritdoc/>
    internal override void RunFor(string[] paths)
    {
        foreach (var file in RunArchiver("state", paths))
            WriteObject(new ArchiveState(file));
    }
}
