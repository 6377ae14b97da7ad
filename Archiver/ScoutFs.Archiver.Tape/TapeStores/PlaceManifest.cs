using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>One state of a <see cref="PlaceIndex"/>.</summary>
/// <param name="Number">Greater than that of all earlier states; 0: nothing was ever packed.</param>
/// <param name="Runs">The newest first.</param>
/// <param name="Covered">By the ID of its label, the part of each cartridge whose records are all in the runs.</param>
internal sealed record PlaceManifest(
    long Number, IReadOnlyList<SortedRun> Runs, IReadOnlyDictionary<string, PlaceManifest.Coverage> Covered)
{
    /// <summary>The state of a new cache.</summary>
    public static PlaceManifest None { get; } = new(0, [], new Dictionary<string, Coverage>());

    /// <summary>Whether another state has the same records.</summary>
    public bool HasSameRuns(PlaceManifest other) => Runs.SequenceEqual(other.Runs);

    /// <summary>The beginning of a cartridge.</summary>
    /// <param name="LastFile">Its last tape file.</param>
    /// <param name="Bytes">The length of its objects.</param>
    internal sealed record Coverage(int LastFile, long Bytes);
}
