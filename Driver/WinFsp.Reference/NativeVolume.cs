using System;
using Fsp.Interop;

namespace Fsp;

/// <summary>The native side of one mounted volume.</summary>
internal abstract class NativeVolume
{
    public abstract string MountPoint { get; }

    public abstract IntPtr Handle { get; }

    /// <summary>Identifies the request whose callback runs on this thread.</summary>
    public abstract ulong RequestHint { get; }

    public abstract void SendReadResponse(ulong requestHint, int status, uint bytesTransferred);

    public abstract void SendWriteResponse(
        ulong requestHint, int status, uint bytesTransferred, ref FileInfo fileInfo);

    public abstract void SendReadDirectoryResponse(ulong requestHint, int status, uint bytesTransferred);

    public abstract int NotifyBegin(uint timeoutMs);

    public abstract int NotifyEnd();

    public abstract int Notify(NotifyInfo[] changes);

    public abstract void Unmount();
}
