using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Tape.Libraries;

/// <summary>Grants drives in the order of the requests, and each cartridge to one task at a time. Thread-safe.
/// </summary>
/// <remarks>Two exceptions reorder the queue. Other work goes first after each recall, so that it never waits behind
/// many cartridges. After other work, a recall of the same cartridge gets an extra turn, which saves a mount.</remarks>
internal sealed class DriveQueue(IEnumerable<DriveBay> bays)
{
    private readonly Lock _lock = new();

    // Guarded by _lock. The least recently used drive is first.
    private readonly List<DriveBay> _bays = [.. bays];
    private readonly List<Request> _waiting = [];
    private readonly Dictionary<DriveBay, Request> _granted = [];

    /// <summary>Whether a task waits.</summary>
    public bool HasWaiter(bool countsRecalls)
    {
        lock (_lock)
            return _waiting.Exists(request => countsRecalls || !request.IsRecall);
    }

    /// <summary>Waits for a cartridge, and for a certain drive or any.</summary>
    public async Task<DriveBay> TakeAsync(
        string barcode, DriveBay? only, string activity, bool isRecall, CancellationToken end)
    {
        var request = new Request(barcode, only, activity, isRecall);
        Change(() => _waiting.Add(request));
        await using var registration = end.Register(
            () => Change(() => _ = _waiting.Remove(request) && request.Grant.TrySetCanceled(end)));
        return await request.Grant.Task.WaitAsync(CancellationToken.None);
    }

    /// <summary>Returns a drive.</summary>
    public void Release(DriveBay bay) => Change(() =>
    {
        var ended = _granted[bay];
        var next = _waiting.FindAll(one => ended.IsRecall
            ? !one.IsRecall && !ended.IsExtra
            : one.IsRecall && one.Barcode == bay.Barcode);
        next.ForEach(one => one.IsExtra = true);
        _ = _waiting.RemoveAll(next.Contains);
        _waiting.InsertRange(0, next);
        _ = _granted.Remove(bay) && _bays.Remove(bay);
        _bays.Add(bay);
        bay.Activity = null;
    });

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            foreach (var request in _waiting.ToList())
            {
                if (_granted.Values.Any(other => other.Barcode == request.Barcode) || Choose(request) is not { } bay
                    || !_granted.TryAdd(bay, request))
                    continue;
                _ = _waiting.Remove(request);
                bay.Activity = request.Activity;
                request.Grant.SetResult(bay);
            }
        }
    }

    // A request for a cartridge that is being unloaded waits for that drive. A retry avoids the drive that failed.
    private DriveBay? Choose(Request request) => request.Only
        ?? _bays.Find(bay => bay.Barcode == request.Barcode)
        ?? _bays.GroupBy(bay => bay.FailedAt ?? long.MinValue).MinBy(same => same.Key)!
            .Where(bay => !_granted.ContainsKey(bay))
            .MinBy(bay => (_waiting.Exists(other => other.Barcode == bay.Barcode), bay.Barcode is not null));

    private sealed record Request(string Barcode, DriveBay? Only, string Activity, bool IsRecall)
    {
        public TaskCompletionSource<DriveBay> Grant { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // It was moved to the front.
        public bool IsExtra { get; set; }
    }
}
