using System;
using System.Globalization;
using System.IO;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>A loop device for a fuseblk mount, which claims a block device exclusively and never uses it.</summary>
/// <remarks>The kernel frees the device when both this object and the mount have closed it.</remarks>
/// <param name="Path">Its device node.</param>
/// <param name="Handle">Keeps it configured.</param>
internal sealed partial record PlaceholderDevice(string Path, SafeFileHandle Handle) : IDisposable
{
    // From linux/loop.h.
    private const nuint GetFree = 0x4C82;
    private const nuint Configure = 0x4C0A;
    private const int ConfigBytes = 304;
    private const int FlagsOffset = 60;
    private const byte AutoClear = 4;

    private const int Busy = 16;
    private const int MaxAttempts = 100;

    /// <summary>Creates a device.</summary>
    /// <exception cref="FuseException">No loop device is available.</exception>
    public static PlaceholderDevice Create()
    {
        const int flags = FuseNative.ReadWrite | FuseNative.CloseOnExec;
        const uint closeOnExec = 1;
        using var control = Require(FuseNative.Open("/dev/loop-control", flags));
        using var memory = Require(new SafeFileHandle(CreateMemoryFile("scoutfs", closeOnExec), ownsHandle: true));
        RandomAccess.SetLength(memory, Environment.SystemPageSize);
        byte[] config = new byte[ConfigBytes];
        MemoryMarshal.Write(config, (int)memory.DangerousGetHandle());
        config[FlagsOffset] = AutoClear;

        // Another process can take the free device first.
        for (int attempt = 1; ; attempt++)
        {
            int number = Libc.Control(control, GetFree, Span<byte>.Empty);
            string path = string.Create(CultureInfo.InvariantCulture, $"/dev/loop{number}");
            var device = Require(FuseNative.Open(path, flags));
            if (Libc.Control(device, Configure, config) == 0)
                return new PlaceholderDevice(path, device);
            int errno = Marshal.GetLastPInvokeError();
            device.Dispose();
            if (errno != Busy || attempt == MaxAttempts)
                throw Failure(errno);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Handle.Dispose();

    private static SafeFileHandle Require(SafeFileHandle handle) =>
        handle.IsInvalid ? throw Failure(Marshal.GetLastPInvokeError()) : handle;

    private static FuseException Failure(int errno) => new(
        $"Cannot create the loop device for the mount option fuseblk: {Marshal.GetPInvokeErrorMessage(errno)}. Run "
        + "\"modprobe loop\", or mount without that option.");

    [LibraryImport("libc", EntryPoint = "memfd_create", SetLastError = true,
        StringMarshalling = StringMarshalling.Utf8)]
    private static partial int CreateMemoryFile(string name, uint flags);
}
