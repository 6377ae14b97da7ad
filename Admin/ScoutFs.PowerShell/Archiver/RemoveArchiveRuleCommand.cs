using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Remove-ScoutFsArchiveRule.</summary>
[Cmdlet(VerbsCommon.Remove, "ScoutFsArchiveRule", SupportsShouldProcess = true)]
[System.ComponentModel.Description("Removes a rule for copies and releases.")]
[Example(@"Remove-ScoutFsArchiveRule footage -Configuration T:\archiver.json", "Remove a rule")]
public sealed class RemoveArchiveRuleCommand : ArchiveRuleCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => Change("remove", "Remove the rule");
}
