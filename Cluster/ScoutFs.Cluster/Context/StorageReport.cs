namespace ScoutFs.Cluster.Context;

/// <summary>What a node knows about its own access to the two disks. A node whose I/O fails sends one to other nodes,
/// which respond with theirs.</summary>
/// <param name="Fault">A clause that states what fails; empty if nothing does.</param>
/// <param name="IsVerified">The node has no fault, and has just written to both disks.</param>
/// <param name="IsLeader">The node is the leader.</param>
public sealed record StorageReport(string Fault, bool IsVerified, bool IsLeader);
