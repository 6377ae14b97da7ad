using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Libraries;

/// <summary>A configured drive and its cartridge. Only the task that has it from the queue may call its methods.
/// </summary>
internal sealed class DriveBay(string name, LibraryAccess access) : IDisposable
{
    private static readonly TimeSpan AvoidedFor = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AlertLifetime = TimeSpan.FromHours(1);

    private IScsiDevice? _device;
    private TapeDrive? _drive;
    private long _alertedAt;
    private bool _isExclusive;

    /// <summary>Its name in the configuration.</summary>
    public string Name => name;

    /// <summary>Its serial number; empty if that is unknown.</summary>
    public string Serial { get; private set; } = "";

    /// <summary>The barcode of its cartridge, if that is known.</summary>
    public string? Barcode { get; set; }

    /// <summary>Its cartridge, if that was identified and nothing has failed since.</summary>
    public MountedTape? Tape { get; private set; }

    /// <summary>What it is being used for; null: it is free.</summary>
    public string? Activity { get; set; }

    /// <summary>Why its last use has failed; null: it has not.</summary>
    public string? Fault { get; private set; }

    /// <summary>Why it is left to another user; null: it is not.</summary>
    public string? Conflict { get; private set; }

    /// <summary>Names the protections against overwriting that it lacks; null: none is known to be missing.</summary>
    public string? Weakness { get; private set; }

    /// <summary>This process has the drive.</summary>
    public bool IsClaimed => _drive is not null;

    /// <summary>When it, or a cartridge in it, last failed; null: not recently.</summary>
    public long? FailedAt
    {
        get => field is { } at && access.Time.GetElapsedTime(at) < AvoidedFor ? at : null;
        private set;
    }

    /// <summary>It has asked for cleaning.</summary>
    public bool NeedsCleaning { get; set; }

    /// <summary>Its last critical alerts. A use without any clears them once a monitor has had time to see them.
    /// </summary>
    public IReadOnlyList<string> Alerts { get; set; } = [];

    /// <summary>Opens the device, unless it is open.</summary>
    public async Task OpenAsync()
    {
        if (_device is null)
            (_device, Serial) = await access.OpenAsync(name, isChanger: false);
    }

    /// <summary>Opens and protects the drive, unless this process has it.</summary>
    /// <param name="isForced">Preempt a reservation that does not name this store.</param>
    public async Task<TapeDrive> ClaimAsync(bool isForced = false)
    {
        if (_drive is not null && !isForced)
            return _drive;
        Tape = null;
        await OpenAsync();
        _isExclusive = await _device!.TryExcludeOthersAsync();
        var drive = new TapeDrive(_device, access.Time);
        await ProtectAsync(drive, isForced);
        if (Conflict is not null)
            (Fault, FailedAt, Conflict) = (null, null, null);
        return _drive = drive;
    }

    /// <summary>Identifies the cartridge, unless it is known to be the same; null if there is none.</summary>
    public async Task<MountedTape?> MountAsync(CancellationToken cancellationToken)
    {
        var drive = await ClaimAsync();
        var state = await drive.WaitReadyAsync(cancellationToken);
        Tape = state == DriveState.Ready ? Tape : null;
        if (state == DriveState.Empty)
            return null;

        // No unit attention reports what a program on this host has changed, so each use checks all settings.
        await ProtectAsync(drive, isForced: false);
        var medium = await drive.PrepareAsync();
        await drive.Modes.SelectBlockFormatAsync();
        if (!access.KeepsDriveKeys && await drive.Modes.RemoveKeyAsync())
        {
            access.Warn(
                $"The mover has removed an encryption key that another program had left in the drive {name}. If you "
                + "manage such keys yourself, set tape.keepDriveKeys, and load the key again.");
        }

        var known = drive.HasChanged ? null : Tape;
        Tape = null;
        if (known is null)
        {
            // A mover that was killed on this host may have left the cartridge locked in.
            await drive.LockAsync(false);
            known = new MountedTape(drive, medium, access.Time);
            await known.IdentifyAsync();
        }

        Fault = null;
        return Tape = known;
    }

