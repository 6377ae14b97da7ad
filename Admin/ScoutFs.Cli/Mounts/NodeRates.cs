using System;
using ScoutFs.AdminApi.Admin;

namespace ScoutFs.Cli.Mounts;

/// <summary>What a node does per second, from two of its statuses.</summary>
/// <param name="Operations">Requests of the system.</param>
/// <param name="ReadBytes">Bytes of files read.</param>
/// <param name="WrittenBytes">Bytes of files written.</param>
internal readonly record struct NodeRates(double Operations, double ReadBytes, double WrittenBytes)
{
    /// <summary>Rates between two statuses; zero when they are not of one mount, or no time has passed.</summary>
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
