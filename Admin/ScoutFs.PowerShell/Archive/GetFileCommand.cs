using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Get-ScoutFsFile.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsFile", DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(ArchiveFile))]
[SameAs("get-attr-x")]
[System.ComponentModel.Description("It does not read or recall file data.")]
[Example(@"Get-ScoutFsFile S:\film.mov", "One file")]
[Example(@"Get-ChildItem S:\ -Recurse -File | Get-ScoutFsFile | Where-Object OfflineBytes -gt 0",
    "Find files that have offline data")]
public sealed class GetFileCommand : FileCmdlet
{
    /// <inheritdoc/>
    protected override void Run(FileTarget file) => WriteObject(GetFile(file));
}
