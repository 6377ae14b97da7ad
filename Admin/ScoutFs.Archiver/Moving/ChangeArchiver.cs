using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Moving;

/// <summary>Copies what has changed. One caller.</summary>
/// <remarks>
/// <para>Changes come from the volume's index, in batches. For each batch, in this order: contents are in the store;
/// records are in the catalogue; both are durable; then the files get their tags. So a tag never names what is not
/// there, and after a crash at any point the same changes come again and find the rest to do.</para>
/// <para>Tagging changes a file, so it comes once more, and is found done by the digest in its tag.</para>
/// </remarks>
internal sealed class ChangeArchiver
{
    /// <summary>Files with objects of their own that are recorded together: what a crash makes a mover copy
    /// again.</summary>
    public const int BatchInodes = 200;

    // Changes that are read together. Their small files share containers and one part of the catalogue.
    private const int BatchChanges = 2000;

    // Batches that are packed while earlier ones are recorded and tagged, so that node, CPU and store all have work.
    private const int MaxBatchesInFlight = 3;

    // Bounds the memory of _directories. Forgetting one only costs another record.
    private const int MaxDirectories = 100_000;

    // How old the place of such a directory in the catalogue may become.
    private static readonly TimeSpan DirectoriesAgain = TimeSpan.FromHours(1);

    private readonly IArchiveVolume _volume;
    private readonly IObjectStore _store;
    private readonly ArchiveSettings _settings;
    private readonly ContentsArchive _contents;
    private readonly ContainerPacker _packer;
    private readonly ContentsRecall _recall;
    private readonly MoverReport _report;
    private readonly TimeProvider _time;
    private readonly ExcludedPaths _excluded;

    // Directories that are in the catalogue, since a while ago.
    private readonly HashSet<ulong> _directories = [];
    private long _directoriesSince;

    // Interlocked: the offline blocks of the files that are being recalled.
    private long _reservedBlocks;

    // Of the record that RecordRootAsync wrote last.
    private string? _rootDigest;

    // As the store has them; null: not read yet.
    private string? _quotaRules;

    /// <summary>Makes one.</summary>
    public ChangeArchiver(
        IArchiveVolume volume,
        IObjectStore store,
        ArchiveSettings settings,
        ContentsArchive contents,
        MoverReport report,
        TimeProvider time)
    {
        _volume = volume;
        _store = store;
        _settings = settings;
        _contents = contents;
        _packer = new ContainerPacker(volume, store, settings, time);
        _recall = new ContentsRecall(volume, contents);
        _report = report;
        _time = time;
        _excluded = new ExcludedPaths(settings.Exclude);
    }

    /// <summary>Deals with all changes of some shares up to a seq.</summary>
    /// <returns>How many there were.</returns>
    public async Task<int> ArchiveAsync(
        ulong fsid,
        ChangePositions positions,
        IReadOnlySet<int> shares,
        ulong lastSeq,
        CancellationToken cancellationToken)
    {
        ulong first = positions.FirstOpen(shares);
        if (first > lastSeq)
            return 0;
        int count = 0;
        var changes = new List<ChangedInode>(BatchChanges);
        var inFlight = new Queue<Task>();
        var previous = Task.CompletedTask;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            await foreach (var change in _volume.ListChangesAsync(first, lastSeq, cancellationToken))
            {
                _report.See(1);
                if (!shares.Contains(ShardAssignment.ShareOf(change.Ino)) || positions.IsDone(change.Ino, change.Seq))
                    continue;

                // A position is a whole seq, so the last one of a batch may come again.
                if (changes.Count >= BatchChanges)
                    await BeginAsync(change.Seq - 1);
                changes.Add(change);
            }

            await BeginAsync(lastSeq);
            await previous;
            return count;
        }
        finally
        {
            await ending.CancelAsync();
            await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task BeginAsync(ulong position)
        {
            var batch = await GlanceAsync(positions, changes, null, ending.Token);
            count += changes.Count;
            changes.Clear();

            // A batch with more data runs alone. It is parallel in itself, and containers must not wait long for their
            // records: cleaning would take them for abandoned.
            bool isAlone = !FitsOneContainer(batch);
            await DrainAsync(isAlone ? 0 : Math.Min(MaxBatchesInFlight, _settings.ParallelCount) - 1);
            var before = previous;
            inFlight.Enqueue(previous = Task.Run(() => FinishAsync(batch, position, before), CancellationToken.None));
            if (isAlone)
                await DrainAsync(0);
        }

        async Task DrainAsync(int remaining)
        {
            while (inFlight.Count > remaining)
                await inFlight.Dequeue();
        }

        // Only packing overlaps. Batches are recorded in order, and none after one that has failed.
        async Task FinishAsync(Batch batch, ulong position, Task before)
        {
            var packing = PackAsync(fsid, batch, ending.Token);
            await Task.WhenAll(before, packing);
            ulong durableAt = await RecordBatchAsync(fsid, batch, await packing, ending.Token);
            positions.Finish(position, shares, durableAt);
        }
    }

