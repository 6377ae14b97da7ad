using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>A mount of a volume on any host.</summary>
public sealed class ClusterSession
{
    /// <summary>Reads a Session.</summary>
    internal ClusterSession(string mountPoint, Json session)
    {
        MountPoint = mountPoint;
        Rid = MountedVolume.Hexadecimal(session["rid"].Number);
        Address = session["address"].Text;
        IsLeading = session["isLeading"].IsTrue;
        IsVoter = session["isVoter"].IsTrue;
        IsOwn = session["isOwn"].IsTrue;
        State = session["state"].Text switch
        {
            "SESSION_STATE_CONNECTED" => "Connected",
            "SESSION_STATE_DISCONNECTED" => "Disconnected",
            _ => "Unknown",
        };
    }

    /// <summary>Where the volume is mounted on this host.</summary>
    public string MountPoint { get; }

    /// <summary>Mount ID, hexadecimal.</summary>
    public string Rid { get; }

    /// <summary>Its IPv4 address; empty in standalone mode.</summary>
    public string Address { get; }

    /// <summary>It is the leader.</summary>
    public bool IsLeading { get; }

    /// <summary>Its node has a quorum slot.</summary>
    public bool IsVoter { get; }

    /// <summary>It is the mount at <see cref="MountPoint"/>.</summary>
    public bool IsOwn { get; }

    /// <summary>Connected or Disconnected; Unknown unless the leader was queried.</summary>
    public string State { get; }
}
