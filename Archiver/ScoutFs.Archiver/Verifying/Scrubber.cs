using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Verifying;

/// <summary>Reads every copy that the catalogue names, earlier versions included, in every store, and repairs what it
/// can. It also compares online files with their checksums. Not thread-safe.</summary>
/// <remarks>A scrub is a <see cref="SharedPass"/>, so all archivers take part, and any can continue it.</remarks>
internal sealed class Scrubber(
    IArchiveVolume volume,
    ulong fsid,
    ContentsArchive contents,
    Replicator replicator,
    ScrubSettings settings,
    MoverReport report,
    TimeProvider time)
{
    private const string Kind = "scrub";

    // The catalogue is read again after this time, and stores that were unavailable are included again.
    private static readonly TimeSpan MaxStep = TimeSpan.FromHours(1);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(10);

    private readonly ArchiveView _store = contents.Store;
    private readonly CopyRepair _repair = new(volume, fsid, contents);
    private HashSet<string> _gaps = [];
    private SharedPass? _pass;
    private PassSlice? _slice;

    // The position and the findings of that slice.
    private ScrubState _state = new();

    // Set for each step.
    private OnlineScrub? _online;
    private Func<bool> _isLeader = () => true;
    private long _saved;

    // The inode whose fault was last attributed to an outdated list of parts.
    private ulong _doubted;
    private ulong _failed;

    /// <summary>Receives the state of the whole scrub, every few seconds.</summary>
    public Action<ScrubState>? Progress { get; init; }

    /// <summary>Begins a scrub if one is due, and continues it for a while.</summary>
    /// <param name="mayContinue">Asked before each inode.</param>
    /// <param name="cancellationToken">Cancels the step.</param>
    /// <param name="isLeader">Whether this archiver begins scrubs and sums up their state; null: it does.</param>
    /// <returns>Whether there is more to do now.</returns>
    public async Task<bool> StepAsync(
        Func<bool> mayContinue, CancellationToken cancellationToken, Func<bool>? isLeader = null)
    {
        _isLeader = isLeader ?? (() => true);
        var whole = await ScrubState.ReadAsync(_store, fsid, cancellationToken);
        long now = time.GetUtcNow().ToUnixTimeSeconds();
        bool isNew = whole.NextIno == 0;
        if (isNew && whole.Started > 0 && Math.Abs(now - whole.Started) < settings.Every.TotalSeconds)
            return false;
        var passes = await SharedPass.ListAsync(_store, fsid, Kind, time, cancellationToken);
        var found = passes.FirstOrDefault(one => !isNew && ScrubState.Parse(one.Plan.Subject).Started == whole.Started);
        if (found?.Id != _pass?.Id)
            (_pass, _gaps) = (found, []);
        if (_pass is null && !_isLeader())
            return false;
        var limit = settings.BytesPerSecond == 0 ? null : new BandwidthLimit(settings.BytesPerSecond, time);
        var check = (await CopyCheck.BeginAsync(contents, limit, cancellationToken)).SparingCold();
        await using var catalogue = await CatalogueSnapshot.TakeAsync(_store, fsid, KeyRanges.None, cancellationToken);
        if (_pass is null)
        {
            // A scrub that an earlier release has begun continues where it is.
            _state = !isNew ? whole with { Cleared = 0 } : new ScrubState
            {
                Started = now,
                Finished = whole.Finished,
                NextIno = 1,
                EarlierUnrepaired = whole.Unrepaired,
            };
            Count(isNew ? await CatalogueReplicas.RepairAsync(check, fsid, cancellationToken) : [], "");
            await CheckIndexAsync(catalogue.Parts, cancellationToken);
            foreach (var old in passes)
                await old.DeleteAsync(cancellationToken);
            var ends = await catalogue.SliceCopiesAsync(_state.NextIno, cancellationToken);
            var work = (_state.ToText(), _state.NextIno, ends);
            _pass = await SharedPass.BeginAsync(_store, fsid, Kind, work, time, cancellationToken);
            await _state.WriteAsync(_store, fsid, cancellationToken);
        }

        _online = new OnlineScrub(volume, contents, limit, report);
        long start = _saved = time.GetTimestamp();
        bool hasMore = false;
        while (!hasMore)
        {
            await using var slice = _slice = await _pass.TryTakeAsync(cancellationToken);
            if (slice is null)
                break;
            _state = ScrubState.Parse(slice.State);
            hasMore = !await WalkAsync(
                check, catalogue, () => mayContinue() && time.GetElapsedTime(start) <= MaxStep, cancellationToken);
            await SaveAsync(cancellationToken);
            if (!hasMore)
                await slice.CompleteAsync(slice.State, cancellationToken);
        }

        await SumUpAsync(cancellationToken);
        return hasMore;
    }

    // The slices read only records. The entry in the ledger starts a repair.
    private async Task CheckIndexAsync(IEnumerable<string> parts, CancellationToken cancellationToken)
    {
        var first = _store.Set.First;
        foreach (string part in parts)
        {
            // A merge may have replaced it since it was listed.
            if (PartName.Of(part) is not { IsIndexed: true, Range.HighIno: > KeyRanges.LastIno }
                || await GzipObjects.IsIntactAsync(first, part, cancellationToken)
                || await first.FindLengthAsync(part, cancellationToken) is null)
                continue;
            await first.Set.Damage.RecordPartAsync(part, $"{part} in {first.Name} is damaged.", cancellationToken);
        }
    }

    // Returns whether the slice is finished.
    private async Task<bool> WalkAsync(
        CopyCheck check, CatalogueSnapshot catalogue, Func<bool> mayContinue, CancellationToken cancellationToken)
    {
        var rest = KeyRanges.Between(Math.Max(_slice!.Low, _state.NextIno), _slice.High);
        await catalogue.RefreshAsync(rest, cancellationToken);

        // After this, a store that lacks data of these parts has lost it.
        foreach (var (store, fault) in await replicator.SyncAsync(cancellationToken))
            check.Omit(store, fault);
        foreach (var (store, fault) in check.Unavailable)
            report.Warn($"The scrub leaves out the store \"{store.Label.Name}\": {fault}");

        // A step that has spent its time on the above must still get ahead.
        bool isFirst = true;
        await foreach (var records in catalogue.ReadInodesAsync(Skip, cancellationToken))
        {
            if ((!mayContinue() && !isFirst) || !await TryScrubAsync(check, records, catalogue, cancellationToken))
                return false;
            (_state, isFirst) = (_state with { NextIno = records[0].Ino + 1 }, false);
            if (settings.ComparesOnline && records[^1].Copy is not null)
                _online!.Add(records[0].Ino);
            if (_online!.IsFull)
                await SaveAsync(cancellationToken);
            if (time.GetElapsedTime(_saved) < SaveInterval)
                continue;
            await SaveAsync(cancellationToken);
            await SumUpAsync(cancellationToken);
        }

        return true;

        void Skip(CatalogueGap damage) => Count(_gaps.Add(damage.Message) ? [(damage.Message, false)] : [], "");
    }

    private async Task SumUpAsync(CancellationToken cancellationToken)
    {
        var (pass, stored) = (_pass!, await ScrubState.ReadAsync(_store, fsid, cancellationToken));
        var whole = ScrubState.Parse(pass.Plan.Subject);
        _saved = time.GetTimestamp();
        if (!_isLeader() || stored.Started != whole.Started || stored.NextIno == 0)
        {
            Progress?.Invoke(stored);
            return;
        }

        await pass.RefreshAsync(cancellationToken);
        ulong next = 0;
        foreach (var (i, slice) in pass.Slices.Index().Reverse())
        {
            var state = ScrubState.Parse(slice?.State);
            whole = whole.Add(state);
            next = slice is { IsDone: true } ? next : Math.Max(pass.Plan.LowOf(i), state.NextIno);
        }

        whole = whole with
        {
            NextIno = next,
            Finished = next == 0 ? time.GetUtcNow().ToUnixTimeSeconds() : stored.Finished,
            Unrepaired = Math.Max(0, whole.Unrepaired - stored.Cleared),
            EarlierUnrepaired = next == 0 ? 0 : stored.EarlierUnrepaired,
            Cleared = stored.Cleared,
            Done = (double)pass.DoneCount / Math.Max(1, pass.Slices.Count),
            SecondsLeft = (long)(pass.TimeLeft?.TotalSeconds ?? 0),
        };
        await whole.WriteAsync(_store, fsid, cancellationToken);
        Progress?.Invoke(whole);
        if (next == 0 && whole.Copies > 0)
        {
            report.Inform(
                $"The scrub has finished: {whole.Copies} copies checked, {whole.Repaired} faults repaired, "
                + $"{whole.Unrepaired} not repaired; {whole.OnlineFiles} online files compared, "
                + $"{whole.CorruptFiles} corrupt.");
        }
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
                await SaveAsync(end);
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
            var findings = await check.InspectAsync(copy, Placement.Of(records, copy), isQuick: false, cancellation);
            if (findings.Any(found => found.IsFault))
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
                Unverified = _state.Unverified + findings.Count(found => found.LacksEvidence),
                Bytes = _state.Bytes + (findings.Count * (long)copy.Bytes),
            };
        }

        return true;
    }

    // Sets the checkpoint of the slice. Its position includes the queued online files, so they are compared first.
    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        var (compared, corrupt, unreadable) = await _online!.FlushAsync(cancellationToken);
        _state = _state with
        {
            OnlineFiles = _state.OnlineFiles + compared,
            CorruptFiles = _state.CorruptFiles + corrupt,
            Unrepaired = _state.Unrepaired + unreadable,
        };
        _slice!.State = _state.ToText();
    }

    private void Count(IEnumerable<(string Message, bool IsRepaired)> faults, string subject)
    {
        foreach (var (message, isRepaired) in faults)
        {
            report.Warn($"Scrub: {subject}{message}");
            _state = isRepaired
                ? _state with { Repaired = _state.Repaired + 1 }
                : _state with { Unrepaired = _state.Unrepaired + 1 };
        }
    }
}
