using System.Collections.Generic;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>How far a <see cref="WriteOrder"/> has got since the end of its tape was proven.</summary>
/// <param name="FirstFile">The tape file of its first bundle.</param>
/// <param name="Counts">For each bundle that was read back, the number of leading members that are intact.</param>
/// <param name="Blocks">For each bundle that was begun, the number of its first block, if the drive reports it.</param>
internal sealed record WriteProgress(int FirstFile, IReadOnlyList<int> Counts, IReadOnlyList<long?> Blocks)
{
    /// <summary>The drive has warned that the tape is about to end.</summary>
    public bool IsNearEnd { get; init; }

    /// <summary>All bundles are on the tape, so any drive can read them back.</summary>
    public bool IsFlushed { get; init; }

    /// <summary>Only the first partition of the cartridge is used.</summary>
    public bool HasPartitions { get; init; }
}
