using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Finds the cartridges that have the current data of files. Not thread-safe.</summary>
/// <param name="contents">The first store.</param>
/// <param name="stores">The tape stores to look in.</param>
/// <param name="found">Receives each file, once for each of its cartridges.</param>
internal sealed class FileLocating(
    ContentsArchive contents,
    IEnumerable<ArchiveStore> stores, Func<InodeState, ArchiveStore, string, Task> found) : IFileOperation
{
    /// <summary>The files with data that is on none of the cartridges.</summary>
    public long UnplacedCount { get; private set; }

    /// <inheritdoc/>
    public async Task RunAsync(
        IReadOnlyList<InodeDescription> inodes, Action<ulong, FileResult> finish, CancellationToken cancellationToken)
    {
        var files = inodes.Where(file => file.Inode.IsFile).Select(file => (file.Inode, Copy: OfflineCopy.Of(file)));
        foreach (var same in files.GroupBy(file => file.Copy?.Key))
        {
            bool isOnTape = false;
            foreach (var store in same.Key is null ? [] : stores)
            {
                var keys = await contents.ForStore(store).FindKeysAsync(same.First().Copy!, cancellationToken);
                foreach (string barcode in (await store.LocateAsync(keys[0], cancellationToken)).Distinct())
                {
                    isOnTape = true;
                    foreach (var (inode, _) in same)
                        await found(inode, store, barcode);
                }
            }

            foreach (var (inode, _) in same)
                finish(inode.Ino, FileResult.Done);
            UnplacedCount += isOnTape ? 0 : same.Count(file => file.Inode.Size > 0);
        }
    }
}
