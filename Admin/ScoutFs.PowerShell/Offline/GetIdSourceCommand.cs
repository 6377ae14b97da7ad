using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Get-ScoutFsIdSource.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsIdSource")]
[OutputType(typeof(string))]
[System.ComponentModel.Description("Shows how domain accounts get their UIDs and GIDs.")]
[Example("Get-ScoutFsIdSource", "Show the source of the mounted volume")]
public sealed class GetIdSourceCommand : IdMapCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => WriteObject(Change(null).Source);
}
