using System;
using System.Collections.Concurrent;
using System.IO;
using System.Runtime.InteropServices;
using ScoutFs.WinFsp.Host.Kernel;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Installed;

/// <summary>
/// The functions of winfsp-x64.dll. That library lies beside this assembly and only passes calls on to here.
/// </summary>
internal static unsafe class InstalledLibrary
{
    private const string FileName = "winfsp-x64.dll";
    private const int DeviceNameAt = 16;

    // Of a request to set information.
    private const int ClassAt = 32;
    private const int RenameFlagsAt = 56;
    private const int RenameExClass = 65;

    private static readonly ConcurrentDictionary<IntPtr, SimulatedVolume> Volumes = [];
    private static readonly Lazy<bool> IsConnected = new(Connect);
    private static readonly ConcurrentDictionary<IntPtr, BareVolume> BareVolumes = [];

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
        IntPtr handle = NewHandle(volume.Devices.Own);
        Volumes[handle] = volume;
        return handle;
    }

    /// <summary>Returns the address of a function of WinFsp's native library.</summary>
    public static IntPtr GetExport(string name) => name switch
    {
        "FspFileSystemCreate" => (IntPtr)(delegate* unmanaged<char*, byte*, void*, IntPtr*, int>)&CreateVolume,
        "FspFileSystemDelete" => (IntPtr)(delegate* unmanaged<IntPtr, void>)&DeleteVolume,
        "FspFileSystemStartDispatcher" => (IntPtr)(delegate* unmanaged<IntPtr, uint, int>)&StartDispatcher,
        "FspFileSystemStopDispatcher" => (IntPtr)(delegate* unmanaged<IntPtr, void>)&StopDispatcher,
        "FspFileSystemSendResponse" => (IntPtr)(delegate* unmanaged<IntPtr, byte*, void>)&SendResponse,
        "FspFileSystemSetOperationGuardF"
            => (IntPtr)(delegate* unmanaged<IntPtr, IntPtr, IntPtr, void>)&SetOperationGuard,
        "FspFileSystemSetOperationF" => (IntPtr)(delegate* unmanaged<IntPtr, int, IntPtr, void>)&SetOperation,
        "FspFileSystemGetOperationContext" => (IntPtr)(delegate* unmanaged<byte**>)&GetOperationContext,
        "FspFileSystemOpCreate" => (IntPtr)(delegate* unmanaged<IntPtr, byte*, byte*, int>)&Create,
        _ => throw new EntryPointNotFoundException($"{name} is not simulated."),
    };

    private static bool Connect()
    {
        string? folder = Path.GetDirectoryName(typeof(InstalledLibrary).Assembly.Location);
        if (!OperatingSystem.IsWindows() || folder is null || !File.Exists(Path.Combine(folder, FileName)))
            return false;

        // A process sees the drive that it mounts, as on Windows. The DLL finds the mount point, which is taken by now.
        _ = NativeLibrary.Load(Path.Combine(folder, "drive-redirect.dll"));
        IntPtr library = NativeLibrary.Load(Path.Combine(folder, FileName));
        var connect = (delegate* unmanaged<void*, void>)NativeLibrary.GetExport(library, "SimulatedWinFspConnect");
        connect((delegate* unmanaged<sbyte*, IntPtr>)&FindExport);
        return true;
    }

    // A handle points to the library's object, of which only the device name is simulated.
    private static IntPtr NewHandle(string deviceName)
        => Marshal.StringToHGlobalUni(new string('\0', DeviceNameAt / sizeof(char)) + deviceName);

    [UnmanagedCallersOnly]
    private static IntPtr FindExport(sbyte* name) => GetExport(new string(name));

    /// <summary>FspFileSystemCreate, for a volume that gets no mount point.</summary>
    [UnmanagedCallersOnly]
    private static int CreateVolume(char* device, byte* parameters, void* callbacks, IntPtr* files)
    {
        if (new string(device) != "WinFsp.Disk" || parameters is null)
            return STATUS_INVALID_PARAMETER;
        string name = KernelNames.NewName();
        *files = NewHandle(name);
        BareVolumes[*files] = new BareVolume(name, *files);
        return STATUS_SUCCESS;
    }

    /// <summary>FspFileSystemDelete. A later use of the handle ends the process, as it may on Windows.</summary>
    [UnmanagedCallersOnly]
    private static void DeleteVolume(IntPtr files)
    {
        BareVolumes[files].Stop();
        BareVolumes.TryRemove(files, out _);
        Marshal.FreeHGlobal(files);
    }

    [UnmanagedCallersOnly]
    private static int StartDispatcher(IntPtr files, uint threadCount)
    {
        BareVolumes[files].Start((int)threadCount);
        return STATUS_SUCCESS;
    }

    [UnmanagedCallersOnly]
    private static void StopDispatcher(IntPtr files) => BareVolumes[files].Stop();

    [UnmanagedCallersOnly]
    private static void SendResponse(IntPtr files, byte* response)
    {
        var (status, link) = NativeMessages.ReadResponse(response);
        BareVolumes[files].Answer(NativeMessages.HintOf(response), status, link);
    }

    /// <summary>FspFileSystemSetOperationGuardF. Other guards than WinFsp's own and none are not simulated.</summary>
    [UnmanagedCallersOnly]
    private static void SetOperationGuard(IntPtr files, IntPtr enter, IntPtr leave)
    {
        if (!BareVolumes.ContainsKey(files))
            Volumes[files].Dispatcher.HasGuard = enter != 0;
    }

    /// <summary>FspFileSystemSetOperationF; handlers of other requests than creations are never called.</summary>
    [UnmanagedCallersOnly]
    private static void SetOperation(IntPtr files, int kind, IntPtr handler)
    {
        if (kind != NativeMessages.CreationKind)
            return;
        if (BareVolumes.TryGetValue(files, out BareVolume? bare))
        {
            bare.Handler = handler;
            return;
        }

        Volumes[files].Dispatcher.HandleCreation = (_, create) =>
        {
            _creation = create;
            int status = NativeMessages.CallHandler(handler, files, CreateDispatch.Current!, hint: 0);
            _creation = null;
            return status;
        };
    }

    /// <summary>FspFileSystemGetOperationContext; only that of a rename is simulated.</summary>
    [UnmanagedCallersOnly]
    private static byte** GetOperationContext()
    {
        _context ??= GC.AllocateArray<byte>((2 * sizeof(byte*)) + NativeMessages.RequestLength, pinned: true);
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
