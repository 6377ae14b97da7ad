using System;
using System.Globalization;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>A volume of which a metadata device has blocks.</summary>
/// <param name="Fsid">The fsid in their headers.</param>
/// <param name="Blocks">The number of valid blocks of 64 KiB, including free ones.</param>
/// <param name="HasFiles">Whether any of them has an inode other than the root directory.</param>
/// <param name="NewestChange">The latest plausible ctime in them, in whole seconds; null if there is none.</param>
public sealed record FoundVolume(ulong Fsid, long Blocks, bool HasFiles, DateTimeOffset? NewestChange)
{
    /// <summary>Stands in for its super blocks. It has no roots.</summary>
    internal SuperBlock Super { get; init; }

    /// <summary>Describes it in one line.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Fsid:x16}: {Blocks} blocks, {(HasFiles ? "has" : "no")} files")
        + NewestChange?.ToString("', last changed 'yyyy-MM-dd HH:mm:ss' UTC'", CultureInfo.InvariantCulture);
}
