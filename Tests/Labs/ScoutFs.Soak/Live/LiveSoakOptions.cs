using System;
using System.Collections.Immutable;
using System.Globalization;
using System.IO;
using System.Linq;
using ScoutFs.Soak.Live.Combined;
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

    /// <summary>Faults overlap with online operations, the archiver, copies and killed applications.</summary>
    public bool IsCombined { get; private init; }

    /// <summary>The parts of a combined run that are left out.</summary>
    public ImmutableArray<LivePart> Omitted { get; private init; } = [];

    /// <summary>The programs to test.</summary>
    public LiveRelease Release => Other ?? LiveRelease.Own;

    /// <summary>The programs that all nodes begin with; null: those to test.</summary>
    public LiveRelease? Before { get; private init; }

    /// <summary>What the programs do, and how long faults last.</summary>
    public ulong Seed { get; private init; } = 1;

    /// <summary>Where volume and logs lie.</summary>
    public string Directory { get; private init; } = Path.GetTempPath();

    private LiveRelease? Other { get; init; }

    /// <summary>Reads a command line; null when it is wrong.</summary>
    public static LiveSoakOptions? Parse(string[] arguments) =>
        OptionPairs.Parse<LiveSoakOptions>(arguments, static (parsed, option, value) => parsed.With(option, value));

    /// <summary>The same with a rolling upgrade and no faults.</summary>
    /// <param name="release">The directory with the programs of the earlier release.</param>
    public LiveSoakOptions ForUpgrade(string release) =>
        this with { Before = LiveRelease.In(release), Faults = [], Limit = TimeSpan.Zero };

    private static ImmutableArray<T>? ListOf<T>(string names)
        where T : struct, Enum
    {
        T?[] values = [.. names.Split(',').Select(static name =>
            Enum.TryParse(name, ignoreCase: true, out T value) && Enum.IsDefined(value) ? value : (T?)null)];
        return values.Contains(null) ? null : [.. values.Cast<T>()];
    }

    private LiveSoakOptions? With(string option, string value)
    {
        bool isNumber = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        return option switch
        {
            "--dir" => this with { Directory = Path.GetFullPath(value) },
            "--before" => this with { Before = new(Path.GetFullPath(value)) },
            "--programs" => this with { Other = LiveRelease.In(value) },
            "--faults" when ListOf<LiveFault>(value) is { } faults => this with { Faults = faults },
            "--without" when ListOf<LivePart>(value) is { } parts => this with { Omitted = parts },
            "--combined" when isNumber => this with { IsCombined = number != 0 },
            "--minutes" when isNumber => this with { Limit = TimeSpan.FromMinutes(number) },
            "--load" when isNumber => this with { HasLoad = number != 0 },
            "--seeds" when isNumber => this with { Seed = (ulong)number },
            _ => null,
        };
    }
}
