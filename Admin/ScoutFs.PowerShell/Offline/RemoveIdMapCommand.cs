using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Remove-ScoutFsIdMap.</summary>
[Cmdlet(VerbsCommon.Remove, "ScoutFsIdMap", SupportsShouldProcess = true)]
[System.ComponentModel.Description("Removes the UID or GID mapping of a Windows user or group.")]
[Example("Remove-ScoutFsIdMap -Sid S-1-5-21-1-2-3-1104", "Unmap a user; its Linux files lose their Windows owner")]
public sealed class RemoveIdMapCommand : IdMapCmdlet
{
    /// <summary>The SID.</summary>
    [Parameter(Mandatory = true, Position = 2, ValueFromPipelineByPropertyName = true, HelpMessage =
        "SID of the user or group.")]
    public string Sid { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Sid, $"Remove the ID mapping from {Target}"))
            _ = Change($"--forget={Sid}", ("forget", new[] { Sid }));
    }
}
