using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Waiting;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Blocks WinFsp dispatcher threads for requests that must complete synchronously.</summary>
/// <remarks>Some threads never block, because the driver fails all requests once its queue is full. Thread-safe.
/// </remarks>
/// <param name="monitor">Tells waiting opens to give way.</param>
/// <param name="requests">Receives the blocked requests of open files.</param>
/// <param name="statistics">Receives the latencies.</param>
/// <param name="time">Clock for the timeout.</param>
/// <param name="limit">The timeout of each wait.</param>
/// <param name="isSlow">Called with the kind of a request that has been waiting for <see cref="WarningDelay"/>, at most
/// once in that time.</param>
internal sealed class DispatcherWaits(
    RenameLockMonitor monitor,
    PendingRequests requests,
    RequestStatistics statistics,
    TimeProvider time,
    TimeSpan limit,
    Action<FileOperation> isSlow)
{
    /// <summary>The number of threads that may block.</summary>
    public const int MaxBlocked = 1536;

    /// <summary>The time after which a wait is reported.</summary>
    public static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(30);

    // Beyond the limit, a few threads may still wait for the disks, so that calls on other files keep working.
    private const int MaxBlockedBriefly = 8;
    private static readonly TimeSpan BriefWait = TimeSpan.FromSeconds(1);

    private TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _blocked;
    private long _warnedAt = time.GetTimestamp();
    private long _begun;

    /// <summary>Number of calls begun.</summary>
    public long BegunCount => Volatile.Read(ref _begun);

    /// <summary>Begins a call. Dispose the result to end it.</summary>
    /// <param name="operation">The kind of request, for its latency.</param>
    /// <param name="file">The open file that the call applies to, or null.</param>
    public Call Begin(FileOperation operation, OpenFile? file = null)
    {
        _ = Interlocked.Increment(ref _begun);
        var call = RequestObjectPool<Call>.TryTake() ?? new Call();
        call.Owner = this;
        call.Operation = operation;
        call.HoldsRenameLock = false;
        call.RetryPath = null;
        call.Ino = file?.Ino ?? 0;
        call.Timer = StartTimer(operation, file);
        return call;
    }

    /// <summary>Begins a call during which the driver holds its rename lock.</summary>
    /// <param name="operation">The kind of request.</param>
    /// <param name="retryPath">The path of an open that may end with Retry; otherwise null.</param>
    /// <param name="file">The open file that the call applies to, or null.</param>
    public Call BeginLocked(FileOperation operation, string? retryPath, OpenFile? file = null)
    {
        var call = Begin(operation, file);
        call.HoldsRenameLock = true;
        call.RetryPath = retryPath;
        monitor.NoteArrival();
        if (operation == FileOperation.Rename)
            monitor.NoteRelease();
        return call;
    }

    /// <summary>Cancels the current waits, for the unmount.</summary>
    /// <param name="isFinal">Whether to cancel all future ones too.</param>
    public void End(bool isFinal)
    {
        var next = isFinal ? _ended : new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = Interlocked.Exchange(ref _ended, next).TrySetResult();
    }

    /// <summary>Starts measuring a request that is not a <see cref="Call"/>.</summary>
    public WinFspRequestTimer StartTimer(FileOperation operation, OpenFile? file) => new(statistics, operation, file);

    /// <summary>Waits for work whose failure cannot be reported. After the timeout, the work continues in the
    /// background.</summary>
    public void WaitFor(Task work) => _ = Block(work, FileOperation.Close, holdsLock: false, retryPath: null);

    /// <summary>A call in progress. Instances are pooled.</summary>
    internal sealed class Call : IDisposable
    {
        private CancellationTokenSource _source = new();

        /// <summary>The instance that began the call.</summary>
        public DispatcherWaits Owner { get; set; } = null!;

        /// <summary>The kind of request.</summary>
        public FileOperation Operation { get; set; }

        /// <summary>Inode that the call applies to; 0 if none.</summary>
        public ulong Ino { get; set; }

        /// <summary>Renames or opens of other files may queue behind it.</summary>
        public bool HoldsRenameLock { get; set; }

        /// <summary>The path of an open that Windows can send again; otherwise null.</summary>
        public string? RetryPath { get; set; }

        /// <summary>Why <see cref="Token"/> was canceled.</summary>
        public NtStatus Interruption { get; set; }

        /// <summary>Measures the call.</summary>
        public WinFspRequestTimer Timer { get; set; }

        /// <summary>Canceled when the call must stop waiting.</summary>
        public CancellationToken Token => _source.Token;

        /// <summary>Blocks until the operation completes.</summary>
        /// <returns>Its result; the <see cref="Interruption"/> if it was canceled.</returns>
        public NtResult<T> Finish<T>(ValueTask<NtResult<T>> answer)
        {
            if (!CompletedResult.TryTake(answer, out var result))
                result = Owner.Wait(answer.AsTask(), _source, this);
            return result.Status == NtStatus.Cancelled && _source.IsCancellationRequested ? Interruption : result;
        }

        /// <summary>Blocks until the operation completes.</summary>
        /// <returns>Its result; the <see cref="Interruption"/> if it was canceled.</returns>
        public NtStatus Finish(ValueTask<NtStatus> answer)
        {
            return Finish(CompletedResult.TryTake(answer, out var status) ? new(status) : WrapAsync()).Status;

            async ValueTask<NtResult<bool>> WrapAsync() => await answer;
        }

        /// <inheritdoc/>
        public void Dispose()
        {
            Timer.Stop();
            Timer = default;
            if (_source.IsCancellationRequested)
            {
                _source.Dispose();
                _source = new CancellationTokenSource();
            }

            RequestObjectPool<Call>.Add(this);
        }
    }

#pragma warning disable VSTHRD002 // WinFsp needs the result on this thread; the engine uses other threads.
    private T Wait<T>(Task<T> answer, CancellationTokenSource source, Call call)
    {
        bool isCounted = call.Ino != 0 && requests.TryBegin(call.Ino);
        try
        {
            call.Interruption = Block(answer, call.Operation, call.HoldsRenameLock, call.RetryPath);
            if (call.Interruption != NtStatus.Success)
                source.Cancel();
            return answer.GetAwaiter().GetResult();
        }
        finally
        {
            if (isCounted)
                requests.End(call.Ino);
        }
    }

    // Returns Success if the work has completed, and otherwise why the wait has ended.
    private NtStatus Block(Task work, FileOperation operation, bool holdsLock, string? retryPath)
    {
        long start = time.GetTimestamp();
        var ended = _ended.Task;
        try
        {
            if (Interlocked.Increment(ref _blocked) is > MaxBlocked and int blocked)
            {
                return blocked <= MaxBlocked + MaxBlockedBriefly && TryWait(work, BriefWait)
                    ? NtStatus.Success
                    : NtStatus.InsufficientResources;
            }

            if (TryWait(work, RenameLockMonitor.Tick))
                return NtStatus.Success;
            using var wait = monitor.BeginWait(holdsLock);
            for (TimeSpan waited; (waited = time.GetElapsedTime(start)) < limit;)
            {
                if (waited >= WarningDelay)
                    Warn(operation);
                var contention = retryPath is null ? work : monitor.Contention;
                var until = waited < WarningDelay && WarningDelay < limit ? WarningDelay : limit;
                _ = TryWait(Task.WhenAny(work, contention, ended), until - waited);
                if (work.IsCompleted)
                    return NtStatus.Success;
                if (ended.IsCompleted)
                    return NtStatus.VolumeDismounted;
                if (retryPath is null || !contention.IsCompleted)
                    continue;
                if (monitor.HasYieldedInVain(retryPath))
                    return NtStatus.IoTimeout;
                if (monitor.TryYield(retryPath))
                    return NtStatus.Retry;

                // It cannot be sent again, and must not fail during a failover.
                retryPath = null;
            }

            return NtStatus.IoTimeout;
        }
        finally
        {
            _ = Interlocked.Decrement(ref _blocked);
        }
    }

    private void Warn(FileOperation operation)
    {
        long last = Volatile.Read(ref _warnedAt);
        if (time.GetElapsedTime(last) >= WarningDelay
            && Interlocked.CompareExchange(ref _warnedAt, time.GetTimestamp(), last) == last)
        {
            isSlow(operation);
        }
    }

    private bool TryWait(Task work, TimeSpan timeout)
    {
        work.WaitAsync(timeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        return work.IsCompleted;
    }
#pragma warning restore VSTHRD002
}
