using System;
using System.Runtime.Intrinsics.X86;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Threads;

/// <summary>Keeps CPUs out of deep idle states while the request rate is high.</summary>
/// <remarks>
/// <para>Every request wakes two threads: a worker and the caller. Waking a CPU takes longer than serving the request
/// in a virtual machine, and on physical hosts after a deep idle state. This class therefore makes a PM QoS latency
/// request, which requires root, and withdraws it soon after the load stops.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed unsafe class CpuLatencyRequest : IDisposable
{
    /// <summary>Requests between two calls of <see cref="OnRequests"/>; a power of two.</summary>
    public const uint Stride = 64;

    private const int Default = -1;
    private const int BusyWindowMs = 16;
    private const int QuietStrides = 2;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    // A guest kernel does not know its wakeup cost, so only a latency of 0 helps there. Physical hosts may still use
    // shallow idle states.
    private static readonly int LatencyUs = X86Base.IsSupported && X86Base.CpuId(1, 0).Ecx >= 0 ? 10 : 0;

    private readonly SafeFileHandle _device;
    private readonly ITimer _timer;
    private readonly Lock _mutex = new();

    // Interlocked.
    private long _lastMs;
    private int _strides;

    // Written under _mutex.
    private volatile bool _isAwake;
    private bool _isDisposed;

    private CpuLatencyRequest(SafeFileHandle device, TimeProvider time)
    {
        _device = device;
        _timer = time.CreateTimer(_ => Poll(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Whether the latency request is active.</summary>
    public bool AreAwake => _isAwake;

    /// <summary>Returns null if PM QoS is unavailable or this user may not use it.</summary>
    /// <param name="path">The device, which takes a latency in microseconds as a 32-bit integer; -1 for no
    /// limit.</param>
    /// <param name="time">Provides the timer that withdraws the request; null for the system's.</param>
    public static CpuLatencyRequest? TryCreate(string path = "/dev/cpu_dma_latency", TimeProvider? time = null)
    {
        var device = FuseNative.Open(path, FuseNative.ReadWrite | FuseNative.CloseOnExec);
        if (device.IsInvalid)
        {
            device.Dispose();
            return null;
        }

        // Reset the limit, because opening the device already registers a request.
        var processors = new CpuLatencyRequest(device, time ?? TimeProvider.System);
        processors.RequestLatency(Default);
        return processors;
    }

    /// <summary>Called after every <see cref="Stride"/> requests.</summary>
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
        lock (_mutex)
        {
            _isDisposed = true;
            _timer.Dispose();
            _device.Dispose();
        }
    }

    private void KeepAwake()
    {
        lock (_mutex)
        {
            if (_isAwake || _isDisposed)
                return;
            _isAwake = true;
            RequestLatency(LatencyUs);
            _ = _timer.Change(PollInterval, Timeout.InfiniteTimeSpan);
        }
    }

    private void Poll()
    {
        lock (_mutex)
        {
            if (_isDisposed)
                return;
            if (Interlocked.Exchange(ref _strides, 0) > QuietStrides)
            {
                _ = _timer.Change(PollInterval, Timeout.InfiniteTimeSpan);
                return;
            }

            _isAwake = false;
            RequestLatency(Default);
        }
    }

    private void RequestLatency(int wakeUpUs) =>
        _ = Libc.Write((int)_device.DangerousGetHandle(), (byte*)&wakeUpUs, sizeof(int));
}
