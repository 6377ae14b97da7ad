using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Comparing;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Copies;

/// <summary>Reads every copy that the catalogue names, earlier versions included, in every store, and repairs what it
/// can. It also compares online files with their checksums. Not thread-safe.</summary>
/// <remarks>It goes by inode number and saves its position in the store, so any archiver can continue.</remarks>
internal sealed class Scrubber(
    IArchiveVolume volume,
    ulong fsid,
    ContentsArchive contents,
    Replicator replicator,
    ScrubSettings settings,
    MoverReport report,
    TimeProvider time)
{
    // The catalogue is read again after this time, and stores that were unavailable are included again.
    private static readonly TimeSpan MaxStep = TimeSpan.FromHours(1);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(10);

    private readonly IObjectStore _store = contents.Store;
    private readonly CopyRepair _repair = new(volume, fsid, contents);
    private ScrubState _state = new();

    // Set for each step.
    private OnlineScrub? _online;

    // The inode whose fault was last attributed to an outdated list of parts.
    private ulong _doubted;
    private ulong _failed;

    /// <summary>Receives the state after each inode.</summary>
    public Action<ScrubState>? Progress { get; init; }

    /// <summary>Begins a scrub if one is due, and continues it for a while.</summary>
    /// <param name="mayContinue">Called before each inode.</param>
    /// <param name="cancellationToken">Cancels the scrub; at most the last seconds are repeated.</param>
    /// <returns>Whether there is more to do now.</returns>
    public async Task<bool> StepAsync(Func<bool> mayContinue, CancellationToken cancellationToken)
    {
        _state = await ScrubState.ReadAsync(_store, fsid, cancellationToken);
        long now = time.GetUtcNow().ToUnixTimeSeconds();
        bool isNew = _state.NextIno == 0;
        if (isNew && _state.Started > 0 && Math.Abs(now - _state.Started) < settings.Every.TotalSeconds)
            return false;
        var limit = settings.BytesPerSecond == 0 ? null : new BandwidthLimit(settings.BytesPerSecond, time);
        var check = (await CopyCheck.BeginAsync(contents, limit, cancellationToken)).SparingCold();
        if (isNew)
        {
            _state = new ScrubState
            {
                Started = now,
                Finished = _state.Finished,
                NextIno = 1,
                EarlierUnrepaired = _state.Unrepaired,
                HasLostFiles = _state.HasLostFiles,
            };
            Count(await CatalogueReplicas.RepairAsync(check, fsid, cancellationToken), "");
            await _state.WriteAsync(_store, fsid, cancellationToken);
        }

        _online = new OnlineScrub(volume, contents, limit, report);
        bool isFinished = await WalkAsync(check, isNew, mayContinue, cancellationToken);
        await CompareOnlineAsync(cancellationToken);
        if (isFinished)
        {
            long finished = time.GetUtcNow().ToUnixTimeSeconds();
            _state = _state with { NextIno = 0, EarlierUnrepaired = 0, Finished = finished };
            if (_state.Copies > 0)
            {
                report.Inform(
                    $"The scrub has finished: {_state.Copies} copies read, {_state.Repaired} faults repaired, "
                    + $"{_state.Unrepaired} not repaired; {_state.OnlineFiles} online files compared, "
                    + $"{_state.CorruptFiles} corrupt.");
            }
        }

        await _state.WriteAsync(_store, fsid, cancellationToken);
        return !isFinished;
    }

    private async Task<bool> WalkAsync(
        CopyCheck check, bool isNew, Func<bool> mayContinue, CancellationToken cancellationToken)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(_store, fsid, cancellationToken);
        await using var inodes = catalogue.ReadInodesAsync(Skip, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        bool hasMore = await inodes.MoveNextAsync();

        // After this, a store that lacks data of these parts has lost it.
        foreach (var (store, fault) in await replicator.SyncAsync(cancellationToken))
            check.Omit(store, fault);
        foreach (var (store, fault) in check.Unavailable)
            report.Say($"The scrub leaves out the store \"{store.Label.Name}\": {fault}");
        long start = time.GetTimestamp();
        long saved = start;
        for (; hasMore; hasMore = await inodes.MoveNextAsync())
        {
            ulong ino = inodes.Current[0].Ino;
            if (ino < _state.NextIno)
                continue;
            if (!mayContinue() || !await TryScrubAsync(check, inodes.Current, catalogue, cancellationToken))
                return false;
            _state = _state with { NextIno = ino + 1 };
            if (settings.ComparesOnline && inodes.Current[^1].Copy is not null)
                _online!.Add(ino);
            if (_online!.IsFull)
                await CompareOnlineAsync(cancellationToken);
            Progress?.Invoke(_state);
            if (time.GetElapsedTime(start) > MaxStep)
                return false;
            if (time.GetElapsedTime(saved) < SaveInterval)
                continue;
            await CompareOnlineAsync(cancellationToken);
            await _state.WriteAsync(_store, fsid, cancellationToken);
            saved = time.GetTimestamp();
        }

        return true;

        // Each step reads the catalogue again.
        void Skip(CatalogueGap damage) => Count(isNew ? [(damage.Message, false)] : [], "");
    }

    // The first failure is retried. A second one at the same inode must not stop the scrub permanently.
    private async Task<bool> TryScrubAsync(
        CopyCheck check, IReadOnlyList<InodeRecord> records, CatalogueSnapshot catalogue, CancellationToken end)
    {
        ulong ino = records[0].Ino;
        try
        {
            return await ScrubAsync(check, records, catalogue, end);
        }
        catch (StoreException exception)
        {
            if (_failed != ino || await check.Stores.First.CheckAsync(end) is not null)
            {
                _failed = ino;
                await CompareOnlineAsync(end);
                await _state.WriteAsync(_store, fsid, end);
                throw;
            }

            Count([(exception.Message, false)], $"{await volume.NameAsync(ino, end)}: ");
            return true;
        }
    }

    // False: the records may be outdated.
    private async Task<bool> ScrubAsync(
        CopyCheck check,
        IReadOnlyList<InodeRecord> records,
        CatalogueSnapshot catalogue,
        CancellationToken cancellation)
    {
        ulong ino = records[0].Ino;

        var replaced = await InodeRecords.ListReplacedAsync(volume, records, cancellation);
        foreach (var copy in records.Reverse().Select(record => record.Copy).OfType<CopyRecord>().Except(replaced))
        {
            var findings = await check.InspectAsync(copy, isQuick: false, cancellation);
            if (findings.Any(found => found.State is CopyState.Bad or CopyState.Unavailable))
            {
                // Cleaning may have deleted the copy, after replacing the parts.
                if (_doubted != ino && await catalogue.IsOutdatedAsync(cancellation))
                {
                    _doubted = ino;
                    return false;
                }

                var (faults, _) = await _repair.RepairAsync(check, ino, copy, findings, cancellation);
                Count(faults, $"{await volume.NameAsync(ino, cancellation)}: ");
            }

            _state = _state with
            {
                Copies = _state.Copies + findings.Count,
                Bytes = _state.Bytes + (findings.Count * (long)copy.Bytes),
            };
        }

        return true;
    }

    // Comes before each write of the state, whose position includes the queued files.
    private async Task CompareOnlineAsync(CancellationToken cancellationToken)
    {
        var (compared, corrupt, unreadable) = await _online!.FlushAsync(cancellationToken);
        _state = _state with
        {
            OnlineFiles = _state.OnlineFiles + compared,
            CorruptFiles = _state.CorruptFiles + corrupt,
            Unrepaired = _state.Unrepaired + unreadable,
        };
    }

    private void Count(IEnumerable<(string Message, bool IsRepaired)> faults, string subject)
    {
        foreach (var (message, isRepaired) in faults)
        {
            report.Say($"Scrub: {subject}{message}");
            _state = isRepaired
                ? _state with { Repaired = _state.Repaired + 1 }
                : _state with { Unrepaired = _state.Unrepaired + 1 };
        }
    }
}
