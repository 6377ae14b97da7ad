using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Get-ScoutFsQuorum.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsQuorum")]
[OutputType(typeof(QuorumMember))]
[System.ComponentModel.Description("Shows the quorum slots of a volume: the nodes that vote and can become leader.")]
[Example("Get-ScoutFsQuorum $meta", "Read the slots from a device, whether or not it is mounted")]
[Example("Get-ScoutFsVolume S: | Get-ScoutFsQuorum", "Show the slots of a mounted drive")]
public sealed class GetQuorumCommand : ScoutFsCmdlet
{
    private const int MaxSlots = 15;

    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SameAs("print META")]
    public string MetaDevice { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        var super = RunCommand("print", "--tree=super", "--json", "--", ResolveDevice(MetaDevice));
        for (int i = 0; i < MaxSlots; i++)
        {
            string slot = $"quorum_config.slots[{i}]";
            var address = super[$"{slot}.addr"];
            if (address.IsThere)
                WriteObject(new QuorumMember(MetaDevice, i, address.Text, (int)super[$"{slot}.port"].Number));
        }
    }
}
