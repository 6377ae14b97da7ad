using System;
using System.Globalization;
using System.IO;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver;

/// <summary>How much the archiver has to do, and how often something dies.</summary>
internal sealed record ArchiverSoakOptions
{
    /// <summary>Files.</summary>
    public int FileCount { get; private init; } = 100_000;

    /// <summary>Nodes, each with an archiver.</summary>
    public int NodeCount { get; private init; } = 3;

    /// <summary>Time between two kills.</summary>
    public TimeSpan BetweenKills { get; private init; } = TimeSpan.FromSeconds(20);

    /// <summary>What the files have, and who is killed.</summary>
    public ulong Seed { get; private init; } = 1;

    /// <summary>Where volume and archive lie.</summary>
    public string Directory { get; private init; } = Path.GetTempPath();

    /// <summary>Reads a command line; null when it is wrong.</summary>
    public static ArchiverSoakOptions? Parse(string[] arguments) =>
        OptionPairs.Parse<ArchiverSoakOptions>(arguments, static (parsed, option, value) => parsed.With(option, value));

    private ArchiverSoakOptions? With(string option, string value)
    {
        if (option == "--dir")
            return this with { Directory = Path.GetFullPath(value) };
        if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number))
            return null;
        return option switch
        {
            "--files" when number > 0 => this with { FileCount = number },
            "--nodes" when number is > 1 and < 16 => this with { NodeCount = number },
            "--kill-every" when number > 0 => this with { BetweenKills = TimeSpan.FromSeconds(number) },
            "--seeds" => this with { Seed = (ulong)number },
            _ => null,
        };
    }
}
