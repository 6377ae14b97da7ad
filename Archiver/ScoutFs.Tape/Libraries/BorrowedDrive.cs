using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Libraries;

/// <summary>A drive that another host's mover has loaded and lent to this process, for one turn.</summary>
/// <param name="name">The drive, as the configuration names it.</param>
/// <param name="serial">Its serial number. A path may lead to another drive on this host.</param>
/// <param name="access">The right to use it.</param>
public sealed class BorrowedDrive(string name, string serial, LibraryAccess access) : IDisposable
{
    private readonly DriveBay _bay = new(name, access);

    /// <summary>The drive has asked for cleaning.</summary>
    public bool NeedsCleaning => _bay.NeedsCleaning;

    /// <summary>Its critical alerts.</summary>
    public IReadOnlyList<string> Alerts => _bay.Alerts;

    /// <summary>Ejects its cartridge, and gives the drive back.</summary>
    public Task EjectAsync() => RunAsync(_bay.UnloadAsync);

    /// <summary>Works on its cartridge, and gives the drive back.</summary>
    public Task UseAsync(string barcode, Func<MountedTape, Task> work, CancellationToken end) => RunAsync(async () =>
    {
        _bay.Barcode = barcode;
        _ = await _bay.AwaitLoadAsync(isConfirmed: true, end);
        try
        {
            await work(await _bay.BeginUseAsync(barcode, end));
        }
        finally
        {
            _ = await _bay.TryAsync(_bay.EndUseAsync);
        }
    });

    /// <inheritdoc/>
    public void Dispose() => _bay.Dispose();

    private async Task RunAsync(Func<Task> work)
    {
        await _bay.OpenAsync();
        if (_bay.Serial != serial)
            throw new TapeException(TapeFault.Device, $"{name} is not the drive {serial} here.") { IsOfPath = true };
        try
        {
            await work();
        }
        finally
        {
            _ = await _bay.ReleaseAsync();
        }
    }
}
