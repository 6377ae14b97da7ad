using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Storage;

namespace ScoutFs.Cluster.Nodes;

/// <summary>A node's dependencies, and the monitors that are built on them.</summary>
internal sealed class NodeContext : NodeEnvironment
{
    /// <summary>Creates the context.</summary>
    public NodeContext()
    {
        Storage = new StorageMonitor(this);
        Heard = new VoterLiveness(this, Storage);
        Exits = new ExitDetector(this);
    }

    /// <summary>Which voters have sent messages.</summary>
    public VoterLiveness Heard { get; }

    /// <summary>Detects mounts whose processes have exited.</summary>
    public ExitDetector Exits { get; }

    /// <summary>Detects that this host or the array has a storage failure.</summary>
    public StorageMonitor Storage { get; }

    /// <summary>The tie-breaker; null unless this node has one of exactly two quorum slots.</summary>
    public DiskWitness? Witness { get; set; }
}
