using System;
using System.Threading.Tasks;
using ScoutFs.Cluster.Changes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>A node that has a volume mounted, in standalone or cluster mode.</summary>
public interface IMountedNode : IAsyncDisposable
{
    /// <summary>The mount.</summary>
    Mount Mount { get; }

    /// <summary>The filesystem.</summary>
    FileSystem Fs { get; }

    /// <summary>Changes of the running cluster.</summary>
    NodeChanges Changes { get; }

    /// <summary>Term of the leader.</summary>
    ulong Term { get; }

    /// <summary>Why the node was isolated; empty if it is not.</summary>
    string IsolationReason { get; }

    /// <summary>A message that says what <see cref="UnmountAsync"/> is waiting for; empty if it is not
    /// waiting.</summary>
    string UnmountStep { get; }

    /// <summary>Unmounts cleanly: commits everything and has the leader reclaim the mount.</summary>
    /// <returns>None; Isolated if the node was isolated; another error if all changes are durable but the volume is
    /// still marked as in use.</returns>
    ValueTask<FsError> UnmountAsync();
}
