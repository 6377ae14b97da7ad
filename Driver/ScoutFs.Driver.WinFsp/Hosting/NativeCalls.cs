using System;
using System.IO;
using System.Runtime.InteropServices;
using Fsp;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>What WinFsp's native library can do and its assembly does not offer.</summary>
internal static unsafe class NativeCalls
{
    /// <summary>File name of WinFsp's native library.</summary>
    public static string LibraryFile =>
        RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "winfsp-a64.dll" : "winfsp-x64.dll";

    /// <summary>Has the system write out what it keeps of a drive's files; once they are taken from it, it cannot.
    /// </summary>
    /// <param name="mountPoint">"X:" or "\\.\X:".</param>
    /// <exception cref="IOException">It cannot.</exception>
    /// <exception cref="UnauthorizedAccessException">This account may not.</exception>
    public static void Flush(string mountPoint)
    {
        const string devices = @"\\.\";
        string volume = mountPoint.StartsWith(devices, StringComparison.Ordinal) ? mountPoint : devices + mountPoint;
        using var handle = File.OpenHandle(volume, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        RandomAccess.FlushToDisk(handle);
    }

    /// <summary>Prepares a mounted volume before requests come.</summary>
    /// <remarks>
    /// <para>WinFsp lets one request at a time change names, and nobody open a file meanwhile: one that waits for a
    /// disk would stop all others. The engine needs no such order, so that guard goes.</para>
    /// <para>Without it a file may be created between the look for it and its creation by who would have opened it
    /// as well: such creations are made again (<see cref="CreationRetry"/>).</para>
    /// </remarks>
    /// <param name="fileSystem">WinFsp's handle of the volume; 0: there is no native side.</param>
    /// <returns>False: requests of this version of WinFsp cannot be read.</returns>
    public static bool Prepare(IntPtr fileSystem)
    {
        if (fileSystem == 0)
            return true;

        // WinFsp's own assembly has loaded it.
        var library = NativeLibrary.Load(LibraryFile);
        var setGuard = (delegate* unmanaged<IntPtr, IntPtr, IntPtr, void>)NativeLibrary.GetExport(
            library, "FspFileSystemSetOperationGuardF");
        setGuard(fileSystem, 0, 0);

        // Requests lie in memory as that version has them; with another one a program may hear of a collision.
        if (!new WinFspRelease(FileSystemHost.Version()).HasKnownRequestLayout)
            return false;
        CreationRetry.Install(
            (delegate* unmanaged<IntPtr, byte*, byte*, int>)NativeLibrary.GetExport(library, "FspFileSystemOpCreate"));
        var setOperation = (delegate* unmanaged<IntPtr, int, IntPtr, void>)NativeLibrary.GetExport(
            library, "FspFileSystemSetOperationF");
        setOperation(fileSystem, CreationRetry.RequestKind, CreationRetry.Address);
        return true;
    }
}
