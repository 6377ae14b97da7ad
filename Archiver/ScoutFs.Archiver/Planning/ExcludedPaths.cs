using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Planning;

/// <summary>Matches files against the patterns of archive.exclude, and the volume's rules.</summary>
internal sealed class ExcludedPaths(IReadOnlyList<string> patterns)
{
    private readonly IReadOnlyList<string> _ofNames = [.. patterns.Where(
        pattern => !pattern.Contains('/', StringComparison.Ordinal))];
    private readonly IReadOnlyList<string> _ofPaths = [.. patterns.Where(
        pattern => pattern.Contains('/', StringComparison.Ordinal))
        .Select(pattern => pattern.TrimStart('/'))];

    /// <summary>Whether any pattern matches whole paths.</summary>
    public bool NeedsPaths => _ofPaths.Count > 0;

    /// <summary>Checks whether a file is excluded, which requires that all of its hard links match.</summary>
    /// <param name="names">The last components of its paths.</param>
    /// <param name="paths">Paths from the root of the volume; empty unless they are needed.</param>
    /// <param name="rules">The volume's <see cref="VolumeNames.Shared"/> rules.</param>
    public bool Covers(IReadOnlyCollection<string> names, IReadOnlyCollection<string> paths, NameRules rules)
    {
        return (_ofNames.Count > 0 && names.Count > 0 && names.All(name => IsLike(_ofNames, name)))
            || (paths.Count > 0 && paths.All(path =>
                IsLike(_ofPaths, path.TrimStart('/')) || IsLike(_ofNames, path[(path.LastIndexOf('/') + 1)..])));

        bool IsLike(IEnumerable<string> patterns, string name) => patterns.Any(pattern => rules.Matches(name, pattern));
    }

    /// <summary>Checks whether a file of a volume is excluded.</summary>
    public async Task<bool> CoversAsync(
        IArchiveVolume volume, InodeDescription file, CancellationToken cancellationToken) =>
        await FindPlanAsync(volume, file, cancellationToken) is not null;

    /// <summary>What archiving does with an inode under these patterns.</summary>
    public async Task<FilePlan> PlanAsync(
        IArchiveVolume volume, InodeDescription file, CancellationToken cancellationToken)
    {
        if (file.IsDamaged)
            return FilePlan.ForMarked(file);
        var plan = FilePlan.ForArchiving(file.Inode, InodeRecords.TagOf(file));
        return plan.Step == FileStep.Copy ? await FindPlanAsync(volume, file, cancellationToken) ?? plan : plan;
    }

    /// <summary>Determines what archiving would do with an inode.</summary>
    /// <returns>Null if the inode was deleted.</returns>
    public async Task<(InodeState Inode, FileTag? Tag, FilePlan Plan, bool IsExcluded)?> PlanAsync(
        IArchiveVolume volume, ulong ino, CancellationToken cancellationToken)
    {
        if (await volume.DescribeAsync([ino], cancellationToken) is not [var found])
            return null;
        var plan = await PlanAsync(volume, found, cancellationToken);
        bool isExcluded = await CoversAsync(volume, found, cancellationToken);
        return (found.Inode, InodeRecords.TagOf(found), plan, isExcluded);
    }

    // Null: the file is not excluded.
    private async Task<FilePlan?> FindPlanAsync(
        IArchiveVolume volume, InodeDescription file, CancellationToken cancellationToken)
    {
        if (file.NeedsNoCopy)
            return new FilePlan(FileStep.Exclude, FilePlan.NoCopyReason);
        if (!file.Inode.IsFile)
            return null;

        // An unknown rule may have precedence, and ask for a copy.
        var policy = await volume.GetPolicyAsync(isFresh: false, cancellationToken);
        bool hasRules = policy.Fault is null && policy.Rules.Any(rule => rule.IsCopied == false);
        if (!hasRules && _ofNames.Count + _ofPaths.Count == 0)
            return null;
        var paths = NeedsPaths || hasRules ? await volume.ListPathsAsync(file.Inode.Ino, cancellationToken) : [];
        var names = (await volume.GetNamesAsync(cancellationToken)).Shared;
        if (Covers([.. file.Links.Select(link => RecordText.Decode(link.Name))], paths, names))
            return new FilePlan(FileStep.Exclude, "The configuration excludes its data (archive.exclude).");
        return hasRules && policy.Rules.FindExclusion(paths, file.Inode, names) is { } excluding
            ? new FilePlan(FileStep.Exclude, $"The rule {excluding.Name} excludes its data.")
            : null;
    }
}
