using System;
using System.Collections.Generic;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.TapeStores;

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
}
