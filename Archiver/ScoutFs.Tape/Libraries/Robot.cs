using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Libraries;

/// <summary>Moves cartridges between slots, ports and the configured drives. Thread-safe.</summary>
/// <remarks>It reads the elements before each move, because operators and other stores move cartridges too.</remarks>
internal sealed class Robot(IScsiDevice device, IReadOnlyList<DriveBay> bays, TimeProvider time) : IDisposable
{
    private const int MaxSlotAttempts = 3;

    private readonly TapeChanger _changer = new(device, time);
    private readonly SemaphoreSlim _arm = new(1);

    // Guarded by _arm. The drives that a load has shown to be at their presumed element.
    private readonly HashSet<DriveBay> _confirmed = [];
    private volatile IReadOnlyList<ChangerElement> _elements = [];

    /// <summary>The cartridges at the last reading.</summary>
    public IReadOnlyList<CartridgeLocation> Cartridges { get; private set; } = [];

    /// <summary>Whether the changer names a drive by its serial number.</summary>
    public bool Identifies(DriveBay bay) => FindElement(bay) is { } element && HasSerial(element, bay);

    /// <summary>Brings a cartridge into a drive that it <see cref="Identifies"/>, and returns whether it had to be
    /// moved. It does not wait for the drive to load it.</summary>
    public async Task<bool> PlaceAsync(DriveBay bay, string barcode, CancellationToken end)
    {
        await RefreshAsync(end);
        if (Find(barcode) == ElementOf(bay))
            return false;
        if (ElementOf(bay).IsFull)
            await UnloadAsync(bay, end);
        await InsertAsync(bay, barcode, end);
        return true;
    }

    /// <summary>Reads the elements.</summary>
    public Task RefreshAsync(CancellationToken end) => WithArmAsync(() => Task.CompletedTask, end);

    /// <summary>Brings a cartridge into a drive, and returns whether it had to be moved.</summary>
    public async Task<bool> LoadAsync(DriveBay bay, string barcode, CancellationToken end)
    {
        var drive = await bay.ClaimAsync();
        bool isThere = false;
        await WithArmAsync(
            () => Task.FromResult(isThere = Find(barcode) == ElementOf(bay) && IsConfirmed(bay)), end);
        if (isThere && await bay.MountAsync(end) is not null)
            return false;

        // An ejected cartridge needs no robot, which may be the reason why it is still there.
        if (isThere && await drive.TryLoadAsync() && await bay.MountAsync(end) is not null)
            return false;

        // The unload may have met a failure, which closes the drive.
        await UnloadAsync(bay, end);
        drive = await bay.ClaimAsync();
        await WithArmAsync(
            async () =>
            {
                // An ejected cartridge that is still in the drive must not pass for the new one. The result of
                // LOAD does not show one, because some drives accept that command while they are empty.
                if (!IsConfirmed(bay))
                    _ = await drive.TryLoadAsync();
                if (await drive.WaitReadyAsync(end) != DriveState.Empty)
                    throw Misplaced(bay);
                await MoveAsync(FindInSlot(barcode), ElementOf(bay), end);

                // While the arm is held, no other load can make this drive ready.
                if (!IsConfirmed(bay))
                    await AwaitLoadAsync(bay, end);
                _ = _confirmed.Add(bay);
            },
            end);
        await AwaitLoadAsync(bay, end);
        return true;
    }

