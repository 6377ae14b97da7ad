namespace ScoutFs.Cluster.Runtime.Liveness;

/// <summary>How <see cref="DeviceGuard"/> treats mounts that a volume records and that show no sign of life.</summary>
public enum HolderPolicy
{
    /// <summary>It refuses the devices.</summary>
    Refuse,

    /// <summary>The caller refuses them itself, with more specific advice, or recovers from those that
    /// <see cref="DeadMountProof"/> proves dead.</summary>
    LeaveToCaller,

    /// <summary>The administrator has declared them dead with --take-over.</summary>
    TakeOver,

    /// <summary>The administrator has declared them dead with --force.</summary>
    Force,

    /// <summary>The caller joins their cluster, so the cluster nodes that the volume records may also be running.
    /// </summary>
    Join,
}
