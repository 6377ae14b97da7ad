using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Libraries;

/// <summary>Grants drives in the order of the requests, and each cartridge to one task at a time. Thread-safe.
/// </summary>
/// <remarks>Two exceptions reorder the queue. Other work goes first after each recall, so that it never waits behind
/// many cartridges. After other work, a recall of the same cartridge gets an extra turn, which saves a mount.</remarks>
internal sealed class DriveQueue(IEnumerable<DriveBay> bays, FailureEvidence evidence)
{
    private readonly Lock _lock = new();

    // Guarded by _lock. The least recently used drive is first.
    private readonly List<DriveBay> _bays = [.. bays];
    private readonly List<Waiter> _waiting = [];
    private readonly Dictionary<DriveBay, Waiter> _granted = [];

    /// <summary>The number of drives.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
                return _bays.Count;
        }
    }

    /// <summary>Whether a task waits.</summary>
    public bool HasWaiter(bool countsRecalls)
    {
        lock (_lock)
            return _waiting.Exists(waiter => countsRecalls || !waiter.IsRecall);
    }

    /// <summary>Whether a writer should end its turn. No more writers are told so than other tasks wait.</summary>
    public bool ShouldYield(DriveBay bay)
    {
        lock (_lock)
        {
            var own = _granted[bay];
            var others = _waiting.FindAll(one => one.Request.Kind != TurnKind.Write);
            int unbound = others.Count(one => FindBound(one.Request) is null && ListBest(one.Request).Contains(bay));
            return own.IsYielding = others.Exists(one => FindBound(one.Request) == bay)
                || unbound > _granted.Values.Count(one => one != own && one.IsYielding);
        }
    }

    /// <summary>Whether a drive is left for a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="mustWork">Drives that have failed lately, or refuse its type of cartridge, do not count.</param>
    public bool HasDrive(DriveRequest request, bool mustWork)
    {
        lock (_lock)
            return _bays.Exists(bay => MayUse(bay, request) && (!mustWork || Works(bay, request)));
    }

    /// <summary>Whether a drive is left for a second opinion. One recent failure does not rule it out.</summary>
    public bool HasWitness(DriveRequest request)
    {
        lock (_lock)
        {
            return _bays.Exists(bay => MayUse(bay, request) && (Works(bay, request)
                || (bay is { IsUnreachable: false, Conflict: null, Health.FailureCount: < 2 }
                    && !bay.Health.Refuses(request.Barcode))));
        }
    }

    /// <summary>Whether a request should run in a drive that it got because its cartridge is there.</summary>
    public bool Suits(DriveBay bay, DriveRequest request) => bay == request.Only
        || (MayUse(bay, request) && (Works(bay, request) || !HasDrive(request, mustWork: true)));

    /// <summary>Waits for a cartridge, and for a certain drive or any.</summary>
    public async Task<DriveBay> TakeAsync(DriveRequest request, CancellationToken end)
    {
        var waiter = new Waiter(request);
        Change(() => _waiting.Add(waiter));
        await using var registration = end.Register(
            () => Change(() => _ = _waiting.Remove(waiter) && waiter.Grant.TrySetCanceled(end)));
        return await waiter.Grant.Task.WaitAsync(CancellationToken.None);
    }

    /// <summary>Returns a drive.</summary>
    public void Release(DriveBay bay) => Change(() =>
    {
        var ended = _granted[bay];
        var next = _waiting.FindAll(one => ended.IsRecall
            ? !one.IsRecall && !ended.IsExtra
            : one.IsRecall && one.Request.Barcode == bay.Barcode);
        next.ForEach(one => one.IsExtra = true);
        _ = _waiting.RemoveAll(next.Contains);
        _waiting.InsertRange(0, next);
        _ = _granted.Remove(bay) && _bays.Remove(bay);
        _bays.Add(bay);
        bay.Activity = null;
    });

    private static bool MayUse(DriveBay bay, DriveRequest request) =>
        bay == (request.Only ?? bay) && !bay.Health.IsDisabled && !request.Tried.Contains(bay);

    private static bool Works(DriveBay bay, DriveRequest request) =>
        bay.FindTrouble(request.MayLend) is null && !bay.Health.Refuses(request.Barcode);

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            foreach (var waiter in _waiting.ToList())
            {
                var request = waiter.Request;
                if (FindBound(request) is null && !_bays.Exists(bay => MayUse(bay, request)))
                {
                    _ = _waiting.Remove(waiter);
                    waiter.Grant.SetException(new TapeException(
                        TapeFault.Refused, "All drives are disabled. Run \"scoutfs-archiver tape enable DRIVE\"."));
                }
                else if (_granted.Values.All(other => other.Request.Barcode != request.Barcode)
                    && Choose(request) is { } bay && _granted.TryAdd(bay, waiter))
                {
                    _ = _waiting.Remove(waiter);
                    bay.Activity = request.Activity;
                    waiter.Grant.SetResult(bay);
                }
            }
        }
    }

    // A request gets the drive that has its cartridge, if only to take that out.
    private DriveBay? FindBound(DriveRequest request) =>
        _bays.Find(bay => bay.Barcode == request.Barcode && request.Barcode is not "" && !bay.Health.IsDisabled)
        ?? request.Only;

    // A request waits for a good drive rather than take one that has failed.
    private List<DriveBay> ListBest(DriveRequest request) =>
    [
        .. _bays.Where(bay => MayUse(bay, request)).GroupBy(bay => (
            bay.Health.Refuses(request.Barcode),
            bay.FindTrouble(request.MayLend),
            evidence.FindFailure(request.Barcode, bay))).MinBy(same => same.Key)?.AsEnumerable() ?? [],
    ];

    private DriveBay? Choose(DriveRequest request) => FindBound(request)
        ?? ListBest(request).Where(bay => !_granted.ContainsKey(bay)).MinBy(bay =>
            (_waiting.Exists(other => other.Request.Barcode == bay.Barcode), bay.Barcode is not null));

    private sealed class Waiter(DriveRequest request)
    {
        public DriveRequest Request => request;

        public bool IsRecall => request.Kind == TurnKind.Recall;

        public TaskCompletionSource<DriveBay> Grant { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // It was moved to the front.
        public bool IsExtra { get; set; }

        public bool IsYielding { get; set; }
    }
}
