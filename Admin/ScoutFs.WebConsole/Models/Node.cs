using System.Collections.Generic;

namespace ScoutFs.WebConsole.Models;

/// <summary>An element of <c>scoutfs status --json</c>.</summary>
public sealed record Node(
    string MountPoint,
    string State,
    string Message,
    bool IsFrozen,
    string Fsid,
    string Rid,
    string Version,
    int ProcessId,
    long StartedAtMs,
    long TotalDataBytes,
    long FreeDataBytes,
    long TotalMetaBytes,
    long FreeMetaBytes,
    long Inodes,
    long ReadBytes,
    long WrittenBytes,
    long WaitingForData,
    string? SpaceRefusal,
    IReadOnlyList<SpaceWaiter>? SpaceWaiters,
    ClusterState? Cluster)
{
    public bool IsMounted => State == "mounted";
}

public sealed record SpaceWaiter(ulong Ino, long Bytes, long SinceMs, long ProcessId, string Program, string Reason);

public sealed record ClusterState(
    string Role,
    bool IsLeading,
    long Term,
    string Leader,
    long Locks,
    long LockWaits,
    long FileLockWaits,
    IReadOnlyList<Session> Sessions,
    IReadOnlyList<string> Slots,
    IReadOnlyList<FenceWait> Fences);

public sealed record FenceWait(
    string Rid, string Address, string Reason, long SinceMs, int Tries, string LastResult, string Advice);
