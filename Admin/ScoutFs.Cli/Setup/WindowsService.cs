using System;
using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Setup;

/// <summary>A handle for querying and stopping a Windows service.</summary>
[SupportedOSPlatform("windows")]
internal sealed partial class WindowsService : IDisposable
{
    private const string Library = "advapi32.dll";
    private const uint ConnectRight = 1;
    private const uint StopAndQueryRights = 0x24;
    private const uint StopControl = 1;
    private const int ErrorServiceDoesNotExist = 1060;
    private const int ErrorServiceCannotAcceptControl = 1061;
    private const int ErrorServiceNotActive = 1062;

    private readonly nint _manager;
    private readonly nint _service;

    private WindowsService(nint manager, nint service) => (_manager, _service) = (manager, service);

    /// <summary>The service's PID, or 0 if it is not running.</summary>
    public int ProcessId => QueryServiceStatusEx(_service, 0, out var status, Marshal.SizeOf<Status>(), out _)
        ? status.ProcessId
        : throw Failure();

    /// <summary>Opens a service. Returns null if it does not exist.</summary>
    /// <exception cref="VolumeException">This user may not stop it.</exception>
    public static WindowsService? Open(string name)
    {
        nint manager = OpenManager(null, null, ConnectRight);
        if (manager == 0)
            throw Failure();
        nint service = OpenService(manager, name, StopAndQueryRights);
        if (service != 0)
            return new WindowsService(manager, service);
        var failure = Marshal.GetLastPInvokeError() == ErrorServiceDoesNotExist ? null : Failure();
        _ = CloseServiceHandle(manager);
        return failure is null ? null : throw failure;
    }

    /// <summary>Sends a stop request. Can be repeated until the service has stopped.</summary>
    /// <returns>False if the service is not running.</returns>
    public bool Stop()
    {
        if (ControlService(_service, StopControl, out _))
            return true;
        return Marshal.GetLastPInvokeError() switch
        {
            ErrorServiceNotActive => false,

            // The service is starting or stopping.
            ErrorServiceCannotAcceptControl => true,
            _ => throw Failure(),
        };
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _ = CloseServiceHandle(_service);
        _ = CloseServiceHandle(_manager);
    }

    private static VolumeException Failure()
    {
        int number = Marshal.GetLastPInvokeError();
        return new VolumeException(
            number == 5 ? FsError.AccessDenied : FsError.Io,
            $"The service cannot be controlled: {new Win32Exception(number).Message} Run this as an administrator.");
    }

    [DllImport(Library, EntryPoint = "OpenSCManagerW", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern nint OpenManager(string? machine, string? database, uint rights);

    [DllImport(Library, EntryPoint = "OpenServiceW", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern nint OpenService(nint manager, string name, uint rights);

    [DllImport(Library, SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static extern bool ControlService(nint service, uint control, out Status status);

    [DllImport(Library, SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static extern bool QueryServiceStatusEx(
        nint service, int level, out Status status, int sizeBytes, out int neededBytes);

    [DllImport(Library)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static extern bool CloseServiceHandle(nint handle);

    [StructLayout(LayoutKind.Sequential)]
    private readonly struct Status
    {
        public readonly uint Type;
        public readonly uint State;
        public readonly uint Accepted;
        public readonly uint ExitCode;
        public readonly uint OwnExitCode;
        public readonly uint CheckPoint;
        public readonly uint WaitHint;
        public readonly int ProcessId;
        public readonly uint Flags;
    }
}
