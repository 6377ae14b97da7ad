using System;
using ScoutFs.Cluster.Grpc.Admin;

namespace ScoutFs.Cli.Mounts;

/// <summary>A node's per-second rates, computed from two status samples.</summary>
/// <param name="Operations">Filesystem requests from the OS.</param>
/// <param name="ReadBytes">Bytes of file data read.</param>
/// <param name="WrittenBytes">Bytes of file data written.</param>
internal readonly record struct NodeRates(double Operations, double ReadBytes, double WrittenBytes)
{
    /// <summary>Computes the rates. Zero if the samples are from different mounts or no time has passed.</summary>
    public static NodeRates Between(NodeStatus before, NodeStatus after, TimeSpan elapsed)
    {
        double seconds = elapsed.TotalSeconds;
        if (seconds <= 0 || before.Rid != after.Rid)
            return default;
        return new NodeRates(
            Rate(before.Activity?.Operations, after.Activity?.Operations),
            Rate(before.Activity?.ReadBytes, after.Activity?.ReadBytes),
            Rate(before.Activity?.WrittenBytes, after.Activity?.WrittenBytes));

        double Rate(ulong? from, ulong? to) => to > from ? (to.Value - from.Value) / seconds : 0;
    }
}
