using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Libraries;

/// <summary>Runs one turn, and repeats it in other drives while the failures may be those of the drives.</summary>
internal sealed class TurnRunner(
    Turn turn, DriveQueue queue, FailureEvidence evidence, Robot? robot, LibraryAccess access)
{
    // The places for which each drive has asked for a second opinion, and the last drive that has.
    private readonly HashSet<(DriveBay, int, long)> _asked = [];
    private DriveBay? _asker;

    // The drives whose failure speaks against the cartridge or the robot.
    private readonly HashSet<DriveBay> _witnesses = [];

    // The attempt has met data that it could not read. It has ended for another opinion, with the drives that have
    // failed there, or has gone on.
    private bool _hasMetDamage;
    private DriveBay[]? _finders;

    /// <summary>Called for each cartridge that the changer loads.</summary>
    public Action? Mounted { get; init; }

    private string Barcode => turn.Barcode;

    private int MaxMounts => 8 + (4 * queue.Count);

    /// <summary>Returns when the work has succeeded, and otherwise throws its last failure.</summary>
    public async Task RunAsync(DriveBay? only, CancellationToken end)
    {
        var request = new DriveRequest(Barcode, $"loading {Barcode}")
        {
            Kind = turn.Kind,
            Only = only,
            MayLend = turn.Lend is not null,
        };
        for (int count = 1; ; count++)
        {
            var bay = await queue.TakeAsync(request, end);
            try
            {
                if (robot is not null && bay.Barcode == Barcode && !queue.Suits(bay, request))
                {
                    await TakeOutAsync(bay, request, count, end);
                    continue;
                }

                if (await AttemptAsync(bay, request, end) is not { } failure)
                    return;
                if (robot is null || !failure.MayBeOfDrive || bay.Barcode == Barcode || count >= MaxMounts
                    || FindNext(request, bay, failure) is not { } next)
                {
                    ExceptionDispatchInfo.Throw(failure);
                    return;
                }

                request = next;
                access.Warn($"The mover tries {Barcode} in another drive. {failure.Message}");
            }
            finally
            {
                queue.Release(bay);
            }
        }
    }

    // Null: no other drive is to try.
    private DriveRequest? FindNext(DriveRequest request, DriveBay bay, TapeException failure)
    {
        if (_finders is not null)
        {
            _asker = bay;
            return request with { Tried = _finders };
        }

        // Two witnesses are enough to tell whether the cartridge or the robot is at fault.
        bool isOfPair = failure.Fault is TapeFault.Medium or TapeFault.Library;
        var next = request with { Tried = [.. request.Tried, bay] };
        if (isOfPair && _witnesses.Count > 0
            ? _witnesses.Count == 1 && queue.HasWitness(next)
            : queue.HasDrive(next, mustWork: false))
            return next;

        // No other drive could give an opinion, so that of the first one counts.
        var asker = _asker;
        _asker = null;
        return asker is null || asker == bay ? null : next with { Tried = [.. next.Tried.Except([asker])] };
    }

    private async Task TakeOutAsync(DriveBay bay, DriveRequest request, int count, CancellationToken end)
    {
        var failure = await bay.TryAsync(() => robot!.UnloadAsync(bay, end));
        if (failure is null && count < MaxMounts)
            return;
        var stuck = new TapeException(
            failure?.Fault ?? TapeFault.Library, $"{Barcode} is stuck in the drive {bay.Name}. {failure?.Message}");
        _ = evidence.NoteFailure(bay, request with { Kind = TurnKind.Other }, stuck);
        throw stuck;
    }

    private async Task<TapeException?> AttemptAsync(DriveBay bay, DriveRequest request, CancellationToken end)
    {
        (_finders, _hasMetDamage) = (null, false);
        var lent = robot?.Identifies(bay) == true ? turn.Lend?.Invoke(bay.Name, !bay.IsUnreachable) : null;
        TapeException? failure;
        try
        {
            failure = await bay.TryAsync(
                () => lent is null ? WorkAsync(bay, request, end) : LendAsync(bay, lent, end),
                isLent: lent is not null);
        }
        finally
        {
            if (lent is null)
                _ = await bay.TryAsync(bay.EndUseAsync);
        }

        if (failure is null)
        {
            if (!_hasMetDamage)
                evidence.NoteSuccess(bay, request);
            return null;
        }

        bool hasWorked = failure.MayBeOfDrive && evidence.NoteFailure(bay, request, failure);
        if (failure.Fault == TapeFault.Library || (failure.Fault == TapeFault.Medium && hasWorked && _finders is null))
            _ = _witnesses.Add(bay);

        // The next attempt can then use another drive. A cartridge that the work refuses may be that of another store,
        // which cannot take it out of this drive.
        if (robot is not null && failure.Fault != TapeFault.Reset
            && (bay.Barcode == Barcode || failure.Fault is not (TapeFault.Refused or TapeFault.Library)))
            _ = await bay.TryAsync(() => robot.UnloadAsync(bay, end));
        return failure;
    }

    private async Task LendAsync(DriveBay bay, Func<Func<bool>, Task> work, CancellationToken end)
    {
        if (await robot!.PlaceAsync(bay, Barcode, end))
            Mounted?.Invoke();
        _ = await bay.ReleaseAsync();
        bay.Activity = $"{turn.Activity} {Barcode}";
        await work(() => queue.ShouldYield(bay));
    }

    private async Task WorkAsync(DriveBay bay, DriveRequest request, CancellationToken end)
    {
        long start = access.Time.GetTimestamp();
        if (robot is not null && await robot.LoadAsync(bay, Barcode, end))
        {
            Mounted?.Invoke();
            double seconds = access.Time.GetElapsedTime(start).TotalSeconds;
            bay.Health = bay.Health with { MountSeconds = Math.Round(seconds, 2) };
        }

        try
        {
            var tape = await bay.BeginUseAsync(Barcode, end);
            (tape.Unreadable, tape.ShouldYield) = (OnUnreadable, () => queue.ShouldYield(bay));
            try
            {
                bay.Activity = $"{turn.Activity} {Barcode}";
                tape.ReportUnreadableLabel();
                await turn.Work(tape);
            }
            finally
            {
                (tape.Unreadable, tape.ShouldYield) = (null, static () => false);
            }
        }
        finally
        {
            if (robot is null)
                bay.Barcode = bay.Tape?.Label?.Barcode;
        }

        void OnUnreadable(int file, long offset)
        {
            _finders = robot is null ? null : evidence.NoteUnreadable(
                bay, Barcode, (file, offset), failed => queue.HasWitness(request with { Tried = failed }));
            _finders = _finders is not null && _asked.Add((bay, file, offset)) ? _finders : null;
            _hasMetDamage = true;
            if (_finders is not null)
            {
                throw new TapeException(
                    TapeFault.Medium,
                    $"The drive {bay.Name} cannot read {(file == 0 ? "the label" : $"file {file}")} of {Barcode}. "
                    + "Clean the drive.");
            }
        }
    }
}
