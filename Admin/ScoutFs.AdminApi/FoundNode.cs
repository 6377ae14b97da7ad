using System.Collections.Generic;
using ScoutFs.AdminApi.Admin;

namespace ScoutFs.AdminApi;

/// <summary>A node of this machine.</summary>
/// <param name="SocketPath">Where it listens.</param>
/// <param name="Status">What it says about itself; null when it does not answer.</param>
/// <param name="Failure">Why it does not, a sentence; else empty.</param>
public sealed record FoundNode(string SocketPath, NodeStatus? Status, string Failure)
{
    /// <summary>The node is running, but the request for its status timed out.</summary>
    public bool IsUnresponsive { get; init; }

    /// <summary>Finds the node in whose mount a path lies; of mounts inside of each other the inner one has
    /// it.</summary>
    /// <param name="nodes">Those to choose from.</param>
    /// <param name="path">Resolved.</param>
    /// <returns>The node, and the path from the root of its volume, with "/" between names; null when the path lies in
    /// no mount of a node that answers.</returns>
    public static (FoundNode Node, string Path)? FindNearest(IEnumerable<FoundNode> nodes, string path)
    {
        (FoundNode Node, string Path)? nearest = null;
        int length = -1;
        foreach (var node in nodes)
        {
            if (node.Status is not { } status
                || status.MountPoint.Length <= length
                || MountPointPath.Below(status.MountPoint, path) is not { } inside)
                continue;
            nearest = (node, inside);
            length = status.MountPoint.Length;
        }

        return nearest;
    }
}
