using System;
using System.Collections.Immutable;
using System.Globalization;
using System.IO;
using System.Linq;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Live;

/// <summary>What happens to the node that leads, or to another one.</summary>
internal enum LiveFault
{
    Kill,
    Cut,
    Pause,
    Force,
    Move,
    Restart,
    KillOther,
    CutOther,
    PauseOther,
    RestartOther,
}

/// <summary>What a living cluster has to stand, and for how long.</summary>
internal sealed record LiveSoakOptions
{
    /// <summary>No fault begins later, once each has happened.</summary>
    public TimeSpan Limit { get; private init; } = TimeSpan.FromMinutes(10);

    /// <summary>What happens, in turn.</summary>
    public ImmutableArray<LiveFault> Faults { get; private init; } = [.. Enum.GetValues<LiveFault>()];

    /// <summary>Programs work meanwhile.</summary>
    public bool HasLoad { get; private init; } = true;

    /// <summary>Node program that all begin with; null: today's.</summary>
    public string? Before { get; private init; }

    /// <summary>What the programs do, and how long faults last.</summary>
    public ulong Seed { get; private init; } = 1;

    /// <summary>Where volume and logs lie.</summary>
    public string Directory { get; private init; } = Path.GetTempPath();

    /// <summary>Reads a command line; null when it is wrong.</summary>
    public static LiveSoakOptions? Parse(string[] arguments) =>
        OptionPairs.Parse<LiveSoakOptions>(arguments, static (parsed, option, value) => parsed.With(option, value));

    /// <summary>The same with a rolling upgrade and no faults.</summary>
    /// <param name="release">The directory with the programs of the earlier release.</param>
    public LiveSoakOptions ForUpgrade(string release) =>
        this with { Before = Path.GetFullPath(Path.Combine(release, "scoutfsd")), Faults = [], Limit = TimeSpan.Zero };

    private static LiveFault? FaultOf(string name) =>
        Enum.TryParse(name, ignoreCase: true, out LiveFault fault) && Enum.IsDefined(fault) ? fault : null;

    private LiveSoakOptions? With(string option, string value)
    {
        bool isNumber = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        return option switch
        {
            "--dir" => this with { Directory = Path.GetFullPath(value) },
            "--before" => this with { Before = Path.GetFullPath(value) },
            "--faults" when value.Split(',').Select(FaultOf).ToList() is var faults && !faults.Contains(null) =>
                this with { Faults = [.. faults.Cast<LiveFault>()] },
            "--minutes" when isNumber => this with { Limit = TimeSpan.FromMinutes(number) },
            "--load" when isNumber => this with { HasLoad = number != 0 },
            "--seeds" when isNumber => this with { Seed = (ulong)number },
            _ => null,
        };
    }
}
