namespace ScoutFs.Cluster.Context;

/// <summary>A voter's write to its own quorum block, which the leader must answer with a write to its block before it
/// renews the lease of its own mount.</summary>
/// <param name="Rid">The leader's mount.</param>
/// <param name="Slot">The leader's slot.</param>
/// <param name="WriteNr">The write number that the leader's block had before the challenge.</param>
/// <param name="At">The timestamp at which the challenge was durable.</param>
internal sealed record LeaseChallenge(ulong Rid, int Slot, ulong WriteNr, long At);
