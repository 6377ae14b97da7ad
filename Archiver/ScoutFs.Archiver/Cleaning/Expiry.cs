using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Decides for one cleaning which records stay, and deletes the copies of the others. Not thread-safe.
/// </summary>
/// <remarks>
/// <para>It works in steps: <see cref="BeginStepAsync"/>, <see cref="SelectAsync"/> for each inode, and
/// <see cref="CommitAsync"/>. File data is deleted last, when no record names it.</para>
/// <para>Only the volume that made a copy deletes it, and not even that one once another volume has been rebuilt from
/// its copies. A copy that backs offline blocks is kept, whatever the catalogue says. So are the
/// <see cref="BorrowedCopies"/>, with their records.</para>
/// </remarks>
internal sealed class Expiry(IArchiveVolume volume, ArchiveView store, ulong fsid, TimeProvider time)
{
    private readonly BorrowedCopies _borrowed = new(volume, store, fsid);
    private readonly InheritedCopies _inherited = new(store, fsid);
    private readonly PostponedDeletions _postponed = new(volume, store, fsid);
    private InodeCensus _census = new(volume, KeyRanges.Inodes);
    private ExpiredCopies _expired = new(store, fsid);
    private ContainerCleaner? _containers;

    // When the last of the dropped records stopped being current.
    private long _historyStart;

    /// <summary>Carries out its plans.</summary>
    public required DeletionExecutor Executor { get; init; }

    /// <summary>Corrects the times that wrong clocks have recorded.</summary>
    public required TimeCorrection Times { get; init; }

    /// <summary>The time and seq that deletions get.</summary>
    public required ClockLog.Entry Now { get; init; }

    /// <summary>A copy that no record names may belong to a batch in progress, unless it is from before this.</summary>
    public DateTimeOffset AbandonedBefore => DateTimeOffset.FromUnixTimeSeconds(Executor.SeenTime) - ClockLog.Grace;

    /// <summary>Where the retention period begins.</summary>
    public required RetentionLimit Limit { get; init; }

    /// <summary>The longer periods.</summary>
    public required RuleRetention Rules { get; init; }

    /// <summary>A step sees only some inodes, and examines their containers without listing the store.</summary>
    public required bool IsPartial { get; init; }

    /// <inheritdoc cref="ContainerReclaimer.MergedBytes"/>
    public required long MergedBytes { get; init; }

    /// <summary>Receives a message for each container that cannot be judged.</summary>
    public required Action<string> ReportDamage { get; init; }

    /// <summary>The counts so far.</summary>
    public required CleanResult Result { get; init; }

    /// <summary>False: deleted inodes keep their records as they are.</summary>
    public bool RecordsDeletions { get; set; } = true;

    /// <summary>Begins a step. The first also takes over what earlier cleanings have failed to delete.</summary>
    /// <param name="isDense">The step has all inodes of a range, so it can tell which containers are sparse.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task BeginStepAsync(bool isDense, CancellationToken cancellationToken)
    {
        _expired = new ExpiredCopies(store, fsid);
        if (_containers is null)
        {
            await _expired.ReadAsync(cancellationToken);
            await _borrowed.FindAsync(Executor.SeenTime, cancellationToken);
            (Result.IsPostponed, Executor.KnownLeases) = (_borrowed.IsRestoring, _borrowed.Leases);
        }

        _containers = new ContainerCleaner(volume, fsid, this, _borrowed, time) { SeesAllMembers = isDense };
    }

    /// <summary>Names the inodes that <see cref="SelectAsync"/> gets next, in ascending order.</summary>
    public void Expect(KeyRanges inodes)
    {
        _census = new InodeCensus(volume, inodes);
        _postponed.OnNewCensus();
    }

