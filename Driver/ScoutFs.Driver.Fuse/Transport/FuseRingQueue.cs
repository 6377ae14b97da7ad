using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>Serves the requests from one CPU through io_uring (Linux 6.14 and later).</summary>
/// <remarks>
/// <para>A thread pinned to the CPU takes requests from the ring, handles them and submits the replies. One system call
/// submits the replies and waits for the next request.</para>
/// <para>A pending request keeps its ring entry. Another entry is added for each, so pending requests never starve
/// others.</para>
/// </remarks>
internal sealed class FuseRingQueue : IDisposable
{
    private const byte ReadOpcode = 22;
    private const byte CommandOpcode = 46;
    private const uint Register = 1;
    private const uint CommitAndFetch = 2;
    private const ulong WakeTag = ulong.MaxValue;

    private readonly FuseConnection _connection;
    private readonly int _depth;
    private readonly SafeFileHandle _wakeEvent;
    private readonly ulong[] _wakeValue = GC.AllocateArray<ulong>(1, pinned: true);

    // Only the queue's thread adds to the list. It is its own lock, because interrupts come from other threads.
    private readonly List<FuseRingRequest> _requests = [];
    private readonly ConcurrentQueue<FuseRingRequest> _finished = new();

    // Interlocked: the number of pending requests, and whether the thread has been signaled to drain _finished.
    private int _waiting;
    private int _isWoken;
    private volatile bool _isEnded;

    /// <summary>Creates the queue of a CPU.</summary>
    /// <param name="connection">Handles its requests.</param>
    /// <param name="processor">CPU number.</param>
    /// <param name="depth">Number of entries to keep available; each has a buffer of the maximum transfer size.</param>
    public FuseRingQueue(FuseConnection connection, int processor, int depth)
    {
        const int closeOnExec = 0x80000;
        _connection = connection;
        _depth = depth;
        Processor = processor;
        _wakeEvent = Libc.CreateEvent(0, closeOnExec);
    }

    /// <summary>The CPU whose requests it serves.</summary>
    public int Processor { get; }

    /// <summary>Pins the calling thread to the CPU, if that CPU is available.</summary>
    public unsafe void Bind()
    {
        const int maskWords = 64;
        ulong* mask = stackalloc ulong[maskWords];
        new Span<ulong>(mask, maskWords).Clear();
        mask[Processor / 64] = 1UL << (Processor % 64);
        _ = Libc.SetAffinity(0, maskWords * sizeof(ulong), mask);
    }

    /// <summary>Serves requests until the kernel closes the connection. Any other failure aborts the connection,
    /// because no other thread would serve this CPU's requests.</summary>
    /// <param name="ring">Created by the calling thread.</param>
    public void Run(IoUring ring)
    {
        EventLoopThread.IsCurrent = true;
        try
        {
            Serve(ring);
        }
        catch (Exception failure)
        {
            _connection.End(failure.Message);
        }

        _isEnded = true;
        InterruptAll();
    }

    /// <summary>Lists all request objects, including those in flight. Thread-safe.</summary>
    public FuseRequest[] List()
    {
        lock (_requests)
            return [.. _requests];
    }

    /// <summary>Finds an in-flight request of this queue. Thread-safe.</summary>
    public FuseRequest? Find(ulong unique)
    {
        lock (_requests)
        {
            foreach (var request in _requests)
            {
                if (request.Is(unique))
                    return request;
            }
        }

        return null;
    }

    /// <summary>Cancels requests that were already in flight at the previous call and whose callers are being killed,
    /// or have any signal while they wait for a file lock. Thread-safe.</summary>
    public void EndSignaled()
    {
        var lasting = new List<(FuseRingRequest Request, ulong Unique)>();
        lock (_requests)
        {
            foreach (var request in _requests)
            {
                if (request.HasLasted(out ulong unique))
                    lasting.Add((request, unique));
            }
        }

        foreach (var (request, unique) in lasting)
        {
            if (FuseInterruptions.HasCancelingSignal(request))
                _ = request.Interrupt(unique);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _wakeEvent.Dispose();

    private void Serve(IoUring ring)
    {
        for (int i = 0; i < _depth; i++)
            AddRequest(ring);
        ListenForWake(ring);
        while (!_isEnded)
        {
            int errno = ring.Submit(waitFor: 1);
            if (!IoUring.IsPassing(errno))
                throw new IOException(Marshal.GetPInvokeErrorMessage(errno));
            while (ring.TryTakeResult(out ulong tag, out int result))
                OnResult(ring, tag, result);
        }
    }

    private void OnResult(IoUring ring, ulong tag, int result)
    {
        if (tag == WakeTag)
        {
            ListenForWake(ring);
            _ = Interlocked.Exchange(ref _isWoken, 0);
            while (_finished.TryDequeue(out var finished))
                Commit(ring, finished);
            return;
        }

        if (result < 0)
        {
            if (-result is not (ErrnoMap.NotConnected or ErrnoMap.ConnectionAborted or ErrnoMap.Cancelled))
                throw new IOException(Marshal.GetPInvokeErrorMessage(-result));
            _isEnded = true;
            return;
        }

        var request = _requests[(int)tag];
        request.Receive();
        var task = _connection.HandleAsync(request);
        if (task.IsCompleted)
        {
            Commit(ring, request);
            return;
        }

        _connection.Enter();
        _ = Interlocked.Increment(ref _waiting);
        if (_requests.Count - Volatile.Read(ref _waiting) < _depth)
            AddRequest(ring);
        _ = FinishLaterAsync(task, request);
    }

    private async Task FinishLaterAsync(ValueTask task, FuseRingRequest request)
    {
        await task;
        _ = Interlocked.Decrement(ref _waiting);
        _finished.Enqueue(request);
        if (Interlocked.Exchange(ref _isWoken, 1) == 0)
            FuseNative.Signal(_wakeEvent);
        _connection.Leave();
    }

    private unsafe void AddRequest(IoUring ring)
    {
        var request = new FuseRingRequest(_requests.Count);
        lock (_requests)
            _requests.Add(request);
        byte* command = AddCommand(ring, request, Register);
        *(nuint*)(command + 16) = request.Vectors;
        *(uint*)(command + 24) = 2;
    }

    private unsafe void Commit(IoUring ring, FuseRingRequest request)
    {
        ulong id = request.CommitId;
        request.FinishReply();
        byte* command = AddCommand(ring, request, CommitAndFetch);
        *(ulong*)(command + 56) = id;
    }

    private unsafe byte* AddCommand(IoUring ring, FuseRingRequest request, uint kind)
    {
        int device = (int)_connection.Device.DangerousGetHandle();
        byte* command = ring.AddCommand(CommandOpcode, device, (ulong)request.Index);
        *(uint*)(command + 8) = kind;
        *(ushort*)(command + 64) = (ushort)Processor;
        return command;
    }

    private unsafe void ListenForWake(IoUring ring)
    {
        byte* command = ring.AddCommand(ReadOpcode, (int)_wakeEvent.DangerousGetHandle(), WakeTag);
        *(nint*)(command + 16) = Marshal.UnsafeAddrOfPinnedArrayElement(_wakeValue, 0);
        *(uint*)(command + 24) = sizeof(ulong);
    }

    private void InterruptAll()
    {
        lock (_requests)
        {
            foreach (var request in _requests)
                _ = request.Interrupt(request.Header.Unique);
        }
    }
}
