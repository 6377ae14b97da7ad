using System;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>How long drives and robots take. The defaults are short, so that few polls of the mover pass.</summary>
internal sealed record Mechanics
{
    public const double BytesPerSecond = 400e6;

    /// <summary>Round figures of the order of an LTO-9 drive in a small library.</summary>
    public static Mechanics Realistic { get; } = new()
    {
        Move = TimeSpan.FromSeconds(10),
        Load = TimeSpan.FromSeconds(17),
        Unload = TimeSpan.FromSeconds(22),
        Backhitch = TimeSpan.FromSeconds(3),
        FullSeek = TimeSpan.FromSeconds(100),
        Cleaning = TimeSpan.FromMinutes(3),
        BufferBlocks = 4096,
    };

    public TimeSpan Move { get; init; } = TimeSpan.FromMilliseconds(20);

    public TimeSpan Load { get; init; }

    /// <summary>Added to the first load of a cartridge.</summary>
    public TimeSpan Initialization { get; init; }

    public TimeSpan Unload { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>What it takes to reverse, or to continue after the tape has stopped.</summary>
    public TimeSpan Backhitch { get; init; } = TimeSpan.FromMilliseconds(3);

    /// <summary>From one end of the tape to the other.</summary>
    public TimeSpan FullSeek { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan Cleaning { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The blocks in one pass along the tape. The next pass runs in the opposite direction.</summary>
    public int WrapBlocks { get; init; } = 245_000;

    /// <summary>Added to the read of each block, if that stands for a longer stretch of tape.</summary>
    public TimeSpan Gap { get; init; }

    public int BufferBlocks { get; init; } = 4;

    /// <summary>Each byte stands for so many.</summary>
    public int Scale { get; init; } = 1;

    public static TimeSpan TransferTime(long bytes) => TimeSpan.FromSeconds(bytes / BytesPerSecond);

    public TimeSpan TimeOf(long bytes) => TransferTime(bytes * Scale);

    /// <summary>Over a short distance forward, the drive keeps reading.</summary>
    public TimeSpan SeekTime(int from, int to)
    {
        var winding = Backhitch + (FullSeek * Math.Abs(Along(from) - Along(to)) / WrapBlocks);
        var reading = (TimeOf(256 << 10) + Gap) * (to - from);
        return to >= from && reading < winding ? reading : winding;
    }

    private int Along(int block) => WrapBlocks - Math.Abs((block % (2 * WrapBlocks)) - WrapBlocks);
}
