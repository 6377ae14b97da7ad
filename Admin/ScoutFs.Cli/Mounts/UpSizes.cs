using System;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>Maximum sizes of the sparse image files for a new volume.</summary>
/// <param name="MetaBytes">Size of the metadata image.</param>
/// <param name="DataBytes">Size of the data image.</param>
/// <param name="IsPromised">Both fit in the disk's free space. Otherwise the disk may fill before the volume.</param>
internal readonly record struct UpSizes(long MetaBytes, long DataBytes, bool IsPromised)
{
    private const long Gibibyte = 1L << 30;

    // Used on small disks only: half of a 6 GiB metadata device is reserve, which never consumes disk space.
    private const long MinMetaBytes = 6 * Gibibyte;
    private const long EnoughMetaBytes = 12 * Gibibyte;
    private const long MaxMetaBytes = 64 * Gibibyte;

    // Somewhat below ext4's maximum file size of 16 TiB.
    private const long MaxDataBytes = 15L << 40;

    /// <summary>Chooses sizes that leave some of the disk free.</summary>
    /// <param name="freeBytes">Free space on the disk.</param>
    /// <param name="wantedDataBytes">The requested size of the data image, or null.</param>
    /// <exception cref="VolumeException">Free space is too low, or the requested size is out of range.</exception>
    public static UpSizes Choose(long freeBytes, ulong? wantedDataBytes)
    {
        if (wantedDataBytes is < Gibibyte or > MaxDataBytes)
        {
            throw new VolumeException(
                FsError.Invalid,
                $"Cannot create a volume of {SizeText.Of(wantedDataBytes.Value)} in an image file: --size takes "
                + $"{SizeText.Of(Gibibyte)} to {SizeText.Of(MaxDataBytes)}.");
        }

        long usable = freeBytes - Math.Max(Gibibyte, freeBytes / 20);
        if (usable < Gibibyte)
        {
            throw new VolumeException(
                FsError.NoSpace,
                $"Only {SizeText.Of((ulong)Math.Max(0, freeBytes))} are free on the disk, and a volume needs at least "
                + $"{SizeText.Of(2 * Gibibyte)}. Free some space, or choose a directory on another disk.");
        }

        long min = Math.Clamp(usable / 2, MinMetaBytes, EnoughMetaBytes);
        long meta = RoundDown(Math.Clamp(usable / 8, min, MaxMetaBytes));

        // On a small disk, overcommit the metadata image, which never fills completely.
        long data = usable - meta >= 4 * Gibibyte ? usable - meta : usable / 4 * 3;
        data = wantedDataBytes is { } wanted ? (long)wanted : Math.Min(data, MaxDataBytes);
        data = RoundDown(data);
        return new UpSizes(meta, data, meta + data <= usable);
    }

    private static long RoundDown(long bytes) => bytes / (1 << 20) * (1 << 20);
}