    /// <summary>Archives inodes in the state that they have now, though they keep changing. They stay among the
    /// changes.</summary>
    /// <param name="fsid">The volume.</param>
    /// <param name="positions">They learn what failed.</param>
    /// <param name="changes">The inodes.</param>
    /// <param name="mark">Makes a new <see cref="EpochMarker"/>; these states are beyond the last one.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>Files whose data was copied.</returns>
    public async Task<IReadOnlyCollection<ulong>> ArchiveBusyAsync(
        ulong fsid,
        ChangePositions positions,
        IEnumerable<ChangedInode> changes,
        Func<CancellationToken, Task> mark,
        CancellationToken cancellationToken)
    {
        var busy = new BusyBatch(mark, []);
        foreach (var batch in changes.Chunk(BatchChanges))
            _ = await ArchiveBatchAsync(fsid, positions, [.. batch], busy, cancellationToken);
        return busy.Copied;
    }

    /// <summary>Archives one batch of inodes out of turn, except those that changed after their given seq.</summary>
    public Task ArchiveNowAsync(
        ulong fsid, ChangePositions positions, IEnumerable<ChangedInode> changes, CancellationToken cancellation) =>
        ArchiveBatchAsync(fsid, positions, [.. changes], null, cancellation);

    /// <summary>Records changes of the root directory and of quota rules, if the root is in one of some
    /// shares.</summary>
    /// <remarks>Each <see cref="EpochMarker"/> puts it behind the changes that may be archived.</remarks>
    public async Task RecordRootAsync(ulong fsid, IReadOnlySet<int> shares, CancellationToken cancellationToken)
    {
        if (!shares.Contains(ShardAssignment.ShareOf(InodeState.RootIno))
            || await DescribeDirectoriesAsync([InodeState.RootIno], cancellationToken) is not [var root])
            return;
        var record = await DescribeAsync(root, null, cancellationToken);
        string digest = InodeRecords.DigestOf(fsid, record);
        if (digest != _rootDigest)
            await RecordAsync(fsid, [record], cancellationToken);
        _rootDigest = digest;

        var listed = await _volume.ListQuotaRulesAsync(cancellationToken);
        string rules = string.Concat(listed.Select(rule => rule + "\n"));
        _quotaRules ??= await _store.ReadTextAsync(ArchiveKeys.Quota(fsid), cancellationToken) ?? "";
        if (rules == _quotaRules)
            return;
        await _store.WriteTextAsync(ArchiveKeys.Quota(fsid), rules, cancellationToken);
        await _store.FlushAsync(cancellationToken);
        _quotaRules = rules;
    }

