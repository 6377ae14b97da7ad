using System;
using System.Collections.Generic;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The member of a checkpoint bundle that names what else a recovery needs.</summary>
/// <param name="Parts">The keys of all catalogue parts.</param>
/// <param name="Cartridges">All cartridges.</param>
internal sealed record TapeCheckpoint(IReadOnlyList<string> Parts, IReadOnlyList<Cartridge> Cartridges)
{
    /// <summary>Its name in the bundle.</summary>
    public const string Key = "scoutfs-tape/checkpoint.json";

    /// <summary>The cache's index; null if its format permits none.</summary>
    public PlaceManifest? Index { get; init; }

    /// <summary>Where the parts and the runs of the index are; null in the checkpoint of an earlier release.</summary>
    public IReadOnlyList<TapePlace>? Places { get; init; }

    /// <summary>When its snapshot began, so it has all that the store had then; null in the checkpoint of an earlier
    /// release.</summary>
    public DateTimeOffset? TakenAt { get; init; }
}
