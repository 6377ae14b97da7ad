using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Get-ScoutFsArchiveRule.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsArchiveRule")]
[OutputType(typeof(ArchiveRule))]
[System.ComponentModel.Description("Lists the volume's rules for copies and releases.")]
[Example(@"Get-ScoutFsArchiveRule -Configuration T:\archiver.json", "All rules")]
public sealed class GetArchiveRuleCommand : ArchiverCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var row in RunArchiver("policy list"))
            WriteObject(new ArchiveRule(row));
    }
}
