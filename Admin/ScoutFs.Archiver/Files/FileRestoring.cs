using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Completes files that <see cref="TreeRestore"/> made: recalls them from the copies that they borrowed, and
/// archives them, so that they no longer depend on copies that <c>clean</c> will delete.</summary>
/// <remarks>If this is interrupted, a mover does the same: see <see cref="Catalogue.FileTag.IsBorrowed"/>.</remarks>
internal sealed class FileRestoring(FileRecall recall, IFileOperation archiving) : IFileOperation
{
    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        var failed = new ConcurrentDictionary<ulong, string?>();
        await recall.RunAsync(inodes, NoteFailure, cancellationToken);
        foreach (var (ino, reason) in failed)
            finish(ino, FileResult.Failed($"It was created, but cannot be read yet. {reason}"));
        await archiving.RunAsync(
            [.. inodes.Where(found => !failed.ContainsKey(found.Inode.Ino))], Finish, cancellationToken);

        void NoteFailure(ulong ino, FileResult result)
        {
            if (result.Outcome == FileOutcome.Failed)
                failed[ino] = result.Message;
        }

        void Finish(ulong ino, FileResult result) => finish(ino, result.Outcome == FileOutcome.Failed
            ? FileResult.Failed($"It was restored, but has no copy of its own yet. {result.Message}")
            : FileResult.Done);
    }
}
