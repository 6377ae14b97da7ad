using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Replication;

/// <summary>What one store has of a copy.</summary>
/// <param name="Store">The store.</param>
/// <param name="State">The result.</param>
/// <param name="Message">What is wrong; empty for a good copy.</param>
internal sealed record CopyFinding(ArchiveStore Store, CopyState State, string Message = "")
{
    /// <summary>It is cold, and no recent read of this version is on record.</summary>
    public bool LacksEvidence { get; init; }

    /// <summary>A check must report it.</summary>
    public bool IsFault => State is not (CopyState.Good or CopyState.Cold);

    /// <inheritdoc cref="Stores.Assessment.IsPending"/>
    public bool IsPending { get; init; }
}
