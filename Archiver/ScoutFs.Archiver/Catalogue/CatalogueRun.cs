using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>The parts that one batch, merge or cleaning has written.</summary>
/// <param name="Name">What the key of its first part says.</param>
/// <param name="Parts">Their keys.</param>
/// <param name="Bytes">Their length.</param>
internal sealed record CatalogueRun(PartName Name, IReadOnlyList<string> Parts, long Bytes)
{
    /// <summary>Groups parts into runs, the earliest batches first.</summary>
    public static List<CatalogueRun> Of(IEnumerable<string> parts) =>
    [
        .. parts.Select(part => (Key: part, Name: PartName.Of(part)))
            .OrderBy(part => (part.Name.Range.First, part.Name.Range.LowIno))
            .GroupBy(part => (part.Name.Level, part.Name.Run))
            .Select(run => new CatalogueRun(
                run.First().Name, [.. run.Select(part => part.Key)], run.Sum(part => part.Name.Bytes ?? 0))),
    ];
}
