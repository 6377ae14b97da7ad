using System;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>Sizes of image files for a new volume. They are sparse: a size is what they may grow to.</summary>
/// <param name="MetaBytes">Metadata.</param>
/// <param name="DataBytes">File contents.</param>
/// <param name="IsPromised">The disk has room for all of it; else it may be full before the volume is.</param>
internal readonly record struct UpSizes(long MetaBytes, long DataBytes, bool IsPromised)
{
    private const long Gibibyte = 1L << 30;

    // Half of 6 GiB of metadata stay in reserve, which never takes room on the disk: that is for small disks only.
    private const long MinMetaBytes = 6 * Gibibyte;
    private const long EnoughMetaBytes = 12 * Gibibyte;
    private const long MaxMetaBytes = 64 * Gibibyte;

    // What ext4 allows a file to be, and some.
    private const long MaxDataBytes = 15L << 40;

    /// <summary>Chooses sizes that leave the disk some room for others.</summary>
    /// <param name="freeBytes">Free on the disk.</param>
    /// <param name="wantedDataBytes">Size of the data image that the user asks for, or null.</param>
    /// <exception cref="VolumeException">There is too little room, or too little was asked for.</exception>
    public static UpSizes Choose(long freeBytes, ulong? wantedDataBytes)
    {
        if (wantedDataBytes is < Gibibyte or > MaxDataBytes)
        {
            throw new VolumeException(
                FsError.Invalid,
                $"A volume of {SizeText.Of(wantedDataBytes.Value)} cannot be made in an image file: --size takes "
                + $"{SizeText.Of(Gibibyte)} to {SizeText.Of(MaxDataBytes)}.");
        }

        long usable = freeBytes - Math.Max(Gibibyte, freeBytes / 20);
        if (usable < Gibibyte)
        {
            throw new VolumeException(
                FsError.NoSpace,
                $"Only {SizeText.Of((ulong)Math.Max(0, freeBytes))} are free on the disk that is to hold the volume, "
                + $"which needs {SizeText.Of(2 * Gibibyte)} at least. Free some, or name a directory on another disk.");
        }

        long least = Math.Clamp(usable / 2, MinMetaBytes, EnoughMetaBytes);
        long meta = RoundDown(Math.Clamp(usable / 8, least, MaxMetaBytes));

        // On a small disk metadata is promised more than it will ever take.
        long data = usable - meta >= 4 * Gibibyte ? usable - meta : usable / 4 * 3;
        data = wantedDataBytes is { } wanted ? (long)wanted : Math.Min(data, MaxDataBytes);
        data = RoundDown(data);
        return new UpSizes(meta, data, meta + data <= usable);
    }

    private static long RoundDown(long bytes) => bytes / (1 << 20) * (1 << 20);
}
