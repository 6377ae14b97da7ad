using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Archiver.Releasing;

/// <summary>Releases archived files when the volume is filling up. Not thread-safe.</summary>
/// <remarks>A file is released only if <see cref="ReleaseGate"/> has accepted its copies, and only if they match
/// its current data. The release names the data_version, so it fails if the file changes at the last moment.</remarks>
internal sealed class SpaceReleaser(
    IArchiveVolume volume,
    ulong fsid,
    ReleaseSettings settings,
    IReadOnlyList<string> exclude,
    ContentsArchive contents,
    MoverReport report,
    TimeProvider time)
{
    // Files released in one call. In cluster mode, the latency of a call is mostly lock waits.
    private const int FilesOfCall = 64;
    private const int ParallelCount = 4;
    private const ulong BlockBytes = 4096;
    private const int UrgentPercent = 97;

    // Bounds the concurrent reads of one call, as if each had a full buffer.
    private const long VerifiedBytes = 64 << 20;

    // A call frees nothing before all of its copies are read, so it takes no further file after 1 GiB.
    private const ulong BlocksOfCall = 1 << 18;

    private static readonly TimeSpan DatingInterval = TimeSpan.FromHours(1);

    private readonly ReplicationBacklog _backlog = new(fsid);
    private readonly ReleaseSettings _settings = settings;
    private readonly ExcludedPaths _excluded = new(exclude);

    // By cause, so that many pinned files do not delay a few that wait for replication.
    private readonly SkippedFiles _kept = new(time);
    private readonly SkippedFiles _recent = new(time);
    private readonly SkippedFiles _lackingCopies = new(time);
    private readonly SkippedFiles _overdue = new(time);

    // Interlocked: flags of ReleaseObstacles.
    private int _obstacles;
    private ulong _minFreeBlocks;
    private long? _datedAt;

    /// <summary>Whether a blocked operation needs the online data of a file.</summary>
    public Func<ulong, bool> IsHeld { get; init; } = _ => false;

    /// <summary>Whether the running movers differ in their policies. A pass then ends.</summary>
    public Func<bool> PoliciesDiffer { get; init; } = () => false;

    /// <summary>Awaited before verified files are released, also concurrently. It throws to end the work.</summary>
    public Func<CancellationToken, Task> Releasing { get; init; } = _ => Task.CompletedTask;

    /// <summary>Whether more copies are verified concurrently in a distant store.</summary>
    public bool FollowsLatency { get; init; }

    /// <summary>Returns what waiting calls need. The volume counts as full while that is not free.</summary>
    public Func<ulong> WantedBlocks { get; init; } = () => 0;

    /// <summary>What has kept the files online that were last found to lack copies.</summary>
    public ReleaseObstacles Obstacles => (ReleaseObstacles)Volatile.Read(ref _obstacles);

    /// <summary>The last pass has left as much space free as was wanted.</summary>
    public bool HasEnoughSpace { get; private set; }

    /// <summary>The last pass was not allowed to release any file.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Releases files of the given shards until enough space is free or no candidate is left.</summary>
    /// <returns>Files that were released.</returns>
    public async Task<int> ReleaseAsync(IReadOnlySet<int> shards, CancellationToken cancellationToken)
    {
        var space = await volume.GetSpaceAsync(cancellationToken);

        // The margin is for the blocks that nodes hold, and for the callers' next writes.
        _minFreeBlocks = WantedBlocks() is > 0 and ulong wanted ? wanted + (space.TotalBlocks / 100) : 0;
        double percent = space.FreeBlocks < _minFreeBlocks ? 100 : space.UsedPercent;
        (HasEnoughSpace, IsRefused) = (space.FreeBlocks >= _minFreeBlocks, false);
        if (percent < _settings.StartPercent || await IsRefusedAsync(cancellationToken))
            return 0;
        _ = _kept.BeginPass(percent >= UrgentPercent);
        _ = _recent.BeginPass(percent >= UrgentPercent);
        if (_lackingCopies.BeginPass(percent >= UrgentPercent))
            _obstacles = 0;
        var (count, isEnough) = await ReleaseAsync(space, _settings, shards, OldUses(_settings), cancellationToken);
        bool hasMinAge = _settings.MinAge > TimeSpan.Zero
            || _settings.Policies.Any(policy => policy.MinAge > TimeSpan.Zero);
        bool isEmergency = _settings.EmergencyPercent > 0 && percent >= _settings.EmergencyPercent;
        var urgent = isEmergency ? _settings.WithoutMinAge() : _settings;
        if (count == 0 && !isEnough && hasMinAge && isEmergency)
        {
            report.Warn(
                $"The volume is {_settings.EmergencyPercent} % full or more (release.emergencyPercent): recently used "
                + "files are released, too.");
            (count, isEnough) = await ReleaseAsync(space, urgent, shards, OldUses(urgent), cancellationToken);
        }

        // Files that were used while a clock was ahead go last: their age is unknown.
        if (count == 0 && !isEnough && (isEmergency || space.FreeBlocks < _minFreeBlocks))
            (count, isEnough) = await ReleaseAsync(space, urgent, shards, FutureUses(), cancellationToken);

        // While calls wait, SpaceRelief says so when no further copy can help.
        if (count == 0 && !isEnough && _settings.StopPercent > 0 && _minFreeBlocks == 0)
            report.Warn($"The volume is {space.UsedPercent:0} % full, and {SpaceRelief.Exhausted}");

        return count;
    }

    /// <summary>Releases files that have a copy, whatever their age and size and however full the volume is.</summary>
    public Task ReleaseNowAsync(IEnumerable<InodeDescription> files, CancellationToken cancellationToken) =>
        ReleaseAllAsync([.. IndexEntriesOf(files)], null, cancellationToken);

    /// <summary>Releases the files of some shards whose rule says so by now. It yields to calls that need space.
    /// </summary>
    /// <returns>Files that were released.</returns>
    public async Task<int> ReleaseDueAsync(IReadOnlySet<int> shards, CancellationToken cancellationToken)
    {
        await DateFutureUsesAsync(shards, cancellationToken);
        _ = _overdue.BeginPass(isUrgent: false);
        var due = ListDueAsync(
            ino => shards.Contains(ShardAssignment.ShardOf(ino)) && !_overdue.Contains(ino),
            isDry: false,
            cancellationToken);
        int count = 0;
        await foreach (var files in due.TakeWhile(_ => WantedBlocks() == 0))
            count += await ReleaseAllAsync(files, _settings with { IsOnlyDue = true }, cancellationToken);
        return count;
    }

    /// <summary>The candidates of that. Nothing is changed.</summary>
    public IAsyncEnumerable<IndexedFile> ListDueAsync(CancellationToken cancellationToken) =>
        ListDueAsync(_ => true, isDry: true, cancellationToken).SelectMany(files => files);

    /// <summary>Returns recalled files to the release index before the change feed lists them.</summary>
    public async Task IndexAsync(IEnumerable<ulong> recalled, CancellationToken cancellationToken)
    {
        foreach (ulong[] batch in recalled.Chunk(VolumeQueries.BatchInodes))
        {
            var changes = new List<TagChange>();
            foreach (var file in await volume.PeekEachAsync(
                batch, (ino, exception) => WarnAsync(ino, exception, cancellationToken), cancellationToken))
            {
                if (file is not { Tag: { Copy: not null } tag, HasNewVersion: false, IsIndexed: false }
                    || !file.HasReleasableData)
                    continue;
                var used = tag.WithUse(Math.Max(time.GetUtcNow().ToUnixTimeSeconds(), tag.Used + 1));
                changes.Add(new TagChange(file.Inode.Ino, used, ReleaseIndex.AttributeOf(used), null));
            }

            // A file that fails here is still in the change feed.
            if (changes.Count > 0)
                _ = await volume.SetTagsAsync(changes, cancellationToken);
        }
    }

    /// <summary>Whether a file that changed in a range of seqs may be released once it is archived.</summary>
    public async Task<bool> HasFutureCandidateAsync(ulong firstSeq, ulong lastSeq, CancellationToken cancellationToken)
    {
        if (firstSeq > lastSeq)
            return false;
        var (loosest, now) = (_settings.Loosest(), time.GetUtcNow());
        long lastUsed = _settings.EmergencyPercent > 0 ? long.MaxValue : (now - loosest.MinAge).ToUnixTimeSeconds();
        var changed = volume.ListChangesAsync(firstSeq, lastSeq, cancellationToken).Select(change => change.Ino);
        await foreach (ulong[] batch in changed.Chunk(VolumeQueries.BatchInodes).WithCancellation(cancellationToken))
        {
            var files = await volume.PeekEachAsync(batch, null, cancellationToken);
            var online = files.Where(file => file is { Inode: { IsFile: true } inode, HasReleasableData: true }
                && inode.Size >= loosest.MinSize && !IsHeld(inode.Ino)
                && FilePlan.LastUse(inode, Math.Min(inode.Mtime.Seconds, now.ToUnixTimeSeconds()), now) <= lastUsed)
                .ToList();
            if ((await KeptFiles.FindAsync(volume, online, cancellationToken)).Count < online.Count)
                return true;
        }

        return false;
    }

    /// <summary>Files that would be released first, in their order. Nothing is changed.</summary>
    public IAsyncEnumerable<IndexedFile> ListCandidatesAsync(CancellationToken cancellationToken) => ReorderAsync(
        ListIndexedAsync(_settings, OldUses(_settings), cancellationToken), isDry: true, cancellationToken);

    // In the order of their copies.
    private static IEnumerable<IndexedFile> IndexEntriesOf(IEnumerable<InodeDescription> files) => files
        .Where(file => file.Tag?.Copy is not null)
        .OrderBy(file => file.Tag!.Copy!.Key, StringComparer.Ordinal).ThenBy(file => file.Tag!.Copy!.Offset)
        .Select(file => new IndexedFile(
            ReleaseIndex.ClassOf(file.Tag!.Copy!.Size), (ulong)Math.Max(file.Tag.Used, 0), file.Inode.Ino));

    // A use in the future has happened by now, so timed rules count from now. The change feed updates the due index.
    private async Task DateFutureUsesAsync(IReadOnlySet<int> shards, CancellationToken end)
    {
        if ((_datedAt is { } at && time.GetElapsedTime(at) < DatingInterval)
            || !(await volume.GetPolicyAsync(isFresh: false, end)).HasTimedRules)
            return;
        var future = FutureUses();
        var inos = ListIndexedAsync(_settings with { MinSize = 0 }, future, end).Select(file => file.Ino)
            .Where(ino => shards.Contains(ShardAssignment.ShardOf(ino)));
        await foreach (ulong[] batch in inos.Chunk(FilesOfCall).WithCancellation(end))
        {
            if (WantedBlocks() > 0)
                return;
            List<TagChange> changes =
            [
                .. from file in await volume.PeekEachAsync([.. batch.Distinct()], null, end)
                   where file is { HasNewVersion: false, Tag: { Copy: not null, UsedBefore: 0 } tag }
                       && tag.Used >= (long)future.First
                   let dated = file.Tag! with { UsedBefore = time.GetUtcNow().ToUnixTimeSeconds() }
                   select new TagChange(file.Inode.Ino, dated, null, null),
            ];
            if (changes.Count > 0)
                _ = await volume.SetTagsAsync(changes, end);
        }

        _datedAt = time.GetTimestamp();
    }

    private async IAsyncEnumerable<List<IndexedFile>> ListDueAsync(
        Func<ulong, bool> isWanted, bool isDry, [EnumeratorCancellation] CancellationToken end)
    {
        if (!(await volume.GetPolicyAsync(isFresh: false, end)).HasTimedRules)
            yield break;
        var due = volume.ListIndexAsync(DerivedNames.DueClass, (0, (ulong)time.GetUtcNow().ToUnixTimeSeconds()), end);
        await foreach (ulong[] inos in due.Select(file => file.Ino).Where(isWanted).Chunk(FilesOfCall * ParallelCount))
        {
            var files = await volume.PeekEachAsync([.. inos.Distinct()], null, end);
            var indexed = IndexEntriesOf(files.Where(file => file.HasReleasableData)).ToAsyncEnumerable();
            yield return await ReorderAsync(indexed, isDry, end).ToListAsync(end);

            // Released files leave this index only when the change feed lists them.
            Array.ForEach(inos, _overdue.Add);
        }
    }

    private async Task<int> ReleaseAllAsync(
        List<IndexedFile> files, ReleaseSettings? settings, CancellationToken cancellationToken)
    {
        if (files.Count == 0 || await IsRefusedAsync(cancellationToken))
            return 0;
        var check = await CopyCheck.BeginAsync(contents, null, cancellationToken);
        int count = 0;
        await Parallel.ForEachAsync(
            files.Chunk(FilesOfCall), Concurrency.Of(ParallelCount, cancellationToken), async (some, end) =>
        {
            var (_, released, _) = await ReleaseAsync(some, settings, ulong.MaxValue, check, end);
            _ = Interlocked.Add(ref count, released);
        });
        return count;
    }

    private async Task<bool> IsRefusedAsync(CancellationToken cancellationToken)
    {
        string? reason = PoliciesDiffer()
            ? ReleasePolicies.Disagreement
            : await LinuxReaders.WhyNotReleaseAsync(volume, _settings, cancellationToken);
        if (reason is null)
            return false;
        report.Warn(reason);
        return IsRefused = true;
    }

    private async Task<(int Count, bool IsEnough)> ReleaseAsync(
        VolumeSpace space,
        ReleaseSettings settings,
        IReadOnlySet<int> shards,
        (ulong First, ulong Last) used,
        CancellationToken cancellationToken)
    {
        var check = await CopyCheck.BeginAsync(contents, null, cancellationToken);
        bool isEmergency = !ReferenceEquals(settings, _settings);
        var own = ListIndexedAsync(settings, used, cancellationToken)
            .Where(file => shards.Contains(ShardAssignment.ShardOf(file.Ino)) && !_kept.Contains(file.Ino)
                && !_lackingCopies.Contains(file.Ino) && (isEmergency || !_recent.Contains(file.Ino)));
        await using var candidates = ReorderAsync(own, isDry: false, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        var next = new List<IndexedFile>();
        var (count, freeAtLeast) = (0, space.FreeBlocks);
        while (ExcessOf(space.TotalBlocks, Math.Max(space.FreeBlocks, freeAtLeast)) is > 0 and ulong excess)
        {
            while (next.Count < FilesOfCall * ParallelCount && await candidates.MoveNextAsync())
                next.Add(candidates.Current);
            if (next.Count == 0)
                return (count, false);

            // The other movers release from their shards at the same time.
            ulong wanted = (ulong)Math.Ceiling(Math.Min(excess, 1e18) * shards.Count / ShardAssignment.Count);
            var (examined, released, blocks) =
                await ReleaseRoundAsync(next, settings, wanted, check, cancellationToken);
            next.RemoveRange(0, examined);
            (count, freeAtLeast) = (count + released, freeAtLeast + blocks);

            // Ends the pass, and rules out an emergency pass.
            if (await IsRefusedAsync(cancellationToken))
                break;
            if (released == 0 || _settings.StopPercent == 0)
                continue;

            // Freed space becomes visible only with the next commit.
            await volume.SyncAsync(cancellationToken);
            space = await volume.GetSpaceAsync(cancellationToken);
        }

        return (count, true);
    }

    // The blocks that are in use beyond stopPercent, or that waiting calls need.
    private ulong ExcessOf(ulong totalBlocks, ulong freeBlocks)
    {
        ulong used = totalBlocks - Math.Min(totalBlocks, freeBlocks);
        ulong allowed = Math.Min(
            totalBlocks * (ulong)_settings.StopPercent / 100, totalBlocks - Math.Min(totalBlocks, _minFreeBlocks));
        return _settings.StopPercent == 0 ? ulong.MaxValue : used - Math.Min(used, allowed);
    }

    // Releases from the start of a list. Calls are concurrent only as far as they cannot free more than is wanted.
    private async Task<(int Examined, int Count, ulong Blocks)> ReleaseRoundAsync(
        List<IndexedFile> files, ReleaseSettings settings, ulong wanted, CopyCheck check, CancellationToken end)
    {
        var calls = new List<List<IndexedFile>>();
        var (inAll, inCall) = (0UL, BlocksOfCall);
        foreach (var file in files)
        {
            ulong most = ReleaseIndex.MaxBlocksOf(file.SizeClass);
            inAll += most;
            if (inAll > wanted)
                break;
            if (inCall >= BlocksOfCall || calls[^1].Count == FilesOfCall)
            {
                calls.Add([]);
                inCall = 0;
            }

            calls[^1].Add(file);
            inCall += most;
        }

        if (calls.Count < 2)
        {
            return await ReleaseAsync(
                [.. files.Take(FilesOfCall)], settings, Math.Min(wanted, BlocksOfCall), check, end);
        }

        var results = new ConcurrentQueue<(int Examined, int Count, ulong Blocks)>();
        await Parallel.ForEachAsync(calls, Concurrency.Of(ParallelCount, end), async (some, token) =>
            results.Enqueue(await ReleaseAsync(some, settings, ulong.MaxValue, check, token)));
        return results.Aggregate(
            (sum, one) => (sum.Examined + one.Examined, sum.Count + one.Count, sum.Blocks + one.Blocks));
    }

    // A read is not a change, so the index misses it. Such a file is reindexed by its atime when it comes up.
    private async IAsyncEnumerable<IndexedFile> ReorderAsync(
        IAsyncEnumerable<IndexedFile> indexed, bool isDry, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var next = new PriorityQueue<IndexedFile, (int, ulong, ulong)>();
        await foreach (var files in indexed.Chunk(FilesOfCall).WithCancellation(cancellationToken))
        {
            var found = await DescribeAsync(files, cancellationToken);
            var moves = new List<TagChange>();
            var kept = await KeptFiles.FindAsync(volume, found.Values, cancellationToken);
            foreach (ulong ino in kept.Keys)
                _kept.Add(ino);
            foreach (var file in files.Where(file => !kept.ContainsKey(file.Ino)))
            {
                var placed = file;
                if (found.TryGetValue(file.Ino, out var now) && MoveOf(file, now) is { } move)
                {
                    moves.Add(move);
                    placed = file with { Used = (ulong)move.Tag.Used };
                }

                next.Enqueue(placed, RankOf(placed));
            }

            if (!isDry && moves.Count > 0)
                _ = await volume.SetTagsAsync(moves, cancellationToken);
            while (next.TryPeek(out _, out var rank) && rank.CompareTo(RankOf(files[^1])) <= 0)
                yield return next.Dequeue();
        }

        while (next.TryDequeue(out var file, out _))
            yield return file;
    }

    private (int, ulong, ulong) RankOf(IndexedFile file) =>
        (_settings.IsLargestFirst ? -file.SizeClass : 0, file.Used, file.Ino);

    private TagChange? MoveOf(IndexedFile file, InodeDescription found)
    {
        string attribute = ReleaseIndex.AttributeOf(file.SizeClass, file.Used);
        if (found.Tag is not { Copy: { } copy } tag || copy.Version != found.Inode.DataVersion
            || ReleaseIndex.AttributeOf(tag) != attribute)
            return null;
        var moved = tag.WithUse(FilePlan.LastUse(found.Inode, tag.Used, time.GetUtcNow()));
        return moved.Used > (long)file.Used
            ? new TagChange(file.Ino, moved, ReleaseIndex.AttributeOf(moved), attribute)
            : null;
    }

    private async Task<Dictionary<ulong, InodeDescription>> DescribeAsync(
        IEnumerable<IndexedFile> files, CancellationToken cancellationToken)
    {
        var found = await volume.DescribeEachAsync(
            [.. files.Select(file => file.Ino).Distinct()],
            (ino, exception) => WarnAsync(ino, exception, cancellationToken),
            cancellationToken);
        return found.ToDictionary(file => file.Inode.Ino);
    }

    private async Task WarnAsync(ulong ino, Exception exception, CancellationToken cancellationToken) =>
        report.Warn($"{await volume.NameAsync(ino, cancellationToken)} cannot be released: {exception.Message}");

    // The last uses of files that are old enough for some policy.
    private (ulong First, ulong Last) OldUses(ReleaseSettings settings) =>
        (0, (ulong)Math.Max(0, (time.GetUtcNow() - settings.Loosest().MinAge).ToUnixTimeSeconds()));

    // The last uses that a wrong clock has recorded.
    private (ulong First, ulong Last) FutureUses() =>
        ((ulong)ClockSkew.LatestAt(time.GetUtcNow()).ToUnixTimeSeconds() + 1, ReleaseIndex.Never - 1);

    private async IAsyncEnumerable<IndexedFile> ListIndexedAsync(
        ReleaseSettings settings,
        (ulong First, ulong Last) used,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        int firstClass = ReleaseIndex.ClassOf(settings.Loosest().MinSize);
        var classes = Enumerable.Range(firstClass, ReleaseIndex.LastClass - firstClass + 1);
        if (_settings.IsLargestFirst)
        {
            foreach (int sizeClass in classes.Reverse())
            {
                await foreach (var file in volume.ListIndexAsync(sizeClass, used, cancellationToken))
                    yield return file;
            }

            yield break;
        }

        var open = new List<IAsyncEnumerator<IndexedFile>>();
        var next = new PriorityQueue<IAsyncEnumerator<IndexedFile>, (ulong Used, ulong Ino)>();
        try
        {
            foreach (int sizeClass in classes)
            {
                open.Add(volume.ListIndexAsync(sizeClass, used, cancellationToken)
                    .GetAsyncEnumerator(cancellationToken));
                await AdvanceAsync(open[^1]);
            }

            while (next.TryDequeue(out var source, out _))
            {
                yield return source.Current;
                await AdvanceAsync(source);
            }
        }
        finally
        {
            foreach (var source in open)
                await source.DisposeAsync();
        }

        async ValueTask AdvanceAsync(IAsyncEnumerator<IndexedFile> source)
        {
            if (await source.MoveNextAsync())
                next.Enqueue(source, (source.Current.Used, source.Current.Ino));
        }
    }

    /// <summary>Releases files in their order where that is safe, until the wanted blocks are reached.</summary>
    /// <returns>How many were examined and released, and blocks that became free.</returns>
    private async Task<(int Examined, int Count, ulong Blocks)> ReleaseAsync(
        IReadOnlyCollection<IndexedFile> files,
        ReleaseSettings? settings,
        ulong wanted,
        CopyCheck check,
        CancellationToken cancellationToken)
    {
        var gate = new ReleaseGate(volume, check, contents, _backlog);
        var found = await DescribeAsync(files, cancellationToken);
        var plans = new List<(FileRelease Release, ReleaseSettings Policy)>();
        var (examined, planned) = (0, 0UL);
        foreach (var file in files.TakeWhile(_ => planned < wanted))
        {
            examined++;
            if (!IsHeld(file.Ino) && found.TryGetValue(file.Ino, out var now)
                && await TryAsync(file.Ino, () => PlanAsync(file, now, settings, cancellationToken)) is { } plan)
            {
                plans.Add(plan);
                planned += plan.Release.FreedBlocks;
            }
        }

        var releases = await VerifyAsync(plans, gate, cancellationToken);
        await NoteDataSeqsAsync([.. releases.Keys.Select(ino => found[ino])], cancellationToken);
        if (releases.Count > 0)
            await Releasing(cancellationToken);

        // Checked last: a file may have been pinned, moved or given a rule while its copies were being verified.
        _ = await volume.GetPolicyAsync(isFresh: true, cancellationToken);
        var latest = await volume.DescribeAsync(releases.Keys, cancellationToken);
        var verified = plans.ToLookup(plan => plan.Release.Inode.Ino, plan => plan.Policy);
        var kept = await KeptFiles.FindAsync(volume, latest, cancellationToken);
        foreach (var file in latest)
        {
            ulong ino = file.Inode.Ino;
            if (kept.ContainsKey(ino) || IsHeld(ino)
                || await TryAsync(ino, () => DecideAsync(file, settings, cancellationToken))
                    is not { IsAllowed: true, Policy: { } policy }
                || !verified[ino].Any(policy.IsSatisfiedBy))
                _ = releases.Remove(ino);
        }

        if (releases.Count > 0 && await IsRefusedAsync(cancellationToken))
            return (examined, 0, 0);
        foreach (var file in latest.Where(file => releases.ContainsKey(file.Inode.Ino)))
            contents.Store.Set.Journal.Locate(file);
        foreach (var (ino, exception) in await gate.ReleaseAsync(releases.Values, cancellationToken))
        {
            _ = releases.Remove(ino);
            if (exception.Fault == VolumeFault.Lost)
                throw exception;

            // A failed file must not prevent the release of the others.
            if (exception.Fault == VolumeFault.Refused)
                await WarnAsync(ino, exception, cancellationToken);
        }

        ulong blocks = 0;
        foreach (var release in releases.Values)
        {
            blocks += release.FreedBlocks;
            report.Release(release.FreedBlocks * BlockBytes);
            contents.Store.Set.Journal.Note(JournalEvent.Release, release.Inode.Ino, release.FreedBlocks * BlockBytes);
        }

        var recalled = await RecallKeptAsync([.. releases.Keys], cancellationToken);
        recalled.ForEach(ino => blocks -= releases[ino].FreedBlocks);
        return (examined, releases.Count - recalled.Count, blocks);
    }

    // A pin does not make a release fail. One that was set after the last check has found the file online.
    private async Task<List<ulong>> RecallKeptAsync(List<ulong> released, CancellationToken end)
    {
        var files = released.Count == 0 ? [] : await volume.DescribeEachAsync(released, null, end);
        var recalled = new List<ulong>();
        foreach (var (ino, reason) in await KeptFiles.FindAsync(volume, files, end))
        {
            var failure = await Attempt.CatchAsync(
                () => new ContentsRecall(volume, contents).RecallAsync(ino, 0, long.MaxValue, end),
                cause => cause is StoreException or DamagedCopyException || VolumeCallException.IsOfInode(cause));
            if (failure is null)
            {
                recalled.Add(ino);
                continue;
            }

            report.Warn(
                $"{await volume.NameAsync(ino, end)} has just been released, but must stay online. {reason.Text} Run "
                + $"\"scoutfs-archiver recall\" on the file; its recall has failed: {failure.Message}");
        }

        return recalled;
    }

    // The members of a container share its requests, so they are verified in turn.
    private async Task<Dictionary<ulong, FileRelease>> VerifyAsync(
        List<(FileRelease Release, ReleaseSettings Policy)> plans,
        ReleaseGate gate,
        CancellationToken cancellationToken)
    {
        var verified = new ConcurrentDictionary<ulong, bool>();
        gate.Expect(plans.Select(plan => plan.Release.Copy));
        var latency = FollowsLatency ? contents.Store.Set.All.Max(store => store.Latency) : TimeSpan.Zero;
        int count = Concurrency.Widen(1, latency, plans.Select(plan => plan.Release.Copy.Bytes), VerifiedBytes);
        await Parallel.ForEachAsync(
            plans.GroupBy(plan => plan.Release.Copy.Key), Concurrency.Of(count, cancellationToken), async (same, end) =>
        {
            foreach (var (release, policy) in same)
                verified[release.Inode.Ino] =
                    await TryAsync(release.Inode.Ino, () => HasCopiesAsync(release, policy, gate, end));
        });
        _ = Interlocked.Or(ref _obstacles, (int)gate.Obstacles);
        return plans.Select(plan => plan.Release).Where(release => verified[release.Inode.Ino])
            .DistinctBy(release => release.Inode.Ino).ToDictionary(release => release.Inode.Ino);
    }

    // An offline file needs its data_seq in its tag: see OfflineCopy. It counts only if its transaction has ended.
    private async Task NoteDataSeqsAsync(List<InodeDescription> files, CancellationToken cancellationToken)
    {
        var stale = files.Where(file => file.Tag!.DataSeq != file.Inode.DataSeq)
            .ToDictionary(file => file.Inode.Ino, file => file.Inode);
        if (stale.Count == 0)
            return;
        await volume.SyncAsync(cancellationToken);
        var changes =
            from file in await volume.DescribeAsync(stale.Keys, cancellationToken)
            where !file.HasNewVersion && file.Inode.DataSeq == stale[file.Inode.Ino].DataSeq
            select new TagChange(file.Inode.Ino, file.Tag! with { DataSeq = file.Inode.DataSeq }, null, null);
        _ = await volume.SetTagsAsync([.. changes], cancellationToken);
    }

    /// <summary>The settings for a file; null if its paths are unknown, and so it must stay online.</summary>
    public Task<ReleaseSettings?> FindPolicyAsync(InodeState file, CancellationToken cancellationToken) =>
        Attempt.OrDefaultAsync(
            () => _settings.ForFileAsync(volume, file, cancellationToken), VolumeCallException.IsOfInode);

    private async Task<(FileRelease Release, ReleaseSettings Policy)?> PlanAsync(
        IndexedFile file, InodeDescription found, ReleaseSettings? settings, CancellationToken cancellationToken)
    {
        string attribute = ReleaseIndex.AttributeOf(file.SizeClass, file.Used);
        var (inode, tag) = (found.Inode, found.Tag);
        bool isCurrent = tag is not null && ReleaseIndex.AttributeOf(tag) == attribute;
        if (!isCurrent || inode.OnlineBlocks == 0)
        {
            await volume.RemoveXattrAsync(file.Ino, attribute, cancellationToken);
            return null;
        }

        var (isAllowed, isExcluded, policy) = await DecideAsync(found, settings, cancellationToken);
        if (!isAllowed)
        {
            // A file whose data has changed returns with its new copy, and must not be left out then.
            if (isExcluded || policy.WhyKept is not null || inode.Size < policy.MinSize
                || inode.OnlineBlocks <= policy.KeptBlocks)
                _kept.Add(file.Ino);
            else if (!found.HasNewVersion && tag?.Record is not "" && !policy.IsOnlyDue)
                _recent.Add(file.Ino);
            return null;
        }

        var release = new FileRelease(inode, tag!.Copy!, found.Released, attribute, policy.KeptBlocks);
        return (release with { Placement = tag.Placement }, policy);
    }

    private async Task<(bool IsAllowed, bool IsExcluded, ReleaseSettings Policy)> DecideAsync(
        InodeDescription file, ReleaseSettings? settings, CancellationToken cancellationToken)
    {
        bool isExcluded = await _excluded.CoversAsync(volume, file, cancellationToken);
        var policy = await (settings ?? _settings).ForFileAsync(volume, file.Inode, cancellationToken);
        string? reason = policy.WhyKept ?? FilePlan.WhyNotRelease(
            file.Inode, file.Tag, isExcluded, settings is null ? null : policy, time.GetUtcNow());
        return (reason is null && file.Inode.OnlineBlocks > policy.KeptBlocks, isExcluded, policy);
    }

    private async Task<bool> HasCopiesAsync(
        FileRelease release, ReleaseSettings policy, ReleaseGate gate, CancellationToken cancellationToken)
    {
        ulong ino = release.Inode.Ino;
        if (await gate.WhyNotReleaseAsync(
            ino, release.Copy, release.Placement, policy, WarnFaultAsync, cancellationToken) is not { } reason)
            return true;
        _lackingCopies.Add(ino);
        if (reason.Length > 0)
            report.Warn($"A file is not released. {reason}");
        return false;

        async Task WarnFaultAsync(string fault) =>
            report.Warn($"{await volume.NameAsync(ino, cancellationToken)} {fault}");
    }

    // A file that fails must not prevent the release of the others.
    private async Task<T?> TryAsync<T>(ulong ino, Func<Task<T>> step)
    {
        try
        {
            return await step();
        }
        catch (VolumeCallException exception) when (exception.Fault is VolumeFault.Changed or VolumeFault.Gone)
        {
            return default;
        }
        catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Refused)
        {
            report.Warn($"Inode {ino} cannot be released: {exception.Message}");
            return default;
        }
    }
}
