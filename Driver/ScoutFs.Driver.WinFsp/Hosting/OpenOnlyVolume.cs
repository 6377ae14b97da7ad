using System;
using System.Runtime.InteropServices;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>A WinFsp volume without a mount point, which answers each open later, with a link or an error.</summary>
/// <remarks>WinFsp's assembly can do neither, so this calls the native library.</remarks>
internal sealed unsafe class OpenOnlyVolume : IDisposable
{
    private const int ParameterBytes = 504;
    private const int ResponseBytes = 128;
    private const int Pending = 0x103;

    // A table without callbacks. The library keeps its address.
    private static readonly void* NoCallbacks = NativeMemory.AllocZeroed(64, sizeof(ulong));

    private readonly Func<string, IntPtr> _export;
    private readonly Handler _handler;
    private readonly IntPtr _files;

    /// <summary>Creates the volume.</summary>
    /// <param name="export">Returns a function of WinFsp's library.</param>
    /// <param name="accept">Gets the path and ID of an open; returns whether <see cref="Answer"/> will follow.</param>
    /// <exception cref="WinFspException">WinFsp refuses it.</exception>
    public OpenOnlyVolume(Func<string, IntPtr> export, Func<string, ulong, bool> accept)
    {
        _export = export;
        _handler = (_, request, _) => accept(new string((char*)(request + 88)), *(ulong*)(request + 8))
            ? Pending
            : unchecked((int)NtStatus.ObjectPathNotFound);

        // Size, sector, sectors per cluster and name length; at byte 36, support for reparse points and EAs.
        ushort* parameters = stackalloc ushort[ParameterBytes / sizeof(ushort)];
        new Span<byte>(parameters, ParameterBytes).Clear();
        (parameters[0], parameters[1], parameters[2], parameters[3]) = (ParameterBytes, 4096, 1, 255);
        parameters[18] = 0x116;
        int status;
        fixed (void* device = "WinFsp.Disk", files = &_files)
        {
            status = ((delegate* unmanaged<void*, void*, void*, void*, int>)export("FspFileSystemCreate"))(
                device, parameters, NoCallbacks, files);
        }

        if (status < 0)
            throw new WinFspException($"WinFsp cannot create it (status 0x{status:x8})");
        NativeCalls.RemoveGuard(export, _files);
        NativeCalls.SetOpenHandler(export, _files, Marshal.GetFunctionPointerForDelegate(_handler));
        status = ((delegate* unmanaged<IntPtr, uint, int>)export("FspFileSystemStartDispatcher"))(_files, 4);
        if (status < 0)
        {
            Dispose();
            throw new WinFspException($"WinFsp cannot start it (status 0x{status:x8})");
        }
    }

    private delegate int Handler(IntPtr fileSystem, byte* request, byte* response);

    /// <summary>Its name in the NT namespace.</summary>
    public string DeviceName => NativeCalls.DeviceNameOf(_files);

    /// <summary>Sends an open to a path in the NT namespace, or fails it. Call it once for each ID.</summary>
    public void Answer(ulong id, NtStatus status, string target)
    {
        byte[] link = status == NtStatus.Success ? ReparsePoint.OfAbsoluteLink(target) : [];
        if (ResponseBytes + link.Length > ReparsePoint.MaxBytes)
            (status, link) = (NtStatus.ReparsePointNotResolved, []);
        byte[] bytes = [.. new byte[ResponseBytes], .. link, .. new byte[-link.Length & 7]];
        fixed (byte* response = bytes)
        {
            // Size, kind, ID, information, status, and the size of the data after the fixed part.
            *(ushort*)(response + 2) = (ushort)bytes.Length;
            *(int*)(response + 4) = CreationRetry.RequestKind;
            *(ulong*)(response + 8) = id;
            *(uint*)(response + 16) = ReparsePoint.TagOf(link);
            *(NtStatus*)(response + 20) = link is [] ? status : NtStatus.Reparse;
            *(ushort*)(response + 26) = (ushort)link.Length;
            ((delegate* unmanaged<IntPtr, byte*, void>)_export("FspFileSystemSendResponse"))(_files, response);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        ((delegate* unmanaged<IntPtr, void>)_export("FspFileSystemStopDispatcher"))(_files);
        ((delegate* unmanaged<IntPtr, void>)_export("FspFileSystemDelete"))(_files);
        GC.KeepAlive(_handler);
    }
}
