using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Libraries;

/// <summary>The drives of a store with their changer, or one drive with an operator. Thread-safe.</summary>
public sealed class TapeLibrary : IDisposable
{
    private const string Identifying = "reading the label";
    private const string Reserving = "reserving a drive";

    private static readonly TimeSpan CleaningStart = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IdentifyInterval = TimeSpan.FromSeconds(30);

    private readonly LibraryAccess _access;
    private readonly List<DriveBay> _bays;
    private readonly DriveQueue _queue;
    private Robot? _robot;
    private long _identifiedAt;

    /// <summary>Creates one that is not open yet.</summary>
    public TapeLibrary(LibraryAccess access, IEnumerable<string> drives)
    {
        (_access, _bays) = (access, [.. drives.Select(name => new DriveBay(name, access))]);
        _queue = new DriveQueue(_bays);
    }

    /// <summary>Called for each cartridge that the changer loads.</summary>
    public Action? Mounted { get; init; }

    /// <summary>It has a changer.</summary>
    public bool HasChanger => _robot is not null;

    /// <summary>A task waits for a drive or a cartridge, so long work should end its turn.</summary>
    public bool IsContended => _queue.HasWaiter(countsRecalls: true);

    /// <summary>The same for a task that is not a recall.</summary>
    public bool HasOtherWork => _queue.HasWaiter(countsRecalls: false);

    /// <summary>Why no drive works; null if one does.</summary>
    public string? Fault => _bays.TrueForAll(bay => bay.Fault is not null) ? _bays[0].Fault : null;

    /// <summary>The cartridges at the last <see cref="RefreshAsync"/> or move.</summary>
    public IReadOnlyList<CartridgeLocation> Cartridges => _robot is not null ? _robot.Cartridges
        : _bays[0].Barcode is { } barcode ? [new(barcode, "drive", true)]
        : [];

    /// <summary>What the drives are being used for.</summary>
    public IEnumerable<string> Activities => _bays.Select(bay => bay.Activity).OfType<string>();

    /// <summary>The drives that have asked for cleaning.</summary>
    public IEnumerable<string> DirtyDrives => _bays.Where(bay => bay.NeedsCleaning).Select(bay => bay.Name);

    /// <summary>The faults and alerts of the drives.</summary>
    public IEnumerable<string> Problems => _bays.SelectMany(bay => bay.Alerts.Append(bay.Fault)).OfType<string>();

    /// <summary>For each drive that is left to another user, the reason.</summary>
    public IEnumerable<string> Conflicts => _bays.Select(bay => bay.Conflict).OfType<string>();

    /// <summary>For each drive that lacks a protection against overwriting, a message.</summary>
    public IEnumerable<string> Weaknesses => _bays.Select(bay => bay.Weakness).OfType<string>();

    /// <summary>This process has all drives, so no earlier mover can use one.</summary>
    public bool HasAllDrives => _bays.TrueForAll(bay => bay.IsClaimed);

    /// <summary>Opens the changer, if there is one, and at least one drive. It changes nothing.</summary>
    public async Task OpenAsync(string? changer)
    {
        foreach (var bay in _bays)
        {
            if (await bay.TryAsync(bay.OpenAsync) is { Fault: TapeFault.Refused } refusal)
                throw refusal;
        }

        if (Fault is { } fault)
            throw new TapeException(TapeFault.Device, fault);
        var bySerial = _bays.GroupBy(bay => bay.Serial);
        if (bySerial.FirstOrDefault(same => same.Key.Length > 0 && same.Count() > 1) is { } twice)
            throw new TapeException(
                TapeFault.Refused, $"tape.drives has two paths to the drive {twice.Key}. Keep one.");
        if (changer is not null)
            _robot = new Robot((await _access.OpenAsync(changer, isChanger: true)).Device, _bays, _access.Time);
    }

    /// <summary>Tries to claim the idle drives that are new or had another user. Work then avoids those that fail.
    /// </summary>
    public async Task ClaimDrivesAsync(CancellationToken end)
    {
        foreach (var bay in _bays.Where(
            bay => bay is { IsClaimed: false, Activity: null } and ({ Fault: null } or { Conflict: not null })))
            await WithDriveAsync("", bay, Reserving, _ => bay.TryAsync(() => bay.ClaimAsync()), end);
    }

    /// <summary>Claims one drive. If that is forced, it preempts a reservation that does not name the store.</summary>
    public Task TakeOverAsync(string drive, bool isForced, CancellationToken end) =>
        WithDriveAsync("", FindBay(drive), Reserving, bay => bay.ClaimAsync(isForced), end);

    /// <summary>Whether a cartridge can be mounted without an operator.</summary>
    public bool Has(string barcode) => Cartridges.Any(one => one.Barcode == barcode && one.IsReachable);

    /// <summary>Finds out which cartridges there are.</summary>
    /// <param name="expectsChange">An operator was asked for one. Some virtual drives do not signal a change.</param>
    /// <param name="end">Cancels the call.</param>
    public Task RefreshAsync(bool expectsChange, CancellationToken end) => _robot?.RefreshAsync(end)
        ?? (_bays[0].Activity is not (null or Identifying or Reserving) ? Task.CompletedTask : WithDriveAsync(
            "",
            null,
            Identifying,
            async bay =>
            {
                bay.Barcode = (await bay.MountAsync(end))?.Label?.Barcode;
                if (!expectsChange || bay.Tape is null || _access.Time.GetElapsedTime(_identifiedAt) < IdentifyInterval)
                    return;
                await bay.Tape.IdentifyAsync();
                (bay.Barcode, _identifiedAt) = (bay.Tape.Label?.Barcode, _access.Time.GetTimestamp());
            },
            end));

