using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Verifying;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Verifies the files of a <see cref="TreeWalk"/>. The check reports and counts what it finds.</summary>
internal sealed class FileChecking(ArchiveCheck check, CatalogueSnapshot catalogue, ChangePositions positions)
    : IFileOperation
{
    /// <inheritdoc/>
    public Task RunAsync(
        IReadOnlyList<InodeDescription> inodes,
        Action<ulong, FileResult> finish,
        CancellationToken cancellationToken) =>
        check.CheckFilesAsync(catalogue, [.. inodes.Select(file => file.Inode.Ino)], positions, cancellationToken);
}
