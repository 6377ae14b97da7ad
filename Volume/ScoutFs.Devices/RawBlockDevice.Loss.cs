using System;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Threading.Tasks;

namespace ScoutFs.Devices;

/// <content>Devices that grow, shrink or disappear while they are open.</content>
public sealed partial class RawBlockDevice
{
    private volatile string? _loss;
    private volatile bool _isRemoved;

    /// <summary>The operating system removed the device, and this object will never transfer data again. A disk that
    /// returns is a new device and must be opened again. Set by a failed I/O request or by <see cref="FindLoss"/>, and
    /// never reset. Thread-safe.</summary>
    public bool IsRemoved => _isRemoved;

    /// <summary>Checks whether the device was removed (<see cref="IsRemoved"/>), or is or was smaller than when it was
    /// opened. May block on a disk that does not respond.</summary>
    /// <returns>A message that says which, permanently; or null.</returns>
    public string? FindLoss()
    {
        if (_loss is not null)
            return _loss;

        // Read first, because the device may grow meanwhile.
        long usedBytes = SizeBytes;
        if (!TryMeasure(out long sizeBytes))
        {
            RecordError(Marshal.GetLastPInvokeError());
        }
        else if (sizeBytes == 0 && !IsImage)
        {
            // Linux sets the capacity of a deleted disk to zero, and fails its requests with a plain EIO or ENOSPC.
            NoteRemoval("its size is now 0");
        }
        else if (sizeBytes < usedBytes)
        {
            _loss = string.Create(
                CultureInfo.InvariantCulture,
                $"{Name} was made smaller while it was in use, from {SizeBytes} to {sizeBytes} bytes. The data past "
                + $"the new end is lost.");
        }

        return _loss;
    }

    /// <inheritdoc/>
    public ValueTask<long> MeasureAsync() => new(Task.Run(() => TryMeasure(out long bytes) ? RoundDown(bytes) : 0));

    /// <inheritdoc/>
    public void Extend(long sizeBytes) => SizeBytes = Math.Max(SizeBytes, sizeBytes);

    /// <summary>True for the Win32 errors with which a handle fails after its device was removed.</summary>
    internal static bool IsRemovalOnWindows(int error)
    {
        const int FileNotFound = 2;
        const int DeviceDoesNotExist = 55;
        const int NoSuchDevice = 433;
        const int FileInvalid = 1006;
        const int NotConnected = 1167;
        return error is FileNotFound or DeviceDoesNotExist or NoSuchDevice or FileInvalid or NotConnected;
    }

    /// <summary>The same for errno values.</summary>
    internal static bool IsRemovalOnLinux(int error) =>
        error is LinuxNative.Enodev or LinuxNative.Enxio or LinuxNative.Enomedium;

    private static int ErrorNumberOf(Exception failure) =>
        OperatingSystem.IsWindows() ? failure.HResult & 0xffff : failure.HResult;

    private static string ErrorText(int error) => Marshal.GetPInvokeErrorMessage(error).Trim().TrimEnd('.');

    private bool TryMeasure(out long sizeBytes) => OperatingSystem.IsWindows()
        ? TryGetSizeOnWindows(_handle, out sizeBytes)
        : (sizeBytes = LinuxNative.Seek(_handle, 0, LinuxNative.SeekEnd)) >= 0;

    private void RecordError(int error)
    {
        if (OperatingSystem.IsWindows() ? IsRemovalOnWindows(error) : IsRemovalOnLinux(error))
            NoteRemoval($"{ErrorText(error)}, error {error}");
    }

    private void NoteRemoval(string evidence)
    {
        // A device that shrank has lost data, which opening it again does not fix.
        if (_loss is not null)
            return;
        _isRemoved = true;
        _loss = $"{Name} was disconnected or removed while it was in use ({evidence}).";
    }
}
