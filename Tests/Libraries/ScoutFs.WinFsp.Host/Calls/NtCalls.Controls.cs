using System;
using System.Runtime.InteropServices;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Control codes.</summary>
public sealed partial class NtCalls
{
    /// <summary>FSCTL_SET_REPARSE_POINT.</summary>
    public const uint SetReparsePoint = 0x900A4;

    private const uint ReadCode = 0x4000;
    private const uint WriteCode = 0x8000;
    private const uint MethodBits = 0x3;
    private const uint ForwardedDevice = 0x80000000;
    private const int MaxControlLength = 4096;

    private const uint IsVolumeMounted = 0x90028;
    private const uint GetStatistics = 0x90060;
    private const uint GetReparsePoint = 0x900A8;
    private const uint DeleteReparsePoint = 0x900AC;

    /// <summary>NtFsControlFile.</summary>
    public IoResult FsControl(NtFile file, uint code, byte[] input, Span<byte> output)
    {
        using var call = Activity.Enter();
        if (IsDeniedByCode(file, code, out IoResult denied))
            return denied;
        switch (code)
        {
            case IsVolumeMounted:
                return default;
            case GetStatistics:
                output.Clear();
                return new IoResult(STATUS_SUCCESS, output.Length);
            case SetReparsePoint or DeleteReparsePoint when file.File is { } open:
                bool mayChange = (file.GrantedAccess & (Rights.WriteContents | Rights.WriteAttributes)) != 0;
                return new IoResult(mayChange
                    ? _volume.Changes.SetReparsePoint(open, input, code == DeleteReparsePoint)
                    : STATUS_ACCESS_DENIED);
            case GetReparsePoint when file.File is { } open:
                return Get(open, output);
            default:
                return new IoResult(STATUS_INVALID_DEVICE_REQUEST);
        }
    }

    /// <summary>NtDeviceIoControlFile. Few codes reach the file system.</summary>
    public IoResult DeviceControl(NtFile file, uint code, byte[] input, Span<byte> output)
    {
        using var call = Activity.Enter();
        if (IsDeniedByCode(file, code, out IoResult denied))
            return denied;
        if (!_volume.Host.DeviceControl || (code & MethodBits) != 0 || (code & ForwardedDevice) == 0 ||
            file.File is not { } open)
            return new IoResult(STATUS_INVALID_DEVICE_REQUEST);
        if (input.Length > MaxControlLength || output.Length > MaxControlLength)
            return new IoResult(STATUS_INVALID_BUFFER_SIZE);
        var answer = new PinnedBuffer((uint)output.Length);
        GCHandle pinned = GCHandle.Alloc(input, GCHandleType.Pinned);
        IntPtr inputAt = pinned.AddrOfPinnedObject();
        uint outputLength = (uint)output.Length;
        uint bytes = 0;
        int status = _volume.Dispatcher.Run(GuardMode.None, () => _volume.Dispatcher.Call(files => files.Control(
            open.FileNode, open.FileDesc, code, inputAt, (uint)input.Length, answer.Address, outputLength, out bytes)));
        pinned.Free();
        answer.Bytes.AsSpan(0, status < 0 ? 0 : (int)bytes).CopyTo(output);
        return new IoResult(status, bytes);
    }

    private static bool IsDeniedByCode(NtFile file, uint code, out IoResult result)
        => IsDenied(file, (code & ReadCode) != 0 ? Rights.ReadContents : 0, out result) ||
            IsDenied(file, (code & WriteCode) != 0 ? Rights.WriteContents : 0, out result);

    private IoResult Get(OpenFile open, Span<byte> output)
    {
        byte[]? data = [];
        int status = _volume.Dispatcher.Run(GuardMode.None, () => _volume.Dispatcher.Call(
            files => files.GetReparsePoint(open.FileNode, open.FileDesc, open.Node.Path, ref data)));
        if (status < 0 || data is null)
            return new IoResult(status);
        int fits = Math.Min(data.Length, output.Length);
        data.AsSpan(0, fits).CopyTo(output);
        return new IoResult(fits < data.Length ? STATUS_BUFFER_OVERFLOW : status, fits);
    }
}
