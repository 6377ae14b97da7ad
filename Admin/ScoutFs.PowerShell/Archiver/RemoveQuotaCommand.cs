using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Remove-ScoutFsQuota.</summary>
[Cmdlet(VerbsCommon.Remove, "ScoutFsQuota", SupportsShouldProcess = true)]
[System.ComponentModel.Description("Removes the quota of a user, group or project.")]
[Example(@"Remove-ScoutFsQuota -User ann -Configuration T:\archiver.json", "Lift a limit")]
public sealed class RemoveQuotaCommand : QuotaCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Subject, "Remove the quota"))
            _ = RunArchiver("quota remove", SubjectOptions).ToList();
    }
}
