using System;
using System.Globalization;
using System.IO;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Command line of <c>soak archiver-property</c>.</summary>
internal sealed record PropertySoakOptions
{
    /// <summary>Seed of the first scenario. Each further scenario takes the next number.</summary>
    public ulong Seed { get; private init; } = 1;

    /// <summary>No round starts later.</summary>
    public TimeSpan Limit { get; private init; } = TimeSpan.FromHours(1);

    /// <summary>Longest time for one step.</summary>
    public TimeSpan Timeout { get; private init; } = TimeSpan.FromMinutes(3);

    /// <summary>Where volumes, stores and logs are kept.</summary>
    public string Directory { get; private init; } = Path.GetTempPath();

    /// <summary>The scoutfs to test; null: the one built with this program.</summary>
    public string? Program { get; private init; }

    /// <summary>The scoutfs-archiver to test; null: the one built with this program.</summary>
    public string? Archiver { get; private init; }

    /// <summary>What the generator leaves out.</summary>
    public Features Without { get; private init; }

    /// <summary>Parses a command line; null when it is invalid.</summary>
    public static PropertySoakOptions? Parse(string[] arguments) =>
        OptionPairs.Parse<PropertySoakOptions>(arguments, static (parsed, option, value) => parsed.With(option, value));

    /// <summary>Whether the generator uses a feature.</summary>
    public bool Has(Features feature) => (Without & feature) == 0;

    private PropertySoakOptions? With(string option, string value)
    {
        bool isNumber = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        return option switch
        {
            "--dir" when value.Length > 0 => this with { Directory = Path.GetFullPath(value) },
            "--program" when File.Exists(value) => this with { Program = Path.GetFullPath(value) },
            "--archiver" when File.Exists(value) => this with { Archiver = Path.GetFullPath(value) },
            "--without" when Enum.TryParse(value, ignoreCase: true, out Features left) => this with { Without = left },
            "--seed" when isNumber => this with { Seed = (ulong)number },
            "--seconds" when number > 0 => this with { Limit = TimeSpan.FromSeconds(number) },
            "--timeout" when number > 0 => this with { Timeout = TimeSpan.FromSeconds(number) },
            _ => null,
        };
    }
}
