using System;
using System.Globalization;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>A loop device for a fuseblk mount, which claims a block device exclusively and never uses it.</summary>
/// <remarks>The kernel frees the device when both this object and the mount have closed it.</remarks>
/// <param name="Node">Its device node.</param>
/// <param name="Handle">Keeps it configured.</param>
internal sealed partial record PlaceholderDevice(string Node, SafeFileHandle Handle) : IDisposable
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

    /// <summary>Mounts the device under the name of the volume's own, by which "mount -a" and umount(8) find the mount.
    /// </summary>
    /// <remarks>The kernel opens the source that it shows. So a thread with its own root directory makes the call, and
    /// that name leads to this device there.</remarks>
    /// <exception cref="FuseException">The mount failed.</exception>
    public void Mount(string source, string directory, nuint flags, string options)
    {
        if (Path.GetFullPath(source) != source)
            throw new FuseException($"A fuseblk mount needs the data device's absolute path instead of {source}.");
        string root = $"/dev/.scoutfs-{Guid.NewGuid():N}";
        try
        {
            _ = Directory.CreateDirectory(Path.GetDirectoryName(root + source)!);
            int errno = ErrnoOf(Libc.Link(Node, root + source));
            if (errno == 0)
            {
                var thread = new Thread(() => errno = MountInside(root, source, directory, flags, options));
                thread.Start();
                thread.Join();
            }

            Directory.Delete(root, recursive: true);
            if (errno != 0)
                throw new IOException(Marshal.GetPInvokeErrorMessage(errno));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new FuseException(
                $"Cannot mount on {directory} as fuseblk ({failure.Message}). Let the daemon write to /dev and call "
                + "chroot(2), and mount again.",
                failure);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Handle.Dispose();

    private static int MountInside(string root, string source, string directory, nuint flags, string options)
    {
        const int ownDirectories = 0x200;
        options += ",blksize=4096";

        // The runtime can load nothing under the new root, so each call is made once before. This mount always fails.
        _ = ErrnoOf(Libc.Mount("", "", "", 0, ""));
        using var former = FuseNative.Open("/", FuseNative.PathOnly | FuseNative.CloseOnExec);
        if (Unshare(ownDirectories) != 0 || ChangeDirectory(former) != 0 || ChangeDirectory(directory) != 0
            || ChangeRoot(root) != 0)
        {
            return Marshal.GetLastPInvokeError();
        }

        int errno = ErrnoOf(Libc.Mount(source, ".", "fuseblk.scoutfs", flags, options));

        // A thread that the runtime has started from this one shares its root.
        _ = ChangeDirectory(former);
        _ = ChangeRoot(".");
        return errno;
    }

    private static int ErrnoOf(int result) => result == 0 ? 0 : Marshal.GetLastPInvokeError();

    private static SafeFileHandle Require(SafeFileHandle handle) =>
        handle.IsInvalid ? throw Failure(Marshal.GetLastPInvokeError()) : handle;

    private static FuseException Failure(int errno) => new(
        $"Cannot create the loop device for a fuseblk mount: {Marshal.GetPInvokeErrorMessage(errno)}. Run "
        + "\"modprobe loop\", and mount again.");

    [LibraryImport("libc", EntryPoint = "memfd_create", SetLastError = true,
        StringMarshalling = StringMarshalling.Utf8)]
    private static partial int CreateMemoryFile(string name, uint flags);

    [LibraryImport("libc", EntryPoint = "unshare", SetLastError = true)]
    private static partial int Unshare(int flags);

    [LibraryImport("libc", EntryPoint = "chroot", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeRoot(string path);

    [LibraryImport("libc", EntryPoint = "chdir", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeDirectory(string path);

    [LibraryImport("libc", EntryPoint = "fchdir", SetLastError = true)]
    private static partial int ChangeDirectory(SafeFileHandle directory);
}
