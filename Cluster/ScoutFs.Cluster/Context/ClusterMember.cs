using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Context;

/// <summary>A mount of a volume, as its leader has recorded it.</summary>
/// <param name="Rid">Mount ID.</param>
/// <param name="Address">Source address of its connection to the leader.</param>
/// <param name="IsVoter">It has a quorum slot.</param>
/// <param name="IsLeading">Its node is the leader.</param>
/// <param name="IsConnected">It is connected to the leader; null on nodes other than the leader.</param>
/// <param name="Age">Time since it joined this leader; null on nodes other than the leader.</param>
public readonly record struct ClusterMember(
    ulong Rid, InetAddress Address, bool IsVoter, bool IsLeading, bool? IsConnected, TimeSpan? Age);
