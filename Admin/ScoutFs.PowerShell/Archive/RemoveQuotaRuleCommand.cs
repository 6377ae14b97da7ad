using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Remove-ScoutFsQuotaRule.</summary>
[Cmdlet(VerbsCommon.Remove, "ScoutFsQuotaRule", SupportsShouldProcess = true)]
[System.ComponentModel.Description("Removes a quota rule from a volume. Every field must match the existing rule.")]
[Example("Get-ScoutFsQuotaRule | Where-Object Priority -eq 7 | Remove-ScoutFsQuotaRule", "All rules of a priority")]
public sealed class RemoveQuotaRuleCommand : QuotaRuleCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => Send("DeleteQuotaRule", "Remove");
}
