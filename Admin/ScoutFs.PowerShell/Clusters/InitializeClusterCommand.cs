using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Initialize-ScoutFsCluster.</summary>
[Cmdlet(VerbsData.Initialize, "ScoutFsCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(ClusterMembership))]
[SameAs("cluster init")]
[Example(
    "Initialize-ScoutFsCluster $meta $data S: -Node 10.0.0.1, 10.0.0.2, 10.0.0.3 -Fence scsi",
    "On the first host. The result has the Token for Join-ScoutFsCluster")]
public sealed class InitializeClusterCommand : ClusterSetupCmdlet
{
    /// <summary>Quorum members.</summary>
    [Parameter]
    [SameAs("cluster init --node")]
    public string[] Node { get; set; } = [];

    /// <summary>Fence method.</summary>
    [Parameter]
    [ValidateSet("scsi", "redfish", "program", "confirm")]
    [SameAs("cluster init --fence")]
    public string? Fence { get; set; }

    /// <summary>Devices may be small.</summary>
    [Parameter]
    [SameAs("cluster init --allow-small-size")]
    public SwitchParameter AllowSmall { get; set; }

    /// <summary>Overwrites existing data.</summary>
    [Parameter]
    [SameAs("cluster init --force")]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string action = Force ? "Erase all existing data and create a cluster" : "Create a cluster";
        if (!ShouldProcess($"{MetaDevice} and {DataDevice}", action))
            return;
        SetUp(
            "init",
            Node.Length > 0 ? $"--node={string.Join(",", Node)}" : null,
            Fence is null ? null : $"--fence={Fence.ToLowerInvariant()}",
            AllowSmall ? "-A" : null,
            Force ? "--force" : null);
    }
}
