using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Stores;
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

    /// <summary>The most that is written between two flushes of a drive, and then read back in one pass.</summary>
    public long TurnBytes { get; init; } = 256L << 30;

    /// <summary>The least for which a further drive is used. It grows with the time that a mount takes.</summary>
    public long StreamBytes { get; init; } = 16 << 20;

    /// <summary>The number of objects whose records are worth a new run of the cache's index.</summary>
    public int PackCount { get; init; } = 1000;

    /// <summary>The most drives that write at a time.</summary>
    public int MaxWriters { get; init; } = 1000;

    /// <summary>How often each cartridge is verified; zero: never.</summary>
    public TimeSpan VerifyEvery { get; init; } = TimeSpan.FromDays(365);

    /// <summary>Patterns of the barcodes that the mover may label if their cartridges are blank.</summary>
    public IReadOnlyList<string> Scratch { get; init; } = [];

    /// <summary>The administrator loads encryption keys into the drives, so the mover does not remove them.</summary>
    public bool KeepsDriveKeys { get; init; }

    /// <summary>How the store behaves. Its mover drops requests that are not repeated.</summary>
    public StoreTraits TraitsOf(bool isEncrypted) => new()
    {
        RestoreLifetime = TimeSpan.FromMinutes(1),
        RestoreInterval = TimeSpan.FromSeconds(5),
        CacheBytes = CacheBytes,
        IsSequential = true,
        HasRemovableMedia = true,
        RecordsOwnReads = true,
        VerifiesWrites = !isEncrypted,
    };

    /// <summary>Reads the group "tape" of a store; null if it has none.</summary>
    public static TapeSettings? TryRead(SettingsReader reader, string key)
    {
        string changer = reader.Text($"{key}:changer", "");
        var tape = new TapeSettings(changer.Length > 0 ? changer : null, reader.Texts($"{key}:drives"));
        ulong? size = reader.Size($"{key}:cacheSize");
        int? delay = Number("delaySeconds", 0, 604_800), writers = Number("maxWriters", 1, 1000);
        int? days = Number("verifyDays", 0, 36_500);
        var scratch = reader.Texts($"{key}:scratch");
        bool keepsKeys = reader.Text($"{key}:keepDriveKeys", "") is not ""
            && reader.Choice($"{key}:keepDriveKeys", ("true", true), ("false", false));
        if (tape is { Changer: null, Drives: [] } && size is null && (delay ?? writers ?? days) is null && !keepsKeys
            && scratch is [])
            return null;
        if (changer is "" && scratch is not [])
            throw reader.Refusal($"{key}:scratch", "a scratch pool needs a changer");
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
                MaxWriters = writers ?? tape.MaxWriters,
                VerifyEvery = days is { } count ? TimeSpan.FromDays(count) : tape.VerifyEvery,
                Scratch = scratch,
            };

        int? Number(string name, int min, int max) =>
            reader.Text($"{key}:{name}", "") is "" ? null : reader.Number($"{key}:{name}", min, max);
    }
}
