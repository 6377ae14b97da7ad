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

/// <summary>Compares volume, catalogue and store, and repairs the archive from the volume. For one run.</summary>
/// <remarks>Volume and catalogue are both read in the order of inode numbers, a batch at a time. Changes that no mover
/// has reached yet are not faults. Movers may run at the same time.</remarks>
internal sealed class ArchiveCheck
{
    private const ulong InodesOfGroup = 1024;

    private readonly IArchiveVolume _volume;
    private readonly IObjectStore _store;
    private readonly ulong _fsid;
    private readonly ContentsArchive _contents;
    private readonly ExcludedPaths _excluded;
    private readonly int _countParallel;
    private readonly Action<string> _say;
    private readonly TimeProvider _time;

    // Read before the catalogue is listed: a file that was tagged up to here has its record in the listed parts.
    private ulong _committedSeq;

    // Interlocked.
    private long _countCopies;
    private long _bytes;
    private long _countFaults;
    private long _countRepaired;

    /// <summary>Makes one, for a volume and its number in the archive.</summary>
    public ArchiveCheck(
        IArchiveVolume volume,
        IObjectStore store,
        ulong fsid,
        ArchiveSettings settings,
        Action<string> say,
        TimeProvider time)
    {
        (_volume, _store, _fsid, _say, _time) = (volume, store, fsid, say, time);
        _contents = new ContentsArchive(volume, store, settings.ReadsBack);
        _excluded = new ExcludedPaths(settings.Exclude);
        _countParallel = settings.CountParallel;
    }

    /// <summary>Copies are checked by their length only.</summary>
    public bool IsQuick { get; init; }

    /// <summary>Inodes other than files are expected in the catalogue up to this seq, whatever the positions say. They
    /// have no tag that would show that they were recorded.</summary>
    public ulong RecordedSeq { get; init; }

    /// <summary>Copies that were checked.</summary>
    public long CountCopies => Volatile.Read(ref _countCopies);

    /// <summary>Their bytes.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Faults that were found.</summary>
    public long CountFaults => Volatile.Read(ref _countFaults);

    /// <summary>Of these, repaired ones.</summary>
    public long CountRepaired => Volatile.Read(ref _countRepaired);

