using System.Collections.Generic;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>What one turn appends to a cartridge, as far as it gets.</summary>
/// <param name="Cartridge">The record before the turn.</param>
/// <param name="Sequence">The sequence of the bundles.</param>
/// <param name="IsCheckpoint">The only bundle is a checkpoint.</param>
/// <param name="Bundles">The members of each bundle.</param>
internal sealed record WriteOrder(
    Cartridge Cartridge, long Sequence, bool IsCheckpoint, IReadOnlyList<IReadOnlyList<BundleEntry>> Bundles)
{
    /// <inheritdoc cref="BundleHeader.LastCheckpoint"/>
    public CheckpointLink? LastCheckpoint { get; init; }

    /// <summary>Lays out one of the bundles that were begun.</summary>
    public Bundle LayOut(int index, WriteProgress progress)
    {
        int file = progress.FirstFile + index;
        var header = new BundleHeader(
            BundleHeader.CurrentFormat, Cartridge.Label, file, Sequence, IsCheckpoint, Cartridge.Verified);
        header = header with { Block = progress.Blocks[index], LastCheckpoint = LastCheckpoint };
        return Bundle.Of(header, Bundles[index]);
    }
}
