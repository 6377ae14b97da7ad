using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>The rules of some time, and a seq from which the volume no longer had them.</summary>
internal sealed record RuleSet(VolumePolicy Policy, ulong EndSeq)
{
    /// <summary>Reads the rules that a volume has had from the records of its root directory.</summary>
    /// <returns>Null if a damaged part may have further rules.</returns>
    public static async Task<List<RuleSet>?> ListAsync(ArchiveView store, ulong number, CancellationToken end)
    {
        bool isComplete = true;
        await using var root = await CatalogueSnapshot.TakeAsync(
            store, number, KeyRanges.Of([InodeState.RootIno]), end);
        var records = await root.ReadInodesAsync(_ => isComplete = false, end).SelectMany(all => all).ToListAsync(end);
        var sets = records.Select((record, index) => new RuleSet(
            record.Xattrs is null ? new() : VolumePolicy.Parse(record.Xattrs),
            index + 1 < records.Count ? records[index + 1].Seq : ulong.MaxValue));
        return isComplete ? [.. sets] : null;
    }
}
