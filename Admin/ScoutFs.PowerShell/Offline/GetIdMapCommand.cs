using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Get-ScoutFsIdMap.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsIdMap")]
[OutputType(typeof(IdMapEntry))]
[System.ComponentModel.Description(
    "Shows the UIDs and GIDs that Windows users and groups are mapped to. The volume must not be mounted.")]
[Example("Get-ScoutFsIdMap $meta $data | Where-Object Kind -eq Group", "List the mapped groups")]
public sealed class GetIdMapCommand : IdMapCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => Change(null, null);
}
