namespace ScoutFs.Cluster.Nodes;

/// <summary>Who says that a mount is dead.</summary>
public enum DeathClaimKind
{
    /// <summary>An administrator, of all mounts at once, with <c>--take-over</c>. Never sent to other nodes.</summary>
    TakeOver,

    /// <summary>An administrator, of this mount.</summary>
    Confirmation,

    /// <summary>The host that ran the mount: its process has exited, or the host has rebooted.</summary>
    Vouch,
}

/// <summary>A statement that a mount can never write again. A sign of life refutes it.</summary>
/// <param name="Rid">The mount.</param>
/// <param name="Kind">Who says so.</param>
/// <param name="Serial">Distinguishes the claims of one node: a new confirmation counts after a refuted one.</param>
public readonly record struct DeathClaim(ulong Rid, DeathClaimKind Kind, uint Serial);
