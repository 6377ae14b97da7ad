using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Settings;

/// <summary>The library of a tape store. A device is a path, a serial number or an iSCSI URL.</summary>
/// <param name="Changer">The changer; null: an operator changes the cartridges of the only drive.</param>
/// <param name="Drives">The drives, which no other store or program may use.</param>
internal sealed record TapeSettings(string? Changer, IReadOnlyList<string> Drives)
{
    /// <summary>File data in the cache above which the mover evicts.</summary>
    public long CacheBytes { get; init; } = 1L << 40;

    /// <summary>How long data may wait for more before it is written.</summary>
    public TimeSpan Delay { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>The length after which a bundle ends.</summary>
    public long BundleBytes { get; init; } = 8L << 30;

    /// <summary>The administrator loads encryption keys into the drives, so the mover does not remove them.</summary>
    public bool KeepsDriveKeys { get; init; }

    /// <summary>Reads the group "tape" of a store; null if it has none.</summary>
    public static TapeSettings? TryRead(SettingsReader reader, string key)
    {
        string changer = reader.Text($"{key}:changer", "");
        var tape = new TapeSettings(changer.Length > 0 ? changer : null, reader.Texts($"{key}:drives"));
        ulong? size = reader.Size($"{key}:cacheSize");
        int? delay = reader.Text(
            $"{key}:delaySeconds", "") is "" ? null : reader.Number($"{key}:delaySeconds", 0, 604_800);
        bool keepsKeys = reader.Text($"{key}:keepDriveKeys", "") is not ""
            && reader.Choice($"{key}:keepDriveKeys", ("true", true), ("false", false));
        if (tape is { Changer: null, Drives: [] } && size is null && delay is null && !keepsKeys)
            return null;
        if (tape.Drives is [] || tape.Drives.Any(string.IsNullOrWhiteSpace))
            throw reader.Refusal(
                $"{key}:drives", "it must name the drives. \"scoutfs-archiver tape discover\" lists them");
        if (tape is { Changer: null, Drives.Count: > 1 })
            throw reader.Refusal($"{key}:changer", "several drives need a changer");
        return size is < 1 << 20 or > long.MaxValue
            ? throw reader.Refusal($"{key}:cacheSize", "it must be a size of 1M or more, such as 500G")
            : tape with
            {
                KeepsDriveKeys = keepsKeys,
                CacheBytes = (long?)size ?? tape.CacheBytes,
                Delay = delay is { } seconds ? TimeSpan.FromSeconds(seconds) : tape.Delay,
            };
    }
}
