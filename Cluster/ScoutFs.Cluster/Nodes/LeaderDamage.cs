using ScoutFs.Cluster.Leader;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Describes corruption that a leader has found. The wire reports it to mounts as an I/O error.</summary>
internal static class LeaderDamage
{
    /// <summary>Sentences that name the block, if it is known, and say what to do.</summary>
    public static string Describe(Corruption fault) =>
        $"The leader found corrupt metadata{(fault.IsFound ? ": " + fault.Describe() : "")}. Unmount the volume on "
        + "all nodes and run \"scoutfs check\".";

    /// <summary>The corruption that a leader has found so far; empty if there is none.</summary>
    public static string Find(LeaderServer? leader) =>
        leader is not null && (leader.Damaged.IsCompleted || leader.Fault.IsFound) ? Describe(leader.Fault) : "";
}
