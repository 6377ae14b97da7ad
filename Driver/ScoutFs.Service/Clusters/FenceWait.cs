using System;
using ScoutFs.Cluster.Nodes;

namespace ScoutFs.Service.Clusters;

/// <summary>A mount that must be cut off and is not yet.</summary>
/// <param name="Request">Who, and why.</param>
/// <param name="Since">When it was asked for first.</param>
/// <param name="TryCount">How often the agent has tried.</param>
/// <param name="Result">What became of its last try, as a sentence; empty: there was none.</param>
internal sealed record FenceWait(FenceRequest Request, DateTimeOffset Since, int TryCount, string Result)
{
    /// <summary>A leader waits for it now. Otherwise this node has given up leading for it, and asks again when it
    /// leads the next time.</summary>
    public bool IsWanted { get; init; }

    /// <summary>Where the mount was seen last.</summary>
    public string Address => Request.AddressText;
}
