using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Source;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>The volume to repair. It is the one that the super blocks name, unless they are gone or mkfs has replaced
/// them.</summary>
/// <param name="Meta">The metadata device's super block; null if it is lost or of another volume.</param>
/// <param name="Data">The data device's, likewise.</param>
internal sealed record VolumeChoice(SuperBlock? Meta, SuperBlock? Data)
{
    /// <summary>What a scan found of the volume, if it has no super block left.</summary>
    public FoundVolume? Found { get; private init; }

    /// <summary>Whether the data device has the valid super block of another volume.</summary>
    public bool IsDataReformatted { get; private init; }

    /// <summary>Whether mkfs is proven to be the only thing that has written to the data device since.</summary>
    public bool IsDataUntouched { get; private init; }

    /// <summary>Chooses the volume. The metadata device is scanned only if the super blocks do not settle it.</summary>
    /// <param name="context">The repair.</param>
    /// <param name="devices">Its devices.</param>
    /// <param name="meta">The valid super block on the metadata device, or null.</param>
    /// <param name="data">That on the data device.</param>
    /// <exception cref="VolumeException">The administrator has to choose or confirm.</exception>
    public static async ValueTask<VolumeChoice> MakeAsync(
        RepairContext context, RepairDevices devices, SuperBlock? meta, SuperBlock? data)
    {
        if (context.Options.Fsid is { } fsid)
            return await TakeAsync(context, devices, meta, data, fsid);
        if (meta is null && data is null)
            return new(null, null) { Found = await FindOnlyAsync(context, devices) };

        // Nobody repairs a volume that never had a file, unless mkfs was run by mistake.
        if (meta is { } unused && RepairDevices.IsMeta(unused) && unused.NextIno == FormatConstants.FirstFreeIno)
        {
            var volumes = await VolumeScan.RunAsync(context, devices.Meta);
            if (volumes.Any(volume => volume.HasFiles && volume.Fsid != unused.Header.Fsid))
            {
                throw Ambiguous(
                    $"Volume {unused.Header.Fsid.Value:x16} on {devices.Meta.Name} never had a file, but the device "
                    + "has files of an earlier volume, as after a mistaken mkfs.",
                    volumes);
            }
        }

        return new(meta, data);
    }

    private static async ValueTask<VolumeChoice> TakeAsync(
        RepairContext context, RepairDevices devices, SuperBlock? meta, SuperBlock? data, ulong fsid)
    {
        var choice = new VolumeChoice(meta?.Header.Fsid == fsid ? meta : null, data?.Header.Fsid == fsid ? data : null);
        if (choice.Data is null && data is { } other)
        {
            // mkfs leaves the stamp, and the first mount of the new volume replaces it.
            bool hasStamp = await DataDamage.FindStampAsync(context, devices.Data, fsid) is not null;
            bool isPair = meta?.Header.Fsid == other.Header.Fsid;
            string owner = $"{devices.Data.Name} belongs to volume {other.Header.Fsid.Value:x16}";
            if (!hasStamp && !isPair)
            {
                throw new VolumeException(
                    FsError.ForeignSignature,
                    $"{owner}, and nothing shows that it ever belonged to {fsid:x16}. Check the path. If it is right "
                    + "and you no longer need that other volume, set the device's first 128 KiB to zeros.");
            }

            if (!context.Options.Force)
            {
                throw new VolumeException(
                    FsError.ForeignSignature,
                    $"{owner} now, which cannot be mounted after this repair. Copy any files that you need from it, "
                    + "and use --force.");
            }

            bool isUnused = isPair && RepairDevices.IsMeta(meta!.Value) && meta.Value.Seq == 1;
            choice = choice with { IsDataReformatted = true, IsDataUntouched = hasStamp && isUnused };
        }

        if (choice.Meta is not null || choice.Data is not null)
            return choice;
        RequireForce(context, devices);
        var volumes = await ScanAsync(context, devices);
        return choice with
        {
            Found = volumes.FirstOrDefault(volume => volume.Fsid == fsid)
                ?? throw Ambiguous($"{devices.Meta.Name} has no blocks of volume {fsid:x16}.", volumes),
        };
    }

    private static async ValueTask<FoundVolume> FindOnlyAsync(RepairContext context, RepairDevices devices)
    {
        RequireForce(context, devices);
        var volumes = await ScanAsync(context, devices);
        return volumes.Count == 1
            ? volumes[0]
            : throw Ambiguous($"{devices.Meta.Name} has no super block, and blocks of several volumes.", volumes);
    }

    private static void RequireForce(RepairContext context, RepairDevices devices)
    {
        if (context.Options.Force)
            return;
        throw new VolumeException(
            FsError.Corrupt,
            $"Neither {devices.Meta.Name} nor {devices.Data.Name} has a scoutfs super block. Check the paths. If they "
            + $"are right, use --force to search {devices.Meta.Name} for the volume. {DataDamage.Advice}");
    }

    private static async ValueTask<IReadOnlyList<FoundVolume>> ScanAsync(RepairContext context, RepairDevices devices)
    {
        var volumes = await VolumeScan.RunAsync(context, devices.Meta);
        return volumes.Count > 0 ? volumes : throw new VolumeException(
            FsError.Corrupt,
            $"{devices.Meta.Name} holds no scoutfs metadata. Check the path, and name the metadata device first. If "
            + "the metadata is gone, rebuild the volume from its archive.");
    }

    private static VolumeException Ambiguous(string reason, IReadOnlyList<FoundVolume> volumes) => new(
        FsError.Invalid,
        $"{reason} Nothing was changed. Choose the volume with --fsid. Found: {string.Join("; ", volumes)}.");
}
