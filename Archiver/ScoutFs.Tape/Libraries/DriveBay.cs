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

    /// <summary>Opens and reserves the drive. The reservation fences a mover that was paused past its lease.</summary>
    public async Task<TapeDrive> ClaimAsync()
    {
        if (_drive is not null)
            return _drive;
        await OpenAsync();
        var drive = new TapeDrive(_device!, access.Time);
        _ = await drive.ReserveAsync(access.ReservationKey);
        return _drive = drive;
    }

    /// <summary>Identifies the cartridge, unless it is known to be the same; null if there is none.</summary>
    public async Task<MountedTape?> MountAsync(CancellationToken cancellationToken)
    {
        var drive = await ClaimAsync();
        var (known, state) = (Tape, await drive.WaitReadyAsync(cancellationToken));
        Tape = null;
        if (state == DriveState.Empty)
            return null;
        if (known is null || state == DriveState.Changed)
        {
            // A power cycle drops reservations.
            _ = await drive.ReserveAsync(access.ReservationKey);

            // A mover that was killed on this host may have left the cartridge locked in.
            await drive.LockAsync(false);
            known = new MountedTape(drive, await drive.PrepareAsync(), access.Time);
            await known.IdentifyAsync();
        }

        Fault = null;
        return Tape = known;
    }

    /// <summary>Ejects the cartridge.</summary>
    public async Task UnloadAsync()
    {
        Tape = null;
        await (await ClaimAsync()).UnloadAsync();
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
                Dispose();
            }

            return exception;
        }
    }

    /// <summary>Gives up the reservation.</summary>
    public Task ReleaseAsync() => TryAsync(() => _drive?.ReleaseAsync(access.ReservationKey) ?? Task.CompletedTask);

    /// <inheritdoc/>
    public void Dispose()
    {
        _device?.Dispose();
        (_device, _drive) = (null, null);
    }
}
