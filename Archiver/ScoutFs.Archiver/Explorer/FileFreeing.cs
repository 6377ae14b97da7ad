using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Explorer;

/// <summary>"Free up space": unpins files and directories, and releases the files.</summary>
internal sealed class FileFreeing(IArchiveVolume volume, IFileOperation releasing) : IFileOperation
{
    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        var unpinned = new List<ulong>();
        await new FilePinning(volume, recall: null).RunAsync(inodes, Collect, cancellationToken);
        var files = await volume.DescribeAsync(unpinned, cancellationToken);
        foreach (ulong ino in unpinned.Except(files.Select(file => file.Inode.Ino)))
            finish(ino, FileResult.Deleted);
        await releasing.RunAsync(files, finish, cancellationToken);

        void Collect(ulong ino, FileResult result)
        {
            if (result.Outcome is FileOutcome.Done or FileOutcome.Unchanged)
                unpinned.Add(ino);
            else
                finish(ino, result);
        }
    }
}
