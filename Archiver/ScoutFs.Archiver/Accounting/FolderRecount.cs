using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Accounting;

/// <summary>Updates the <see cref="DerivedXattrs"/> of files that the change feed does not bring to the archiver in
/// time: those below outdated directories, those that were archived uncounted, and new ones for a quota.</summary>
/// <param name="volume">The volume.</param>
/// <param name="report">The log.</param>
/// <param name="pause">Awaited before each batch.</param>
internal sealed class FolderRecount(IArchiveVolume volume, MoverReport report, Func<CancellationToken, Task> pause)
{
    // The note that every archived change was counted.
    private const string Counted = "counted";
    private const int BatchInodes = 1000;

    // Further directories are found by the next pass.
    private const int MaxQueued = 10_000;

    /// <summary>Whether the files that were archived earlier are counted.</summary>
    public static async Task<bool> IsBackfilledAsync(IArchiveVolume volume, CancellationToken cancellationToken) =>
        (await volume.ListNotesAsync(cancellationToken)).Contains(Counted);

    /// <summary>Notes that an archiver which does not count has processed changes.</summary>
    public static async Task InvalidateAsync(IArchiveVolume volume, CancellationToken cancellationToken)
    {
        if (await IsBackfilledAsync(volume, cancellationToken))
            await volume.ChangeNotesAsync(null, [Counted], cancellationToken);
    }

    /// <summary>Counts those files, unless that was done. A counted file moves to the end of the change feed, so an
    /// interrupted pass loses little.</summary>
    /// <returns>Whether all are counted. If a file has failed, another pass must follow.</returns>
    public async Task<bool> BackfillAsync(ChangePositions positions, CancellationToken cancellationToken)
    {
        if (await IsBackfilledAsync(volume, cancellationToken))
            return true;
        ulong committed = await volume.GetCommittedSeqAsync(cancellationToken);
        bool isComplete = await UpdateAsync(
            volume.ListChangesAsync(1, committed, cancellationToken)
                .Where(change => positions.IsDone(change.Ino, change.Seq))
                .Select(change => change.Ino),
            null,
            cancellationToken);
        if (isComplete)
            await volume.ChangeNotesAsync(Counted, [], cancellationToken);
        return isComplete;
    }

    /// <summary>Counts the changes of some shards from a seq on, also uncommitted ones.</summary>
    /// <returns>The seq to continue from.</returns>
    public async Task<ulong> CountAheadAsync(ulong first, IReadOnlySet<int> shards, CancellationToken cancellationToken)
    {
        ulong committed = await volume.GetCommittedSeqAsync(cancellationToken);
        _ = await UpdateAsync(
            volume.ListChangesFromAsync(first, committed, cancellationToken)
                .Select(change => change.Ino)
                .Where(ino => shards.Contains(ShardAssignment.ShardOf(ino))),
            null,
            cancellationToken);
        return committed + 1;
    }

    /// <summary>Makes the root outdated if the policy has changed.</summary>
    public Task CheckRootAsync(CancellationToken cancellationToken) =>
        UpdateAsync(new[] { InodeState.RootIno }.ToAsyncEnumerable(), null, cancellationToken);

    /// <summary>Examines the outdated directories of some shards, and those that this reveals below them.</summary>
    /// <returns>Whether any was finished. One with an entry that has failed stays outdated.</returns>
    public async Task<bool> RecountAsync(IReadOnlySet<int> shards, CancellationToken cancellationToken)
    {
        var outdated = new Stack<ulong>(await volume.ListUsageAsync(TotalKind.Outdated, cancellationToken)
            .Select(total => total.Id)
            .Where(ino => shards.Contains(ShardAssignment.ShardOf(ino)))
            .Take(MaxQueued)
            .ToListAsync(cancellationToken));
        bool hasAny = false;
        while (outdated.TryPop(out ulong ino))
        {
            var failure = await Attempt.CatchAsync(
                async () => hasAny |= await RecountAsync(ino, outdated, cancellationToken),
                VolumeCallException.IsOfInode);
            if (failure is VolumeCallException { Fault: VolumeFault.Refused })
                await WarnAsync(ino, failure, cancellationToken);
        }

        return hasAny;
    }

    private async Task<bool> RecountAsync(ulong ino, Stack<ulong> outdated, CancellationToken cancellationToken)
    {
        string xattr = DerivedXattrs.OutdatedXattrOf(ino);
        if (await volume.PeekAsync([ino], cancellationToken) is not [var found] || !found.Derived.ContainsKey(xattr))
            return true;
        await DerivedXattrs.ResetAsync(volume, found, (_, cause) => Task.FromException(cause), cancellationToken);
        var entries = volume.ListDirectoryAsync(ino, cancellationToken).Select(entry => entry.Ino);
        if (!await UpdateAsync(entries, outdated, cancellationToken))
            return false;
        await volume.RemoveXattrAsync(ino, xattr, cancellationToken);
        return true;
    }

    // Returns whether none has failed.
    private async Task<bool> UpdateAsync(
        IAsyncEnumerable<ulong> inos, Stack<ulong>? outdated, CancellationToken cancellationToken)
    {
        bool isComplete = true;
        await foreach (ulong[] batch in inos.Chunk(BatchInodes).WithCancellation(cancellationToken))
        {
            await pause(cancellationToken);
            var inodes = await volume.PeekEachAsync([.. batch.Distinct()], FailAsync, cancellationToken);
            var changes = await DerivedXattrs.UpdateAsync(volume, inodes, FailAsync, cancellationToken);
            foreach (var (ino, name, _) in changes)
            {
                if (outdated?.Count < MaxQueued && name == DerivedXattrs.OutdatedXattrOf(ino))
                    outdated.Push(ino);
            }
        }

        return isComplete;

        Task FailAsync(ulong ino, Exception cause)
        {
            isComplete = false;
            return WarnAsync(ino, cause, cancellationToken);
        }
    }

    private async Task WarnAsync(ulong ino, Exception cause, CancellationToken cancellationToken) =>
        report.Warn($"{await volume.NameAsync(ino, cancellationToken)} cannot be counted: {cause.Message}");
}
