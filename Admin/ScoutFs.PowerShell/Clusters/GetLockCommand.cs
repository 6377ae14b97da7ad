using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Get-ScoutFsLock.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsLock")]
[OutputType(typeof(ClusterLock))]
[System.ComponentModel.Description(
    "Lists the cluster locks that this host's mount holds. A node caches locks until another node needs them, so a "
    + "large number is normal. A lock that stays contended (IsWanted) indicates a problem.")]
[Example("Get-ScoutFsLock -Volume S: | Where-Object IsWanted", "List the locks that other nodes are waiting for")]
public sealed class GetLockCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var piece in Call("ListLocks", Volume))
        {
            foreach (var held in piece["answer"]["locks"].Items)
                WriteObject(new ClusterLock(piece["mountPoint"].Text, held));
        }
    }
}
