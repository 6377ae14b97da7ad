using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Get-ScoutFsVolumeState.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsVolumeState")]
[OutputType(typeof(NodeCondition))]
[System.ComponentModel.Description(
    "Shows the node status of each mount of a volume, with the reason. Other hosts are shown as this host sees them; "
    + "run it on the leader's host for complete information.")]
[Example("Get-ScoutFsVolumeState S: | Where-Object Reason", "List the nodes that need attention")]
public sealed class GetVolumeStateCommand : ScoutFsCmdlet
{
    /// <summary>Where the volume is mounted.</summary>
    [Parameter(Position = 0, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Mount point (drive or directory) of the volume. Optional if only one volume is mounted or the "
        + "current location is on it.")]
    [Alias("MountPoint")]
    [ArgumentCompleter(typeof(MountPointCompleter))]
    public string? Volume { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        var message = Call("GetStatus", Volume).Single();
        var own = new MountedVolume(message["answer"]);
        string mountPoint = message["mountPoint"].Text;

        // A node that is still starting or is isolated may not know the other sessions.
        List<ClusterSession> sessions = own.State != VolumeState.Mounted ? [] :
        [
            .. Call("ListSessions", mountPoint).SelectMany(answer => answer["answer"]["sessions"].Items)
                .Select(session => new ClusterSession(mountPoint, session)),
        ];
        var others = Ask(("nodes", true)).Select(node => new MountedVolume(node["answer"]))
            .GroupBy(node => node.Rid).ToDictionary(group => group.Key, group => group.First());
        var gone = message["answer"]["cluster"]["fences"].Items.ToDictionary(
            fence => MountedVolume.Hexadecimal(fence["rid"].Number), fence => fence["advice"].Text);
        if (sessions.All(session => session.Rid != own.Rid))
            WriteObject(new NodeCondition(mountPoint, own.Rid, "", $"{own.State}", own.Message));
        foreach (var session in sessions)
        {
            var (state, reason) = gone.TryGetValue(session.Rid, out string? advice) ? ("Gone", advice)
                : others.TryGetValue(session.Rid, out var here) ? ($"{here.State}", here.Message)
                : (session.State, "");
            WriteObject(new NodeCondition(mountPoint, session.Rid, session.Address, state, reason));
        }
    }
}
