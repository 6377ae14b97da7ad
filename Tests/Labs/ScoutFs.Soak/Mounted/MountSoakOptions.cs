using System;
using System.Collections.Immutable;
using System.Globalization;
using System.IO;
using System.Linq;

namespace ScoutFs.Soak.Mounted;

/// <summary>What to kill, and for how long.</summary>
internal sealed record MountSoakOptions
{
    /// <summary>Names of the loads, each crashed once a round.</summary>
    public ImmutableArray<string> Loads { get; private init; } = [.. MountSoak.LoadNames];

    /// <summary>Rounds; every other crash of a load kills the machine.</summary>
    public int CountRounds { get; private init; } = int.MaxValue;

    /// <summary>No crash begins later.</summary>
    public TimeSpan Limit { get; private init; } = TimeSpan.MaxValue;

    /// <summary>Longest time that a load works before it is killed.</summary>
    public TimeSpan MaxWork { get; private init; } = TimeSpan.FromSeconds(6);

    /// <summary>How much the loads do.</summary>
    public int Scale { get; private init; } = 1;

    /// <summary>Seed of the first crash.</summary>
    public ulong Seed { get; private init; } = (ulong)Environment.TickCount64;

    /// <summary>Where the volume and everything beside it lie.</summary>
    public string Directory { get; private init; } = Path.GetTempPath();

    /// <summary>Reads a command line; null when it is wrong.</summary>
    public static MountSoakOptions? Parse(string[] arguments) =>
        OptionPairs.Parse<MountSoakOptions>(arguments, static (parsed, option, value) => parsed.With(option, value));

    private MountSoakOptions? With(string option, string value)
    {
        if (option == "--dir")
            return this with { Directory = Path.GetFullPath(value) };
        if (option == "--load")
        {
            ImmutableArray<string> names = [.. value.Split(',')];
            return names.All(MountSoak.LoadNames.Contains) ? this with { Loads = names } : null;
        }

        if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number) || number == 0)
            return null;
        return option switch
        {
            "--rounds" => this with { CountRounds = number },
            "--minutes" => this with { Limit = TimeSpan.FromMinutes(number) },
            "--work" => this with { MaxWork = TimeSpan.FromSeconds(number) },
            "--scale" => this with { Scale = number },
            "--seeds" => this with { Seed = (ulong)number },
            _ => null,
        };
    }
}
