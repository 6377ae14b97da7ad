using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Join-ScoutFsCluster.</summary>
[Cmdlet(VerbsCommon.Join, "ScoutFsCluster", SupportsShouldProcess = true)]
[OutputType(typeof(ClusterMembership))]
[SameAs("cluster join")]
[Example("Join-ScoutFsCluster $meta $data S: -Token $token", "On each other host")]
public sealed class JoinClusterCommand : ClusterSetupCmdlet
{
    /// <summary>The join token.</summary>
    [Parameter]
    [SameAs("cluster join --token")]
    public string? Token { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess($"{MetaDevice} and {DataDevice}", "Join the cluster"))
            SetUp("join", string.IsNullOrEmpty(Token) ? null : $"--token={Token}");
    }
}
