using System;
using System.Collections.Generic;
using System.Threading;
using Fsp;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Threads;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>
/// Brings requests to the file system: only so many at a time, under the namespace guard, and with the result of its
/// ExceptionHandler where a callback throws.
/// </summary>
internal sealed class Dispatcher(FileSystemBase files, uint threadCount, CallActivity activity)
{
    // Requests that no thread has fetched yet.
    private const int QueueLength = 1000;

    [ThreadStatic]
    private static PendingRequest? _current;

    [ThreadStatic]
    private static Caller? _caller;

    [ThreadStatic]
    private static bool _disablesCache;

    private readonly Slots _threads = new((int)threadCount, activity);
    private readonly FairLock _guard = new(activity);
    private readonly Dictionary<ulong, PendingRequest> _pending = [];
    private ulong _lastHint = 0x1000;
    private int _strayAnswers;
    private bool _isStopped;

    /// <summary>False after the file system has removed the guard.</summary>
    public bool HasGuard { get; set; } = true;

    /// <summary>The file system's own handler of requests to open and create, which calls the library's.</summary>
    public Func<Disposition, Func<int>, int>? HandleCreation { get; set; }

    /// <summary>Answers that met no request.</summary>
    public int StrayAnswers => Volatile.Read(ref _strayAnswers);

    public bool IsStopped => Volatile.Read(ref _isStopped);

    /// <summary>Names the request whose callback runs on this thread.</summary>
    public static ulong CurrentHint => _current?.Hint ?? 0;

    /// <summary>The process that opens or renames with the callback on this thread; 0 in other callbacks.</summary>
    public static int CurrentProcessId => _caller?.ProcessId ?? 0;

    /// <summary>Who opens or renames with the callback on this thread; null in other callbacks.</summary>
    public static Caller? CurrentCaller => _caller;

    /// <summary>The open that was handled last on this thread is to go past the cache.</summary>
    public static bool DisablesCache
    {
        get => _disablesCache;
        set => _disablesCache = value;
    }

    /// <summary>Runs the callbacks of one request to open or rename, which may ask for the process.</summary>
    public int RunFor(Caller caller, GuardMode mode, Func<int> callbacks) => Run(mode, () =>
    {
        _caller = caller;
        _disablesCache = false;
        int status = callbacks();
        _caller = null;
        return status;
    });

    /// <summary>Runs the callbacks of one request.</summary>
    public int Run(GuardMode mode, Func<int> callbacks, int queueLength = QueueLength)
    {
        if (IsStopped)
            return STATUS_CANCELLED;
        if (!_threads.TryEnter(queueLength))
            return STATUS_INSUFFICIENT_RESOURCES;
        try
        {
            return IsStopped ? STATUS_CANCELLED : Guarded(mode, callbacks);
        }
        finally
        {
            _threads.Exit();
        }
    }

    /// <summary>Runs a callback that cannot fail, even if the queue is full.</summary>
    public int Deliver(GuardMode mode, Action<FileSystemBase> callback) => Run(
        mode,
        () => Call(target =>
        {
            callback(target);
            return STATUS_SUCCESS;
        }),
        int.MaxValue);

    /// <summary>Runs one callback that may answer later, and waits for its answer.</summary>
    /// <param name="answer">Set when the answer came later.</param>
    public int RunLong(GuardMode mode, Func<int> callback, out PendingRequest? answer)
    {
        PendingRequest request = Register();
        int status = Run(mode, () =>
        {
            _current = request;
            int result = callback();
            _current = null;
            return result;
        });
        answer = null;
        if (status == STATUS_PENDING)
        {
            request.WaitForAnswer();
            answer = request;
            return request.Status;
        }

        bool wasAnswered;
        lock (_pending)
            wasAnswered = !_pending.Remove(request.Hint);
        if (wasAnswered)
            request.WaitForAnswer();
        return status;
    }

    /// <summary>Runs one callback that may answer later, without waiting for its answer.</summary>
    public void Start(Func<(int Status, uint Bytes)> callback, Action<PendingRequest> completed)
    {
        PendingRequest request = Register(completed);
        uint bytes = 0;
        int status = Run(GuardMode.None, () =>
        {
            _current = request;
            (int result, bytes) = callback();
            _current = null;
            return result;
        });
        if (status != STATUS_PENDING)
            Answer(request.Hint, status, bytes, default);
    }

    /// <summary>Calls back; an exception becomes the result that the file system wants for it.</summary>
    public int Call(Func<FileSystemBase, int> callback)
    {
        try
        {
            return callback(files);
        }
        catch (Exception exception)
        {
            return files.ExceptionHandler(exception);
        }
    }

    /// <summary>Answers a pending request. An answer to none meets nothing.</summary>
    public void Answer(ulong hint, int status, uint bytesTransferred, FileInfo info)
    {
        PendingRequest? request;
        lock (_pending)
        {
            if (!_pending.Remove(hint, out request))
            {
                _strayAnswers += IsStopped ? 0 : 1;
                return;
            }
        }

        request.Answer(status, bytesTransferred, info);
    }

    /// <summary>
    /// Takes no more requests, ends those that wait for their answer, and returns when no callback runs any more.
    /// </summary>
    public void Stop()
    {
        Volatile.Write(ref _isStopped, true);
        List<ulong> hints;
        lock (_pending)
            hints = [.. _pending.Keys];
        foreach (ulong hint in hints)
            Answer(hint, STATUS_CANCELLED, 0, default);
        for (uint thread = 0; thread < threadCount; thread++)
            _ = _threads.TryEnter(int.MaxValue);
    }

    private PendingRequest Register(Action<PendingRequest>? completed = null)
    {
        lock (_pending)
        {
            _lastHint += 0x10;
            var request = new PendingRequest(_lastHint, activity, completed);
            _pending.Add(request.Hint, request);
            return request;
        }
    }

    private int Guarded(GuardMode mode, Func<int> callbacks)
    {
        if (!HasGuard || mode == GuardMode.None)
            return callbacks();
        if (mode == GuardMode.Exclusive)
            _guard.EnterExclusive();
        else
            _guard.EnterShared();
        try
        {
            return callbacks();
        }
        finally
        {
            _guard.Exit();
        }
    }
}
