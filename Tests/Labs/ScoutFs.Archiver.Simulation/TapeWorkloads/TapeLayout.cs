using System;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>The stores and devices of a site.</summary>
internal sealed record TapeLayout
{
    /// <summary>A letter for each store: T for tape, D for disk.</summary>
    public string Stores { get; init; } = "T";

    /// <summary>For each tape store.</summary>
    public int DriveCount { get; init; } = 1;

    /// <summary>Labeled at the start, for each tape store.</summary>
    public int CartridgeCount { get; init; } = 2;

    public bool HasChanger { get; init; } = true;

    public bool IsEncrypted { get; init; }

    /// <summary>The configuration names devices by serial number.</summary>
    public bool UsesSerials { get; init; }

    /// <summary>The blocks and file marks of a cartridge before its early warning, and after that.</summary>
    public (int Before, int After) Length { get; init; } = (1 << 30, 100);

    public long BundleBytes { get; init; } = 8L << 30;

    public long TurnBytes { get; init; } = 256L << 30;

    public long StreamBytes { get; init; } = 16 << 20;

    public int PackCount { get; init; } = 1000;

    public int SlotCount { get; init; } = 24;

    public long CacheBytes { get; init; } = 1L << 40;

    public TimeSpan Delay { get; init; } = TimeSpan.FromSeconds(5);
}
