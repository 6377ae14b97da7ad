using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Get-ScoutFsNode.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsNode")]
[OutputType(typeof(ClusterNode))]
[System.ComponentModel.Description(
    "Shows the role, election term and lock count of each cluster mount on this host.")]
[Example("Get-ScoutFsNode | Where-Object IsLeading", "Get the leader, if it is on this host")]
public sealed class GetNodeCommand : ScoutFsCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        var nodes = Ask(("nodes", true))
            .Select(message => message["answer"])
            .Where(status => status["cluster"].IsThere)
            .Select(status => new ClusterNode(status))
            .OrderBy(node => node.MountPoint, System.StringComparer.Ordinal)
            .ToList();
        WriteObject(nodes, enumerateCollection: true);
    }
}
