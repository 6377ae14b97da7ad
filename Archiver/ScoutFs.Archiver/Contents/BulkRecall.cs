using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Contents;

/// <summary>Recalls many whole files.</summary>
internal sealed class BulkRecall(ContentsRecall recall)
{
    // Files that are described in one call. The files of a container are usually neighbors in a tree.
    private const int FilesOfBatch = 4000;

    /// <summary>Recalls whole files, one container at a time. A failed file does not stop the others.</summary>
    /// <param name="inos">The files; those of a directory should be next to each other.</param>
    /// <param name="parallelCount">The number of containers and separate objects to read concurrently.</param>
    /// <param name="done">Called once for each file, on any thread.</param>
    /// <param name="cancellationToken">Cancels the recall. Blocks already staged stay online.</param>
    /// <exception cref="VolumeCallException">The mount has ended.</exception>
    public async Task RecallManyAsync(
        IEnumerable<ulong> inos, int parallelCount, Action<RecallOutcome> done, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = parallelCount,
            CancellationToken = cancellationToken,
        };
        foreach (ulong[] batch in inos.Distinct().Chunk(FilesOfBatch))
        {
            // A file that is refused here fails again by itself, and is reported then.
            var files = await recall.Volume.DescribeEachAsync(
                batch, (_, _) => Task.CompletedTask, cancellationToken);
            var online = files.Where(file => file.Inode.OfflineBlocks == 0).Select(file => file.Inode.Ino).ToList();
            online.ForEach(ino => done(new RecallOutcome(ino, 0, null)));
            var members = files
                .Where(file => file.Inode.OfflineBlocks > 0 && OfflineCopy.Of(file) is { IsMember: true })
                .ToList();
            var others = batch.Except(online).Except(members.Select(file => file.Inode.Ino));
            var jobs = members.GroupBy(file => OfflineCopy.Of(file)!.Key)
                .Select(Func<CancellationToken, Task> (group) => end => RecallMembersAsync([.. group], done, end))
                .Concat(others.Select(Func<CancellationToken, Task> (ino) => async end =>
                    done(await TryRecallAsync(ino, end))));
            await Parallel.ForEachAsync(jobs, options, async (job, end) => await job(end));
        }
    }

    private async Task<RecallOutcome> TryRecallAsync(ulong ino, CancellationToken cancellationToken)
    {
        try
        {
            return new RecallOutcome(ino, await recall.RecallAsync(ino, 0, long.MaxValue, cancellationToken), null);
        }
        catch (Exception exception) when (exception is StoreException or DamagedCopyException
            or VolumeCallException { Fault: not VolumeFault.Lost })
        {
            return new RecallOutcome(ino, 0, exception);
        }
    }

    // Files that are wholly offline are staged together. All others fall back to a single-file recall.
    private async Task RecallMembersAsync(
        List<InodeDescription> files, Action<RecallOutcome> done, CancellationToken cancellationToken)
    {
        var stages = new List<(InodeState Inode, ReadOnlyMemory<byte> Data)>();
        Exception? ofContainer = null;
        foreach (var file in files)
        {
            var (inode, copy) = (file.Inode, OfflineCopy.Of(file)!);
            if (ofContainer is not null)
            {
                done(new RecallOutcome(inode.Ino, 0, ofContainer));
            }
            else if (ContentsRecall.IsAllOffline(inode) && inode.Size == copy.Size
                && await TryReadAsync(inode.Ino, copy) is { } data)
            {
                stages.Add((inode, data));
            }
            else
            {
                var outcome = await TryRecallAsync(inode.Ino, cancellationToken);
                ofContainer = outcome.Failure as StoreException;
                done(outcome);
            }
        }

        var failures = await recall.Volume.StageFilesAsync(stages, cancellationToken);
        foreach (var (inode, _) in stages)
        {
            done(failures.ContainsKey(inode.Ino)
                ? await TryRecallAsync(inode.Ino, cancellationToken)
                : new RecallOutcome(inode.Ino, inode.Size, null));
        }

        async Task<byte[]?> TryReadAsync(ulong ino, CopyRecord copy)
        {
            try
            {
                byte[] data = new byte[copy.Size];
                await recall.Sources.ReadAsync(
                    ino,
                    copy,
                    async archive => await archive.ReadPieceAsync(
                        copy, (await archive.ReadMapAsync(copy, cancellationToken))[0], data, cancellationToken),
                    cancellationToken);
                return data;
            }
            catch (Exception exception) when (exception is StoreException or DamagedCopyException)
            {
                return null;
            }
        }
    }
}
