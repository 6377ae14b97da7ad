using System;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Changes;

/// <summary>Grows a volume after all its mounts have seen the new sizes of the devices.</summary>
internal static class Growth
{
    private const ulong MetaBytes = FormatConstants.LargeBlockBytes;
    private const ulong DataBytes = FormatConstants.SmallBlockBytes;

    /// <summary>Converts the command ResizeDevices, in which a size of 0 is always unchanged.</summary>
    public static AdminMessage RequestOf(WireResize resize, in SuperBlock super) => new(
        AdminKind.Grow,
        KnownSizes.BytesOf(resize.TotalMetaBlocks == 0 ? super.TotalMetaBlocks : resize.TotalMetaBlocks, MetaBytes),
        KnownSizes.BytesOf(resize.TotalDataBlocks, DataBytes));

    /// <summary>Serves <see cref="AdminKind.Grow"/>.</summary>
    public static async Task<string> RunAsync(Participants all, AdminMessage request)
    {
        var seen = await all.AskAllAsync(new(AdminKind.MeasureDevices));
        var super = all.Leader.Super;
        var (oldMeta, oldData) = (super.TotalMetaBlocks * MetaBytes, super.TotalDataBlocks * DataBytes);
        ulong meta = Choose("metadata", oldMeta, MetaBytes, static sizes => sizes.First);
        ulong data = Choose("data", oldData, DataBytes, static sizes => sizes.Second);
        string text = $"{SizeText.Of(meta)} of metadata and {SizeText.Of(data)} of data";
        if ((meta, data) == (oldMeta, oldData))
            return $"The volume already has {text}. If a disk is larger than that, rescan it on each host.";
        if (request.IsDry)
            return $"The volume would grow to {text}.";
        _ = await all.AskAllAsync(new(AdminKind.ExtendDevices, meta, data));
        var resize = new WireResize { TotalMetaBlocks = meta / MetaBytes, TotalDataBlocks = data / DataBytes };
        await all.CommitAsync(transaction => all.Leader.GrowAsync(transaction, resize));
        return $"The volume has grown to {text}.";

        ulong Choose(string role, ulong old, ulong unit, Func<AdminMessage, ulong> sizeOf)
        {
            ulong wanted = request is { First: 0, Second: 0 } ? Math.Max(old, seen.Max(one => sizeOf(one.Response)))
                : sizeOf(request) == 0 ? old
                : sizeOf(request);
            wanted -= wanted % unit;
            if (wanted < old)
                throw Participants.Refusal($"The volume has {SizeText.Of(old)} of {role}, and cannot shrink.");
            if (seen.FirstOrDefault(one => sizeOf(one.Response) < wanted) is (not 0 and var rid, var sizes))
            {
                throw Participants.Refusal(
                    $"{all.NameOf(rid)} sees {SizeText.Of(sizeOf(sizes))} of the {role} device, less than "
                    + $"{SizeText.Of(wanted)}. Nothing was changed. Rescan the disk on that host, and try again.");
            }

            return wanted;
        }
    }
}
