using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>A cluster lock that a mount holds.</summary>
public sealed class ClusterLock
{
    /// <summary>Reads a HeldLock.</summary>
    internal ClusterLock(string mountPoint, Json held)
    {
        MountPoint = mountPoint;
        Covers = held["covers"].Text;
        Mode = held["mode"].Text switch
        {
            "HELD_MODE_READ" => "Read",
            "HELD_MODE_WRITE" => "Write",
            _ => "WriteOnly",
        };
        Users = (int)held["users"].Number;
        IsWanted = held["isWanted"].IsTrue;
    }

    /// <summary>Where the volume is mounted on this host.</summary>
    public string MountPoint { get; }

    /// <summary>What it covers: "inodes 1024 to 2047".</summary>
    public string Covers { get; }

    /// <summary>Read: shared with readers; Write: exclusive; WriteOnly: shared with writers.</summary>
    public string Mode { get; }

    /// <summary>Operations that use it now.</summary>
    public int Users { get; }

    /// <summary>The lock is contended: another node is waiting for it.</summary>
    public bool IsWanted { get; }
}
