using System;
using System.Globalization;
using System.IO;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archive;

/// <summary>How long to run, and what to leave out.</summary>
internal sealed record ArchiveSoakOptions
{
    /// <summary>No round begins later.</summary>
    public TimeSpan Limit { get; private init; } = TimeSpan.MaxValue;

    /// <summary>Ends after so many kills.</summary>
    public int CountKills { get; private init; } = int.MaxValue;

    /// <summary>Seed of the first round.</summary>
    public ulong Seed { get; private init; } = (ulong)Environment.TickCount64;

    /// <summary>Where the volume and everything beside it lie.</summary>
    public string Directory { get; private init; } = Path.GetTempPath();

    /// <summary>Directory of another filesystem, for the programs without agent and kills; null: a volume.</summary>
    public string? On { get; private init; }

    /// <summary>Nodes that have the volume, 1 or 2.</summary>
    public int NodeCount { get; private init; } = 1;

    /// <summary>What programs and agent do.</summary>
    public Abilities Abilities { get; private init; } = Abilities.But("-")!;

    /// <summary>Reads a command line; null when it is wrong.</summary>
    /// <remarks>On other filesystems than tmpfs O_DIRECT is left out: on ext4 and xfs it ends in EIO now and then when
    /// it meets buffered writes ("Direct I/O collision" in the kernel's log). In a cluster a mapping reaches as far as
    /// its node has last told a program, so programs ask.</remarks>
    public static ArchiveSoakOptions? Parse(string[] arguments)
    {
        var parsed = OptionPairs.Parse<ArchiveSoakOptions>(
            arguments, static (parsed, option, value) => parsed.With(option, value));
        if (parsed is { NodeCount: > 1 })
            parsed = parsed with { Abilities = parsed.Abilities.And("unasked") };
        return parsed?.On is null || new DriveInfo(parsed.On).DriveFormat == "tmpfs"
            ? parsed
            : parsed with { Abilities = parsed.Abilities.And("direct") };
    }

    private ArchiveSoakOptions? With(string option, string value)
    {
        switch (option)
        {
            case "--dir":
                return this with { Directory = Path.GetFullPath(value) };
            case "--on":
                return this with { On = Path.GetFullPath(value) };
            case "--without":
                return Abilities.But(value) is { } abilities ? this with { Abilities = abilities } : null;
        }

        if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number))
            return null;
        return option switch
        {
            "--minutes" when number > 0 => this with { Limit = TimeSpan.FromMinutes(number) },
            "--kills" when number > 0 => this with { CountKills = number },
            "--nodes" when number is 1 or 2 => this with { NodeCount = number },
            "--seeds" => this with { Seed = (ulong)number },
            _ => null,
        };
    }
}