    /// <summary>Checks everything.</summary>
    /// <param name="positions">How far the movers were before this call.</param>
    /// <param name="cancellationToken">Ends it; repairs stay.</param>
    public async Task RunAsync(ChangePositions positions, CancellationToken cancellationToken)
    {
        _committedSeq = (await _volume.GetSpaceAsync(cancellationToken)).CommittedSeq;
        var parts = await CatalogueReader.ListAsync(_store, _fsid, cancellationToken);
        await using var catalogue = CatalogueReader
            .ReadInodesAsync(_store, parts, damage => Report(damage.Message), cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        bool hasMore = await catalogue.MoveNextAsync();
        foreach (ulong group in await ListGroupsAsync(cancellationToken))
        {
            var all = await _volume.ListInodesAsync(group * InodesOfGroup, cancellationToken);
            foreach (ulong[] inos in all.Order().Chunk(ChangeArchiver.BatchInodes))
            {
                var files = (await _volume.DescribeEachAsync(inos, FailAsync, cancellationToken))
                    .ToDictionary(file => file.Inode.Ino);
                var recorded = await ReadUpToAsync(inos[^1], files);
                await CheckBatchAsync(files.Values, recorded, positions, cancellationToken);
            }
        }

        _ = await ReadUpToAsync(ulong.MaxValue, []);

        Task FailAsync(ulong ino, Exception exception) => ReportAsync(ino, exception.Message, cancellationToken);

        async Task<Dictionary<ulong, InodeRecord>> ReadUpToAsync(ulong ino, Dictionary<ulong, InodeDescription> files)
        {
            var recorded = new Dictionary<ulong, InodeRecord>();
            for (; hasMore && catalogue.Current[0].Ino <= ino; hasMore = await catalogue.MoveNextAsync())
            {
                var last = catalogue.Current[^1];
                if (files.ContainsKey(last.Ino))
                    recorded[last.Ino] = last;
                else if (last.Copy is { } copy && await FindFaultAsync(copy, cancellationToken) is { } fault)
                    await ReportAsync(last.Ino, fault, cancellationToken);
            }

            return recorded;
        }
    }

    private async Task<SortedSet<ulong>> ListGroupsAsync(CancellationToken cancellationToken)
    {
        var groups = new SortedSet<ulong>();
        await foreach (var change in _volume.ListChangesAsync(0, ulong.MaxValue, cancellationToken))
            _ = groups.Add(change.Ino / InodesOfGroup);
        await foreach (var change in _volume.ListUncommittedAsync(_committedSeq, cancellationToken))
            _ = groups.Add(change.Ino / InodesOfGroup);
        return groups;
    }

    private async Task CheckBatchAsync(
        IEnumerable<InodeDescription> files,
        Dictionary<ulong, InodeRecord> recorded,
        ChangePositions positions,
        CancellationToken cancellationToken)
    {
        var missing = new ConcurrentQueue<InodeRecord>();
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = _countParallel,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(files, options, async (file, cancellation) =>
        {
            var inode = file.Inode;
            try
            {
                bool isDone = positions.IsDone(inode.Ino, inode.MetaSeq);
                if (await CheckAsync(file, recorded.GetValueOrDefault(inode.Ino), isDone, cancellation) is { } record)
                    missing.Enqueue(record);
            }
            catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
            {
                if (exception.Fault == VolumeFault.Refused)
                    await ReportAsync(inode.Ino, exception.Message, cancellation);
            }
        });
        if (missing.IsEmpty)
            return;
        await CatalogueWriter.WriteAsync(
            _store, ArchiveKeys.NewSegment(_fsid, 0, _time.GetUtcNow()), missing, cancellationToken);
        await _store.FlushAsync(cancellationToken);
    }

    // Returns the record that the catalogue lacks.
    private async Task<InodeRecord?> CheckAsync(
        InodeDescription file, InodeRecord? last, bool isDone, CancellationToken cancellationToken)
    {
        var inode = file.Inode;
        var tag = InodeRecords.TagOf(file);
        var plan = await _excluded.PlanAsync(_volume, file, cancellationToken);
        var copy = inode.OfflineBlocks > 0 ? OfflineCopy.Of(file)
            : plan.Step == FileStep.Record && inode.IsFile && inode.Size > 0 ? tag?.Copy
            : null;
        if (last?.Copy is { } other && other.Key != copy?.Key
            && await FindFaultAsync(other, cancellationToken) is { } old)
            await ReportAsync(inode.Ino, old, cancellationToken);
        if (inode.OfflineBlocks > 0 && copy is null)
            await ReportAsync(inode.Ino, "It is offline, and this archive does not have its data.", cancellationToken);

        var record = await InodeRecords.MakeAsync(_volume, file, copy, _time, cancellationToken);
        bool isDue = isDone
            || (inode.IsFile ? tag?.Record == InodeRecords.DigestOf(_fsid, record) : inode.MetaSeq <= RecordedSeq);
        if (copy is not null && await FindFaultAsync(copy, cancellationToken) is { } fault)
            record = record with { Copy = await RepairAsync(inode, tag!, fault, cancellationToken) ?? copy };
        if (plan.Step == FileStep.Copy && isDone)
        {
            _ = await _volume.SetTagsAsync([InodeRecords.Requeue(file)], cancellationToken);
            await ReportAsync(inode.Ino, "It has no copy. The archiver makes one next.", cancellationToken);
        }

        if (!isDue || plan.Step is FileStep.Copy or FileStep.RecallAndCopy
            || (last is not null && InodeRecords.DigestOf(_fsid, last) == InodeRecords.DigestOf(_fsid, record)))
            return null;

        // A mover may have recorded a later change since the catalogue was listed.
        if (inode.MetaSeq <= _committedSeq)
        {
            _ = Interlocked.Increment(ref _countRepaired);
            await ReportAsync(inode.Ino, "The catalogue lacks its state. It is recorded again.", cancellationToken);
        }

        // It replaces the last record, and no record of a later change.
        return record with
        {
            Seq = Math.Max(Math.Min(inode.MetaSeq, _committedSeq), last?.Seq ?? 0),
            Time = Math.Max(record.Time, (last?.Time ?? 0) + 1),
        };
    }

    private async Task<CopyRecord?> RepairAsync(
        InodeState inode, FileTag tag, string fault, CancellationToken cancellationToken)
    {
        if (inode.OfflineBlocks > 0)
        {
            await ReportAsync(
                inode.Ino, $"{fault} The file is offline: restore that object from a backup.", cancellationToken);
            return null;
        }

        await ReportAsync(inode.Ino, $"{fault} It is copied again.", cancellationToken);
        var copy = await _contents.RepairAsync(_fsid, inode, tag, cancellationToken);
        if (copy is not null)
            _ = Interlocked.Increment(ref _countRepaired);
        return copy;
    }

    private async Task<string?> FindFaultAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        _ = Interlocked.Increment(ref _countCopies);
        _ = Interlocked.Add(ref _bytes, (long)copy.Bytes);
        try
        {
            if (!IsQuick)
                return await _contents.FindFaultAsync(copy, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // Only its length can be checked without a restore.
        }

        return await _contents.IsThereAsync(copy, cancellationToken) ? null : $"{copy.Key} is missing.";
    }

    private async Task ReportAsync(ulong ino, string message, CancellationToken cancellationToken) =>
        Report($"{await _volume.NameAsync(ino, cancellationToken)}: {message}");

    private void Report(string message)
    {
        _ = Interlocked.Increment(ref _countFaults);
        _say(message);
    }
}
