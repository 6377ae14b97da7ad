namespace ScoutFs.PowerShell.Clusters;

/// <summary>The node status of one mount of a volume.</summary>
/// <param name="mountPoint">Where the volume is mounted on this host.</param>
/// <param name="rid">The mount ID.</param>
/// <param name="address">The node's address.</param>
/// <param name="state">The node's state.</param>
/// <param name="reason">The reason for that state.</param>
public sealed class NodeCondition(string mountPoint, string rid, string address, string state, string reason)
{
    /// <summary>Where the volume is mounted on this host.</summary>
    public string MountPoint { get; } = mountPoint;

    /// <summary>Mount ID, hexadecimal.</summary>
    public string Rid { get; } = rid;

    /// <summary>IPv4 address of the node; empty in standalone mode.</summary>
    public string Address { get; } = address;

    /// <summary>For nodes on this host: Starting, Mounted, Isolated or Stopping. For others: Connected, Disconnected,
    /// Gone (unresponsive), or Unknown unless the leader was queried.</summary>
    public string State { get; } = state;

    /// <summary>The cause and the next step; empty if there is no problem.</summary>
    public string Reason { get; } = reason;
}
