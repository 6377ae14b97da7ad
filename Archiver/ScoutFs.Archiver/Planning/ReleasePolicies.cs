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

/// <summary>Applies the policies of directories and the volume's rules to a file.</summary>
/// <remarks>They are looked up by a file's current paths each time, so no decision depends on stored results.</remarks>
internal static class ReleasePolicies
{
    /// <summary>The message for archivers that differ in their <see cref="ToDigest"/>.</summary>
    public const string Disagreement = "The archivers differ in \"release\", \"copies\" or \"stores\" of their "
        + "policies, or one is too old for the volume's rules, so they release no files. Give all nodes the same "
        + "policies and version, and restart their archivers.";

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
        this ReleaseSettings settings, IArchiveVolume volume, InodeState file, CancellationToken cancellationToken)
    {
        var policy = await volume.GetPolicyAsync(isFresh: false, cancellationToken);
        settings = settings.With(policy);
        if (policy.Fault is not null || settings.Policies.Count == 0)
            return policy.Fault is null ? settings : settings with { WhyKept = policy.Fault };
        var paths = await volume.ListPathsAsync(file.Ino, cancellationToken);
        var names = (await volume.GetNamesAsync(cancellationToken)).Shared;
        return settings.ForPaths(paths, file, names) with { Placement = Placements.Of(policy, paths, file, names) };
    }

    /// <summary>Adds the rules of a volume.</summary>
    public static ReleaseSettings With(this ReleaseSettings settings, VolumePolicy policy) =>
        policy.Rules.Count == 0 ? settings : settings with { Policies = [.. settings.Policies, .. policy.Rules] };

    /// <summary>The policies and rules that apply to a file under one of its paths. The last has precedence.</summary>
    /// <remarks>A deeper directory decides, then its exact spelling, then more conditions, and then the rule that
    /// releases later.</remarks>
    public static IEnumerable<DirectoryPolicy> Matching(
        this IEnumerable<DirectoryPolicy> policies, string path, InodeState file, NameRules rules)
    {
        path = "/" + path.TrimStart('/');
        string name = path[(path.LastIndexOf('/') + 1)..];
        return from policy in policies
               where rules.StartsWith(path, policy.Path)
                   && policy.Patterns?.Any(pattern => rules.Matches(name, pattern)) != false
                   && !(file.Size <= policy.LargerThan || file.Size >= policy.SmallerThan)
                   && (policy.Owner ?? file.Uid) == file.Uid
               orderby RankOf(policy, path), policy.IsReleased == false, policy.ReleaseAfter ?? TimeSpan.MaxValue
               select policy;
    }

    /// <summary>Those of them with the highest precedence by their directory and conditions.</summary>
    public static IEnumerable<DirectoryPolicy> Deciding(
        this IEnumerable<DirectoryPolicy> policies, string path, InodeState file, NameRules rules) =>
        policies.Matching(path, file, rules).GroupBy(policy => RankOf(policy, "/" + path.TrimStart('/')))
            .TakeLast(1).SelectMany(same => same);

    /// <summary>The precedence of a policy for a path: by its depth, its exact spelling and its conditions.</summary>
    public static (int, bool, int) RankOf(DirectoryPolicy policy, string path) => (
        policy.Path.AsSpan().Count('/'),
        NameRules.Exact.StartsWith(path, policy.Path),
        new object?[] { policy.Patterns, policy.LargerThan, policy.SmallerThan, policy.Owner }
            .Count(condition => condition is not null));

    /// <summary>The rule that excludes a file, which requires one for each hard link; null: there is none.</summary>
    public static DirectoryPolicy? FindExclusion(
        this IEnumerable<DirectoryPolicy> policies, IEnumerable<string> paths, InodeState file, NameRules rules)
    {
        var stating = policies.Where(policy => policy.IsCopied is not null);
        var found = paths.Select(path => stating.Deciding(path, file, rules).MaxBy(policy => policy.IsCopied)).ToList();
        return found.TrueForAll(policy => policy?.IsCopied == false) ? found.FirstOrDefault() : null;
    }

    /// <summary>The settings for a file with some hard links: the strictest of each setting.</summary>
    public static ReleaseSettings ForPaths(
        this ReleaseSettings settings, IEnumerable<string> paths, InodeState file, NameRules rules) => paths
        .Select(path => settings.Policies.Matching(path, file, rules).Aggregate(settings, Apply))
        .DefaultIfEmpty(settings)
        .Aggregate((one, other) => one with
        {
            WhyKept = one.WhyKept ?? other.WhyKept,
            ReleaseAfter = one.ReleaseAfter is null || one.ReleaseAfter >= other.ReleaseAfter
                ? one.ReleaseAfter
                : other.ReleaseAfter,
            Copies = Math.Max(one.Copies, other.Copies),
            StatedCopies = Math.Max(one.StatedCopies, other.StatedCopies),
            Stores = [.. one.Stores.Union(other.Stores)],
            MinAge = one.MinAge > other.MinAge ? one.MinAge : other.MinAge,
            MinSize = Math.Max(one.MinSize, other.MinSize),
            KeepFirst = Math.Max(one.KeepFirst, other.KeepFirst),
        });

    /// <summary>Whether a release that was verified for other settings of the file also meets these.</summary>
    public static bool IsSatisfiedBy(this ReleaseSettings settings, ReleaseSettings verified) =>
        settings.Copies <= verified.Copies && settings.StatedCopies <= verified.StatedCopies
        && settings.KeptBlocks <= verified.KeptBlocks && !settings.Stores.Except(verified.Stores).Any()
        && settings.Placement?.Stores == verified.Placement?.Stores;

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

    private static ReleaseSettings Apply(ReleaseSettings above, DirectoryPolicy policy) => above with
    {
        WhyKept = policy.IsReleased switch
        {
            null => above.WhyKept,
            true => null,
            false when policy.Name is null => $"The policy of {policy.Path} keeps it online.",
            false => $"The rule {policy.Name} keeps it online.",
        },
        ReleaseAfter = policy.IsReleased is null ? above.ReleaseAfter : policy.ReleaseAfter,
        Copies = policy.Copies ?? above.Copies,
        StatedCopies = policy.Copies is null ? above.StatedCopies : policy.StatedCopies,
        Stores = policy.Stores ?? above.Stores,
        MinAge = policy.MinAge ?? above.MinAge,
        MinSize = policy.MinSize ?? above.MinSize,
        KeepFirst = policy.KeepFirst ?? above.KeepFirst,
    };
}
