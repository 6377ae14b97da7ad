using System;
using System.Linq;
using System.Text.Json.Nodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>The settings that the administrator changes.</summary>
internal sealed record ArchivePolicy
{
    /// <summary>The ending of names that a policy may exclude.</summary>
    public const string ExcludedSuffix = ".tmp";

    /// <summary>The directory in the root that a policy may exclude.</summary>
    public const string ExcludedDirectory = "scratch";

    /// <summary>True: every file with a copy is released; false: none is.</summary>
    public bool Releases { get; init; } = true;

    public bool ExcludesSuffix { get; init; }

    public bool ExcludesDirectory { get; init; }

    public int MinSize { get; init; } = 1;

    public int KeepDays { get; init; }

    /// <summary>A directory policy forbids releases in <see cref="ExcludedDirectory"/>.</summary>
    private bool KeepsDirectory { get; init; }

    public string? SmallFileSize { get; init; }

    private string RewriteBelow { get; init; } = "0";

    private int Parallel { get; init; } = 4;

    private bool ReadsBack { get; init; } = true;

    private string Order { get; init; } = "oldest";

    public bool HasExclusions => ExcludesSuffix || ExcludesDirectory;

    public static ArchivePolicy Draw(Prng prng, PropertySoakOptions options) => new()
    {
        Releases = !prng.OneIn(4),
        ExcludesSuffix = prng.OneIn(2) && options.Has(Features.Exclusions),
        ExcludesDirectory = prng.OneIn(2) && options.Has(Features.Exclusions),
        KeepsDirectory = prng.OneIn(6) && options.Has(Features.Stores),
        SmallFileSize = options.Has(Features.Containers) ? prng.Pick([null, null, "0", "4K", "4M"]) : null,
        MinSize = prng.Pick([0, 1, 1, AwkwardValues.BlockBytes]),
        Parallel = prng.Pick([1, 4, 8]),
        KeepDays = prng.Pick([0, 0, 30]),
        ReadsBack = !prng.OneIn(4),
        Order = prng.Pick(["oldest", "largest"]),
        RewriteBelow = prng.Pick(["0", "0", "4M"]),
    };

    /// <summary>Whether a pattern matches a path, which is relative to the root.</summary>
    public bool Excludes(string path) =>
        (ExcludesSuffix && path.EndsWith(ExcludedSuffix, StringComparison.Ordinal))
        || (ExcludesDirectory && IsInDirectory(path));

    /// <summary>Whether a file with only this path must not be released.</summary>
    public bool Keeps(string path) => Excludes(path) || (KeepsDirectory && IsInDirectory(path));

    /// <summary>Whether a file must get a copy: no pattern matches any of its names.</summary>
    public bool Archives(ModelInode file) => !file.Paths.Any(Excludes);

    /// <summary>The configuration without volume and store.</summary>
    public JsonObject ToJson()
    {
        var exclude = new JsonArray();
        if (ExcludesSuffix)
            exclude.Add($"*{ExcludedSuffix}");
        if (ExcludesDirectory)
            exclude.Add($"/{ExcludedDirectory}/*");
        var json = new JsonObject
        {
            ["archive"] = new JsonObject
            {
                ["quietSeconds"] = 0,
                ["exclude"] = exclude,
                ["parallel"] = Parallel,
                ["readBack"] = ReadsBack,
            },
            ["release"] = new JsonObject
            {
                ["startPercent"] = Releases ? 0 : 90,
                ["stopPercent"] = 0,
                ["minAgeHours"] = 0,
                ["minSize"] = $"{MinSize}",
                ["order"] = Order,
            },
            ["clean"] = new JsonObject { ["keepDays"] = KeepDays, ["rewriteBelow"] = RewriteBelow },
        };
        if (SmallFileSize is not null)
            json["archive"]!["smallFileSize"] = SmallFileSize;
        if (KeepsDirectory)
        {
            var kept = new JsonObject { ["path"] = $"/{ExcludedDirectory}", ["release"] = false };
            json["policies"] = new JsonArray(kept);
        }

        return json;
    }

    private static bool IsInDirectory(string path) =>
        path.StartsWith(ExcludedDirectory + "/", StringComparison.Ordinal);
}
