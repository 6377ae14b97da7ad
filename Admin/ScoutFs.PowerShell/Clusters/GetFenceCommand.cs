using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Get-ScoutFsFence.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsFence")]
[OutputType(typeof(PendingFence))]
[System.ComponentModel.Description(
    "Lists unresponsive mounts that are waiting to be fenced. The other nodes wait until fencing succeeds or is "
    + "confirmed. Only the leader knows these mounts.")]
[Example("Get-ScoutFsFence", "List pending fences; a healthy cluster has none")]
public sealed class GetFenceCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var message in Volume is null ? Ask(("nodes", true)) : Call("GetStatus", Volume))
        {
            foreach (var fence in message["answer"]["cluster"]["fences"].Items)
                WriteObject(new PendingFence(message["mountPoint"].Text, fence));
        }
    }
}
