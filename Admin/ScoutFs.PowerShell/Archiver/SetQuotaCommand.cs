using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Set-ScoutFsQuota.</summary>
[Cmdlet(VerbsCommon.Set, "ScoutFsQuota", SupportsShouldProcess = true)]
[OutputType(typeof(Quota))]
[System.ComponentModel.Description(
    "Limits the size of the files of a user, group or project. Writes count after up to 40 seconds.")]
[Example(@"Set-ScoutFsQuota -User ann -Size 500GB -Configuration T:\archiver.json", "Limit a user")]
public sealed class SetQuotaCommand : QuotaCmdlet
{
    /// <summary>The limit for all files, online or released.</summary>
    [Parameter(Mandatory = true, HelpMessage = "The limit for all files, online or released.")]
    public ulong Size { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (!ShouldProcess(Subject, "Set the quota"))
            return;
        foreach (var row in RunArchiver("quota set", [$"{Size}", .. SubjectOptions]))
            WriteObject(new Quota(row));
    }
}
