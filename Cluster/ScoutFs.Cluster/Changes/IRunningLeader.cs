using System.Threading;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Sessions;

namespace ScoutFs.Cluster.Changes;

/// <summary>The leader that carries out a change.</summary>
internal interface IRunningLeader
{
    /// <summary>The leader; null until it has started.</summary>
    LeaderServer? Server { get; }

    /// <summary>Sessions of the mounts; null until the leader has started.</summary>
    SessionTable? Sessions { get; }

    /// <summary>Canceled when the leader is asked to stop.</summary>
    CancellationToken Stopping { get; }
}
