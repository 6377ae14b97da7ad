namespace ScoutFs.Cluster.Context;

/// <summary>Leadership events, as seen by one node.</summary>
public enum ClusterEventKind
{
    /// <summary>This node started an election.</summary>
    Candidate,

    /// <summary>This node won an election.</summary>
    Elected,

    /// <summary>This node's leader made progress in recovering the mounts of its predecessor, or reclaimed one.
    /// </summary>
    Recovery,

    /// <summary>This node stopped being the leader.</summary>
    SteppedDown,

    /// <summary>This node connected to a leader on another node.</summary>
    Following,

    /// <summary>The storage of a host or of all hosts fails. The detail is a message, or empty once that has ended.
    /// </summary>
    Storage,

    /// <summary>With two slots: the leader is unreachable but still writes to the disk, so this node starts no
    /// election.</summary>
    Partitioned,

    /// <summary>The lease of this node's mount expired, so that its calls wait.</summary>
    Suspended,

    /// <summary>This node's mount renewed its expired lease. The detail is the length of the suspension.</summary>
    Resumed,
}

/// <summary>A change of leadership, for the log.</summary>
/// <param name="Kind">What happened.</param>
/// <param name="Term">The term in which it happened.</param>
/// <param name="Detail">A clause with the reason or details.</param>
public readonly record struct ClusterEvent(ClusterEventKind Kind, ulong Term, string Detail);
