using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Blocks WinFsp dispatcher threads for requests that must complete synchronously.</summary>
/// <remarks>Every wait has a timeout, and the number of blocked threads is limited: the remaining threads must serve
/// requests that a blocked one may depend on. Thread-safe.</remarks>
internal sealed class DispatcherWaits(PendingRequests requests, RequestStatistics statistics, TimeSpan limit, int max)
{
    private int _waiting;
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
        call.Ino = file?.Ino ?? 0;
        call.Timer = StartTimer(operation, file);
        return call;
    }

    /// <summary>Starts measuring a request that is not a <see cref="Call"/>.</summary>
    public WinFspRequestTimer StartTimer(FileOperation operation, OpenFile? file) => new(statistics, operation, file);

    /// <summary>Waits for work whose failure cannot be reported. After the timeout, the work continues in the
    /// background.</summary>
    public void WaitFor(Task work)
    {
        bool mayWait = Interlocked.Increment(ref _waiting) <= max;
#pragma warning disable VSTHRD002 // Windows continues once this thread returns; the engine uses other threads.
        _ = mayWait && work.Wait(limit);
#pragma warning restore VSTHRD002
        _ = Interlocked.Decrement(ref _waiting);
    }

    /// <summary>A call in progress. Instances are pooled.</summary>
    internal sealed class Call : IDisposable
    {
        private CancellationTokenSource _source = new();
        private bool _hasWaited;

        /// <summary>The instance that began the call.</summary>
        public DispatcherWaits Owner { get; set; } = null!;

        /// <summary>Inode that the call applies to; 0 if none.</summary>
        public ulong Ino { get; set; }

        /// <summary>Measures the call.</summary>
        public WinFspRequestTimer Timer { get; set; }

        /// <summary>Canceled when the call times out.</summary>
        public CancellationToken Token => _source.Token;

        /// <summary>Blocks until the operation completes.</summary>
        /// <returns>Its result; IoTimeout if it timed out.</returns>
        public NtResult<T> Finish<T>(ValueTask<NtResult<T>> answer)
        {
            if (!CompletedResult.TryTake(answer, out var result))
            {
                _hasWaited = true;
                result = Owner.Wait(answer.AsTask(), _source, Ino);
            }

            return result.Status == NtStatus.Cancelled && _source.IsCancellationRequested
                ? NtStatus.IoTimeout
                : result;
        }

        /// <summary>Blocks until the operation completes.</summary>
        /// <returns>Its result; IoTimeout if it timed out.</returns>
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
            if (_hasWaited && !_source.TryReset())
            {
                _source.Dispose();
                _source = new CancellationTokenSource();
            }

            _hasWaited = false;
            RequestObjectPool<Call>.Add(this);
        }
    }

    private T Wait<T>(Task<T> answer, CancellationTokenSource source, ulong ino)
    {
        bool isCounted = ino != 0 && requests.TryBegin(ino);
        source.CancelAfter(Interlocked.Increment(ref _waiting) <= max ? limit : TimeSpan.Zero);
        try
        {
#pragma warning disable VSTHRD002 // WinFsp needs the result on this thread; the engine uses other threads.
            return answer.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
        finally
        {
            _ = Interlocked.Decrement(ref _waiting);
            if (isCounted)
                requests.End(ino);
        }
    }
}
