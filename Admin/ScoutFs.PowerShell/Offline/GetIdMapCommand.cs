using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Get-ScoutFsIdMap.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsIdMap")]
[OutputType(typeof(IdMapEntry))]
[System.ComponentModel.Description("Shows the UIDs and GIDs that Windows users and groups are mapped to.")]
[Example("Get-ScoutFsIdMap | Where-Object Kind -eq Group", "List the mapped groups")]
[Example("Get-ScoutFsIdMap $meta $data", "List the mappings of an unmounted volume")]
public sealed class GetIdMapCommand : IdMapCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => WriteObject(Change(null).Table, enumerateCollection: true);
}
