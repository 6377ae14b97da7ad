using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Get-ScoutFsFileExtent.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsFileExtent", DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(FileExtent))]
[SameAs("get-fiemap")]
[System.ComponentModel.Description("Holes are omitted.")]
[Example(@"Get-ScoutFsFileExtent S:\film.mov", "List all extents of a file")]
public sealed class GetFileExtentCommand : FileCmdlet
{
    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        foreach (var message in CallFor("ListExtents", file))
        {
            foreach (var extent in message["answer"]["extents"].Items)
                WriteObject(new FileExtent(file.ToString(), extent));
        }
    }
}
