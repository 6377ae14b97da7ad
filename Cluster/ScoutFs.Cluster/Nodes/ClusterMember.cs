using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Nodes;

/// <summary>A mount of a volume, as its leader has recorded it.</summary>
/// <param name="Rid">Number of the mount.</param>
/// <param name="Address">Where it talks to the leader from.</param>
/// <param name="IsVoter">It has a quorum slot.</param>
/// <param name="IsLeading">Its node leads.</param>
/// <param name="IsConnected">It has a connection with the leader now; null: only the leader knows.</param>
/// <param name="Age">For how long it has been with this leader; null: only the leader knows.</param>
public readonly record struct ClusterMember(
    ulong Rid, InetAddress Address, bool IsVoter, bool IsLeading, bool? IsConnected, TimeSpan? Age);
