using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Commands;

/// <summary>Selects the volume that <c>rebuild</c> reads.</summary>
internal static class VolumeChoice
{
    /// <summary>The number of the given volume, or of the only one besides the new one.</summary>
    /// <exception cref="NodeException">There is no such volume. The message lists the candidates.</exception>
    public static async Task<ulong> ChooseAsync(
        ArchiveView store, ulong own, string? wanted, CancellationToken cancellationToken)
    {
        var others = (await VolumeRecord.ListAsync(store, cancellationToken)).Where(one => one.Number != own).ToList();
        if (wanted is null && others is [var only])
            return only.Number;

        // The index may have lost it.
        if (ulong.TryParse(wanted, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong number)
            && number != own && (others.Exists(one => one.Number == number)
                || await store.ListAsync(StoreKeys.OfVolume(number), cancellationToken).AnyAsync(cancellationToken)))
            return number;
        throw new NodeException(
            others.Count == 0
                ? "The archive's index lists no other volume to rebuild from. If its folder \"volumes\" has one, give "
                    + "that name with --from."
                : $"Select the lost volume with --from:\n{await DescribeAsync(store, others, cancellationToken)}",
            ExitCodes.Usage);
    }

    private static async Task<string> DescribeAsync(
        ArchiveView store, List<VolumeRecord> volumes, CancellationToken cancellationToken)
    {
        var origins = new Dictionary<ulong, ulong>();
        var times = new Dictionary<ulong, long>();
        foreach (ulong number in volumes.Select(volume => volume.Number))
        {
            times[number] = await ArchivedUntil.ReadAsync(store, number, cancellationToken);
            foreach (ulong heir in await VolumeRecord.ListHeirsAsync(store, number, cancellationToken))
                origins[heir] = number;
        }

        return string.Join('\n', volumes.OrderBy(volume => times[volume.Number]).Select(volume =>
            $"  {volume.Fsid}  {(volume.MountPoint.Length > 0 ? volume.MountPoint : "unknown mount point")}, "
            + $"archived until {TextOf(times[volume.Number])}"
            + (!origins.TryGetValue(volume.Number, out ulong origin) ? ""
                : VolumeRecord.AreKin(origin, volume.Number) ? $", a rollback or clone of {origin:x16}"
                : $", rebuilt from {origin:x16}")));
    }

    private static string TextOf(long seconds) => seconds > 0 && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
        ? DateTimeOffset.FromUnixTimeSeconds(seconds).ToString("u", CultureInfo.InvariantCulture)
        : "an unknown time";
}
