using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Verifying;

/// <summary>Compares volume, catalogue and store, and repairs the archive from the volume. For one run.</summary>
/// <remarks>Volume and catalogue are both read in the order of inode numbers, a batch at a time. Changes that no mover
/// has reached yet are not faults. Movers may run at the same time.</remarks>
internal sealed class ArchiveCheck(
    IArchiveVolume volume,
    ArchiveView store,
    ulong fsid,
    ArchiveSettings settings,
    Action<string> report,
    TimeProvider time)
{
    private readonly ContentsArchive _contents = new(volume, store, settings.ReadsBack);
    private readonly InheritedCopies _inherited = new(store, fsid);
    private readonly ExcludedPaths _excluded = new(settings.Exclude);
    private readonly HashSet<string> _gaps = [];

    // Each requests the restore of a container only once.
    private readonly ConcurrentDictionary<ArchiveStore, ContentsArchive> _restorers = [];

    // Bad copies of deleted files and earlier versions. They are repaired last.
    private readonly ConcurrentDictionary<(ulong Ino, CopyRecord Copy), IReadOnlyList<CopyFinding>> _earlier = [];
    private readonly ConcurrentDictionary<ulong, string> _deletedNames = [];

    // Read before the catalogue is listed: a file that was tagged up to here has its record in the listed parts.
    private ulong _committedSeq;

    // Set when the run begins.
    private CopyCheck? _copies;
    private bool _hasKnownLosses;
    private HashSet<string> _abandoned = [];
    private volatile bool _hasAddedRecords;
    private SortedSet<ulong>? _groups;

    // The parts that the other stores were last brought up to.
    private IReadOnlyList<string>? _replicated;

    // Interlocked.
    private long _copyCount;
    private long _bytes;
    private long _faultCount;
    private long _countRepaired;
    private long _onlineCount;
    private long _uncomparedCount;
    private long _coldCount;
    private long _unverifiedCount;
    private long _pendingCount;

    // Set from any thread, and never reset.
    private bool _hasLostFiles;
    private bool _isIncomplete;

    /// <summary>Copies are checked by their length only, and online data is not read.</summary>
    public bool IsQuick { get; init; }

    /// <summary>The FSID is not that of the mounted volume, and its volume may no longer exist. Only its catalogue and
    /// its copies can be checked, with <see cref="CheckArchiveAsync"/>.</summary>
    public bool IsOfOtherVolume { get; init; }

    /// <summary>A check of a range covers earlier versions and deleted files even if no damage is known.</summary>
    public bool ChecksHistory { get; init; }

    /// <summary>Earlier versions and deleted files that are lost in all stores are given up.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>The restore of cold copies without evidence is requested.</summary>
    public bool RestoresCold { get; init; }

    /// <summary>The inodes of a corrupt leaf are reported as faults. Otherwise the check fails, so that an automatic
    /// repair is repeated later.</summary>
    public bool ToleratesCorruption { get; init; }

    /// <summary>Inodes other than files are expected in the catalogue up to this seq, whatever the positions say. They
    /// have no tag that would show that they were recorded.</summary>
    public ulong RecordedSeq { get; init; }

    /// <summary>Brings the other stores up to date, so that they are checked too; null: they only serve for
    /// repairs.</summary>
    public Replicator? Replicator { get; init; }

    /// <summary>Copies that were checked, counting each store.</summary>
    public long CountCopies => Volatile.Read(ref _copyCount);

    /// <summary>Faults that were found.</summary>
    public long FaultCount => Volatile.Read(ref _faultCount);

    /// <summary>Of these, repaired ones.</summary>
    public long RepairedCount => Volatile.Read(ref _countRepaired);

    /// <summary>Everything that this process has found so far.</summary>
    public CheckTotals Totals => new(CountCopies, _bytes, FaultCount, RepairedCount, _onlineCount)
    {
        Uncompared = _uncomparedCount,
        Cold = _coldCount,
        Unverified = _unverifiedCount,
        Pending = _pendingCount,
        HasLostFiles = _hasLostFiles,
        IsIncomplete = _isIncomplete,
        OmitsStore = _copies?.Unavailable.Count > 0,
    };

    /// <summary>Checks everything, and records the outcome for <c>status</c>.</summary>
    /// <param name="positions">How far the movers were before this call.</param>
    /// <param name="cancellationToken">Cancels the check. Completed repairs are kept.</param>
    public async Task RunAsync(ChangePositions positions, CancellationToken cancellationToken)
    {
        await BeginAsync(checksParts: true, cancellationToken);
        await CheckSlicesAsync(
            (snapshot, low, high) => CheckRangeAsync(snapshot, low, high, positions, null, cancellationToken),
            cancellationToken);
    }

    /// <summary>Checks the catalogue and the copies that it names, without the volume.</summary>
    public async Task CheckArchiveAsync(CancellationToken cancellationToken)
    {
        await BeginAsync(checksParts: true, cancellationToken);
        foreach (var gap in await CatalogueRepair.ReadGapsAsync(store, fsid, cancellationToken))
            ReportOnce(gap);
        await CheckSlicesAsync(CheckCopiesAsync, cancellationToken);

        async Task CheckCopiesAsync(CatalogueSnapshot snapshot, ulong low, ulong high)
        {
            await SelectAsync(snapshot, KeyRanges.Between(low, high), cancellationToken);
            await foreach (var records in snapshot.ReadInodesAsync(ReportOnce, cancellationToken))
            {
                int badCount = _earlier.Count;
                foreach (var record in InodeHistory.WithCopies(records))
                    await CheckEarlierAsync(records, record.Copy!, cancellationToken);
                if (_earlier.Count > badCount)
                    NoteName(records);
            }

            await RepairEarlierAsync(snapshot, cancellationToken);
        }
    }

    /// <summary>Checks that a recovery key opens each available store, if it is encrypted.</summary>
    public static async Task<List<string>> FindRecoveryFaultsAsync(StoreSet stores, CancellationToken cancellationToken)
    {
        var faults = new List<string>();
        foreach (var one in stores.All.Where(one => one.Fault is null))
        {
            if (await one.FindRecoveryFaultAsync(cancellationToken) is { } fault)
                faults.Add($"Store \"{one.Label.Name}\": {fault}");
        }

        return faults;
    }

    /// <summary>Prepares for <see cref="CheckRangeAsync"/> or <see cref="CheckFilesAsync"/>.</summary>
    /// <param name="checksParts">Whether to read the whole catalogue in every store.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task BeginAsync(bool checksParts, CancellationToken cancellationToken)
    {
        if (Replicator is not null)
            _ = await Replicator.FillFirstAsync(cancellationToken);
        _copies = await CopyCheck.BeginAsync(_contents, null, cancellationToken);
        var faults = checksParts ? await CatalogueReplicas.RepairAsync(_copies, fsid, cancellationToken) : [];
        foreach (var (message, isRepaired) in faults)
            Report(message, isRepaired);
        if (checksParts)
            await ForwardRepair.RunAsync(store, fsid, Report, cancellationToken);
        _hasKnownLosses = (await DamageLedger.ListAsync(store, fsid, cancellationToken)).Count > 0;
        _abandoned = await AbandonedCopies.ListAsync(store, fsid, cancellationToken);
    }

    /// <summary>Checks some inodes that exist.</summary>
    public async Task CheckFilesAsync(
        CatalogueSnapshot snapshot,
        IReadOnlyCollection<ulong> inos,
        ChangePositions positions,
        CancellationToken cancellationToken)
    {
        await SelectAsync(snapshot, KeyRanges.Of(inos), cancellationToken);
        var recorded = await snapshot.ReadInodesAsync(ReportOnce, cancellationToken)
            .ToDictionaryAsync(records => records[0].Ino, records => records[^1], null, cancellationToken);

        // A state that is older than the catalogue's would be recorded over it.
        var files = await DescribeAsync(inos, cancellationToken);
        await CheckBatchAsync(files.Values, recorded, positions, cancellationToken);
        await RepairEarlierAsync(snapshot, cancellationToken);
    }

    /// <summary>Checks the inodes and the records in an inclusive range. The checkpoint receives the inode number
    /// below which all is done.</summary>
    public async Task CheckRangeAsync(
        CatalogueSnapshot snapshot,
        ulong low,
        ulong high,
        ChangePositions positions,
        Action<ulong>? checkpoint,
        CancellationToken cancellationToken)
    {
        await SelectAsync(snapshot, KeyRanges.Between(low, high), cancellationToken);
        await using var catalogue = snapshot.ReadInodesAsync(ReportOnce, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        bool hasMore = await catalogue.MoveNextAsync();
        _groups ??= await volume.ListGroupsAsync(_committedSeq, cancellationToken);
        var batches = volume.ListInodesOfAsync(_groups, low, high, ToleratesCorruption, cancellationToken);
        await foreach (ulong[] inos in batches)
        {
            var files = await DescribeAsync(inos, cancellationToken);
            var recorded = await ReadUpToAsync(inos[^1], files);
            await CheckBatchAsync(files.Values, recorded, positions, cancellationToken);
            if (_earlier.IsEmpty && inos[^1] < high)
                checkpoint?.Invoke(inos[^1] + 1);
        }

        _ = await ReadUpToAsync(ulong.MaxValue, []);
        await RepairEarlierAsync(snapshot, cancellationToken);

        async Task<Dictionary<ulong, InodeRecord>> ReadUpToAsync(ulong ino, Dictionary<ulong, InodeDescription> files)
        {
            var recorded = new Dictionary<ulong, InodeRecord>();
            for (; hasMore && catalogue.Current[0].Ino <= ino; hasMore = await catalogue.MoveNextAsync())
            {
                var (last, badCount) = (catalogue.Current[^1], _earlier.Count);

                // The damage on record may be in any version, and only a check that has read it may clear it.
                if (_hasKnownLosses || ChecksHistory)
                {
                    var replaced = await InodeRecords.ListReplacedAsync(volume, catalogue.Current, cancellationToken);
                    foreach (var old in catalogue.Current.Select(one => one.Copy).Except(
                        [null, last.Copy, .. replaced]))
                        await CheckEarlierAsync(catalogue.Current, old!, cancellationToken);
                }

                if (files.ContainsKey(last.Ino))
                    recorded[last.Ino] = last;
                else if (last.Copy is { } copy)
                    await CheckEarlierAsync([last], copy, cancellationToken);
                if (_earlier.Count > badCount && !files.ContainsKey(last.Ino))
                    NoteName(catalogue.Current);
            }

            return recorded;
        }
    }

    /// <summary>Reports the stores that were left out, and replicates the repairs.</summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        foreach (var (store, fault) in _copies!.Unavailable.Where(_ => Replicator is not null))
            Report($"The store \"{store.Label.Name}\" was not verified: {fault}");
        await store.Set.SaveEvidenceAsync(cancellationToken);
        if (RepairedCount == 0 && !_hasAddedRecords)
            return;
        foreach (var (store, fault) in await SyncAsync(cancellationToken))
        {
            if (!_copies.Unavailable.ContainsKey(store))
                Report(Replicator.Describe(store, fault));
        }
    }

    /// <summary>Records the time of a check, by one or more processes, that has examined every inode.</summary>
    public Task NoteTimeAsync(CheckTotals all, CancellationToken cancellationToken) => all.IsIncomplete
        ? Task.CompletedTask
        : MaintenanceTimes.NoteCheckedAsync(store, fsid, !IsQuick && !all.OmitsStore, time, cancellationToken);

    /// <summary>Clears the known losses that a check of every inode has not found again. A quick check does not see
    /// damage, so it clears none.</summary>
    public async Task RecordOutcomeAsync(CheckTotals all, CancellationToken cancellationToken)
    {
        if (all.IsIncomplete || IsQuick)
            return;
        if (RestoresCold && !all.OmitsStore && await ScrubState.ReadAsync(store, fsid, cancellationToken) is var scrub
            && scrub.Unverified != all.Unverified)
            await (scrub with { Unverified = all.Unverified }).WriteAsync(store, fsid, cancellationToken);
        if (!_hasKnownLosses)
            return;

        // Only a check on a volume sees whether its offline files have their copies.
        if (!all.HasLostFiles && !IsOfOtherVolume)
            await store.Set.Damage.ClearAsync(fsid, DamageLedger.LostFiles, cancellationToken);
        if (!all.OmitsStore && all.Faults == all.Repaired)
            await store.Set.Damage.ClearAsync(fsid, DamageLedger.BadCopies, cancellationToken);
    }

    private async Task CheckSlicesAsync(
        Func<CatalogueSnapshot, ulong, ulong, Task> check, CancellationToken cancellationToken)
    {
        await using var snapshot = await CatalogueSnapshot.TakeAsync(store, fsid, KeyRanges.None, cancellationToken);
        ulong low = 0;
        foreach (ulong high in await snapshot.SliceAsync(0, cancellationToken))
        {
            await check(snapshot, low, high);
            low = high + 1;
        }

        await EndAsync(cancellationToken);
        await RecordOutcomeAsync(Totals, cancellationToken);
    }

    private async Task SelectAsync(CatalogueSnapshot snapshot, KeyRanges inodes, CancellationToken cancellationToken)
    {
        _committedSeq = await volume.GetCommittedSeqAsync(cancellationToken);
        await snapshot.RefreshAsync(inodes, cancellationToken);
        if (_replicated?.SequenceEqual(snapshot.Parts) == true)
            return;

        // After this, a store that lacks data of these parts has lost it.
        foreach (var (store, fault) in await SyncAsync(cancellationToken))
            _copies!.Omit(store, fault);
        _replicated = snapshot.Parts;
    }

    private async Task<Dictionary<ulong, InodeDescription>> DescribeAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken)
    {
        return (await volume.DescribeEachAsync(inos, FailAsync, cancellationToken)).ToDictionary(one => one.Inode.Ino);

        Task FailAsync(ulong ino, Exception exception)
        {
            _isIncomplete = true;
            return ReportAsync(ino, exception.Message, cancellationToken);
        }
    }

    private void NoteName(IReadOnlyList<InodeRecord> records)
    {
        if (records.SelectMany(record => record.Links).LastOrDefault() is { } link)
            _deletedNames[records[0].Ino] = $" (\"{RecordText.Decode(link.Name)}\")";
    }

    private void ReportOnce(CatalogueGap gap)
    {
        if (_gaps.Add(gap.Message))
            Report(gap.Message);
    }

    private async Task NoteLostFileAsync(CancellationToken cancellationToken)
    {
        if (!Interlocked.Exchange(ref _hasLostFiles, true))
            await store.Set.Damage.RecordAsync(fsid, DamageLedger.LostFiles, cancellationToken);
    }

    private async Task CheckBatchAsync(
        IEnumerable<InodeDescription> files,
        Dictionary<ulong, InodeRecord> recorded,
        ChangePositions positions,
        CancellationToken cancellationToken)
    {
        var comparer = new DataComparer(volume, _contents);
        await comparer.PrefetchAsync(IsQuick ? [] : files, cancellationToken);
        var missing = new ConcurrentQueue<InodeRecord>();
        await Parallel.ForEachAsync(
            files, Concurrency.Of(settings.ParallelCount, cancellationToken), async (file, cancellation) =>
        {
            var inode = file.Inode;
            try
            {
                bool isDone = positions.IsDone(inode.Ino, inode.MetaSeq);
                var last = recorded.GetValueOrDefault(inode.Ino);
                if (await CheckAsync(file, last, isDone, comparer, cancellation) is { } record)
                    missing.Enqueue(record);
            }
            catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
            {
                if (exception.Fault != VolumeFault.Refused)
                    return;
                _isIncomplete = true;
                await ReportAsync(inode.Ino, exception.Message, cancellation);
            }
        });
        if (missing.IsEmpty)
            return;
        await CatalogueWriter.AppendAsync(store, fsid, missing, time.GetUtcNow(), cancellationToken);
        _hasAddedRecords = true;
    }

    // Returns the record that the catalogue lacks.
    private async Task<InodeRecord?> CheckAsync(
        InodeDescription file, InodeRecord? last, bool isDone, DataComparer data, CancellationToken cancellationToken)
    {
        var inode = file.Inode;
        var tag = InodeRecords.TagOf(file);
        var plan = await _excluded.PlanAsync(volume, file, cancellationToken);
        var copy = inode.OfflineBlocks > 0 ? OfflineCopy.Of(file)
            : plan.Step == FileStep.Record && inode.IsFile && inode.Size > 0 ? tag?.Copy
            : null;
        await _inherited.ProtectAsync(tag is { IsBorrowed: true } ? null : copy, cancellationToken);
        bool hasOther = false;
        if (last?.Copy is { } other && other.Key != copy?.Key)
        {
            if (other.Version == copy?.Version)
                hasOther = !(await CheckCopyAsync(other, isRecorded: true)).IsLost;
            else
                await CheckEarlierAsync([last], other, cancellationToken);
        }

        if (inode.OfflineBlocks > 0 && copy is null)
            await ReportAsync(inode.Ino, "It is offline, and this archive does not have its data.", cancellationToken);

        // A new record would replace the one that names its last good copy.
        if (file.IsDamaged || await IsCorruptAsync(file, data, cancellationToken))
        {
            await ReportAsync(inode.Ino, file.IsDamaged ? plan.Reason : DataComparer.CorruptReason, cancellationToken);
            bool isGone = copy is null || (await CheckCopyAsync(copy, last?.Copy == copy)).IsLost;
            if (inode.OfflineBlocks > 0 && isGone)
                await NoteLostFileAsync(cancellationToken);
            return null;
        }

        var record = await InodeRecords.MakeAsync(volume, file, copy, time, cancellationToken);
        bool isDue = isDone
            || (inode.IsFile ? tag?.Record == InodeRecords.DigestOf(fsid, record) : inode.MetaSeq <= RecordedSeq);
        bool isRecorded = last?.Copy == copy || (copy is not null && StoreKeys.FsidOf(copy.Key) != fsid);
        bool isLost = false;
        if (copy is not null)
        {
            (var current, isLost) = await CheckCopyAsync(copy, isRecorded);
            record = record with { Copy = current };
        }

        // An intact copy of an earlier version does not have the offline data.
        bool hasTwin = hasOther && (last!.Copy!.Version, last.Copy.Sha256) == (copy?.Version, copy?.Sha256);
        if (inode.OfflineBlocks > 0 && (copy is null || (isLost && !hasTwin)))
            await NoteLostFileAsync(cancellationToken);
        if (plan.Step == FileStep.Copy && isDone)
        {
            _ = await volume.SetTagsAsync([InodeRecords.Requeue(file)], cancellationToken);
            await ReportAsync(inode.Ino, "It has no copy. The archiver makes one next.", cancellationToken);
        }

        if (!isDue || plan.Step is FileStep.Copy or FileStep.RecallAndCopy || InodeRecords.AreSame(last, record))
            return null;

        // Not faults: two archivers have copied the same data, and the last record has the other copy or
        // placement; or a mover has recorded a later change since the catalogue was listed.
        bool isTwin = last?.Copy is { } twin && (twin.Version, twin.Sha256) == (copy?.Version, copy?.Sha256)
            && InodeRecords.AreSame(last, record with { Copy = twin, Placement = last.Placement });
        if (isTwin && isLost && hasOther)
        {
            var intact = tag! with { Copy = last!.Copy, Record = "" };
            _ = await volume.SetTagsAsync([new TagChange(inode.Ino, intact, null, null)], cancellationToken);
            report($"{await volume.NameAsync(inode.Ino, cancellationToken)}: It now uses its other copy.");
            return null;
        }

        // A description is not atomic: its tag may be newer than its inode.
        if (!isTwin && inode.MetaSeq <= _committedSeq
            && (await volume.FindInodeAsync(inode.Ino, cancellationToken))?.MetaSeq == inode.MetaSeq)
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

        // Returns the copy that the file has afterwards. One that the catalogue lacks has not been replicated.
        async Task<(CopyRecord Copy, bool IsLost)> CheckCopyAsync(CopyRecord one, bool isRecorded)
        {
            var placement = last?.Copy?.Key == one.Key ? last.Placement : tag?.Placement;
            var findings = await InspectAsync(one, placement, isRecorded, cancellationToken);
            return await RepairAsync(inode.Ino, one, findings, cancellationToken);
        }
    }

    private async Task<bool> IsCorruptAsync(
        InodeDescription file, DataComparer data, CancellationToken cancellationToken)
    {
        if (IsQuick || file.Inode.OnlineBlocks == 0 || DataComparer.CurrentCopyOf(file) is not { } copy)
            return false;
        try
        {
            bool? matches = await data.CheckAsync(file.Inode, copy, cancellationToken);
            _ = Interlocked.Increment(ref matches is null ? ref _uncomparedCount : ref _onlineCount);
            return matches is false;
        }
        catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Changed)
        {
            // It was written or released. Its copy is checked all the same.
            return false;
        }
    }

    // The file no longer has this data, so a cleaning may have deleted the copy since the catalogue was read.
    private async Task CheckEarlierAsync(
        IReadOnlyList<InodeRecord> records, CopyRecord copy, CancellationToken cancellationToken)
    {
        ulong ino = records[0].Ino;
        var findings = await InspectAsync(copy, Placement.Of(records, copy), isRecorded: true, cancellationToken);
        if (findings.Any(found => found.IsFault))
            _earlier[(ino, copy)] = findings;

        // The first store's note goes last, because only that one is listed.
        string note = AbandonedCopies.KeyOf(fsid, ino, copy);
        if (!IsQuick && _abandoned.Contains(note) && _copies!.Unavailable.Count == 0
            && findings.Any(found => found.State == CopyState.Good))
        {
            foreach (var one in _copies.Stores.All.Reverse())
                _ = await one.DiscardAsync(note, cancellationToken);
        }
    }

    private async Task RepairEarlierAsync(CatalogueSnapshot snapshot, CancellationToken cancellationToken)
    {
        IEnumerable<(ulong Ino, CopyRecord Copy)> named = _earlier.Keys.OrderBy(bad => (bad.Ino, bad.Copy.Version));
        if (!_earlier.IsEmpty && await snapshot.IsOutdatedAsync(cancellationToken))
        {
            await snapshot.RefreshAsync(cancellationToken);
            named = await snapshot.ReadInodesAsync(_ => { }, cancellationToken)
                .SelectMany(records => records.Select(record => (record.Ino, record.Copy!)).Distinct())
                .Where(_earlier.ContainsKey)
                .ToListAsync(cancellationToken);
        }

        foreach (var (ino, copy) in named)
            _ = await RepairAsync(ino, copy, _earlier[(ino, copy)], cancellationToken);
        _earlier.Clear();
        _deletedNames.Clear();
    }

    private async Task<IReadOnlyList<CopyFinding>> InspectAsync(
        CopyRecord copy, Placement? placement, bool isRecorded, CancellationToken cancellationToken)
    {
        var findings = isRecorded && Replicator is not null
            ? await _copies!.InspectAsync(copy, placement, IsQuick, cancellationToken)
            : [await _copies!.InspectAsync(_copies.Stores.First, copy, IsQuick, cancellationToken)];
        _ = Interlocked.Add(ref _copyCount, findings.Count);
        _ = Interlocked.Add(ref _coldCount, findings.Count(found => found.State == CopyState.Cold));
        _ = Interlocked.Add(ref _pendingCount, findings.Count(found => found.IsPending));
        _ = Interlocked.Add(ref _bytes, findings.Count * (long)copy.Bytes);
        foreach (var found in findings.Where(found => found.LacksEvidence))
        {
            _ = Interlocked.Increment(ref _unverifiedCount);
            if (RestoresCold)
            {
                await _restorers.GetOrAdd(found.Store, one => _contents.ForStore(one))
                    .RequestRestoreAsync(copy, cancellationToken);
            }
        }

        // A cold copy is not read, which must not pass for the end of a known loss.
        return _hasKnownLosses
            ? await Task.WhenAll(findings.Select(found => _copies.RecallDamageAsync(found, copy, cancellationToken)))
            : findings;
    }

    private async Task<(CopyRecord Copy, bool IsLost)> RepairAsync(
        ulong ino, CopyRecord copy, IReadOnlyList<CopyFinding> findings, CancellationToken cancellationToken)
    {
        bool isAbandoned = false;
        var repair = new CopyRepair(volume, fsid, _contents)
        {
            AcceptsLoss = AcceptsLoss,
            IsOfOtherVolume = IsOfOtherVolume,
            Abandoned = () => isAbandoned = true,
        };
        var (faults, current) = await repair.RepairAsync(_copies!, ino, copy, findings, cancellationToken);
        string name = faults is [] && !isAbandoned
            ? ""
            : (IsOfOtherVolume ? $"Inode {ino}" : await volume.NameAsync(ino, cancellationToken))
                + _deletedNames.GetValueOrDefault(ino);
        foreach (var (message, isRepaired) in faults)
            Report($"{name}: {message}", isRepaired);
        if (isAbandoned)
            report($"{name}: Version {ino}.{copy.Version} is lost in all stores, and was given up.");
        return (current, faults.Count(fault => !fault.IsRepaired)
            > findings.Count(found => found.State == CopyState.Refused));
    }

    private async Task<IReadOnlyDictionary<ArchiveStore, string>> SyncAsync(CancellationToken cancellationToken) =>
        Replicator is null ? new Dictionary<ArchiveStore, string>() : await Replicator.SyncAsync(cancellationToken);

    private async Task ReportAsync(ulong ino, string message, CancellationToken cancellationToken) =>
        Report($"{await volume.NameAsync(ino, cancellationToken)}: {message}");

    private void Report(string message, bool isRepaired = false)
    {
        _ = Interlocked.Add(ref _countRepaired, isRepaired ? 1 : 0);
        _ = Interlocked.Increment(ref _faultCount);
        report(message);
    }
}
