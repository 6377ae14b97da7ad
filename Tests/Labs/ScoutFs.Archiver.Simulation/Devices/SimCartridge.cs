using System.Collections.Generic;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>A cartridge. A file mark takes as much of its tape as a block.</summary>
internal sealed class SimCartridge(string barcode)
{
    /// <summary>Empty: the library cannot read it.</summary>
    public string Barcode { get; set; } = barcode;

    /// <summary>What is on the medium, without a drive's buffer.</summary>
    public List<TapeObject> Objects { get; } = [];

    /// <summary>The position of the first object whose write gets an early warning.</summary>
    public int WarningAt { get; set; } = int.MaxValue;

    /// <summary>The number of objects that fit.</summary>
    public int Capacity { get; set; } = int.MaxValue;

    /// <summary>The early warning of partition 0, if there are two. The other partition is not modeled.</summary>
    public int? PartitionEnd { get; set; }

    public bool IsWriteProtected { get; set; }

    public bool IsWorm { get; set; }

    /// <summary>Null: it is a data cartridge.</summary>
    public int? CleaningsLeft { get; set; }

    /// <summary>A drive lost power while writing it, so its data ends with a medium error.</summary>
    public bool LacksEndOfData { get; set; }

    public int MountCount { get; set; }

    public void Truncate(int count) => Objects.RemoveRange(count, Objects.Count - count);
}
