using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>The cluster role of a mount on this host.</summary>
public sealed class ClusterNode
{
    /// <summary>Reads a NodeStatus.</summary>
    internal ClusterNode(Json status)
    {
        var cluster = status["cluster"];
        MountPoint = status["mountPoint"].Text;
        Rid = MountedVolume.Hexadecimal(status["rid"].Number);
        IsLeading = cluster["isLeading"].IsTrue;
        Role = cluster["role"].Text;
        Term = cluster["term"].Number;
        Locks = cluster["locks"].Number;
        LeaderFault = cluster["leaderFault"].Text;
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Mount ID, hexadecimal.</summary>
    public string Rid { get; }

    /// <summary>It is the leader.</summary>
    public bool IsLeading { get; }

    /// <summary>leader, follower or candidate; empty for a non-voter.</summary>
    public string Role { get; }

    /// <summary>Term of the leader that it is connected to; 0 if there is none yet.</summary>
    public ulong Term { get; }

    /// <summary>Number of cluster locks that it holds.</summary>
    public ulong Locks { get; }

    /// <summary>Why it last lost leadership involuntarily; otherwise empty.</summary>
    public string LeaderFault { get; }
}
