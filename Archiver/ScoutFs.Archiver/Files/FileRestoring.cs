using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Completes files that <see cref="TreeRestore"/> made: recalls those that fit on the volume, and archives
/// all, so that they no longer depend on borrowed copies that <c>clean</c> will delete.</summary>
/// <remarks>If this is interrupted, a mover does the same: see <see cref="Format.FileTag.IsBorrowed"/>.</remarks>
/// <param name="volume">The volume.</param>
/// <param name="recall">Recalls files.</param>
/// <param name="archiving">Archives them; null: the archive cannot be written now, so that is left to a mover.</param>
internal sealed class FileRestoring(IArchiveVolume volume, FileRecall recall, IFileOperation? archiving)
    : IFileOperation
{
    // Files stay offline rather than fill the volume beyond this.
    private const int MaxUsedPercent = 80;

    // On a volume that is fuller already, they may take this part of the free space.
    private const int FreeDivisor = 10;

    /// <summary>Blocks that the command may still recall, for all its paths; null before the first batch.</summary>
    public StrongBox<long?> Room { get; init; } = new();

    /// <summary>No file is recalled. The copies are duplicated within the archive.</summary>
    public bool IsOffline { get; init; }

    /// <summary>Files that were not recalled.</summary>
    public long OfflineCount { get; private set; }

    /// <inheritdoc/>
    public bool IsRecalling => true;

    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        foreach (var inode in inodes.Select(found => found.Inode).Where(inode => inode.IsFile))
            recall.Journal.Note(JournalEvent.Restore, inode.Ino, inode.Size);
        var failed = new ConcurrentDictionary<ulong, string?>();
        Room.Value ??= IsOffline ? 0 : CapacityOf(await volume.GetSpaceAsync(cancellationToken));
        var fitting = new List<InodeDescription>();

        // Small files first: only those that are online are packed into containers.
        foreach (var file in inodes.OrderBy(file => file.Inode.OfflineBlocks))
        {
            if ((long)file.Inode.OfflineBlocks > Room.Value)
            {
                OfflineCount++;
                continue;
            }

            Room.Value -= (long)file.Inode.OfflineBlocks;
            fitting.Add(file);
        }

        await recall.RunAsync(fitting, NoteFailure, cancellationToken);
        foreach (var (ino, reason) in failed)
        {
            finish(ino, FileResult.Failed(
                $"It was created, but its data was not recalled. {reason} Recall it later, or delete it."));
        }

        var restored = inodes.Where(found => !failed.ContainsKey(found.Inode.Ino)).ToList();
        if (archiving is not null)
        {
            await archiving.RunAsync(restored, Finish, cancellationToken);
            return;
        }

        foreach (var file in restored.Where(found => found.Inode.IsFile))
            finish(file.Inode.Ino, FileResult.Done);

        void NoteFailure(ulong ino, FileResult result)
        {
            if (result.Outcome == FileOutcome.Failed)
                failed[ino] = result.Message;
        }

        void Finish(ulong ino, FileResult result) => finish(ino, result.Outcome == FileOutcome.Failed
            ? FileResult.Failed($"It was restored, but has no copy of its own yet. {result.Message}")
            : FileResult.Done);
    }

    private static long CapacityOf(VolumeSpace space) => Math.Max(
        (long)space.FreeBlocks - (long)(space.TotalBlocks / 100 * (100 - MaxUsedPercent)),
        (long)space.FreeBlocks / FreeDivisor);
}
