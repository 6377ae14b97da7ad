using System;
using System.Linq;
using System.Text.Json.Nodes;
using ScoutFs.Archiver.Settings;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary>Shows rules.</summary>
internal static class RuleText
{
    /// <summary>The value of <c>--release</c> that gives a rule; null if it says nothing about releases.</summary>
    public static string? ReleaseOf(DirectoryPolicy rule) => rule switch
    {
        { IsReleased: null } => null,
        { IsReleased: false } => "never",
        { ReleaseAfter: { } age } => Operands.TextOf(age),
        _ => "when-full",
    };

    /// <summary>The conditions and effects of a rule or policy, in one line.</summary>
    public static string Describe(DirectoryPolicy rule, OwnerNames owners)
    {
        string?[] conditions =
        [
            $"in {rule.Path}",
            rule.Patterns is null ? null : $"named {string.Join(" or ", rule.Patterns)}",
            rule.LargerThan is { } least ? $"larger than {ByteText.Of(least)}" : null,
            rule.SmallerThan is { } most ? $"smaller than {ByteText.Of(most)}" : null,
            rule.Owner is { } uid ? $"owned by {owners.NameOf(uid)}" : null,
        ];
        string?[] effects =
        [
            rule.IsCopied is { } isCopied ? (isCopied ? "copy" : "no copy") : null,
            ReleaseOf(rule) switch
            {
                null => null,
                "never" => "never release",
                "when-full" => "release when the volume is full",
                var age => $"release after {age}",
            },
            rule.PlacedIn is { } placed ? $"stores {string.Join(" and ", placed.DefaultIfEmpty("all"))}" : null,
            rule.KeepDays is { } days ? $"keep {Operands.TextOf(TimeSpan.FromDays(days))}" : null,
            rule.Copies is { } copies ? $"{copies} copies before a release" : null,
            rule.Stores is { } stores ? $"a copy in {string.Join(" and ", stores)} before a release" : null,
            rule.MinAge is { } minAge ? $"minAgeHours {minAge.TotalHours}" : null,
            rule.MinSize is { } minSize ? $"minSize {minSize}" : null,
            rule.KeepFirst is { } first ? $"keepFirst {first}" : null,
        ];
        return $"{rule.Name ?? "(configuration)"}: files {string.Join(", ", conditions.OfType<string>())}: "
            + string.Join(", ", effects.OfType<string>());
    }

    /// <summary>The conditions and effects of a rule or policy, for <c>--json</c>.</summary>
    public static JsonObject ToJson(DirectoryPolicy rule, OwnerNames owners) => new()
    {
        ["name"] = rule.Name,
        ["folder"] = NameText.Readable(rule.Path),
        ["patterns"] = new JsonArray([.. rule.Patterns ?? []]),
        ["larger_than"] = rule.LargerThan,
        ["smaller_than"] = rule.SmallerThan,
        ["uid"] = rule.Owner,
        ["owner"] = rule.Owner is { } uid ? owners.NameOf(uid) : null,
        ["copy"] = rule.IsCopied,
        ["release"] = ReleaseOf(rule),
        ["stores"] = rule.PlacedIn is null ? null : new JsonArray([.. rule.PlacedIn.DefaultIfEmpty("all")]),
        ["keep_days"] = rule.KeepDays,
    };
}
