using System;
using System.Collections.Concurrent;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.WinFsp.Host.Kernel;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Installed;

/// <summary>
/// The functions of winfsp-x64.dll. That library lies beside this assembly and only passes calls on to here.
/// </summary>
internal static unsafe class InstalledLibrary
{
    private const string FileName = "winfsp-x64.dll";
    private const int CreationKind = 1;

    // As much as the file system's own handler may look at: the heads of request and response, as WinFsp has them.
    private const int RequestLength = 88;
    private const int ResponseLength = 128;
    private const int OptionsAt = 16;
    private const int ShareAt = 56;
    private const int ClassAt = 32;
    private const int RenameFlagsAt = 56;
    private const int RenameExClass = 65;

    private static readonly ConcurrentDictionary<IntPtr, SimulatedVolume> Volumes = [];
    private static readonly Lazy<bool> IsConnected = new(Connect);
    private static int _lastHandle;

    /// <summary>What the library itself does for the request that this thread handles.</summary>
    [ThreadStatic]
    private static Func<int>? _creation;

    /// <summary>The addresses of request and response, followed by the request.</summary>
    [ThreadStatic]
    private static byte[]? _context;

    /// <summary>Gives the handle that a volume's functions are called with; 0 without the library.</summary>
    public static IntPtr Add(SimulatedVolume volume)
    {
        if (!IsConnected.Value)
            return 0;
        IntPtr handle = Interlocked.Increment(ref _lastHandle);
        Volumes[handle] = volume;
        return handle;
    }

    private static bool Connect()
    {
        string? folder = Path.GetDirectoryName(typeof(InstalledLibrary).Assembly.Location);
        if (!OperatingSystem.IsWindows() || folder is null || !File.Exists(Path.Combine(folder, FileName)))
            return false;

        // A process sees the drive that it mounts, as on Windows. The DLL finds the mount point, which is taken by now.
        _ = NativeLibrary.Load(Path.Combine(folder, "drive-redirect.dll"));
        IntPtr library = NativeLibrary.Load(Path.Combine(folder, FileName));
        var connect = (delegate* unmanaged<void*, void*, void*, void*, void>)NativeLibrary.GetExport(
            library, "SimulatedWinFspConnect");
        connect(
            (delegate* unmanaged<IntPtr, IntPtr, IntPtr, void>)&SetOperationGuard,
            (delegate* unmanaged<IntPtr, int, IntPtr, void>)&SetOperation,
            (delegate* unmanaged<IntPtr, byte*, byte*, int>)&Create,
            (delegate* unmanaged<byte**>)&GetOperationContext);
        return true;
    }

    /// <summary>FspFileSystemSetOperationGuardF. Other guards than WinFsp's own and none are not simulated.</summary>
    [UnmanagedCallersOnly]
    private static void SetOperationGuard(IntPtr files, IntPtr enter, IntPtr leave)
        => Volumes[files].Dispatcher.HasGuard = enter != 0;

    /// <summary>FspFileSystemSetOperationF; handlers of other requests than creations are never called.</summary>
    [UnmanagedCallersOnly]
    private static void SetOperation(IntPtr files, int kind, IntPtr handler)
    {
        if (kind != CreationKind)
            return;
        Volumes[files].Dispatcher.HandleCreation = (disposition, create) =>
        {
            byte* request = stackalloc byte[RequestLength];
            byte* response = stackalloc byte[ResponseLength];
            new Span<byte>(request, RequestLength).Clear();
            new Span<byte>(response, ResponseLength).Clear();
            *(uint*)(request + OptionsAt) = (uint)disposition << 24;
            *(uint*)(request + ShareAt) = CreateDispatch.CurrentShare;
            _creation = create;
            int status = ((delegate* unmanaged<IntPtr, byte*, byte*, int>)handler)(files, request, response);
            _creation = null;
            return status;
        };
    }

    /// <summary>FspFileSystemGetOperationContext; only that of a rename is simulated.</summary>
    [UnmanagedCallersOnly]
    private static byte** GetOperationContext()
    {
        _context ??= GC.AllocateArray<byte>((2 * sizeof(byte*)) + RequestLength, pinned: true);
        byte** context = (byte**)Marshal.UnsafeAddrOfPinnedArrayElement(_context, 0);
        byte* request = context[0] = (byte*)(context + 2);
        *(int*)(request + ClassAt) = RenameExClass;
        *(uint*)(request + RenameFlagsAt) = Renamer.CurrentFlags;
        return context;
    }

    /// <summary>FspFileSystemOpCreate.</summary>
    [UnmanagedCallersOnly]
    private static int Create(IntPtr files, byte* request, byte* response)
        => _creation?.Invoke() ?? STATUS_INVALID_PARAMETER;
}
