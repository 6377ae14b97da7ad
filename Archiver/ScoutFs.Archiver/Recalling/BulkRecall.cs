using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Recalls many whole files.</summary>
internal sealed class BulkRecall(ContentsRecall recall)
{
    // Members are staged when this much has been read. The call copies them twice, once into a buffer that its thread
    // keeps, and whose size is a power of two.
    private const int StageBytes = 448 << 10;

    /// <summary>Recalls whole files in the order of their copies. A failed file does not stop the others.</summary>
    /// <param name="files">Distinct files with offline blocks.</param>
    /// <param name="parallelCount">The number of containers and separate objects to read concurrently.</param>
    /// <param name="done">Called once for each file, on any thread.</param>
    /// <param name="cancellationToken">Cancels the recall. Blocks already staged stay online.</param>
    /// <exception cref="VolumeCallException">The mount has ended.</exception>
    public async Task RecallManyAsync(
        IEnumerable<InodeDescription> files,
        int parallelCount,
        Action<RecallOutcome> done,
        CancellationToken cancellationToken)
    {
        var objects = files.GroupBy(file => OfflineCopy.Of(file)?.Key)
            .OrderBy(same => same.Key, StringComparer.Ordinal);
        await Parallel.ForEachAsync(
            objects,
            Concurrency.Of(parallelCount, cancellationToken),
            async (same, end) => await RecallObjectAsync(same, long.MaxValue, done, end));
        await recall.Stores.SaveEvidenceAsync(cancellationToken);
    }

    /// <summary>Recalls the files whose copies are in one object, each up to a length.</summary>
    public async Task RecallObjectAsync(
        IEnumerable<InodeDescription> files, ulong length, Action<RecallOutcome> done, CancellationToken end)
    {
        foreach (var file in files)
            recall.Stores.Journal.Locate(file);
        var isWhole = files.Select(file => (file.Inode, Copy: OfflineCopy.Of(file)))
            .OrderBy(file => file.Copy?.Offset)
            .ToLookup(file => file.Copy is { IsMember: true } copy
                && ContentsRecall.IsAllOffline(file.Inode) && file.Inode.Size == copy.Size);
        var members = isWhole[true].Select(file => (file.Inode, Copy: file.Copy!));
        var left = isWhole.Contains(true) ? await RecallMembersAsync([.. members], done, end) : [];

        // If the store fails for one file of an object, it is not asked again for the others.
        StoreException? failure = null;
        foreach (ulong ino in left.Concat(isWhole[false].Select(file => file.Inode.Ino)))
        {
            var outcome = failure is null ? await TryRecallAsync(ino, length, end) : new RecallOutcome(ino, 0, failure);
            failure = outcome.Failure is StoreException { IsLoss: false, IsOfPart: false } outage ? outage : null;
            done(outcome);
        }
    }

    private async Task<RecallOutcome> TryRecallAsync(ulong ino, ulong length, CancellationToken cancellationToken)
    {
        try
        {
            return new RecallOutcome(ino, await recall.RecallAsync(ino, 0, length, cancellationToken), null);
        }
        catch (Exception exception) when (exception is StoreException or DamagedCopyException
            or VolumeCallException { Fault: not VolumeFault.Lost })
        {
            return new RecallOutcome(ino, 0, exception);
        }
    }

    // Reads a container once, front to back. Returns the files that are left to a recall of their own.
    private async Task<List<ulong>> RecallMembersAsync(
        List<(InodeState Inode, CopyRecord Copy)> files, Action<RecallOutcome> done, CancellationToken cancellation)
    {
        var left = new List<ulong>();
        var stages = new List<(InodeState Inode, ReadOnlyMemory<byte> Data)>();
        long bytes = 0;
        bool hasFailed = false;
        var last = files[^1].Copy;
        await using var cursors = new ContainerCursors(last.Key, (long)(last.Offset + last.Bytes));
        foreach (var (inode, copy) in files)
        {
            if (hasFailed || !await TryReadAsync(inode, copy))
                left.Add(inode.Ino);
            else if ((bytes += (long)copy.Bytes) >= StageBytes)
                await StageAsync();
        }

        await StageAsync();
        return left;

        async Task<bool> TryReadAsync(InodeState inode, CopyRecord copy)
        {
            try
            {
                await recall.Sources.ReadAsync(
                    inode.Ino,
                    copy,
                    async from => stages.Add((inode, await cursors.In(from.Store).ReadAsync(copy, cancellation))),
                    cancellation);
                return true;
            }
            catch (Exception exception) when (exception is StoreException or DamagedCopyException)
            {
                hasFailed = exception is StoreException { IsOfPart: false };
                return false;
            }
        }

        async Task StageAsync()
        {
            var staged = await recall.StageMembersAsync(stages, cancellation);
            left.AddRange(stages.Select(file => file.Inode.Ino).Except(staged.Select(inode => inode.Ino)));
            foreach (var inode in staged)
                done(new RecallOutcome(inode.Ino, inode.Size, null));
            (stages, bytes) = ([], 0);
        }
    }
}
