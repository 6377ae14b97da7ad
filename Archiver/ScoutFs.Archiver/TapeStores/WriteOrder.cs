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
    /// <summary>Lays out one of the bundles, given the tape file of the first.</summary>
    public Bundle LayOut(int index, int firstFile) => Bundle.Of(
        new(BundleHeader.CurrentFormat, Cartridge.Label, firstFile + index, Sequence, IsCheckpoint, Cartridge.Verified),
        Bundles[index]);
}
