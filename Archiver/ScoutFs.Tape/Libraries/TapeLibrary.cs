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
    private readonly FailureEvidence _evidence;
    private readonly DriveQueue _queue;
    private Robot? _robot;
    private long _identifiedAt;

    /// <summary>Creates one that is not open yet.</summary>
    public TapeLibrary(LibraryAccess access, IEnumerable<string> drives)
    {
        (_access, _bays) = (access, [.. drives.Select(name => new DriveBay(name, access))]);
        _evidence = new FailureEvidence(access.Time);
        _queue = new DriveQueue(_bays, _evidence);
    }

    /// <summary>Called for each cartridge that the changer loads.</summary>
    public Action? Mounted { get; init; }

    /// <summary>It has a changer.</summary>
    public bool HasChanger => _robot is not null;

    /// <summary>A task waits for a drive or a cartridge, so long work should end its turn.</summary>
    public bool IsContended => _queue.HasWaiter(countsRecalls: true);

    /// <summary>A task that is not a recall waits for a drive or a cartridge.</summary>
    public bool HasOtherWork => _queue.HasWaiter(countsRecalls: false);

    /// <summary>Why no drive works; null if one does.</summary>
    public string? Fault => Enabled.All(bay => bay.Fault is not null) ? Enabled.FirstOrDefault()?.Fault : null;

    /// <summary>The health of the drives, which the caller keeps between processes. Set it before opening.</summary>
    public IReadOnlyList<DriveHealth> Health
    {
        get => _bays.ConvertAll(bay => bay.Health);
        set => _bays.ForEach(bay => bay.Health = value.FirstOrDefault(one => one.Name == bay.Name) ?? bay.Health);
    }

    /// <summary>The drives now.</summary>
    public IReadOnlyList<DriveStatus> Drives => _bays.ConvertAll(
        bay => new DriveStatus(bay.Name, bay.Serial, bay.Barcode, bay.Activity, bay.IsRemote ? null : bay.Fault));

    /// <summary>The number of drives that can write now, on any host.</summary>
    public int WorkingCount => Enabled.Count(bay => bay.FindTrouble(mayLend: true) is null);

    /// <summary>The number of those that this host reaches.</summary>
    public int LocalCount => Enabled.Count(bay => bay.FindTrouble(mayLend: false) is null);

    /// <inheritdoc cref="LibraryAccess.Trace"/>
    public CommandTrace Trace => _access.Trace;

    /// <summary>The cartridges at the last <see cref="RefreshAsync"/> or move.</summary>
    public IReadOnlyList<CartridgeLocation> Cartridges => _robot is not null ? _robot.Cartridges
        : _bays[0].Barcode is { } barcode ? [new(barcode, "drive", true)]
        : [];

    /// <summary>What the drives are being used for.</summary>
    public IEnumerable<string> Activities => _bays.Select(bay => bay.Activity).OfType<string>();

    /// <summary>The drives that have asked for cleaning.</summary>
    public IEnumerable<string> DirtyDrives => Enabled.Where(bay => bay.NeedsCleaning).Select(bay => bay.Name);

    /// <summary>The alerts of the drives, and those of their faults that <see cref="Health"/> lacks.</summary>
    public IEnumerable<string> Problems => Enabled.SelectMany(
        bay => bay.Alerts.Append(bay.IsRemote || bay.Health.Fault is not null ? null : bay.Fault)).OfType<string>();

    /// <summary>For each drive that is left to another user, the reason.</summary>
    public IEnumerable<string> Conflicts => Enabled.Select(bay => bay.Conflict).OfType<string>();

    /// <summary>For each drive that lacks a protection against overwriting, a message.</summary>
    public IEnumerable<string> Weaknesses => Enabled.Select(bay => bay.Weakness).OfType<string>();

    /// <summary>This process has all drives, so no earlier mover can use one.</summary>
    public bool HasAllDrives => _bays.TrueForAll(bay => bay.IsClaimed);

    private IEnumerable<DriveBay> Enabled => _bays.Where(bay => !bay.Health.IsDisabled);

    /// <summary>Opens the changer, if there is one, and at least one drive. It changes nothing.</summary>
    public async Task OpenAsync(string? changer)
    {
        foreach (var bay in Enabled)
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
        foreach (var bay in Enabled.Where(
            bay => bay is { IsClaimed: false, Activity: null } and ({ Fault: null } or { Conflict: not null })))
            await WithDriveAsync("", bay, Reserving, _ => bay.TryAsync(() => bay.ClaimAsync()), end);
    }

    /// <summary>Claims one drive. If that is forced, it preempts a reservation that does not name the store.</summary>
    public async Task TakeOverAsync(string drive, bool isForced, CancellationToken end)
    {
        if (!IsRemote(drive))
        {
            await WithDriveAsync("", FindEnabled(drive), Reserving, bay => bay.ClaimAsync(isForced), end);
        }
        else if (isForced)
        {
            throw new TapeException(
                TapeFault.Refused,
                $"The mover's node does not reach the drive {drive}, and cannot remove a reservation from it. Release "
                + "that with the program that holds it, or with sg_persist on a node that reaches the drive.");
        }
    }

    /// <summary>Says with which drives other hosts offer to write. An offer counts only for the same serial number.
    /// </summary>
    /// <returns>The offers that count.</returns>
    public List<(string Drive, string Serial)> AcceptOffers(IReadOnlyList<(string Drive, string Serial)> offers)
    {
        foreach (var bay in _bays)
        {
            var serials = offers.Where(one => one.Drive == bay.Name).Select(one => one.Serial).ToList();
            if (bay is { IsUnreachable: true, Serial: "" })
                bay.Serial = serials.Find(serial => _bays.TrueForAll(other => other.Serial != serial)) ?? "";
            bay.IsOffered = serials.Contains(bay.Serial) && _robot?.Identifies(bay) == true;
        }

        return [.. _bays.Where(bay => bay.IsOffered).Select(bay => (bay.Name, bay.Serial))];
    }

    /// <summary>Takes over what a drive has reported to another host.</summary>
    public void NoteAlerts(string drive, bool needsCleaning, IReadOnlyList<string> alerts)
    {
        var bay = FindBay(drive);
        (bay.NeedsCleaning, bay.Alerts) = (bay.NeedsCleaning || needsCleaning, alerts);
    }

    /// <summary>Stops the use of a drive when its turn has ended, and empties it if that is possible.</summary>
    /// <returns>Why it could not be emptied, and why it may still be reserved; each null if that is not so.</returns>
    public async Task<(string? Loaded, string? Reserved)> DisableAsync(string drive, CancellationToken end)
    {
        TapeException? failure = null;
        TapeException? reserved = null;
        await WithDriveAsync(
            "",
            FindBay(drive),
            $"disabling {drive}",
            async bay =>
            {
                if (bay is { Barcode: not null, Health.IsDisabled: false })
                    failure = await bay.TryAsync(() => EmptyAsync(bay, end));

                // An attempt to empty it has taken over an earlier reservation, or says why it could not.
                reserved = await bay.ReleaseAsync(includesEarlier: failure is null);
                bay.Health = bay.Health with { IsDisabled = true };
            },
            end);
        return (failure?.Message, reserved?.Message);
    }

    /// <summary>Returns a drive to use, and forgets its failures and media types.</summary>
    public Task EnableAsync(string drive, CancellationToken end) => WithDriveAsync(
        "",
        FindBay(drive),
        Reserving,
        bay =>
        {
            bay.Enable();
            return bay.IsRemote ? Task.CompletedTask : bay.ClaimAsync();
        },
        end);

    /// <summary>The timestamp of a cartridge's last failure; null if it has had none lately.</summary>
    public long? FindFailure(string barcode) => _evidence.FindFailure(barcode);

    /// <inheritdoc cref="FailureEvidence.TakeUnwritable"/>
    public IReadOnlyList<(string Barcode, string Reason)> TakeUnwritable() => _evidence.TakeUnwritable();

    /// <summary>Whether this host can open a drive, as far as is known.</summary>
    public bool Reaches(string drive) => !FindBay(drive).IsUnreachable;

    /// <summary>Whether only other hosts reach a drive.</summary>
    public bool IsRemote(string drive) => FindBay(drive).IsRemote;

    /// <summary>Names the protections that a drive lacks; null: none.</summary>
    public string? FindWeakness(string drive) => FindBay(drive).Weakness;

    /// <summary>Whether a cartridge is in a drive that works.</summary>
    public bool IsLoaded(string barcode) =>
        Enabled.Any(bay => bay.Barcode == barcode && bay.FindTrouble(mayLend: true) is null);

    /// <summary>Whether a cartridge can be mounted without an operator.</summary>
    public bool Has(string barcode) => Cartridges.Any(one => one.Barcode == barcode && one.IsReachable);

    /// <summary>Finds out which cartridges there are.</summary>
    /// <param name="expectsChange">An operator was asked for one. Some virtual drives do not signal a change.</param>
    /// <param name="end">Cancels the call.</param>
    public Task RefreshAsync(bool expectsChange, CancellationToken end) => _robot?.RefreshAsync(end)
        ?? (_bays[0] is { Health.IsDisabled: true } or { Activity: not (null or Identifying or Reserving) }
        ? Task.CompletedTask
        : WithDriveAsync(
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

    /// <summary>Mounts a cartridge for one turn.</summary>
    public Task UseAsync(Turn turn, CancellationToken end) => CartridgeLocation.IsCleaning(turn.Barcode)
        ? throw new TapeException(TapeFault.Refused, $"{turn.Barcode} is a cleaning cartridge, and holds no data.")
        : new TurnRunner(turn, _queue, _evidence, _robot, _access) { Mounted = Mounted }
            .RunAsync(turn.Drive is null ? null : FindEnabled(turn.Drive), end);

    /// <summary>Does so for the work of a command.</summary>
    public Task UseAsync(string barcode, string activity, Func<MountedTape, Task> work, CancellationToken end) =>
        UseAsync(new Turn(barcode, activity, work), end);

    /// <summary>Returns a cartridge to a slot, if it is in a drive and there is a changer.</summary>
    public Task UnloadAsync(string barcode, CancellationToken end) => WithDriveAsync(
        barcode,
        null,
        $"unloading {barcode}",
        bay => bay.Barcode == barcode && _robot is not null ? _robot.UnloadAsync(bay, end) : Task.CompletedTask,
        end);

    /// <summary>Moves a cartridge to a port, or ejects it.</summary>
    public Task ExportAsync(string barcode, CancellationToken end) => WithDriveAsync(
        barcode,
        null,
        $"exporting {barcode}",
        async bay =>
        {
            if (bay.Barcode == barcode)
                await EmptyAsync(bay, end);
            else if (_robot is null)
                throw new TapeException(TapeFault.Refused, $"{barcode} is not in the drive {bay.Name}.");
            if (_robot is not null)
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
        var bay = FindEnabled(drive);
        if (bay.IsUnreachable)
        {
            // The drive asks again if nobody cleans it.
            bay.NeedsCleaning = false;
            throw new TapeException(
                TapeFault.Refused, $"The mover's node does not reach {drive}. Clean it from the library's panel.");
        }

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

    private async Task EmptyAsync(DriveBay bay, CancellationToken end)
    {
        await (_robot?.UnloadAsync(bay, end) ?? bay.UnloadAsync());
        if (_robot is null)
            bay.Barcode = null;
    }

    private DriveBay FindBay(string drive) => _bays.Find(one => one.Name == drive)
        ?? throw new TapeException(TapeFault.Refused, $"tape.drives does not list {drive}.");

    private DriveBay FindEnabled(string drive) => FindBay(drive) is { Health.IsDisabled: false } bay
        ? bay
        : throw new TapeException(
            TapeFault.Refused, $"{drive} is disabled. Run \"scoutfs-archiver tape enable {drive}\".");

    private async Task WithDriveAsync(
        string barcode, DriveBay? only, string activity, Func<DriveBay, Task> work, CancellationToken end)
    {
        var bay = await _queue.TakeAsync(new DriveRequest(barcode, activity) { Only = only }, end);
        try
        {
            if (bay != (only ?? bay))
                throw new TapeException(TapeFault.Refused, $"{barcode} is in the drive {bay.Name}.");
            if (await bay.TryAsync(() => work(bay)) is { } failure)
                ExceptionDispatchInfo.Throw(failure);
        }
        finally
        {
            _queue.Release(bay);
        }
    }
}
