using System;
using System.IO;
using System.IO.MemoryMappedFiles;
using System.Runtime.InteropServices;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.AdminApi;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>A shared mapping of a whole file.</summary>
/// <remarks>
/// Managed code never touches the pages: a page fault that hangs there would block the garbage collector, and with it
/// the timeout. On Linux the kernel does the copying, so that a failed fault is EFAULT instead of SIGBUS.
/// </remarks>
internal sealed class MappedView : IDisposable
{
    private readonly MemoryMappedViewAccessor _view;

    public MappedView(
        SafeFileHandle file, string path, MemoryMappedFileAccess access = MemoryMappedFileAccess.ReadWrite)
    {
        try
        {
            using var mapping = MemoryMappedFile.CreateFromFile(
                file, null, 0, access, HandleInheritability.None, leaveOpen: true);
            _view = mapping.CreateViewAccessor(0, 0, access);
        }
        catch (IOException exception) when (OperatingSystem.IsLinux() && exception.HResult == Libc.NoDevice)
        {
            throw IsTurnedOff(path)
                ? CheckStoppedException.Skip("the mount refuses shared mappings (mount option shared_mappings=0)")
                : CheckStoppedException.Fail(
                    "mmap with MAP_SHARED failed with ENODEV, and no node reports the mount option shared_mappings=0; "
                    + "run \"scoutfs status\" as root to see the options and what the kernel lacks");
        }
    }

    public long LengthBytes => _view.Capacity;

    private nint Address => _view.SafeMemoryMappedViewHandle.DangerousGetHandle();

    /// <summary>Maps a file and closes its handle, as Notepad does.</summary>
    public static MappedView OfClosedFile(string path, OpenOptions options = OpenOptions.None)
    {
        using var file = OsFiles.Open(path, options: options);
        return new MappedView(file, path);
    }

    public byte[] Load(int offset, int count)
    {
        byte[] bytes = GC.AllocateArray<byte>(count, pinned: true);
        Copy(Marshal.UnsafeAddrOfPinnedArrayElement(bytes, 0), Address + offset, count);
        return bytes;
    }

    public void Store(int offset, ReadOnlySpan<byte> bytes)
    {
        byte[] pinned = GC.AllocateArray<byte>(bytes.Length, pinned: true);
        bytes.CopyTo(pinned);
        Copy(Address + offset, Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0), pinned.Length);
        GC.KeepAlive(pinned);
    }

    public void Flush() => _view.Flush();

    /// <inheritdoc/>
    public void Dispose() => _view.Dispose();

    private static bool IsTurnedOff(string path)
    {
        path = MountPointPath.Resolve(path);
#pragma warning disable VSTHRD002 // A check runs on its own thread.
        var nodes = NodeSearch.OfFileAsync(path, CancellationToken.None).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        return FoundNode.FindNearest(nodes, path)?.Node.Status is { } status
            && status.Options.TryGetValue("shared_mappings", out string? value) && value == "0";
    }

    private static void Copy(nint to, nint from, int count)
    {
        if (OperatingSystem.IsWindows())
        {
            Ntdll.MoveMemory(to, from, count);
            return;
        }

        using var relay = Expect.Opened(
            new SafeFileHandle(Libc.CreateMemoryFile(Libc.Text("selftest"), 0), ownsHandle: true), "memfd_create");
        Expect.That(
            Libc.WriteAt(relay, from, count, 0) == count && Libc.ReadAt(relay, to, count, 0) == count,
            "a page of the mapping cannot be accessed; an application would get SIGBUS");
    }
}
