using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Get-ScoutFsSession.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsSession")]
[OutputType(typeof(ClusterSession))]
[SameAs("cluster sessions")]
[Example("Get-ScoutFsSession -Volume S: | Where-Object IsLeading", "Find the leader's host")]
public sealed class GetSessionCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var message in Call("ListSessions", Volume))
        {
            foreach (var session in message["answer"]["sessions"].Items)
                WriteObject(new ClusterSession(message["mountPoint"].Text, session));
        }
    }
}
