using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Get-ScoutFsArchiveKey.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsArchiveKey")]
[OutputType(typeof(ArchiveKey))]
[System.ComponentModel.Description("Lists the recovery and operator keys of encrypted stores.")]
[Example(@"Get-ScoutFsArchiveKey -Configuration T:\archiver.json", "All keys")]
public sealed class GetArchiveKeyCommand : ArchiveKeyCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => RunForKeys("list-keys");
}
