using System;
using System.Collections.Generic;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Settings;

/// <summary>When and what is released.</summary>
/// <param name="StartPercent">The usage of the data device at which releasing starts.</param>
/// <param name="StopPercent">The usage at which releasing stops.</param>
/// <param name="MinAge">Files written, read or recalled more recently than this stay online.</param>
/// <param name="MinSize">Files smaller than this many bytes stay online.</param>
/// <param name="IsLargestFirst">Release the largest files first instead of the least recently used.</param>
internal sealed record ReleaseSettings(
    int StartPercent, int StopPercent, TimeSpan MinAge, ulong MinSize, bool IsLargestFirst)
{
    /// <summary>Used part from which <see cref="MinAge"/> is ignored if no other file can be released; 0:
    /// never.</summary>
    public int EmergencyPercent { get; init; }

    /// <summary>The administrator states that another agent stages files for kernel-module nodes.</summary>
    public bool AreLinuxReadersServed { get; init; }

    /// <summary>This many bytes at the start of a file stay online.</summary>
    public ulong KeepFirst { get; init; }

    /// <summary><see cref="KeepFirst"/> in 4 KiB blocks, rounded up.</summary>
    public ulong KeptBlocks => KeepFirst == 0 ? 0 : ((KeepFirst - 1) / 4096) + 1;

    /// <summary>How many stores must have a verified copy.</summary>
    public int Copies { get; init; } = 1;

    /// <summary><see cref="Copies"/> if it was given as a number, which no rule lowers; 0 for "all".</summary>
    public int StatedCopies { get; init; }

    /// <summary>Names of stores that must be among them.</summary>
    public IReadOnlyList<string> Stores { get; init; } = [];

    /// <summary>Other settings for some directories.</summary>
    public IReadOnlyList<DirectoryPolicy> Policies { get; init; } = [];

    /// <summary>Only files whose <see cref="ReleaseAfter"/> has passed are released.</summary>
    public bool IsOnlyDue { get; init; }

    /// <summary>In the settings for one file: it is released when it has not been used for so long, however full the
    /// volume is.</summary>
    public TimeSpan? ReleaseAfter { get; init; }

    /// <summary>In the settings for one file: why a policy forbids its release.</summary>
    public string? WhyKept { get; init; }

    /// <summary>In the settings for one file: what the rules ask for now.</summary>
    public Placement? Placement { get; init; }
}
