using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Devices;

/// <summary>One path to a disk on Linux, using the SG_IO ioctl.</summary>
internal sealed class LinuxScsiPath : IScsiPath
{
    private readonly SafeFileHandle _handle;
    private readonly int _openError;

    private LinuxScsiPath(string name, SafeFileHandle handle, int openError)
    {
        Name = name;
        _handle = handle;
        _openError = openError;
        IsStale = openError != 0;
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <summary>The device could not be opened or no longer exists, so it has to be opened again.</summary>
    public bool IsStale { get; private set; }

    /// <summary>Opens a path. If that fails, every command fails with the reason.</summary>
    public static LinuxScsiPath Open(string name)
    {
        var handle = LinuxNative.Open(name, LinuxNative.OpenReadWrite | LinuxNative.OpenCloseOnExec);
        return new LinuxScsiPath(name, handle, handle.IsInvalid ? Marshal.GetLastPInvokeError() : 0);
    }

    /// <inheritdoc/>
    public ScsiReply Execute(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer)
    {
        if (_openError != 0)
            return Fail(_openError);
        Span<byte> sense = stackalloc byte[64];
        uint timeoutMs = (uint)PersistentReserve.CommandTimeout.TotalMilliseconds;
        if (!ScsiGeneric.TrySend(_handle, command, parameters, answer, sense, timeoutMs, out var reply))
            return Fail(Marshal.GetLastPInvokeError());

        // A host status without a SCSI status is a path failure. Older kernels report a conflict in both fields.
        return reply is { Status: 0, HostStatus: not 0 }
            ? new ScsiReply(ScsiOutcome.Failed, Text: $"path failure, host status {reply.HostStatus:x2}h")
            : ScsiReply.Of(
                reply.Status, sense[..Math.Min(sense.Length, reply.SenseBytes)], answer.Length - reply.MissingBytes);
    }

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();

    private ScsiReply Fail(int error)
    {
        IsStale |= RawBlockDevice.IsRemovalOnLinux(error);

        // The device is not a SCSI disk, or this process lacks permission to send such commands.
        bool isRefused = error is LinuxNative.Enotty or LinuxNative.Einval or LinuxNative.Eperm or LinuxNative.Eacces;
        return new ScsiReply(
            isRefused ? ScsiOutcome.Refused : ScsiOutcome.Failed, Text: Marshal.GetPInvokeErrorMessage(error));
    }
}
