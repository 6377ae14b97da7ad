using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Pins files and recalls them, or unpins them.</summary>
/// <param name="volume">The volume.</param>
/// <param name="recall">Recalls pinned files; null: the files are unpinned.</param>
internal sealed class FilePinning(IArchiveVolume volume, FileRecall? recall) : IFileOperation
{
    /// <inheritdoc/>
    public bool IsRecalling => recall is not null;

    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        bool isPinned = recall is not null;
        var files = inodes.Where(file => file.Inode.IsFile).ToList();
        if (isPinned)
            files = await RefuseOversizedAsync(files, finish, cancellationToken);
        var changed = files.Where(file => file.IsPinned != isPinned).Select(file => file.Inode.Ino).ToHashSet();

        // Only the files of a tree get pins, but its directories lose theirs, which would keep the files online.
        var outdated = files.Concat(inodes.Where(found => !isPinned && found.Inode.IsDirectory))
            .Where(found => !Pin.IsStored(found.Xattrs, isPinned));
        var failures = await volume.SetPinsAsync(
            outdated.Select(found => found.Inode.Ino), isPinned, cancellationToken);
        foreach (var (ino, failure) in failures)
        {
            if (failure.Fault == VolumeFault.Lost)
                throw failure;
            finish(ino, failure.Fault == VolumeFault.Gone ? FileResult.Deleted : FileResult.Failed(failure.Message));
        }

        List<ulong> rest = [.. files.Select(file => file.Inode.Ino).Except(failures.Keys)];
        if (recall is null)
        {
            rest.ForEach(ino => Finish(ino, FileResult.Unchanged));
            return;
        }

        // Described again: a mover may have released a file just before it was pinned.
        var pinned = await volume.DescribeAsync(rest, cancellationToken);
        foreach (ulong ino in rest.Except(pinned.Select(file => file.Inode.Ino)))
            finish(ino, FileResult.Deleted);
        await recall.RunAsync(pinned, Finish, cancellationToken);

        void Finish(ulong ino, FileResult result) => finish(ino, result.Outcome switch
        {
            FileOutcome.Failed => FileResult.Failed($"It is pinned, but still offline. {result.Message}"),
            FileOutcome.Unchanged when changed.Contains(ino) => FileResult.Done,
            _ => result,
        });
    }

    // A pinned file that is partly recalled cannot be released, and would keep the volume full.
    private async Task<List<InodeDescription>> RefuseOversizedAsync(
        List<InodeDescription> files, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        if (files.TrueForAll(file => file.Inode.OfflineBlocks == 0))
            return files;
        await volume.SyncAsync(cancellationToken);
        ulong capacity = (await volume.GetSpaceAsync(cancellationToken)).FreeBlocks;
        var fitting = new List<InodeDescription>();
        foreach (var file in files)
        {
            if (file.Inode.OfflineBlocks > capacity)
            {
                finish(file.Inode.Ino, FileResult.Failed("It does not fit on the volume. Release other files first."));
                continue;
            }

            capacity -= file.Inode.OfflineBlocks;
            fitting.Add(file);
        }

        return fitting;
    }
}