    /// <summary>Returns the records of an inode that stay, with that of its deletion if it has one now.</summary>
    public async ValueTask<(IReadOnlyList<InodeRecord> Kept, InodePresence Presence)> SelectAsync(
        IReadOnlyList<InodeRecord> all, CancellationToken cancellationToken)
    {
        Result.InodeCount++;
        await _inherited.ProtectAsync(all[^1].Copy, cancellationToken);
        var last = all[^1];
        var presence = await _census.FindAsync(last.Ino, cancellationToken);

        // Look the inode up again before recording an unlisted one as deleted.
        if (RecordsDeletions && !last.IsGone && (presence == InodePresence.Unlinked || (presence == InodePresence.Absent
            && await volume.FindInodeAsync(last.Ino, cancellationToken) is null))
            && !await _postponed.ContainsAsync(last, cancellationToken))
        {
            Result.DeletedCount++;
            ulong seq = Math.Max(last.Seq + 1, Now.Seq);
            all = [.. all, new InodeRecord { Ino = last.Ino, Seq = seq, Time = Now.Time, IsGone = true }];
        }
        else if (last.IsGone && presence == InodePresence.Linked)
        {
            // A crash or a snapshot rollback has undone its deletion.
            all = [.. all.Where(record => !record.IsGone)];
        }
        else if (last.IsGone && presence == InodePresence.Unlinked)
        {
            // A process may have it open and offline. Containers are cleaned by the times of the records.
            all = [.. all.Where(record => !record.IsGone), last with { Time = Math.Max(last.Time, Limit.Time) }];
        }

        // The tag of an unlinked file cannot be read, and may name any of its copies.
        bool keepsAll = presence == InodePresence.Unlinked || _borrowed.Holds(all);
        await Rules.LoadAsync(all, cancellationToken);
        var history = InodeHistory.Of(all, keepsAll ? RetentionLimit.None : Limit, Rules.LimitOf);
        if (ForgetsCopy(all, history) && await Rules.ExtendByPathAsync(all.Except(history.Kept), cancellationToken))
            history = InodeHistory.Of(all, Limit, Rules.LimitOf);
        if (ForgetsCopy(all, history) && await IsUntaggedAsync(last.Ino, cancellationToken))
            history = InodeHistory.Of(all, RetentionLimit.None);
        else if (!keepsAll && all.Count > 1 && ForgetsCopy(history.Kept, SelectByClock(history.Kept)))
            Result.UnprovedCount++;

        for (int i = 1, kept = 0; i < all.Count; i++)
        {
            if (kept < history.Kept.Count && ReferenceEquals(history.Kept[kept], all[i - 1]))
                kept++;
            else
                _historyStart = Math.Max(_historyStart, TimeOf(all[i]));
        }

        Result.ExpiredCount += history.Dropped.Count;
        _containers!.See(all, history.Kept);
        foreach (var copy in CopiesOf(history.Kept))
            _expired.Keep(copy);
        foreach (var copy in history.Dropped)
            _expired.Add(last.Ino, copy);
        return (history.Kept, presence);
    }

    /// <summary>Decides whether the record of a loss is removed. The history then starts no earlier than it.</summary>
    public bool TryExpireLoss(InodeRecord loss)
    {
        if (!Limit.IsAfter(loss))
            return false;
        _historyStart = Math.Max(_historyStart, Times.Apply([loss])[0].Time);
        return true;
    }

    /// <summary>Adds an object or a container that no record names.</summary>
    public void AddUnnamed(ulong ino, CopyRecord copy) => _expired.Add(ino, copy);

