namespace ScoutFs.Cluster.Runtime.Liveness;

/// <summary>Whether a mount is proven dead.</summary>
/// <param name="IsDead">The mount can never write again.</param>
/// <param name="Reason">A clause that gives the proof, or says why there is none.</param>
public readonly record struct MountVerdict(bool IsDead, string Reason);
