using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.WinFsp.Host.Threads;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>A volume of the native library without a mount point. Programs reach it by its device name. Only opens that
/// end with an error or a reparse are simulated. Thread-safe.</summary>
/// <param name="deviceName">Its name in the kernel.</param>
/// <param name="handle">What the library knows it by.</param>
internal sealed class BareVolume(string deviceName, IntPtr handle)
{
    private static readonly ConcurrentDictionary<string, BareVolume> Running = [];

    private readonly SemaphoreSlim _threads = new(0);
    private readonly Dictionary<ulong, Action<int, byte[]>> _pending = [];
    private int _threadCount;
    private ulong _lastHint;
    private volatile bool _isStopped;

    /// <summary>The filesystem's handler of opens; 0: none.</summary>
    public IntPtr Handler { get; set; }

    public string DeviceName => deviceName;

    /// <summary>Finds the volume of a full name, and the path on it.</summary>
    public static BareVolume? Find(string name, out string path)
    {
        int end = name.IndexOf('}', StringComparison.Ordinal) + 1;
        path = name[end..];
        return Running.GetValueOrDefault(name[..end]);
    }

    /// <param name="threadCount">How many calls of the handler may run at a time.</param>
    public void Start(int threadCount)
    {
        _threads.Release(_threadCount = Math.Max(2, threadCount));
        Running[deviceName] = this;
    }

    /// <summary>Sends an open to the handler, and waits for its answer without a dispatcher thread.</summary>
    public int Open(OpenRequest request, CallActivity activity, out byte[] reparseData)
    {
        (int Status, byte[] Link) answer = (0, []);
        var answered = new WaitPoint(activity);
        ulong hint = Interlocked.Add(ref _lastHint, 0x10);
        lock (_pending)
        {
            _pending[hint] = (result, link) =>
            {
                answer = (result, link);
                answered.Open();
            };
        }

        _threads.Wait();
        int status = _isStopped ? STATUS_CANCELLED
            : Handler == 0 ? STATUS_INVALID_DEVICE_REQUEST
            : NativeMessages.CallHandler(Handler, handle, request, hint);
        _threads.Release();
        if (status != STATUS_PENDING)
            Answer(hint, status, []);
        answered.Wait();
        (status, reparseData) = answer;
        return status < 0 || reparseData.Length > 0
            ? status
            : throw new NotSupportedException("Open files are not simulated on a volume without a mount point.");
    }

    /// <summary>Completes a pending open. The driver ignores an answer to none.</summary>
    public void Answer(ulong hint, int status, byte[] link)
    {
        lock (_pending)
        {
            if (_pending.Remove(hint, out var complete))
                complete(status, link);
        }
    }

    /// <summary>Cancels the pending opens, and returns when the handler no longer runs.</summary>
    public void Stop()
    {
        if (!Running.TryRemove(deviceName, out _))
            return;
        _isStopped = true;
        lock (_pending)
        {
            foreach (ulong hint in _pending.Keys)
                Answer(hint, STATUS_CANCELLED, []);
        }

        for (int thread = 0; thread < _threadCount; thread++)
            _threads.Wait();
        _threads.Release(_threadCount);
    }
}
