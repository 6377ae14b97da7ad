using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Settings;

/// <summary>Reads the copies that a release requires, and the key "policies".</summary>
internal static class PolicyConfiguration
{
    /// <summary>Adds them to the other release settings.</summary>
    public static ReleaseSettings Read(SettingsReader reader, ReleaseSettings release, IReadOnlyList<string> stores)
    {
        var policies = new List<DirectoryPolicy>();
        foreach (string key in reader.Entries("policies"))
        {
            var policy = new DirectoryPolicy(ReadPath(reader, $"{key}:path"))
            {
                IsReleased = Has("release") ? reader.Choice($"{key}:release", ("true", true), ("false", false)) : null,
                Copies = ReadCopies(reader, key, stores.Count),
                StatedCopies = ReadStatedCopies(reader, key),
                Stores = ReadStores(reader, key, stores),
                MinAge = Has("minAgeHours")
                    ? TimeSpan.FromHours(reader.Number($"{key}:minAgeHours", 0, 876_000))
                    : null,
                MinSize = reader.Size($"{key}:minSize"),
                KeepFirst = reader.Size($"{key}:keepFirst"),
            };
            if (policies.Exists(other => other.Path == policy.Path))
                throw reader.Refusal($"{key}:path", "another policy is for the same directory");
            policies.Add(policy);

            bool Has(string name) => reader.Text($"{key}:{name}", "").Length > 0;
        }

        return release with
        {
            Copies = ReadCopies(reader, "release", stores.Count) ?? stores.Count,
            StatedCopies = ReadStatedCopies(reader, "release"),
            Stores = ReadStores(reader, "release", stores) ?? [],
            Policies = policies,
        };
    }

    private static string ReadPath(SettingsReader reader, string key)
    {
        string path = reader.Text(key, "");
        if (path == "/")
            return path;
        if (!path.StartsWith('/') || path[1..].TrimEnd('/').Split('/').Any(name => name is "" or "." or ".."))
            throw reader.Refusal(key, "it must be a directory from the root of the volume, as /projects/x");
        return path.AsSpan().ContainsAny("*?\0\ufffd")
            ? throw reader.Refusal(key, "it must be a directory without wildcards, in a file saved as UTF-8")
            : path.TrimEnd('/') + "/";
    }

    private static int ReadStatedCopies(SettingsReader reader, string group) =>
        int.TryParse(reader.Text($"{group}:copies", ""), provider: null, out int copies) ? copies : 0;

    private static int? ReadCopies(SettingsReader reader, string group, int storeCount)
    {
        string key = $"{group}:copies";
        string text = reader.Text(key, "");
        if (text.Length == 0)
            return null;
        if (text.Equals("all", StringComparison.OrdinalIgnoreCase))
            return storeCount;
        return int.TryParse(text, provider: null, out int copies) && copies >= 1 && copies <= storeCount
            ? copies
            : throw reader.Refusal(key, $"it must be \"all\" or 1..{storeCount}, the number of stores");
    }

    private static IReadOnlyList<string>? ReadStores(SettingsReader reader, string group, IReadOnlyList<string> stores)
    {
        var names = reader.Texts($"{group}:stores");
        if (names.Except(stores).FirstOrDefault() is { } unknown)
        {
            throw reader.Refusal(
                $"{group}:stores", $"there is no store \"{unknown}\". The stores are: {string.Join(", ", stores)}");
        }

        return names.Count == 0 ? null : names;
    }
}
