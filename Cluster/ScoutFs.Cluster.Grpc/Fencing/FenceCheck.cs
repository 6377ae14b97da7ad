using ScoutFs.Cluster.Grpc.Wire;

namespace ScoutFs.Cluster.Grpc.Fencing;

/// <summary>The result of checking, without fencing, whether this host could fence another.</summary>
/// <param name="Verdict">The outcome.</param>
/// <param name="Text">The evidence, or the fault and the next step, in full sentences.</param>
public readonly record struct FenceCheck(FenceVerdict Verdict, string Text);
