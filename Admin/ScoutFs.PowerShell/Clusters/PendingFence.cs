using System;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>An unresponsive mount that is waiting to be fenced.</summary>
public sealed class PendingFence
{
    /// <summary>Reads a FenceWait.</summary>
    internal PendingFence(string mountPoint, Json fence)
    {
        MountPoint = mountPoint;
        Rid = MountedVolume.Hexadecimal(fence["rid"].Number);
        Address = fence["address"].Text;
        Reason = fence["reason"].Text;
        Since = fence["sinceMs"].Time;
    }

    /// <summary>Where the volume is mounted on this host.</summary>
    public string MountPoint { get; }

    /// <summary>ID of the unresponsive mount, hexadecimal.</summary>
    public string Rid { get; }

    /// <summary>Its last known address.</summary>
    public string Address { get; }

    /// <summary>FormerLeader; MissedRecovery (it did not reconnect to the new leader); or LostConnection.</summary>
    public string Reason { get; }

    /// <summary>When the other nodes began to wait.</summary>
    public DateTime? Since { get; }
}
