using System;
using System.Threading;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Devices;

/// <summary>One O_EXCL open of a block device that all cluster nodes of this host hold together, so that mkfs, mount
/// and device-mapper refuse the device until the last node has exited.</summary>
/// <remarks>The kernel ties the claim to an open file description. The first node opens it, and the others duplicate it
/// with pidfd_getfd(2). A node that may not do that, as in another container, keeps trying to open the device instead,
/// which leaves it unclaimed for a moment after the holder exits. I/O never uses the claim. Thread-safe.</remarks>
internal sealed class LinuxSharedClaim : IDisposable
{
    private const int DescriptorBits = 32;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    private readonly SafeFileHandle _device;
    private readonly Timer _retry;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private SafeFileHandle? _claim;
    private bool _isDisposed;

    /// <summary>Claims a device now, or as soon as that is possible.</summary>
    /// <param name="device">The node's handle, which must stay open until the claim is disposed of.</param>
    public LinuxSharedClaim(SafeFileHandle device)
    {
        _device = device;
        _retry = new Timer(_ => Acquire());
        Acquire();
    }

    /// <summary>Whether the device is claimed by something that is not evidently a cluster node.</summary>
    public bool HasUnknownHolder
    {
        get
        {
            lock (_mutex)
                return _claim is null && !LinuxDeviceMarks.Has(_device, LinuxDeviceMarks.Claim);
        }
    }

    private string OwnPath => $"/proc/self/fd/{_device.DangerousGetHandle()}";

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_mutex)
        {
            _isDisposed = true;
            _retry.Dispose();
            _claim?.Dispose();
        }
    }

    private void Acquire()
    {
        lock (_mutex)
        {
            if (_isDisposed)
                return;
            _claim = TryOpen() ?? TryDuplicate();
            if (_claim is null)
            {
                _ = _retry.Change(RetryInterval, Timeout.InfiniteTimeSpan);
                return;
            }

            // On this process's own handle, so that the mark disappears with the process.
            long address = ((long)Environment.ProcessId << DescriptorBits) + _claim.DangerousGetHandle();
            LinuxDeviceMarks.Add(_device, LinuxDeviceMarks.FirstClaimAddress + address);
        }
    }

    private SafeFileHandle? TryOpen()
    {
        var claim = LinuxNative.Open(
            OwnPath, LinuxNative.OpenReadOnly | LinuxNative.OpenExclusive | LinuxNative.OpenCloseOnExec);
        if (claim.IsInvalid)
        {
            claim.Dispose();
            return null;
        }

        LinuxDeviceMarks.Add(claim, LinuxDeviceMarks.Claim);
        return claim;
    }

    private SafeFileHandle? TryDuplicate()
    {
        if (LinuxDeviceMarks.Find(_device, LinuxDeviceMarks.FirstClaimAddress, length: 0) is not { } mark)
            return null;
        long address = mark - LinuxDeviceMarks.FirstClaimAddress;
        (int process, int descriptor) = ((int)(address >> DescriptorBits), (int)(address & int.MaxValue));

        // In another PID namespace the numbers mean something else.
        if (KernelFiles.LinkTarget($"/proc/{process}/fd/{descriptor}") is not { } target
            || target != KernelFiles.LinkTarget(OwnPath))
        {
            return null;
        }

        // Only the description that holds a mark does not see it.
        var copy = LinuxNative.Duplicate(process, descriptor);
        if (!copy.IsInvalid && LinuxDeviceMarks.Has(_device, LinuxDeviceMarks.Claim)
            && !LinuxDeviceMarks.Has(copy, LinuxDeviceMarks.Claim))
        {
            return copy;
        }

        copy.Dispose();
        return null;
    }
}
