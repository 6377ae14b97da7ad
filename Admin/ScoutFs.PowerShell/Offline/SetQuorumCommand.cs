using System.Collections.Generic;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Set-ScoutFsQuorum.</summary>
[Cmdlet(VerbsCommon.Set, "ScoutFsQuorum", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[SameAs("change-quorum-config")]
[Example("Set-ScoutFsQuorum $meta '0,10.0.0.1,5000', '1,10.0.0.2,5000', '2,10.0.0.3,5000'", "Three nodes vote")]
public sealed class SetQuorumCommand : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [SameAs("change-quorum-config META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Nodes that vote.</summary>
    [Parameter(Mandatory = true, Position = 1, HelpMessage =
        "The quorum members, each as 'NUMBER,ADDRESS,PORT' or from Get-ScoutFsQuorum. The list replaces all existing "
        + "slots.")]
    public string[] QuorumSlot { get; set; } = [];

    /// <inheritdoc/>
    protected override void Run()
    {
        if (!ShouldProcess($"the volume on {MetaDevice}", $"Set the quorum slots to {string.Join(" ", QuorumSlot)}"))
            return;
        var words = new List<string> { "change-quorum-config", "-F" };
        foreach (string slot in QuorumSlot)
            words.AddRange(["-Q", slot]);
        words.AddRange(["--", ResolveDevice(MetaDevice)]);
        _ = RunCommand([.. words]);
    }
}
