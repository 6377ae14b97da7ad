using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Source;

/// <summary>Everything that can be found out about the corrupt device before its items are read.</summary>
/// <param name="Blocks">The device.</param>
/// <param name="Survey">The trees and their gaps.</param>
/// <param name="Search">The leaves that a scan found; null if none was needed.</param>
/// <param name="MaxSeq">The greatest seq that is known to have been issued.</param>
internal sealed record SourceVolume(SourceBlocks Blocks, VolumeSurvey Survey, LeafSearch? Search, ulong MaxSeq)
{
    /// <summary>Whether any item is lost or comes from a leaf that needs to be verified.</summary>
    public bool IsDamaged =>
        !Survey.Gaps.IsEmpty || Survey.Gaps.Corrected.Count > 0 || Survey.IsGuessed || Search?.FoundLeaves > 0;

    /// <summary>Reads the trees, and scans the device if any of them is corrupt.</summary>
    /// <param name="context">The repair.</param>
    /// <param name="devices">Its devices.</param>
    /// <param name="scratch">Where to sort. Nothing is left in it.</param>
    /// <param name="adoptsLeaves">Whether leaves below a lost parent may count as current.</param>
    /// <exception cref="VolumeException">The device has no metadata of the volume.</exception>
    public static async ValueTask<SourceVolume> OpenAsync(
        RepairContext context, RepairDevices devices, ScratchSpace scratch, bool adoptsLeaves)
    {
        var blocks = new SourceBlocks(context, devices.Meta, devices.Super.Header.Fsid);
        ulong superSeq = devices.Super.Seq;
        ulong maxSeq = superSeq;
        while (devices.HasRoots)
        {
            var survey = await VolumeSurvey.RunAsync(context, blocks, devices.Super);
            maxSeq = Math.Max(maxSeq, survey.MaxItemSeq);
            if (blocks.DamagedBlocks == 0 && survey.Gaps.IsEmpty
                && !await LeafSearch.HasLaterCommitsAsync(blocks, survey, superSeq))
            {
                return new SourceVolume(blocks, survey, null, maxSeq);
            }

            var search = await LeafSearch.RunAsync(blocks, survey, scratch, devices.FirstSeq, adoptsLeaves);

            // A transaction's seq is committed before a mount learns it, so not even a crash leaves such an item.
            if (search.MaxCommitSeq > superSeq)
            {
                context.Note("The super block is older than other blocks of the device.");
                break;
            }

            if (blocks.HasFoundMissing)
                continue;
            return new SourceVolume(blocks, survey, search, Math.Max(maxSeq, search.MaxItemSeq));
        }

        var roots = await RootSearch.RunAsync(context, blocks, scratch, devices);
        context.Note("The roots were found by a scan. A commit that left no readable block cannot be noticed.");
        var guessed = await VolumeSurvey.RunAsync(context, blocks, roots);
        var found = guessed.Gaps.IsEmpty || roots.MaxSeq == 0
            ? null
            : await LeafSearch.RunAsync(blocks, guessed, scratch, devices.FirstSeq, adoptsLeaves: false);
        return Require(devices, new SourceVolume(blocks, guessed, found, Math.Max(maxSeq, roots.MaxSeq)));
    }

    // Without a super block, only the items show that this is the right device.
    private static SourceVolume Require(RepairDevices devices, SourceVolume volume) =>
        devices.HasRoots || volume.Survey.Items > 0 || volume.Search?.Candidates > 0
            ? volume
            : throw new VolumeException(
                FsError.Corrupt,
                $"{devices.Meta.Name} holds no current metadata of the volume on {devices.Data.Name}. Check the path. "
                + "If the metadata is gone, rebuild the volume from its archive.");
}
