using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Waits of the system's threads for requests that must be answered before they return.</summary>
/// <remarks>They end after a while, and only so many threads wait at a time: the others have to answer requests that
/// this one may be waiting for. Any thread.</remarks>
internal sealed class DispatcherWaits(PendingRequests requests, TimeSpan limit, int most)
{
    private int _waiting;
    private long _begun;

    /// <summary>Calls so far.</summary>
    public long BegunCount => Volatile.Read(ref _begun);

    /// <summary>Begins a call; disposing it ends it.</summary>
    /// <param name="file">File that it concerns; null: none that is open.</param>
    public Call Begin(OpenFile? file = null)
    {
        _ = Interlocked.Increment(ref _begun);
        var call = RequestObjectPool<Call>.TryTake() ?? new Call();
        call.Owner = this;
        call.Ino = file?.Ino ?? 0;
        return call;
    }

    /// <summary>Waits for work that goes on when it takes too long: nobody can be told that it failed.</summary>
    public void WaitFor(Task work)
    {
        bool mayWait = Interlocked.Increment(ref _waiting) <= most;
#pragma warning disable VSTHRD002 // The system goes on once this thread returns; the engine uses others.
        _ = mayWait && work.Wait(limit);
#pragma warning restore VSTHRD002
        _ = Interlocked.Decrement(ref _waiting);
    }

    /// <summary>A call that is made; objects are used again.</summary>
    internal sealed class Call : IDisposable
    {
        private CancellationTokenSource _source = new();
        private bool _hasWaited;

        /// <summary>Where it waits.</summary>
        public DispatcherWaits Owner { get; set; } = null!;

        /// <summary>File that it concerns; 0: none.</summary>
        public ulong Ino { get; set; }

        /// <summary>Ends the call's waits.</summary>
        public CancellationToken Token => _source.Token;

        /// <summary>Waits for the answer.</summary>
        /// <returns>The answer; IoTimeout when it took too long.</returns>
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

        /// <summary>Waits for the answer.</summary>
        /// <returns>The answer; IoTimeout when it took too long.</returns>
        public NtStatus Finish(ValueTask<NtStatus> answer)
        {
            return Finish(CompletedResult.TryTake(answer, out var status) ? new(status) : WrapAsync()).Status;

            async ValueTask<NtResult<bool>> WrapAsync() => await answer;
        }

        /// <inheritdoc/>
        public void Dispose()
        {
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
        source.CancelAfter(Interlocked.Increment(ref _waiting) <= most ? limit : TimeSpan.Zero);
        try
        {
#pragma warning disable VSTHRD002 // The system takes an answer from this thread alone, and the engine uses others.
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
