using System;
using System.Runtime.Intrinsics.X86;
using System.Threading;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Driver.Fuse;

/// <summary>Keeps processors that have nothing to do from falling asleep while many requests come.</summary>
/// <remarks>
/// <para>Every request wakes two threads, one that serves and the caller. In a virtual machine waking a processor takes
/// longer than serving the request, on other machines it does after some deep sleep. So the kernel is asked for quick
/// wake-ups (PM QoS), which only root may; the request is withdrawn soon after the requests have stopped.</para>
/// <para>Any thread.</para>
/// </remarks>
internal sealed unsafe class CpuLatencyRequest : IDisposable
{
    /// <summary>Requests between two calls of <see cref="OnRequests"/>; a power of two.</summary>
    public const uint Stride = 64;

    private const int Default = -1;
    private const int BusyWindowMs = 16;
    private const int PollIntervalMs = 100;
    private const int QuietStrides = 2;

    // In a virtual machine the kernel knows nothing of what waking costs, so only not sleeping at all helps. Others
    // may take the first levels of sleep.
    private static readonly int QuickUs = X86Base.IsSupported && X86Base.CpuId(1, 0).Ecx >= 0 ? 10 : 0;

    private readonly SafeFileHandle _device;
    private readonly Timer _timer;
    private readonly Lock _latch = new();

    // Interlocked.
    private long _lastMs;
    private int _strides;

    // Written under _latch.
    private volatile bool _isAwake;
    private bool _isDisposed;

    private CpuLatencyRequest(SafeFileHandle device)
    {
        _device = device;
        _timer = new Timer(_ => Look());
    }

    /// <summary>Whether processors are kept awake now.</summary>
    public bool AreAwake => _isAwake;

    /// <summary>Creates it; null where the system lets nobody ask, or not this user.</summary>
    /// <param name="path">Where to ask: the wake-up time in microseconds as an integer of 4 bytes, -1 for any.</param>
    public static CpuLatencyRequest? TryCreate(string path = "/dev/cpu_dma_latency")
    {
        var device = FuseNative.Open(path, FuseNative.ReadWrite | FuseNative.CloseOnExec);
        if (device.IsInvalid)
        {
            device.Dispose();
            return null;
        }

        // Opening it asks for no sleep already.
        var processors = new CpuLatencyRequest(device);
        processors.Ask(Default);
        return processors;
    }

    /// <summary>Another <see cref="Stride"/> requests have come.</summary>
    public void OnRequests()
    {
        _ = Interlocked.Increment(ref _strides);
        long now = Environment.TickCount64;
        long last = Interlocked.Exchange(ref _lastMs, now);
        if (!_isAwake && now - last <= BusyWindowMs)
            KeepAwake();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_latch)
        {
            _isDisposed = true;
            _timer.Dispose();
            _device.Dispose();
        }
    }

    private void KeepAwake()
    {
        lock (_latch)
        {
            if (_isAwake || _isDisposed)
                return;
            _isAwake = true;
            Ask(QuickUs);
            _ = _timer.Change(PollIntervalMs, Timeout.Infinite);
        }
    }

    private void Look()
    {
        lock (_latch)
        {
            if (_isDisposed)
                return;
            if (Interlocked.Exchange(ref _strides, 0) > QuietStrides)
            {
                _ = _timer.Change(PollIntervalMs, Timeout.Infinite);
                return;
            }

            _isAwake = false;
            Ask(Default);
        }
    }

    private void Ask(int wakeUpUs) =>
        _ = FuseNative.Write((int)_device.DangerousGetHandle(), (byte*)&wakeUpUs, sizeof(int));
}