    /// <summary>Returns the cartridge of a drive to a slot. Some libraries need the drive to eject it first.</summary>
    public async Task UnloadAsync(DriveBay bay, CancellationToken end)
    {
        // The robot may get the cartridge out of a drive that no longer executes commands.
        var failure = await bay.TryAsync(bay.UnloadAsync);
        if (failure is { Fault: TapeFault.Reserved }
            || (failure is not null && (bay.Barcode is null || !Identifies(bay))))
            ExceptionDispatchInfo.Throw(failure);
        List<int> failed = [];
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await WithArmAsync(ReturnAsync, end);
                return;
            }
            catch (TapeException exception) when (exception.Fault == TapeFault.Library)
            {
                if (failure is not null || failed.Count < attempt || attempt == MaxSlotAttempts)
                    ExceptionDispatchInfo.Throw(failure ?? exception);
            }
        }

        async Task ReturnAsync()
        {
            if (ElementOf(bay) is not { IsFull: true } from)
                return;
            var slot = FindFree(ElementKind.Slot, from.Source, failed);
            failed.Add(slot.Address);
            await MoveAsync(from, slot, end);
        }
    }

    /// <summary>Moves a cartridge from its slot into an empty drive.</summary>
    public Task InsertAsync(DriveBay bay, string barcode, CancellationToken end) =>
        WithArmAsync(() => MoveAsync(FindInSlot(barcode), ElementOf(bay), end), end);

    /// <summary>Moves a cartridge from its slot to a port.</summary>
    public Task ExportAsync(string barcode, CancellationToken end) => WithArmAsync(
        () => Find(barcode).Kind == ElementKind.Port
            ? Task.CompletedTask
            : MoveAsync(FindInSlot(barcode), FindFree(ElementKind.Port, null), end),
        end);

    /// <summary>Moves all cartridges from ports to slots.</summary>
    public Task ImportAsync(Action<string> imported, CancellationToken end) => WithArmAsync(
        async () =>
        {
            foreach (var port in _elements.Where(one => one is { Kind: ElementKind.Port, IsFull: true }))
            {
                if (_elements.Count(one => one is { Kind: ElementKind.Drive, IsFull: true })
                    >= _elements.Count(one => one is { Kind: ElementKind.Slot, IsFull: false }))
                    throw Refusal($"{device.Name} has no free slot for {port.Barcode}. Export a cartridge.");
                await MoveAsync(port, FindFree(ElementKind.Slot, null), end);
                imported(port.Barcode);
            }
        },
        end);

    /// <inheritdoc/>
    public void Dispose()
    {
        _arm.Dispose();
        device.Dispose();
    }

    private static TapeException Refusal(string message) => new(TapeFault.Refused, message);

    private static IEnumerable<string> BarcodesOf(IEnumerable<ChangerElement> elements) =>
        elements.Where(one => one is { IsFull: true, Barcode: not "" }).Select(one => one.Barcode);

    private static bool HasSerial(ChangerElement element, DriveBay bay) =>
        bay.Serial.Length > 0 && element.Serial == bay.Serial;

    // No failure of the changer says anything about a drive or a cartridge.
    private static async Task OnChangerAsync(Func<Task> command)
    {
        try
        {
            await command();
        }
        catch (TapeException exception)
        {
            throw new TapeException(TapeFault.Library, exception.Message, exception);
        }
    }

    private TapeException Misplaced(DriveBay bay) => new(
        TapeFault.Device,
        $"The drive {bay.Name} does not get the cartridges that {device.Name} loads for it. If the library reports no "
        + "serial numbers, tape.drives must list all its drives, in the library's order.")
    {
        IsOfPath = true,
    };

    private bool IsConfirmed(DriveBay bay) => HasSerial(ElementOf(bay), bay) || _confirmed.Contains(bay);

    private ChangerElement ElementOf(DriveBay bay) => FindElement(bay) ?? throw Misplaced(bay);

    private ChangerElement? FindElement(DriveBay bay)
    {
        var drives = _elements.Where(one => one.Kind == ElementKind.Drive).OrderBy(one => one.Address).ToList();
        if (drives.FindAll(one => HasSerial(one, bay)) is [var only])
            return only;

        // The others go by order, which a load must confirm. A drive with another serial may be another store's.
        var unmatched = bays.Where(other => drives.Count(one => HasSerial(one, other)) != 1).ToList();
        var left = drives.FindAll(one => !bays.Except(unmatched).Any(other => HasSerial(one, other))
            && (drives.Count == bays.Count || one.Serial.Length == 0));
        return left.Count == unmatched.Count ? left[unmatched.IndexOf(bay)] : null;
    }

    private ChangerElement Find(string barcode) =>
        _elements.Where(one => one.IsFull && one.Barcode == barcode).ToList() switch
        {
            [var only] => only,
            [] => throw Refusal($"{barcode} is not in the library. Check the barcode, or import the cartridge."),
            _ => throw Refusal($"Several cartridges in the library have the barcode {barcode}. Remove the wrong ones."),
        };

    private ChangerElement FindInSlot(string barcode) => Find(barcode) switch
    {
        { Kind: ElementKind.Slot } slot => slot,
        { Kind: ElementKind.Port } => throw Refusal($"{barcode} is in a port. Run \"scoutfs-archiver tape import\"."),
        _ when bays.FirstOrDefault(bay => bay.Health.IsDisabled && bay.Barcode == barcode) is { } bay => throw Refusal(
            $"{barcode} is in the disabled drive {bay.Name}. Take it out, or enable the drive."),
        var drive => throw Refusal(
            $"{barcode} is in another drive ({drive.Address}). Export it with that drive's store, and import it."),
    };

    private ChangerElement FindFree(ElementKind kind, int? preferred, List<int>? failed = null) =>
        _elements.Where(one => one.Kind == kind && !one.IsFull)
            .MinBy(one => (failed?.Contains(one.Address), one.IsBlocked, one.Address != preferred))
        ?? throw Refusal($"{device.Name} has no free {$"{kind}".ToLowerInvariant()}. Remove a cartridge.");

    private async Task AwaitLoadAsync(DriveBay bay, CancellationToken end)
    {
        if (!await bay.AwaitLoadAsync(IsConfirmed(bay), end))
            throw Misplaced(bay);
    }

    private async Task MoveAsync(ChangerElement from, ChangerElement to, CancellationToken end)
    {
        await OnChangerAsync(() => _changer.MoveAsync(from.Address, to.Address, end));
        await ReadAsync(end);
    }

    private async Task ReadAsync(CancellationToken end)
    {
        // Each kind of element takes a command, so a cartridge that another store is moving can appear twice, or not
        // at all. Such a reading is repeated, and so is the first, which has no other to be compared with.
        const int MaxReadings = 3;
        for (int count = 0; count < MaxReadings; count++)
        {
            var (before, elements) = (_elements, _elements);
            await OnChangerAsync(async () => elements = await _changer.ReadElementsAsync(end));
            _elements = [.. elements.Select(one => one with { Barcode = one.Barcode.ToUpperInvariant() })];
            var found = new HashSet<string>();
            if (before is not [] && BarcodesOf(_elements).All(found.Add) && found.IsSupersetOf(BarcodesOf(before)))
                break;
        }

        foreach (var bay in bays)
            bay.Barcode = FindElement(bay) is { IsFull: true } element ? element.Barcode : null;
        var own = bays.Where(bay => !bay.Health.IsDisabled).Select(FindElement).ToList();
        Cartridges = [.. _elements.Where(one => one.IsFull).Select(one => new CartridgeLocation(
            one.Barcode,
            $"{one.Kind} {one.Address}".ToLowerInvariant(),
            one.Kind == ElementKind.Slot || own.Contains(one)))];
    }

    private async Task WithArmAsync(Func<Task> work, CancellationToken end)
    {
        await _arm.WaitAsync(end);
        try
        {
            await ReadAsync(end);
            await work();
        }
        finally
        {
            _ = _arm.Release();
        }
    }
}
