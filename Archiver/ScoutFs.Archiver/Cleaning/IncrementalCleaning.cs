using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>Cleans an indexed catalogue at a cost that follows the changes. For one run.</summary>
/// <remarks>
/// <para>It examines the inodes that have changed or were deleted, and those that an earlier cleaning has listed as
/// due. Their expired records are canceled by appended lines, and leave the catalogue with a later merge.</para>
/// <para>An inode that it misses only keeps its copies longer. A <i>sweep</i> of all inodes finds it, when the
/// cleanings since the last one have earned that.</para>
/// </remarks>
internal sealed class IncrementalCleaning(
    IArchiveVolume volume,
    ArchiveView store,
    ulong fsid,
    CatalogueSnapshot catalogue,
    Expiry expiry,
    TimeProvider time)
{
    /// <summary>Each cleaning earns the sweep of this many inodes, and of as many as it has examined.</summary>
    public const long CreditOfCleaning = 30_000;

    private const string Kind = "clean";
    private const int BytesOfInode = 120;
    private const int InodesOfStep = 40_000;
    private const int ChangesOfRound = 1_000_000;
    private const long DaySeconds = 24 * 3600;
    private const long Immediately = long.MinValue / 2;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxDeletionDelay = TimeSpan.FromMinutes(1);

    private readonly DatedLists _due = new(store, StoreKeys.OfVolume(fsid) + "due/");
    private readonly long _started = time.GetTimestamp();

    /// <summary>Merges the batches that it appends.</summary>
    public required CatalogueMerger Merger { get; init; }

    /// <summary>Receives the part whose damage ends the cleaning.</summary>
    public required DamagedParts Damaged { get; init; }

    // Other archivers lack these options, so a slice that they sweep, or have swept, would keep too much.
    private bool SweepsAlone => expiry.Rules.TrustsClock || expiry.Rules.Shortened.Count > 0;

    /// <summary>Examines the changes, and then sweeps if that is wanted, due or unfinished.</summary>
    public async Task RunAsync(bool isFull, CancellationToken cancellationToken)
    {
        var (positions, _) = await MoverGroup.ReadAllAsync(store, fsid, cancellationToken);
        ulong archived = Math.Min(expiry.Now.Seq, positions.ToDurable().Min());
        var state = await CleanState.ReadAsync(store, fsid, cancellationToken);
        isFull |= state is null || state.CommittedSeq > expiry.Now.Seq || !catalogue.IsIndexed
            || state.Credit * BytesOfInode >= catalogue.Bytes;
        if (state is not null)
            await ExamineChangesAsync(state, archived, cancellationToken);

        // A change that is not archived yet is examined once more. A file that keeps failing must not add up.
        state = new CleanState(
            Math.Max(archived, Math.Min(state?.CommittedSeq ?? 0, expiry.Now.Seq)),
            expiry.Now.Seq,
            (state?.Credit ?? 0) + CreditOfCleaning + expiry.Result.InodeCount,
            state?.Sweep);
        if (isFull || state.Sweep is not null)
        {
            await (SweepsAlone ? SweepAloneAsync(cancellationToken) : ShareSweepAsync(state, cancellationToken));
            await FinishSweepAsync(cancellationToken);
            state = state with { Credit = 0, Sweep = null };
        }

        await state.WriteAsync(store, fsid, cancellationToken);
    }

    /// <summary>Takes slices of an unfinished sweep until none is free.</summary>
    public async Task HelpAsync(CancellationToken cancellationToken)
    {
        expiry.RecordsDeletions = false;
        string? id = (await CleanState.ReadAsync(store, fsid, cancellationToken))?.Sweep;
        var passes = await SharedPass.ListAsync(store, fsid, Kind, time, cancellationToken);
        if (passes.FirstOrDefault(one => one.Id == id) is { } pass)
            await TakeSlicesAsync(pass, cancellationToken);
    }

    private async Task ExamineChangesAsync(CleanState state, ulong archived, CancellationToken cancellationToken)
    {
        // Before any step adds lists.
        var lists = await _due.ListAsync(expiry.Limit, cancellationToken);
        var inodes = new InodeSet();
        await foreach (var change in volume.ListChangesAsync(state.Seq + 1, ulong.MaxValue, cancellationToken)
            .Concat(volume.ListUncommittedAsync(expiry.Now.Seq, cancellationToken)))
        {
            if (inodes.Count >= ChangesOfRound)
            {
                await DeletedInodes.AddAsync(inodes, volume, catalogue, Refuse, cancellationToken);
                await ExamineAsync(inodes, cancellationToken);
                if (change.Seq <= archived)
                    await (state with { Seq = change.Seq - 1 }).WriteAsync(store, fsid, cancellationToken);
                inodes = new InodeSet();
            }

            _ = inodes.Add(change.Ino);
        }

        await DeletedInodes.AddAsync(inodes, volume, catalogue, Refuse, cancellationToken);
        foreach (string list in lists)
        {
            foreach (string line in await _due.ReadAsync(list, cancellationToken))
                _ = ulong.TryParse(line, CultureInfo.InvariantCulture, out ulong ino) && inodes.Add(ino);
        }

        // The records of losses.
        _ = inodes.Add(0);
        await ExamineAsync(inodes, cancellationToken);
        foreach (string list in lists)
            await store.DeleteAsync(list, cancellationToken);
    }

    private async Task ExamineAsync(InodeSet inodes, CancellationToken cancellationToken)
    {
        var (start, done) = (time.GetTimestamp(), 0L);
        foreach (ulong[] some in inodes.List().Chunk(InodesOfStep))
        {
            await StepAsync(KeyRanges.Of(some), isDense: false, cancellationToken);
            done += some.Length;
            expiry.Result.Phase = "Examining changes: " + SharedPass.TextOf(
                (double)done / inodes.Count, time.GetElapsedTime(start) / done * (inodes.Count - done));
        }
    }

    private async Task SweepAloneAsync(CancellationToken cancellationToken)
    {
        // The sweep counts the changed inodes again.
        expiry.Result.UnprovedCount = 0;
        var ends = await catalogue.SliceAsync(0, cancellationToken);
        var (start, low) = (time.GetTimestamp(), 0UL);
        foreach (var (done, high) in ends.Index())
        {
            expiry.Result.Phase = "Sweeping all inodes: " + SharedPass.TextOf(
                (double)done / ends.Count, done == 0 ? null : time.GetElapsedTime(start) / done * (ends.Count - done));
            while (low <= high)
                low = await SweepStepAsync(low, high, cancellationToken);
        }
    }

    private async Task ShareSweepAsync(CleanState state, CancellationToken cancellationToken)
    {
        var passes = await SharedPass.ListAsync(store, fsid, Kind, time, cancellationToken);
        if (passes.FirstOrDefault(one => one.Id == state.Sweep) is not { } pass)
        {
            // A finished pass stays until here, because other processes may be waiting for its last slice.
            foreach (var old in passes)
                await old.DeleteAsync(cancellationToken);
            var work = ("", 0UL, await catalogue.SliceAsync(0, cancellationToken));
            pass = await SharedPass.BeginAsync(store, fsid, Kind, work, time, cancellationToken);
        }

        await (state with { Sweep = pass.Id }).WriteAsync(store, fsid, cancellationToken);
        for (int polls = 0; !pass.IsDone; polls++)
        {
            await Task.Delay(polls == 0 ? TimeSpan.Zero : PollInterval, time, cancellationToken);
            await TakeSlicesAsync(pass, cancellationToken);
            expiry.Result.Phase = $"Waiting for other archivers to sweep: {pass.Describe()}";
        }
    }

    private async Task FinishSweepAsync(CancellationToken cancellationToken)
    {
        expiry.Result.Phase = "Listing the store";
        await expiry.BeginStepAsync(isDense: false, cancellationToken);
        await new UnnamedCopies(volume, store, fsid, expiry).ProposeContainersAsync(catalogue, cancellationToken);
        expiry.Result.HasSwept = true;
        await expiry.CommitAsync(catalogue, () => Task.CompletedTask, cancellationToken);
        await store.DropUnfinishedAsync(expiry.AbandonedBefore.UtcDateTime, cancellationToken);
    }

    private async Task TakeSlicesAsync(SharedPass pass, CancellationToken cancellationToken)
    {
        while (true)
        {
            await using var slice = await pass.TryTakeAsync(cancellationToken);
            if (slice is null)
                return;
            expiry.Result.Phase = $"Sweeping all inodes: {pass.Describe()}";
            ulong low = ulong.TryParse(slice.State, CultureInfo.InvariantCulture, out ulong next) ? next : slice.Low;
            while (low <= slice.High)
            {
                low = await SweepStepAsync(low, slice.High, cancellationToken);
                slice.State = low.ToString(CultureInfo.InvariantCulture);
            }

            await slice.CompleteAsync("", cancellationToken);
        }
    }

    // Returns the inode at which the next step begins.
    private async Task<ulong> SweepStepAsync(ulong low, ulong high, CancellationToken cancellationToken)
    {
        // A restore needs one deletion time for a tree, and none before the tree existed. So the deletions that helpers
        // and later steps find are listed as due, for the next cleaning.
        expiry.RecordsDeletions &= time.GetElapsedTime(_started) < MaxDeletionDelay;
        ulong end = Math.Min(high, await catalogue.FindEndAsync(low, InodesOfStep * BytesOfInode, cancellationToken));
        await StepAsync(KeyRanges.Between(low, end), isDense: true, cancellationToken);
        return end + 1;
    }

    private async Task StepAsync(KeyRanges inodes, bool isDense, CancellationToken cancellationToken)
    {
        await expiry.BeginStepAsync(isDense, cancellationToken);
        await catalogue.RefreshAsync(inodes, cancellationToken);
        var unnamed = new UnnamedCopies(volume, store, fsid, expiry);
        var losses = await catalogue.ListLossesAsync(cancellationToken);
        List<InodeRecord> lines = [.. losses.Where(expiry.TryExpireLoss).Select(loss => loss.ToExpiry())];
        var due = new List<(long Time, ulong Ino)>();
        var added = new HashSet<ulong>();

        // A file comes back with its deleted directory only if its own deletion was not recorded earlier.
        for (var next = inodes; await ExamineAsync(next) is { Count: > 0 } directories;)
            await catalogue.SelectAsync(next = KeyRanges.Of(directories), cancellationToken);
        if (inodes.Contains(0))
            await unnamed.ProposeAsync(cancellationToken);
        if (isDense)
            await unnamed.FindAsync(inodes, cancellationToken);
        foreach (var day in due.GroupBy(inode => inode.Time / DaySeconds))
            await _due.AddAsync(day.Min(one => one.Time), 0, day.Select(one => $"{one.Ino}"), cancellationToken);
        await expiry.CommitAsync(
            catalogue, () =>
                CatalogueWriter.AppendAsync(store, fsid, lines, time.GetUtcNow(), cancellationToken),
                cancellationToken);
        _ = await Merger.MergeAsync(cancellationToken);

        // Returns the deleted directories of the inodes that it has found deleted, unless the step has them.
        async Task<List<ulong>> ExamineAsync(KeyRanges selected)
        {
            var directories = new List<ulong>();
            expiry.Expect(selected);
            await foreach (var records in catalogue.ReadInodesAsync(Refuse, cancellationToken))
            {
                unnamed.See(records);
                var (kept, presence) = await expiry.SelectAsync(records, cancellationToken);
                AddDifference(records, kept, lines);
                bool isGone = kept is [] or [.., { IsGone: true }];
                bool isSettled = presence == (isGone ? InodePresence.Absent : InodePresence.Linked);
                long? next = isSettled ? InodeHistory.FindNextExpiry(kept, expiry.Rules.ExtraSecondsOf) : Immediately;
                if (next is { } dueTime)
                    due.Add((dueTime, records[0].Ino));
                foreach (ulong parent in records[^1].Links.Where(_ => isGone).Select(link => link.Directory))
                {
                    if (!inodes.Contains(parent) && added.Add(parent)
                        && await volume.FindInodeAsync(parent, cancellationToken) is null)
                        directories.Add(parent);
                }
            }

            return directories;
        }
    }

    private static void AddDifference(
        IReadOnlyList<InodeRecord> before, IReadOnlyList<InodeRecord> after, List<InodeRecord> lines)
    {
        if (before.SequenceEqual(after))
            return;
        var dropped = before.Except(after).ToList();
        var names = dropped.SelectMany(IndexEntries.NamesOf)
            .ExceptBy(after.SelectMany(IndexEntries.NamesOf).Select(entry => entry.Place), entry => entry.Place);
        lines.AddRange(dropped.Concat(names).Select(line => line.ToExpiry()).Concat(after.Except(before)));
    }

    // An inode's history may be incomplete, and nothing would examine it again.
    private void Refuse(CatalogueGap gap)
    {
        if (!gap.IsMissing)
            Damaged.Add(gap);
        throw CatalogueCleaner.Refusal(gap);
    }
}
