using System;
using System.IO;
using System.Threading;
using Fsp;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Installed;

/// <summary>
/// The simulated side as a program finds it that knows nothing of a simulation: other processes use its volumes through
/// a pipe, and WinFsp's own library has the functions that the program calls.
/// </summary>
internal sealed class InstalledSide() : SimulatedNativeSide(TimeProvider.System, Timeout.InfiniteTimeSpan)
{
    /// <summary>The stable release.</summary>
    public override Version Version { get; } = new(2, 1);

    /// <summary>Puts it in place, for all file systems that are mounted from now on.</summary>
    public static void Install() => NativeSide.Current = new InstalledSide();

    public override int Preflight(string? mountPoint)
    {
        using DriveServer? server = TryListen(mountPoint);
        return server is null ? STATUS_OBJECT_NAME_COLLISION : STATUS_SUCCESS;
    }

    public override int Mount(
        FileSystemHost host, string? mountPoint, uint threadCount, bool synchronized, out NativeVolume? volume)
    {
        volume = null;
        DriveServer? server = TryListen(mountPoint);
        if (server is null)
            return STATUS_OBJECT_NAME_COLLISION;
        int status = base.Mount(host, mountPoint, threadCount, synchronized, out volume);
        if (volume is SimulatedVolume mounted)
        {
            mounted.Unmounting = server.Dispose;
            server.Start(host);
        }
        else
        {
            server.Dispose();
        }

        return status;
    }

    protected override void Prepare(SimulatedVolume volume) => volume.LibraryHandle = InstalledLibrary.Add(volume);

    /// <summary>Takes a mount point; null when it is taken.</summary>
    private static DriveServer? TryListen(string? mountPoint)
    {
        string device = SimulatedVolume.DeviceOf(mountPoint ?? AnyDrive);
        return Directory.Exists(device + "\\") ? null : DriveServer.TryListen(device);
    }
}
