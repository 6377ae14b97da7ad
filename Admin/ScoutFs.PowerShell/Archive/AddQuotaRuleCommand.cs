using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Add-ScoutFsQuotaRule.</summary>
[Cmdlet(VerbsCommon.Add, "ScoutFsQuotaRule", SupportsShouldProcess = true)]
[System.ComponentModel.Description("Adds a quota rule to a volume. To change one, add the new one and remove the old.")]
[Example("Add-ScoutFsQuotaRule -Priority 7 -Name '1,L,-', '0,U,-', '0,L,-' -Operation Write -Limit 10TB",
    "Deny writes once the owner's total 1.UID.0 reaches 10 TB")]
public sealed class AddQuotaRuleCommand : QuotaRuleCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => Send("AddQuotaRule", "Add");
}
