using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Get-ScoutFsQuota.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsQuota")]
[OutputType(typeof(Quota))]
[System.ComponentModel.Description("Lists the quotas of users, groups and projects with their usage.")]
[Example(@"Get-ScoutFsQuota -Configuration T:\archiver.json | Where-Object IsExceeded", "Who cannot write")]
public sealed class GetQuotaCommand : ArchiverCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var row in RunArchiver("quota list"))
            WriteObject(new Quota(row));
    }
}
