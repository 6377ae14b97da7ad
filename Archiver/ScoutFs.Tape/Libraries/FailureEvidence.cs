using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Libraries;

/// <summary>Attributes the failures that may be those of a drive or of a cartridge. Thread-safe.</summary>
/// <remarks>Such a failure counts only against the pair. It singles out the drive when the cartridge then works in
/// another drive, and the cartridge when the drive then works with another cartridge.</remarks>
internal sealed class FailureEvidence(TimeProvider time)
{
    // A cartridge that no drive can read at so many places is damaged. Further opinions would cost a mount each.
    private const int MaxConfirmed = 3;
    private const int MaxUnwritten = 3;

    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly List<Failure> _failures = [];
    private readonly List<(string Barcode, string Reason)> _unwritable = [];
    private readonly Dictionary<string, Damage> _damage = [];
    private readonly HashSet<(DriveBay, TurnKind)> _working = [];

    /// <summary>When a cartridge last failed, in one drive or in any; null: not recently.</summary>
    public long? FindFailure(string barcode, DriveBay? bay = null)
    {
        lock (_lock)
        {
            return _failures.FindLast(one => one.Barcode == barcode && one.Bay == (bay ?? one.Bay)
                && time.GetElapsedTime(one.At) < Lifetime)?.At;
        }
    }

    /// <summary>Notes that a cartridge has failed in a drive.</summary>
    /// <returns>Whether that speaks against the cartridge, because the drive's last such work has succeeded.</returns>
    public bool NoteFailure(DriveBay bay, DriveRequest request, TapeException cause)
    {
        lock (_lock)
        {
            _ = _failures.RemoveAll(one => (one.Bay, one.Barcode) == (bay, request.Barcode)
                || time.GetElapsedTime(one.At) > 24 * Lifetime);
            _failures.Add(new(bay, request.Barcode, request.Kind, cause, time.GetTimestamp()));

            // A success would have attributed these.
            if (cause.Fault == TapeFault.Medium && request.Kind == TurnKind.Write && _failures.Count(
                    one => one is { Kind: TurnKind.Write, Cause.Fault: TapeFault.Medium } && one.Bay == bay)
                == MaxUnwritten)
                bay.NoteFailure($"It has failed to write to {MaxUnwritten} cartridges in a row: {cause.Message}");
            return _working.Remove((bay, request.Kind));
        }
    }

    /// <summary>Notes that work has succeeded, and draws the conclusions.</summary>
    public void NoteSuccess(DriveBay bay, DriveRequest request)
    {
        bay.Health = bay.Health.WithSuccess(request.Barcode);
        lock (_lock)
        {
            _ = _working.Add((bay, request.Kind));
            foreach (var failure in _failures.Where(one => one.Kind == request.Kind).ToList())
            {
                if (failure.Barcode == request.Barcode && request.Tried.Contains(failure.Bay))
                {
                    Blame(failure, bay);
                }
                else if (failure.Barcode == request.Barcode && failure.Bay == bay)
                {
                    _ = _failures.Remove(failure);
                }
                else if (failure is { Kind: TurnKind.Write, Cause.Fault: TapeFault.Medium } && failure.Bay == bay)
                {
                    _unwritable.Add((failure.Barcode, failure.Cause.Message));
                    _ = _failures.Remove(failure);
                }
            }
        }
    }

    /// <summary>Returns, once, the cartridges that a drive could not write although it can write others.</summary>
    public List<(string Barcode, string Reason)> TakeUnwritable()
    {
        lock (_lock)
        {
            var taken = _unwritable.ToList();
            _unwritable.Clear();
            return taken;
        }
    }

    /// <summary>Notes that a drive cannot read some place. That counts only when no other drive is left to try.
    /// </summary>
    /// <param name="bay">The drive.</param>
    /// <param name="barcode">The cartridge.</param>
    /// <param name="place">The file and the offset.</param>
    /// <param name="hasWitness">Whether a drive is left besides some.</param>
    /// <returns>The drives that have failed there, if another should try; otherwise null.</returns>
    public DriveBay[]? NoteUnreadable(
        DriveBay bay, string barcode, (int, long) place, Func<DriveBay[], bool> hasWitness)
    {
        Damage? damage;
        DriveBay[] finders;
        lock (_lock)
        {
            if (!_damage.TryGetValue(barcode, out damage) || time.GetElapsedTime(damage.At) > Lifetime)
                _damage[barcode] = damage = new Damage();
            damage.At = time.GetTimestamp();
            if (damage.Confirmed.Count >= MaxConfirmed || damage.Confirmed.Contains(place))
                return null;
            finders = damage.Finders[place] = [.. damage.Finders.GetValueOrDefault(place, []).Union([bay])];
        }

        // The queue takes its lock first.
        if (hasWitness(finders))
            return finders;
        lock (_lock)
            _ = finders.Length > 1 && damage.Confirmed.Add(place);
        return null;
    }

    // A robot's error may well have passed, so it only makes the pair less preferred.
    private void Blame(Failure failure, DriveBay witness)
    {
        var (bay, cause) = (failure.Bay, failure.Cause);
        if (cause.IsOfMediaType)
            bay.Health = bay.Health.WithRejection(failure.Barcode);
        else if (cause.Fault == TapeFault.Medium)
            bay.NoteFailure($"{failure.Barcode} works in the drive {witness.Name}, but not here: {cause.Message}");
        if (cause.IsOfMediaType || cause.Fault == TapeFault.Medium)
            _ = _failures.Remove(failure);
    }

    private sealed record Failure(DriveBay Bay, string Barcode, TurnKind Kind, TapeException Cause, long At);

    private sealed class Damage
    {
        public long At { get; set; }

        // The drives that could not read each place.
        public Dictionary<(int, long), DriveBay[]> Finders { get; } = [];

        public HashSet<(int, long)> Confirmed { get; } = [];
    }
}
