using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Says for each file what a change of the volume's rules would do to it. It changes nothing.</summary>
internal sealed class PolicyPreview(
    IArchiveVolume volume, ReleaseSettings release, VolumePolicy before, VolumePolicy after, TimeProvider time)
    : IFileOperation
{
    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        var names = (await volume.GetNamesAsync(cancellationToken)).Shared;
        var above = await Ancestors.FindAsync(volume, inodes, cancellationToken);
        foreach (var file in inodes.Where(one => one.Inode.IsFile))
        {
            var paths = above.PathsOf(file).ToList();
            var changes = ListFates(after, file, paths, names).Except(ListFates(before, file, paths, names)).ToList();
            finish(file.Inode.Ino, changes is []
                ? FileResult.Unchanged
                : new FileResult(FileOutcome.Done, string.Join(' ', changes)) { IsShown = true });
        }
    }

    private string[] ListFates(VolumePolicy policy, InodeDescription file, List<string> paths, NameRules names)
    {
        var placement = Placements.Of(policy, paths, file.Inode, names);
        return
        [
            Describe(policy, file, paths, names),
            placement?.Stores is { } stores
                ? $"It would belong in the first store and in: {stores}."
                : "It would belong in all stores.",
            placement?.KeepDays is > 0 and int days
                ? $"Its versions would be kept for {days} days."
                : "Its versions would be kept for the archive's retention period.",
        ];
    }

    private string Describe(VolumePolicy policy, InodeDescription file, List<string> paths, NameRules names)
    {
        if (policy.Rules.FindExclusion(paths, file.Inode, names) is not null)
            return "It would get no further copy, and would not be released.";
        var settings = release.With(policy).ForPaths(paths, file.Inode, names);
        if (settings.WhyKept is not null)
            return $"It would be copied, and not be released{(file.Inode.OfflineBlocks > 0 ? " again" : "")}.";
        if (settings.ReleaseAfter is not { } age)
            return "It would be copied, and released when the volume is full.";
        var now = time.GetUtcNow();
        long used = FilePlan.LastUse(file.Inode, file.Tag?.UsedAsOf(now) ?? file.Inode.Mtime.Seconds, now);
        return !file.HasReleasableData ? $"It would be released {age.TotalHours:0.#} hours after its next use."
            : used <= (now - age).ToUnixTimeSeconds() ? "It would be copied, and released now unless it is pinned."
            : $"It would be copied, and released {age.TotalHours:0.#} hours after its last use.";
    }
}
