using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Releases files on request. <see cref="SpaceReleaser"/> decides whether that is safe.</summary>
internal sealed class FileReleasing(
    IArchiveVolume volume, SpaceReleaser releaser, ExcludedPaths excluded, TimeProvider time) : IFileOperation
{
    // The first attempt may only replace a bad copy, or lose a race with a mover that tags the file.
    private const int MaxAttempts = 2;

    /// <summary>Makes the operation that records the new copies of repaired files; null: a mover must do that.
    /// </summary>
    public Func<CancellationToken, Task<IFileOperation>>? MakeArchiving { get; init; }

    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        IReadOnlyList<InodeDescription> files = [.. inodes.Where(file => file.Inode.IsFile)];
        for (int attempts = 0; ; attempts++)
        {
            var pending = new List<InodeDescription>();
            var kept = await KeptFiles.FindAsync(volume, files, cancellationToken);
            foreach (var file in files)
            {
                var reason = kept.GetValueOrDefault(file.Inode.Ino);
                if (await FindResultAsync(file, reason, attempts, cancellationToken) is { } result)
                    finish(file.Inode.Ino, result);
                else
                    pending.Add(file);
            }

            if (pending.Count == 0)
                return;
            await releaser.ReleaseNowAsync(pending, cancellationToken);
            List<ulong> inos = [.. pending.Select(file => file.Inode.Ino)];
            files = await volume.DescribeAsync(inos, cancellationToken);
            if (MakeArchiving is not null && files.Where(file => file.Tag?.Record is "").ToList() is [_, ..] repaired)
            {
                // A failure shows as the reason why the file stays online.
                await (await MakeArchiving(cancellationToken)).RunAsync(repaired, (_, _) => { }, cancellationToken);
                files = await volume.DescribeAsync(inos, cancellationToken);
            }

            foreach (ulong ino in inos.Except(files.Select(file => file.Inode.Ino)))
                finish(ino, FileResult.Deleted);
        }
    }

    // Null: the release is to be attempted.
    private async Task<FileResult?> FindResultAsync(
        InodeDescription file, KeptFiles.Reason? kept, int attempts, CancellationToken cancellationToken)
    {
        var policy = file.Inode.OnlineBlocks == 0
            ? null
            : await releaser.FindPolicyAsync(file.Inode, cancellationToken);
        if (file.Inode is { OnlineBlocks: > 0, OfflineBlocks: 0 } && file.Inode.OnlineBlocks <= policy?.KeptBlocks)
            return FileResult.Skipped(FilePlan.KeptFirstReason);
        if (file.Inode.OnlineBlocks <= (policy?.KeptBlocks ?? 0))
            return attempts == 0 ? FileResult.Unchanged : FileResult.Done;
        if (kept is not null)
            return FileResult.Skipped(kept.Text) with { UserMessage = kept.UserText };
        if (await excluded.CoversAsync(volume, file, cancellationToken))
            return FileResult.Skipped(FilePlan.ExcludedReason);
        if (policy is not { WhyKept: null })
        {
            // The directory may be that of a hard link which a user cannot see.
            const string Kept = "The policy of its directory keeps it online.";
            return FileResult.Skipped(policy?.WhyKept ?? Kept) with { UserMessage = Kept };
        }

        if (FilePlan.WhyNotRelease(file.Inode, file.Tag, isExcluded: false, null, time.GetUtcNow()) is { } reason)
        {
            return FileResult.Failed($"{reason} Run \"scoutfs-archiver archive\" first.") with
            {
                UserMessage = $"{reason} Try again when the archiver has copied it.",
            };
        }

        return attempts < MaxAttempts
            ? null
            : FileResult.Failed("It stays online: it lacks a verified copy in a required store, or it is in use.");
    }
}
