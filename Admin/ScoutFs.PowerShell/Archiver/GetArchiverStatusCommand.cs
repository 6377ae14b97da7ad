using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Get-ScoutFsArchiverStatus.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsArchiverStatus")]
[OutputType(typeof(ArchiverStatus))]
[System.ComponentModel.Description("Shows how full the volume is, which archivers run, and what is left to archive.")]
[Example(@"(Get-ScoutFsArchiverStatus -Configuration T:\archiver.json).OpenChanges", "Files left to archive")]
public sealed class GetArchiverStatusCommand : ArchiverCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var status in RunArchiver("status"))
            WriteObject(new ArchiverStatus(status));
    }
}
