using System;
using System.Globalization;
using System.IO;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Posix;

/// <summary>Command line of <c>soak posix</c>.</summary>
internal sealed record PosixSoakOptions
{
    /// <summary>Most calls to make.</summary>
    public long CallCount { get; private init; } = long.MaxValue;

    /// <summary>No call starts later.</summary>
    public TimeSpan Limit { get; private init; } = TimeSpan.MaxValue;

    /// <summary>Determines the calls.</summary>
    public ulong Seed { get; private init; } = (ulong)Environment.TickCount64;

    /// <summary>Where the images are stored.</summary>
    public string Directory { get; private init; } = Path.GetTempPath();

    /// <summary>The scoutfs to test; null: the one built with this program.</summary>
    public string? Program { get; private init; }

    /// <summary>Further mount options of all nodes, each with a comma before it.</summary>
    public string MountOptions { get; private init; } = "";

    /// <summary>Runs <see cref="CrosswiseCalls"/> instead of the comparison with ext4.</summary>
    public bool IsCrosswise { get; private init; }

    /// <summary>Parses a command line; null when it is invalid.</summary>
    public static PosixSoakOptions? Parse(string[] arguments) =>
        OptionPairs.Parse<PosixSoakOptions>(arguments, static (parsed, option, value) => parsed.With(option, value));

    private PosixSoakOptions? With(string option, string value)
    {
        bool isNumber = long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out long number);
        return option switch
        {
            "--dir" when value.Length > 0 => this with { Directory = Path.GetFullPath(value) },
            "--program" when File.Exists(value) => this with { Program = Path.GetFullPath(value) },
            "--options" when value.Length > 0 => this with { MountOptions = "," + value },
            "--load" when value is "compare" or "crosswise" => this with { IsCrosswise = value == "crosswise" },
            "--seed" when isNumber => this with { Seed = (ulong)number },
            "--calls" when number > 0 => this with { CallCount = number },
            "--seconds" when number is > 0 and <= int.MaxValue => this with { Limit = TimeSpan.FromSeconds(number) },
            _ => null,
        };
    }
}
