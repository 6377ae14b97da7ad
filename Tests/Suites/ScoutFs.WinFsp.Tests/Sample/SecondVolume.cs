using System;
using System.Runtime.InteropServices;
using System.Text;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Sample;

/// <summary>A volume of the native library that leaves one open pending.</summary>
internal sealed class SecondVolume : IDisposable
{
    private readonly IntPtr _files;
    private readonly Operation _open;
    private long _hint;

    public SecondVolume()
    {
        _open = (_, request, _) =>
        {
            (_hint, Path) = (Marshal.ReadInt64(request, 8), Marshal.PtrToStringUni(request + 88));
            return STATUS_PENDING;
        };
        _ = Export<Create>()(Encoding.Unicode.GetBytes("WinFsp.Disk\0"), new byte[504], 0, out _files);
        Export<SetOperationF>()(_files, 1, _open);
        _ = Export<StartDispatcher>()(_files, 2);
    }

    private delegate int Operation(IntPtr files, IntPtr request, IntPtr response);

    private delegate int Create(byte[] device, byte[] parameters, IntPtr callbacks, out IntPtr files);

    private delegate void SetOperationF(IntPtr files, int kind, Operation operation);

    private delegate int StartDispatcher(IntPtr files, uint threads);

    private delegate void SendResponse(IntPtr files, byte[] response);

    private delegate void Delete(IntPtr files);

    public string? DeviceName => Marshal.PtrToStringUni(_files + 16);

    /// <summary>The path of the pending open.</summary>
    public string? Path { get; private set; }

    public void Answer(int status, string target)
    {
        byte[] link = ReparseBuffer.MakeLink(target, isRelative: false);
        byte[] response = [.. new byte[128], .. link];
        BitConverter.GetBytes((ushort)response.Length).CopyTo(response, 2);
        response[4] = 1;
        BitConverter.GetBytes(_hint).CopyTo(response, 8);
        BitConverter.GetBytes(ReparseBuffer.SymbolicLinkTag).CopyTo(response, 16);
        BitConverter.GetBytes(status).CopyTo(response, 20);
        BitConverter.GetBytes((ushort)link.Length).CopyTo(response, 26);
        Export<SendResponse>()(_files, response);
    }

    public void Dispose()
    {
        Export<Delete>()(_files);
        GC.KeepAlive(_open);
    }

    private static T Export<T>()
        where T : Delegate
        => Marshal.GetDelegateForFunctionPointer<T>(SimulatedHost.GetExport("FspFileSystem" + typeof(T).Name));
}