    /// <summary>Ejects the cartridge.</summary>
    public async Task UnloadAsync()
    {
        Tape = null;
        var drive = await ClaimAsync();

        // After a power cycle, another program may have reserved the drive for its own cartridge.
        await ProtectAsync(drive, isForced: false);
        await drive.UnloadAsync();
    }

    /// <summary>Permits the removal of the cartridge, and reports the drive's alerts.</summary>
    public async Task EndUseAsync()
    {
        var drive = await ClaimAsync();
        await drive.LockAsync(false);
        var alerts = await drive.ReadAlertsAsync();
        foreach (var alert in alerts)
            access.Warn(Describe(alert));
        NeedsCleaning |= alerts.Any(alert => alert.NeedsCleaning);
        var critical = alerts.Where(alert => alert is { IsCritical: true, NeedsCleaning: false }).ToList();
        if (critical.Count > 0 || access.Time.GetElapsedTime(_alertedAt) > AlertLifetime)
            (Alerts, _alertedAt) = (critical.ConvertAll(Describe), access.Time.GetTimestamp());

        string Describe(TapeAlert alert) => $"The drive {name} reports TapeAlert {alert.Flag} with "
            + $"{Barcode ?? "its cartridge"}: {alert.Message}";
    }

    /// <summary>Runs commands, and returns their failure. Nothing is assumed about the drive after one.</summary>
    public async Task<TapeException?> TryAsync(Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
        catch (TapeException exception)
        {
            Tape = null;
            if (exception.Fault is not (TapeFault.Refused or TapeFault.Reset or TapeFault.Overflow))
                FailedAt = access.Time.GetTimestamp();
            if (exception.Fault is TapeFault.Device or TapeFault.Reserved)
            {
                Fault = exception.Message;
                Conflict = exception.Fault == TapeFault.Reserved ? Fault : null;
                Dispose();
            }

            return exception;
        }
    }

    /// <summary>Gives up the lock on the cartridge, and the reservation.</summary>
    public Task ReleaseAsync() => _drive is not { } drive ? Task.CompletedTask : TryAsync(async () =>
    {
        // Another host removes the lock of a killed mover only by preempting this host's reservation.
        await drive.LockAsync(false).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await drive.ReleaseAsync(access.ReservationKey.Value);
    });

    /// <inheritdoc/>
    public void Dispose()
    {
        _device?.Dispose();
        (_device, _drive) = (null, null);
    }

    // The reservation fences a mover that was paused past its lease. Without one, not even a mode may be changed.
    private async Task ProtectAsync(TapeDrive drive, bool isForced)
    {
        List<string> missing = [];
        string? rival = access.FindUnfencedHost();
        if (!await drive.ReserveAsync(access.ReservationKey, isForced))
            missing.Add("persistent reservations");
        if (missing is [] || rival is null)
        {
            if (!_isExclusive)
                (_isExclusive, Tape) = (await _device!.TryExcludeOthersAsync(), null);
            if (!_isExclusive)
                missing.Add("exclusive access (its /dev/nst device cannot be opened)");
            if (await drive.SelectAppendOnlyAsync())
                Tape?.ForgetPosition();
            if (!drive.Modes.IsAppendOnly)
                missing.Add("append-only mode");
        }

        string lack = $"The drive {name} lacks {string.Join(" and ", missing)}";
        Weakness = missing is [] ? null
            : $"{lack}. Keep other programs off it. No other host takes it over automatically.";
        if (missing is [] || rival is null)
            return;
        await drive.ReleaseAsync(access.ReservationKey.Value);
        throw new TapeException(
            TapeFault.Reserved,
            $"{lack}, and the unresponsive mover on {rival} could still write to it. Restart that archiver, or make "
            + "sure that it has stopped and run \"scoutfs-archiver tape takeover\".");
    }
}
