using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>The leader of a cluster.</summary>
public sealed class ClusterLeader
{
    /// <summary>Reads a LeaderReply.</summary>
    internal ClusterLeader(Json message)
    {
        var leader = message["answer"];
        MountPoint = message["mountPoint"].Text;
        Slot = (int)leader["slot"].Number;
        Address = leader["address"].Text;
        Rid = MountedVolume.Hexadecimal(leader["rid"].Number);
        Term = leader["term"].Number;
    }

    /// <summary>Where the volume is mounted on this host.</summary>
    public string MountPoint { get; }

    /// <summary>Quorum slot of the node.</summary>
    public int Slot { get; }

    /// <summary>Its address.</summary>
    public string Address { get; }

    /// <summary>Mount ID, hexadecimal.</summary>
    public string Rid { get; }

    /// <summary>Its election term, which increases with each leader.</summary>
    public ulong Term { get; }
}