    /// <summary>Mounts a cartridge for one turn. Without a changer, the work gets whatever is in the drive.</summary>
    public Task UseAsync(
        string barcode, string activity, Func<MountedTape, Task> work, CancellationToken end, bool isRecall = false) =>
        WithDriveAsync(
            barcode,
            null,
            $"loading {barcode}",
            async bay =>
            {
                if (CartridgeLocation.IsCleaning(barcode))
                    throw new TapeException(
                        TapeFault.Refused, $"{barcode} is a cleaning cartridge, and holds no data.");
                TapeException? failure;
                try
                {
                    failure = await bay.TryAsync(() => TakeTurnAsync(bay, barcode, activity, work, end));
                }
                finally
                {
                    _ = await bay.TryAsync(bay.EndUseAsync);
                }

                if (failure is null)
                    return;

                // The next attempt can then use another drive. A cartridge that the work refuses may be that of another
                // store, which cannot take it out of this drive.
                bool isOtherLoaded = failure.Fault == TapeFault.Refused && bay.Barcode != barcode;
                if (_robot is not null && failure.Fault != TapeFault.Reset && !isOtherLoaded)
                    _ = await bay.TryAsync(() => _robot.UnloadAsync(bay, end));
                ExceptionDispatchInfo.Throw(failure);
            },
            end,
            isRecall);

    /// <summary>Moves a cartridge to a port, or ejects it.</summary>
    public Task ExportAsync(string barcode, CancellationToken end) => WithDriveAsync(
        barcode,
        null,
        $"exporting {barcode}",
        async bay =>
        {
            if (bay.Barcode == barcode)
                await (_robot?.UnloadAsync(bay, end) ?? bay.UnloadAsync());
            else if (_robot is null)
                throw new TapeException(TapeFault.Refused, $"{barcode} is not in the drive {bay.Name}.");
            if (_robot is null)
                bay.Barcode = null;
            else
                await _robot.ExportAsync(barcode, end);
        },
        end);

    /// <summary>Moves all cartridges from ports to slots.</summary>
    public Task ImportAsync(Action<string> imported, CancellationToken end) =>
        _robot?.ImportAsync(imported, end)
        ?? throw new TapeException(TapeFault.Refused, "The store has no changer. Insert the cartridge into the drive.");

    /// <summary>Cleans a drive with the first cleaning cartridge that works. Without a changer, an operator has done
    /// so.</summary>
    public async Task CleanAsync(string drive, CancellationToken end)
    {
        var bay = FindBay(drive);
        foreach (var (barcode, _, _) in Cartridges.Where(
            one => one.IsReachable && CartridgeLocation.IsCleaning(one.Barcode)))
        {
            await WithDriveAsync(barcode, bay, $"cleaning {drive}", _ => CleanWithAsync(barcode), end);
            if (bay is { NeedsCleaning: false, Alerts: [] })
                return;
            bay.NeedsCleaning = true;
        }

        bay.NeedsCleaning &= HasChanger;
        if (HasChanger)
            throw new TapeException(
                TapeFault.Refused, $"{drive} was not cleaned. Import a new cleaning cartridge (CLN...).");

        async Task CleanWithAsync(string barcode)
        {
            await _robot!.UnloadAsync(bay, end);
            await _robot.InsertAsync(bay, barcode, end);
            await Task.Delay(CleaningStart, _access.Time, end);
            _ = await (await bay.ClaimAsync()).WaitReadyAsync(end);
            (bay.NeedsCleaning, bay.Alerts) = (false, []);
            await bay.EndUseAsync();
            await _robot.UnloadAsync(bay, end);
        }
    }

    /// <summary>Gives up the reservations, after all work has ended. Cartridges stay in the drives.</summary>
    public Task ReleaseAsync() => Task.WhenAll(_bays.Select(bay => bay.ReleaseAsync()));

    /// <inheritdoc/>
    public void Dispose()
    {
        _bays.ForEach(bay => bay.Dispose());
        _robot?.Dispose();
    }

    private DriveBay FindBay(string drive) => _bays.Find(one => one.Name == drive)
        ?? throw new TapeException(TapeFault.Refused, $"tape.drives does not list {drive}.");

    private async Task TakeTurnAsync(
        DriveBay bay, string barcode, string activity, Func<MountedTape, Task> work, CancellationToken end)
    {
        if (_robot is not null && await _robot.LoadAsync(bay, barcode, end))
            Mounted?.Invoke();
        try
        {
            var tape = await bay.MountAsync(end)
                ?? throw new TapeException(TapeFault.NoMedium, $"The drive {bay.Name} is empty. Insert {barcode}.");
            await (await bay.ClaimAsync()).LockAsync(true);
            bay.Activity = $"{activity} {barcode}";
            await work(tape);
        }
        finally
        {
            if (_robot is null)
                bay.Barcode = bay.Tape?.Label?.Barcode;
        }
    }

    private async Task WithDriveAsync(
        string barcode,
        DriveBay? only,
        string activity,
        Func<DriveBay, Task> work,
        CancellationToken end,
        bool isRecall = false)
    {
        var bay = await _queue.TakeAsync(barcode, only, activity, isRecall, end);
        try
        {
            if (await bay.TryAsync(() => work(bay)) is { } failure)
                ExceptionDispatchInfo.Throw(failure);
        }
        finally
        {
            _queue.Release(bay);
        }
    }
}
