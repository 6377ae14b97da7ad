using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Read;

/// <summary>A range of a file's blocks (format §10.6). Ranges without an extent are holes and read as zeros.</summary>
/// <param name="LogicalBlock">First block in the file, unit 4 KiB, at most 2^52 - 1.</param>
/// <param name="PhysicalBlock">First block on the data device, unit 4 KiB; 0: none.</param>
/// <param name="CountBlocks">Blocks, at least 1.</param>
/// <param name="Flags">Bits <see cref="DataExtentItem.FlagOffline"/>, <see cref="DataExtentItem.FlagUnwritten"/>.
/// </param>
public readonly record struct FileExtent(ulong LogicalBlock, ulong PhysicalBlock, ulong CountBlocks, byte Flags)
{
    /// <summary>The largest possible logical block, given 64-bit byte offsets (format §10.6).</summary>
    public const ulong MaxBlock = DataExtent.MaxBlock;

    /// <summary>First block after the extent.</summary>
    public ulong EndBlock => LogicalBlock + CountBlocks;

    /// <summary>Whether the data has been released and exists only in the archive.</summary>
    public bool IsOffline => (Flags & DataExtentItem.FlagOffline) != 0;

    /// <summary>Allocated but never written: reads as zeros (or is offline).</summary>
    public bool IsUnwritten => (Flags & DataExtentItem.FlagUnwritten) != 0;

    /// <summary>Whether the data is stored on the data device.</summary>
    public bool IsWritten => Flags == 0 && PhysicalBlock != 0;

    /// <summary>Checks an extent against the format and the device.</summary>
    /// <param name="totalDataBlocks">Blocks of the data device.</param>
    public bool IsValid(ulong totalDataBlocks) =>
        new DataExtent(LogicalBlock, CountBlocks, PhysicalBlock, Flags).IsValid(totalDataBlocks);
}
