using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>What was set up on a host that has created or joined a cluster.</summary>
public sealed class ClusterMembership
{
    /// <summary>Reads what <c>cluster init --json</c> and <c>cluster join --json</c> print.</summary>
    internal ClusterMembership(Json result)
    {
        Name = result["name"].Text;
        Fsid = result["fsid"].Text;
        MountPoint = result["mount_point"].Text;
        Settings = result["settings"].Text;
        Certificate = result["certificate"].Text;
        Configuration = result["configuration"].Text;
        string state = result["state"].Text;
        State = char.ToUpperInvariant(state[0]) + state.Remove(0, 1);
        Token = result["token"].Text;
    }

    /// <summary>Name of the volume in the host's configuration.</summary>
    public string Name { get; }

    /// <summary>ID of the volume, hexadecimal.</summary>
    public string Fsid { get; }

    /// <summary>Where it is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>The cluster-wide mount options.</summary>
    public string Settings { get; }

    /// <summary>The host's certificate file.</summary>
    public string Certificate { get; }

    /// <summary>The host's configuration file.</summary>
    public string Configuration { get; }

    /// <summary>Mounted; Waiting, for more quorum members; or Configured, if the service was not started.</summary>
    public string State { get; }

    /// <summary>The join token for the other hosts; empty after joining.</summary>
    public string Token { get; }
}