    /// <summary>Tries again what could not be copied.</summary>
    /// <param name="fsid">The volume.</param>
    /// <param name="positions">They know what failed.</param>
    /// <param name="committedSeq">All changes up to here have been dealt with, or failed.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RetryAsync(
        ulong fsid, ChangePositions positions, ulong committedSeq, CancellationToken cancellationToken)
    {
        var failed = positions.ListFailed().Keys.ToList();
        if (failed.Count == 0)
            return;
        var now = new List<ChangedInode>();
        foreach (ulong ino in failed)
        {
            // Later changes come by themselves.
            if (await FindSeqAsync(ino) is { } seq && seq <= committedSeq)
                now.Add(new ChangedInode(seq, ino));
        }

        var still = new ChangePositions();
        ulong durableAt = 0;
        foreach (var batch in now.Chunk(BatchChanges))
            durableAt = Math.Max(durableAt, await ArchiveBatchAsync(fsid, still, [.. batch], null, cancellationToken));
        foreach (ulong ino in failed.Except(still.ListFailed().Keys))
            positions.Recover(ino);

        // Their tags are durable with this position, which is no further than the others.
        positions.Finish(0, [], durableAt);

        async Task<ulong?> FindSeqAsync(ulong ino)
        {
            try
            {
                return (await _volume.FindInodeAsync(ino, cancellationToken))?.MetaSeq;
            }
            catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Refused)
            {
                return positions.ListFailed()[ino];
            }
        }
    }

    /// <summary>What would be done with an inode.</summary>
    /// <returns>Null when it is gone.</returns>
    public async Task<(InodeState Inode, FileTag? Tag, FilePlan Plan, bool IsExcluded)?> PlanAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        if (await _volume.DescribeAsync([ino], cancellationToken) is not [var found])
            return null;
        var plan = await _excluded.PlanAsync(_volume, found, cancellationToken);
        bool isExcluded = await _excluded.CoversAsync(_volume, found, cancellationToken);
        return (found.Inode, InodeRecords.TagOf(found), plan, isExcluded);
    }

    /// <summary>Forgets which directories the catalogue has, because the store has lost records.</summary>
    public void ForgetRecorded()
    {
        _directories.Clear();
        (_rootDigest, _quotaRules) = (null, null);
    }

    private async Task<ulong> ArchiveBatchAsync(
        ulong fsid,
        ChangePositions positions,
        List<ChangedInode> changes,
        BusyBatch? busy,
        CancellationToken cancellation)
    {
        var batch = await GlanceAsync(positions, changes, busy, cancellation);
        return await RecordBatchAsync(fsid, batch, await PackAsync(fsid, batch, cancellation), cancellation);
    }

    private async Task<Batch> GlanceAsync(
        ChangePositions positions, List<ChangedInode> changes, BusyBatch? busy, CancellationToken cancellation)
    {
        // One that changes while the list is read may be in it twice.
        var seqs = new Dictionary<ulong, ulong>(changes.Count);
        foreach (var change in changes)
            seqs[change.Ino] = change.Seq;
        var seen = seqs.Count == 0 ? [] : await _volume.GlanceAtEachAsync(seqs.Keys, FailAsync, cancellation);
        return new Batch(seen, busy, IsUnchanged, FailAsync);

        // A later change has a place of its own. Two records of one seq could not be told apart.
        bool IsUnchanged(InodeDescription file) => busy is not null || file.Inode.MetaSeq <= seqs[file.Inode.Ino];

        // One file does not keep the others waiting.
        async Task FailAsync(ulong ino, Exception exception)
        {
            positions.Fail(ino, seqs[ino], exception.Message, await _volume.TryFindPathAsync(ino, cancellation));
            await ReportAsync(ino, exception, cancellation);
        }
    }

    private static bool FitsOneContainer(Batch batch) => batch.Files
        .Where(file => NeedsCopy(file) || (file.IsPinned && file.Inode.OfflineBlocks > 0))
        .Sum(file => (double)file.Inode.Size) <= ContainerImage.MaxBytes;

    // Returns the seq with which the tags of the batch are durable.
    private async Task<ulong> RecordBatchAsync(
        ulong fsid, Batch batch, IReadOnlyDictionary<ulong, CopyRecord> packed, CancellationToken cancellation)
    {
        if (batch.Files.Count == 0)
            return 0;
        var isKnown = batch.Files.ToLookup(file => !file.HasNewVersion || packed.ContainsKey(file.Inode.Ino));
        var others = await _volume.DescribeEachAsync(
            [.. isKnown[false].Select(file => file.Inode.Ino)], batch.Fail, cancellation);
        var unchanged = isKnown[true].Concat(others).Where(batch.IsUnchanged);

        // All members of a container are in the first group, and so in one part: cleaning relies on that.
        var isSlow = unchanged.ToLookup(file => !packed.ContainsKey(file.Inode.Ino) && NeedsCopy(file));
        var groups = isSlow[true].Chunk(BatchInodes).DefaultIfEmpty([]).ToList();
        groups[0] = [.. isSlow[false], .. groups[0]];
        ulong durableAt = 0;
        foreach (var group in groups)
        {
            ulong seq = await ArchiveGroupAsync(fsid, group, packed, batch.Busy, batch.Fail, cancellation);
            durableAt = Math.Max(durableAt, seq);
        }

        return durableAt;
    }

    private static bool NeedsCopy(InodeDescription file) =>
        FilePlan.ForArchiving(file.Inode, InodeRecords.TagOf(file), isExcluded: false).Step
            is FileStep.Copy or FileStep.RecallAndCopy;

    // What is left out here is copied by itself, which also reports why it fails.
    private async Task<IReadOnlyDictionary<ulong, CopyRecord>> PackAsync(
        ulong fsid, Batch batch, CancellationToken cancellationToken)
    {
        var small = new List<InodeDescription>();
        foreach (var file in batch.Files.Where(file => batch.IsUnchanged(file) && _packer.Takes(file.Inode)))
        {
            try
            {
                if ((await _excluded.PlanAsync(_volume, file, cancellationToken)).Step == FileStep.Copy)
                    small.Add(file);
            }
            catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
            {
                // It is left out.
            }
        }

        return await _packer.PackAsync(fsid, small, cancellationToken);
    }

    // Returns the seq with which its tags are durable.
    private async Task<ulong> ArchiveGroupAsync(
        ulong fsid,
        InodeDescription[] files,
        IReadOnlyDictionary<ulong, CopyRecord> packed,
        BusyBatch? busy,
        Func<ulong, Exception, Task> fail,
        CancellationToken cancellation)
    {
        var latch = new Lock();
        var records = new List<InodeRecord>(files.Length);
        var tags = new List<TagChange>(files.Length);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = _settings.ParallelCount,
            CancellationToken = cancellation,
        };
        await Parallel.ForEachAsync(files, options, async (file, cancellationToken) =>
        {
            try
            {
                var member = packed.GetValueOrDefault(file.Inode.Ino);
                if (await StoreRetry.OnceAsync(() => ArchiveInodeAsync(fsid, file, member, busy, cancellationToken))
                    is not var (record, tag))
                    return;
                lock (latch)
                {
                    if (record is not null)
                        records.Add(record);
                    if (tag is not null)
                        tags.Add(tag);
                }
            }
            catch (VolumeCallException exception) when (exception.Fault is VolumeFault.Changed or VolumeFault.Gone)
            {
                // It is among the changes again, or there is nothing to do any more.
            }
            catch (Exception exception) when (exception is DamagedCopyException
                or VolumeCallException { Fault: VolumeFault.Refused } or StoreException { IsMissing: true })
            {
                await fail(file.Inode.Ino, exception);
            }
            catch (StoreException exception)
            {
                // A store that takes nothing ends the batch. One that refuses this object fails only its file.
                await _store.WriteTextAsync(ArchiveKeys.Probe(fsid), "probe\n", cancellationToken);
                await fail(file.Inode.Ino, exception);
            }
        });
        if (busy is not null && records.Count > 0)
            await busy.Mark(cancellation);
        await AddDirectoriesAsync(records, cancellation);
        await RecordAsync(fsid, records, cancellation);
        if (tags.Count == 0)
            return 0;
        foreach (var (ino, exception) in await _volume.SetTagsAsync(tags, cancellation))
        {
            // What was deleted meanwhile cleaning finds out.
            if (exception.Fault == VolumeFault.Lost)
                throw exception;
            if (exception.Fault == VolumeFault.Refused)
                await fail(ino, exception);
        }

        // Its seq is that of the transaction which is open after all tags were written.
        var last = await _volume.FindInodeAsync(tags[^1].Ino, cancellation);
        return last?.MetaSeq ?? (await _volume.GetSpaceAsync(cancellation)).CommittedSeq + 1;
    }

    private async Task ReportAsync(ulong ino, Exception exception, CancellationToken cancellationToken) =>
        _report.Say($"{await _volume.NameAsync(ino, cancellationToken)}: {exception.Message} It is tried again later.");

    private Task<IReadOnlyList<InodeDescription>> DescribeDirectoriesAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken) =>
        _volume.DescribeEachAsync(
            inos, (ino, exception) => ReportAsync(ino, exception, cancellationToken), cancellationToken);

    private async Task RecordAsync(ulong fsid, List<InodeRecord> records, CancellationToken cancellationToken)
    {
        string segment = ArchiveKeys.NewSegment(fsid, 0, _time.GetUtcNow());
        await CatalogueWriter.WriteAsync(_store, segment, records, cancellationToken);
        if (_settings.ReadsBack && records.Count > 0
            && await _store.FindLengthAsync(segment, cancellationToken) is null or 0)
            throw new StoreException($"{_store.Name} acknowledged the write of {segment}, but does not have it.");
        await _store.FlushAsync(cancellationToken);
    }

    // A directory in which something happens all the time is never left alone for long enough to be among the changes,
    // and without it the catalogue would have its files, but not where they belong.
    private async Task AddDirectoriesAsync(List<InodeRecord> records, CancellationToken cancellationToken)
    {
        if (_time.GetElapsedTime(_directoriesSince) > DirectoriesAgain || _directories.Count > MaxDirectories)
        {
            _directories.Clear();
            _directoriesSince = _time.GetTimestamp();
        }

        _directories.UnionWith(records.Where(record => IsDirectory(record.Mode)).Select(record => record.Ino));
        var links = records.SelectMany(record => record.Links);
        while (links.Select(link => link.Directory).Where(_directories.Add).ToList() is { Count: > 0 } above)
        {
            var found = await DescribeDirectoriesAsync(above, cancellationToken);
            foreach (var directory in found)
                records.Add(await DescribeAsync(directory, null, cancellationToken));
            links = found.SelectMany(directory => directory.Links);
        }
    }

    private static bool IsDirectory(uint mode) => new InodeState { Ino = 0, Mode = mode }.IsDirectory;

    private async Task<(InodeRecord? Record, TagChange? Tag)?> ArchiveInodeAsync(
        ulong fsid, InodeDescription file, CopyRecord? member, BusyBatch? busy, CancellationToken cancellationToken)
    {
        var inode = file.Inode;
        ulong ino = inode.Ino;
        var old = InodeRecords.TagOf(file);
        var plan = member is null
            ? await _excluded.PlanAsync(_volume, file, cancellationToken)
            : FilePlan.ForArchiving(inode, old, isExcluded: false);

        // A rebuild or "scoutfs release" can leave a pinned file offline.
        if (plan.Step == FileStep.Record && file.IsPinned && inode.OfflineBlocks > 0)
            _ = await RecallWholeAsync(inode, cancellationToken);

        // A restored tree may be larger than the volume, so its data is copied within the archive.
        if (plan.Step == FileStep.RecallAndCopy && old is { IsBorrowed: true, Copy: { } borrowed }
            && (borrowed.Version, borrowed.Size) == (inode.DataVersion, inode.Size))
        {
            member = await _contents.DuplicateAsync(fsid, ino, borrowed, cancellationToken);
        }
        else if (plan.Step == FileStep.RecallAndCopy)
        {
            if (await RecallWholeAsync(inode, cancellationToken) is null)
            {
                throw new VolumeCallException(
                    VolumeFault.Refused,
                    $"It was released by hand at data_version {inode.DataVersion}, which this archive does not have. "
                    + "Bring its data back with \"scoutfs stage\".");
            }

            // Newer contents have a place of their own among the changes.
            if (await _volume.FindInodeAsync(ino, cancellationToken) is not { } whole
                || whole.DataVersion != inode.DataVersion)
                return null;
            if (whole.OfflineBlocks > 0)
                throw new VolumeCallException(VolumeFault.Refused, "It was released while it was copied.");
            inode = whole;
        }

        var copy = old?.Copy;
        bool isMixed = false;
        switch (plan.Step)
        {
            case FileStep.Copy or FileStep.RecallAndCopy:
                _report.Copy((long)(member?.Bytes ?? 0));
                copy = member ?? await _contents.CopyAsync(fsid, inode, _report.Copy, cancellationToken);
                isMixed = copy is null;
                if (isMixed && busy is not null)
                    copy = await _contents.CopyBusyAsync(fsid, inode, _report.Copy, cancellationToken);
                if (copy is null)
                    return null;
                busy?.Copied.Add(ino);
                _report.FinishCopy();
                break;
            case FileStep.Leave:
                _report.Say($"Inode {ino}: {plan.Reason} It is left alone.");
                copy = null;
                break;
            case FileStep.Record when inode.Size == 0:
            case FileStep.Exclude:
                copy = null;
                break;
        }

        var record = await DescribeAsync(file with { Inode = inode }, copy, cancellationToken);

        // A later state of the same transaction must come after it.
        if (busy is not null)
            record = record with { Seq = record.Seq - 1 };
        if (!inode.IsFile || isMixed)
            return (record, null);
        string digest = InodeRecords.DigestOf(fsid, record);
        if (old?.Record == digest)
        {
            if (plan.Step == FileStep.Exclude && !file.IsIndexed)
                return (null, new TagChange(ino, old, ReleaseIndex.Excluded, null));

            // It came back from the archive, and takes space again, as one that was used just now.
            if (copy is null || inode.OnlineBlocks == 0 || file.IsIndexed)
                return null;
            var back = old with { Used = Math.Max(record.Time, old.Used + 1) };
            return (null, new TagChange(ino, back, ReleaseIndex.AttributeOf(back), null));
        }

        // Bytes that are in the archive alone need the tag that says where.
        if (plan.Step == FileStep.Leave)
            return (record, null);
        bool isSame = copy is not null && old?.Copy?.Key == copy.Key;

        // A rebuilt file starts with its mtime, which may be in the future.
        long used = Math.Min(isSame ? old!.Used : inode.Mtime.Seconds, record.Time);
        used = FilePlan.LastUse(inode, used, _time.GetUtcNow());
        ulong dataSeq = busy is null ? inode.DataSeq : FileTag.OpenDataSeq;
        var tag = new FileTag { Copy = copy, DataSeq = dataSeq, Record = digest, Used = used };

        // What takes no space is not looked for when space is needed.
        string? indexed = plan.Step == FileStep.Exclude ? ReleaseIndex.Excluded
            : inode.OnlineBlocks > 0 ? ReleaseIndex.AttributeOf(tag)
            : null;
        string? unindexed = old is null ? null : ReleaseIndex.AttributeOf(old) ?? ReleaseIndex.Excluded;
        return (record, new TagChange(ino, tag, indexed, unindexed));
    }

    // These files cannot be released, so one that does not fit would keep the volume full.
    private async Task<ulong?> RecallWholeAsync(InodeState inode, CancellationToken cancellationToken)
    {
        long blocks = (long)inode.OfflineBlocks;
        long reserved = Interlocked.Add(ref _reservedBlocks, blocks);
        try
        {
            return reserved <= (long)(await _volume.GetSpaceAsync(cancellationToken)).FreeBlocks
                ? await _recall.RecallAsync(inode.Ino, 0, inode.Size, cancellationToken)
                : throw new VolumeCallException(
                    VolumeFault.Refused, "It must be recalled, but the volume has too little free space.");
        }
        finally
        {
            _ = Interlocked.Add(ref _reservedBlocks, -blocks);
        }
    }

    private Task<InodeRecord> DescribeAsync(
        InodeDescription file, CopyRecord? copy, CancellationToken cancellationToken) =>
        InodeRecords.MakeAsync(_volume, file, copy, _time, cancellationToken);

    private sealed record Batch(
        IReadOnlyList<InodeDescription> Files,
        BusyBatch? Busy,
        Func<InodeDescription, bool> IsUnchanged,
        Func<ulong, Exception, Task> Fail);

    private sealed record BusyBatch(Func<CancellationToken, Task> Mark, ConcurrentBag<ulong> Copied);
}
