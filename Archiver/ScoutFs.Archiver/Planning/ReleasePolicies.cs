using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Planning;

/// <summary>Applies the policies of directories to the release settings.</summary>
/// <remarks>They are looked up by a file's current paths each time, so nothing stored depends on them.</remarks>
internal static class ReleasePolicies
{
    /// <summary>The message for archivers that differ in their <see cref="ToDigest"/>.</summary>
    public const string Disagreement = "The archivers differ in \"release\", \"copies\" or \"stores\" of their "
        + "policies, so they release no files. Give all nodes the same policies, and restart their archivers.";

    /// <summary>A digest of the policies that forbid releases or require copies.</summary>
    public static string ToDigest(this ReleaseSettings settings)
    {
        var lines = from policy in settings.Policies
                    where policy is not { IsReleased: null, Copies: null, Stores: null }
                    let stores = string.Join(' ', (policy.Stores ?? ["*"]).Order(StringComparer.Ordinal))
                    select $"{policy.IsReleased} {policy.Copies} {stores} {policy.Path}\n";
        byte[] text = Encoding.UTF8.GetBytes(string.Concat(lines.Order(StringComparer.Ordinal)));
        return Convert.ToHexStringLower(SHA256.HashData(text).AsSpan(0, 8));
    }

    /// <summary>The settings for a file of a volume.</summary>
    public static async Task<ReleaseSettings> ForFileAsync(
        this ReleaseSettings settings, IArchiveVolume volume, ulong ino, CancellationToken cancellationToken) =>
        settings.Policies.Count == 0
            ? settings
            : settings.ForPaths(
                await volume.ListPathsAsync(ino, cancellationToken),
                (await volume.GetNamesAsync(cancellationToken)).Shared);

    /// <summary>The settings for a file with some hard links: the strictest of each setting.</summary>
    public static ReleaseSettings ForPaths(
        this ReleaseSettings settings, IEnumerable<string> paths, NameRules rules) => paths
        .Select(path => ForPath(settings, "/" + path.TrimStart('/'), rules))
        .DefaultIfEmpty(settings)
        .Aggregate((one, other) => one with
        {
            KeptBy = one.KeptBy ?? other.KeptBy,
            Copies = Math.Max(one.Copies, other.Copies),
            Stores = [.. one.Stores.Union(other.Stores)],
            MinAge = one.MinAge > other.MinAge ? one.MinAge : other.MinAge,
            MinSize = Math.Max(one.MinSize, other.MinSize),
            KeepFirst = Math.Max(one.KeepFirst, other.KeepFirst),
        });

    /// <summary>The lowest minimum age and size of any directory: no file below these is a candidate.</summary>
    public static ReleaseSettings Loosest(this ReleaseSettings settings) => settings with
    {
        MinAge = settings.Policies.Select(policy => policy.MinAge ?? settings.MinAge).Append(settings.MinAge).Min(),
        MinSize = settings.Policies.Select(policy => policy.MinSize ?? settings.MinSize).Append(settings.MinSize).Min(),
    };

    /// <summary>The settings at the emergency watermark, where no minimum age applies.</summary>
    public static ReleaseSettings WithoutMinAge(this ReleaseSettings settings) => settings with
    {
        MinAge = TimeSpan.Zero,
        Policies = [.. settings.Policies.Select(policy => policy with { MinAge = null })],
    };

    // Of several spellings of one directory, the exact one decides, and otherwise one that keeps files online.
    private static ReleaseSettings ForPath(ReleaseSettings settings, string path, NameRules rules) => settings.Policies
        .Where(policy => rules.StartsWith(path, policy.Path))
        .OrderBy(policy => (
            policy.Path.AsSpan().Count('/'), NameRules.Exact.StartsWith(path, policy.Path), policy.IsReleased == false))
        .Aggregate(settings, (above, policy) => above with
        {
            KeptBy = policy.IsReleased switch { null => above.KeptBy, true => null, false => policy.Path },
            Copies = policy.Copies ?? above.Copies,
            Stores = policy.Stores ?? above.Stores,
            MinAge = policy.MinAge ?? above.MinAge,
            MinSize = policy.MinSize ?? above.MinSize,
            KeepFirst = policy.KeepFirst ?? above.KeepFirst,
        });
}
