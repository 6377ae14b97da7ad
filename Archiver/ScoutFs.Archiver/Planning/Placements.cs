using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Planning;

/// <summary>Derives the <see cref="Placement"/> of files from the volume's rules, and what it means for a release.
/// </summary>
internal static class Placements
{
    /// <summary>That of a file: all stores and the longest retention that its links and equal rules ask for.</summary>
    public static Placement? Of(VolumePolicy policy, IReadOnlyList<string> paths, InodeState file, NameRules names)
    {
        if (!policy.HasPlacingRules)
            return null;
        var placing = ListDeciding(rule => rule.PlacedIn is not null);
        var keeping = ListDeciding(rule => rule.KeepDays is not null).SelectMany(rules => rules)
            .MaxBy(rule => rule.KeepDays);
        bool isEverywhere = placing is []
            || placing.Exists(rules => rules is [] || rules.Exists(rule => rule.PlacedIn is []));
        return isEverywhere && keeping is null ? null : new Placement
        {
            Stores = isEverywhere
                ? null
                : Placement.TextOf(placing.SelectMany(rules => rules).SelectMany(rule => rule.PlacedIn!)),
            KeepDays = keeping?.KeepDays ?? 0,
            KeepRule = keeping?.Name,
        };

        List<List<DirectoryPolicy>> ListDeciding(Func<DirectoryPolicy, bool> hasSetting) =>
            [.. paths.Select(path => policy.Rules.Where(hasSetting).Deciding(path, file, names).ToList())];
    }

    /// <summary>A file's placement. It keeps its recorded one while a rule or one of its paths is unknown.</summary>
    public static Placement? Of(VolumePolicy policy, InodeDescription file, Ancestors above, NameRules names)
    {
        if (policy is { Fault: null, HasPlacingRules: false })
            return null;
        var paths = above.PathsOf(file).ToList();
        return policy.Fault is null && paths.Count > 0 && paths.Count == file.Links.Count
            ? Of(policy, paths, file.Inode, names)
            : file.Tag?.Placement;
    }

    /// <summary>Those of the regular files among some inodes, by inode number.</summary>
    public static async Task<IReadOnlyDictionary<ulong, Placement?>> FindAsync(
        IArchiveVolume volume, IEnumerable<InodeDescription> inodes, CancellationToken cancellationToken)
    {
        var files = inodes.Where(one => one.Inode.IsFile).ToList();
        var policy = files is [] ? new() : await volume.GetPolicyAsync(isFresh: true, cancellationToken);
        if (policy is { Fault: null, HasPlacingRules: false })
            return ImmutableDictionary<ulong, Placement?>.Empty;
        var names = (await volume.GetNamesAsync(cancellationToken)).Shared;
        var above = await Ancestors.FindAsync(volume, files, cancellationToken);
        return files.ToDictionary(file => file.Inode.Ino, file => Of(policy, file, above, names));
    }

    /// <summary>How many verified copies the release of a file needs.</summary>
    public static int RequiredCopies(this ReleaseSettings file, StoreSet set) => file.Placement?.Stores is null
        ? file.Copies
        : Math.Max(file.StatedCopies, Math.Min(file.Copies, set.Holding(file.Placement).Count()));

    /// <summary>Why the stores of a file can never allow its release; null if they can.</summary>
    public static string? FindConflict(this ReleaseSettings file, StoreSet set)
    {
        if (file.Placement?.Stores is not { } stores)
            return null;
        var placed = set.Holding(file.Placement).Select(store => store.Label.Name).ToList();
        return stores.Split(' ').Except(placed).FirstOrDefault() is { } unknown
                ? $"The archive has no store \"{unknown}\". Its stores are: {set.First.Label.Stores}."
            : file.Stores.Except(placed).FirstOrDefault() is { } required
                ? $"The configuration requires a copy in \"{required}\" for a release, and the rule puts none there."
            : file.StatedCopies > placed.Count
                ? $"The configuration requires {file.StatedCopies} copies for a release, and the rule makes fewer."
            : null;
    }
}
