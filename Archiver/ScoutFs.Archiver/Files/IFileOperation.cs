using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Something that an administrator does to files. It is safe beside running movers.</summary>
internal interface IFileOperation
{
    /// <summary>It recalls offline files, so it gets those last, in the order of their copies.</summary>
    bool IsRecalling => false;

    /// <summary>Processes a batch. A failure of the whole store or volume is thrown.</summary>
    /// <param name="inodes">Distinct inodes of any type.</param>
    /// <param name="finish">Called once for each regular file, with its inode number, from any thread.</param>
    /// <param name="cancellationToken">Cancels the call; finished files stay finished.</param>
    Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken);
}
