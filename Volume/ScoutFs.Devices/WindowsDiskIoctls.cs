using System;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Devices;

/// <summary>Sends ioctls through an open handle. Disposing this object closes the handle.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsDiskIoctls(SafeFileHandle handle) : IDiskIoctls
{
    /// <inheritdoc/>
    public int Ask(uint code, ReadOnlySpan<byte> request, Span<byte> answer, out int replyBytes) =>
        WindowsNative.TryControl(handle, code, request, answer, out replyBytes) ? 0 : Marshal.GetLastPInvokeError();

    /// <inheritdoc/>
    public void Dispose() => handle.Dispose();
}