    /// <summary>Ends a step: records its intent, has the caller remove the records, and then plans and deletes the
    /// copies. It refreshes the snapshot, and changes its selection.</summary>
    public async Task CommitAsync(
        CatalogueSnapshot catalogue, Func<Task> removeRecords, CancellationToken cancellationToken)
    {
        await Executor.RequireAuthorityAsync(cancellationToken);
        if (await _borrowed.IsOutdatedAsync(cancellationToken))
            throw new StaleCleaningException();
        await _expired.SaveAsync(cancellationToken);

        // Saving a large list takes long, and no later rule or move brings a removed record back.
        if (await Rules.HasFolderMovedAsync(cancellationToken))
            throw new StaleCleaningException();
        await Executor.RequireAuthorityAsync(cancellationToken);
        await new HistoryCoverage(store, fsid).AdvanceAsync(_historyStart, cancellationToken);
        await removeRecords();

        // The copies of earlier lists, and those without a record, may have one that this step has not seen.
        var objects = _expired.Objects.ToList();
        if (objects.Count > 0 && await StoreMark.HasIndexAsync(store, cancellationToken))
        {
            await catalogue.RefreshAsync(KeyRanges.None, cancellationToken);
            var unnamed = await catalogue.FindUnnamedAsync(objects.Select(file => file.Copy.Key), cancellationToken);
            _ = objects.RemoveAll(file => !unnamed.Contains(file.Copy.Key));
        }

        var (plan, remaining) = (new List<Deletion>(), new List<(ulong Ino, CopyRecord Copy)>());
        foreach (var (ino, copy) in objects)
        {
            if (_borrowed.Contains(copy.Key) || await IsNeededAsync(ino, copy, cancellationToken))
                remaining.Add((ino, copy));
            else
                plan.Add(new Deletion(Deletion.Delete, copy.Key, copy.Keys, 1, (long)copy.Bytes));
        }

        _containers!.Examine(_expired.Members.Select(file => file.Copy));
        if (!Result.IsPostponed && await Executor.RunAsync(plan, cancellationToken))
        {
            await _containers.CleanAsync(store, catalogue, cancellationToken);
            if (await Executor.MayDeleteAsync(fsid, cancellationToken))
                await _expired.FinishAsync(remaining, cancellationToken);
        }

        Result.IsPostponed |= await _borrowed.IsOutdatedAsync(cancellationToken);
    }

    private static IEnumerable<CopyRecord> CopiesOf(IEnumerable<InodeRecord> records) =>
        records.Select(record => record.Copy).OfType<CopyRecord>();

    private static bool ForgetsCopy(IReadOnlyList<InodeRecord> all, InodeHistory history) =>
        history.Kept.Count < all.Count && CopiesOf(all).Except(CopiesOf(history.Kept)).Any();

    // Without a retention period, even a clock that has gone back lets records expire.
    private long TimeOf(InodeRecord record) =>
        Math.Max(Times.Apply([record])[0].Time, Limit.Time == Now.Time && !Rules.TrustsClock ? Times.LastAhead : 0);

    private InodeHistory SelectByClock(IReadOnlyList<InodeRecord> records) => InodeHistory.Of(
        records, Limit with { Seq = ulong.MaxValue }, one => Rules.LimitOf(one) with { Seq = ulong.MaxValue });

    // After a snapshot rollback, the catalogue has later states of a file than the volume does.
    private async Task<bool> IsNeededAsync(ulong ino, CopyRecord copy, CancellationToken cancellationToken)
    {
        if (await volume.FindInodeAsync(ino, cancellationToken) is not { } inode)
            return false;
        if ((await volume.FindTagAsync(ino, cancellationToken))?.Copy?.Key == copy.Key)
            return inode.OfflineBlocks > 0 || inode.DataVersion == copy.Version;
        return inode.OfflineBlocks > 0
            && ((await volume.FindReleasedAsync(ino, inode.DataVersion, cancellationToken))?.Key == copy.Key
                || await IsUntaggedAsync(ino, cancellationToken));
    }

    // Any copy of such a file may have its offline blocks, and only the records lead to it.
    private async Task<bool> IsUntaggedAsync(ulong ino, CancellationToken cancellationToken)
    {
        if (await volume.FindInodeAsync(ino, cancellationToken) is not { OfflineBlocks: > 0 })
            return false;

        // A file that cannot be described counts as untagged.
        return await volume.DescribeEachAsync([ino], null, cancellationToken) is not [var file]
            || UntaggedCopies.IsUntagged(file);
    }
}
