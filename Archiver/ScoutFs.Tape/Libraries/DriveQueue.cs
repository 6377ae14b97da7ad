using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Tape.Libraries;

/// <summary>Grants drives in the order of the requests, and each cartridge to one task at a time. Thread-safe.
/// </summary>
internal sealed class DriveQueue(IEnumerable<DriveBay> bays)
{
    private readonly Lock _lock = new();

    // Guarded by _lock. The least recently used drive is first.
    private readonly List<DriveBay> _bays = [.. bays];
    private readonly List<Request> _waiting = [];
    private readonly Dictionary<DriveBay, string> _granted = [];

    /// <summary>A task waits.</summary>
    public bool IsContended
    {
        get
        {
            lock (_lock)
                return _waiting.Count > 0;
        }
    }

    /// <summary>Waits for a cartridge, and for a certain drive or any.</summary>
    public async Task<DriveBay> TakeAsync(string barcode, DriveBay? only, string activity, CancellationToken end)
    {
        var request = new Request(barcode, only, activity, new(TaskCreationOptions.RunContinuationsAsynchronously));
        Change(() => _waiting.Add(request));
        await using var registration = end.Register(
            () => Change(() => _ = _waiting.Remove(request) && request.Grant.TrySetCanceled(end)));
        return await request.Grant.Task.WaitAsync(CancellationToken.None);
    }

    /// <summary>Returns a drive.</summary>
    public void Release(DriveBay bay) => Change(() =>
    {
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
                if (_granted.ContainsValue(request.Barcode) || Choose(request) is not { } bay
                    || !_granted.TryAdd(bay, request.Barcode))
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

    private sealed record Request(
        string Barcode, DriveBay? Only, string Activity, TaskCompletionSource<DriveBay> Grant);
}
