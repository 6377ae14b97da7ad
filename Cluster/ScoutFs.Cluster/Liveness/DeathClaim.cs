namespace ScoutFs.Cluster.Liveness;

/// <summary>The source of a claim that a mount is dead.</summary>
public enum DeathClaimKind
{
    /// <summary>An administrator, for all mounts, with <c>--take-over</c>. Never sent to other nodes.</summary>
    TakeOver,

    /// <summary>An administrator's manual confirmation for this mount.</summary>
    Confirmation,

    /// <summary>The host that ran the mount: its process has exited, or the host has rebooted.</summary>
    Vouch,
}

/// <summary>A statement that a mount can never write again. A sign of life refutes it.</summary>
/// <param name="Rid">The mount.</param>
/// <param name="Kind">The source of the claim.</param>
/// <param name="Serial">Distinguishes the claims of one node: a new confirmation counts after a refuted one.</param>
public readonly record struct DeathClaim(ulong Rid, DeathClaimKind Kind, uint Serial);
