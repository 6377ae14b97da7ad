using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using System.Threading.Tasks.Sources;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>One read, write, discard or flush.</summary>
/// <param name="OffsetBytes">First byte on the device.</param>
/// <param name="Target">Memory to read into.</param>
/// <param name="Targets">Buffers of a vectored read.</param>
/// <param name="Source">Memory to write.</param>
/// <param name="Sources">Buffers of a vectored write.</param>
/// <param name="DiscardBytes">Length of a discard.</param>
/// <remarks>Exactly one of the last five is set, or none for a flush.</remarks>
internal readonly record struct TransferRequest(
    long OffsetBytes = 0,
    Memory<byte>? Target = null,
    IReadOnlyList<Memory<byte>>? Targets = null,
    ReadOnlyMemory<byte>? Source = null,
    IReadOnlyList<ReadOnlyMemory<byte>>? Sources = null,
    long DiscardBytes = 0);

/// <summary>Dedicated threads that perform a device's blocking I/O on Linux.</summary>
/// <remarks>
/// <para>The thread pool is not used. It has about one thread per CPU, so background writes to a slow disk would stall
/// the node's other work, most importantly its responses to lock messages.</para>
/// <para>Threads start on demand and exit when idle. Continuations never run on them. A request does not allocate once
/// the same queue depth has been reached before.</para>
/// <para>A thread takes all requests that are queued when it runs. Waking one thread for each of a hundred blocks takes
/// several times as long as writing them.</para>
/// </remarks>
/// <param name="name">Name of the device.</param>
/// <param name="direct">Its O_DIRECT handle, for use with <see cref="LinuxTransferBatch"/>; otherwise null.</param>
/// <param name="isWriteThrough">Whether that handle has O_DSYNC. Even a single write is then a batch, because Linux
/// follows each synchronous FUA write with a flush of the whole disk cache.</param>
/// <param name="run">Performs a request synchronously.</param>
internal sealed class TransferThreads(
    string name, SafeFileHandle? direct, bool isWriteThrough, Func<TransferRequest, FsError> run)
{
    // Sufficient queue depth: sixteen 1 MiB requests saturate any disk.
    private const int MaxThreads = 16;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    // Guarded by _mutex, on which idle threads wait.
    private readonly object _mutex = new();
    private readonly Queue<Transfer> _queue = [];
    private readonly Stack<Transfer> _free = [];
    private int _threads;
    private int _idle;
    private bool _hasBatches = direct is not null;

    // Threads that were woken or started, and have not checked the queue yet.
    private int _coming;

    /// <summary>Receives the errno of each write that failed in a batch and is about to be repeated.</summary>
    public Action<int>? WriteFailed { get; init; }

    /// <summary>Starts a transfer.</summary>
    public ValueTask<FsError> RunAsync(in TransferRequest request)
    {
        Transfer transfer;
        bool needsThread;
        lock (_mutex)
        {
            if (!_free.TryPop(out transfer!))
                transfer = new Transfer(this);
            transfer.Request = request;
            _queue.Enqueue(transfer);
            needsThread = CallThread();
        }

        var result = transfer.ResultAsync();
        if (needsThread)
            StartThread();
        return result;
    }

    // Ensures that a thread will serve the queue. Call with the lock held. Returns true if the caller must start a
    // thread.
    private bool CallThread()
    {
        if (_coming * MaxPerRequest >= _queue.Count)
            return false;
        if (_idle > _coming)
        {
            _coming++;
            Monitor.Pulse(_mutex);
            return false;
        }

        if (_threads == MaxThreads)
            return false;
        _threads++;
        _coming++;
        return true;
    }

    private int MaxPerRequest => _hasBatches ? LinuxTransferBatch.MaxTransfers : 1;

    private void StartThread() =>
        new Thread(Work, maxStackSize: 256 * 1024) { IsBackground = true, Name = $"disk {name}" }.Start();

    private void Work()
    {
        using var worker = new Worker(this, direct);
        bool isStarted = true;
        while (TryTake(worker.Taken, isStarted))
        {
            worker.Run();
            isStarted = false;
        }
    }

    private bool TryTake(List<Transfer> taken, bool isStarted)
    {
        bool needsThread;
        lock (_mutex)
        {
            if (isStarted)
                _coming--;
            while (_queue.Count == 0)
            {
                _idle++;
                bool isWoken = Monitor.Wait(_mutex, IdleTime);
                _idle--;

                // The thread that was signaled may have just exited after its idle timeout.
                _coming = Math.Max(_coming - 1, 0);
                if (isWoken || _queue.Count > 0)
                    continue;
                _threads--;
                return false;
            }

            do
            {
                taken.Add(_queue.Dequeue());
            }
            while (taken.Count < MaxPerRequest && LinuxTransferBatch.Accepts(taken[0].Request)
                && _queue.TryPeek(out var next) && LinuxTransferBatch.Accepts(next.Request));
            needsThread = _queue.Count > 0 && CallThread();
        }

        if (needsThread)
            StartThread();
        return true;
    }

    private bool NeedsBatch(in TransferRequest request) => isWriteThrough && Volatile.Read(ref _hasBatches)
        && request is { Source: not null } or { Sources: not null } && LinuxTransferBatch.Accepts(request);

    private FsError RunHere(in TransferRequest request) => run(request);

    private void GiveUpBatches()
    {
        lock (_mutex)
            _hasBatches = false;
    }

    private void Return(Transfer transfer)
    {
        lock (_mutex)
            _free.Push(transfer);
    }

    // Per-thread state.
    private sealed class Worker : IDisposable
    {
        private readonly TransferThreads _owner;
        private readonly SafeFileHandle? _direct;
        private readonly Action<int, bool> _ended;
        private readonly List<TransferRequest> _requests = [];
        private LinuxTransferBatch? _batch;

        public Worker(TransferThreads owner, SafeFileHandle? direct)
        {
            _owner = owner;
            _direct = direct;
            _ended = End;
        }

        public List<Transfer> Taken { get; } = [];

        public void Run()
        {
            if ((Taken.Count == 1 && !_owner.NeedsBatch(Taken[0].Request)) || !TryRunTogether())
                Taken.ForEach(static transfer => transfer.Run());
            Taken.Clear();
        }

        private bool TryRunTogether()
        {
            _batch ??= LinuxTransferBatch.TryOpen();
            if (_batch is null)
            {
                _owner.GiveUpBatches();
                return false;
            }

            foreach (var transfer in Taken)
                _requests.Add(transfer.Request);
            try
            {
                _batch.Run(_direct!, _requests, _ended, _owner.WriteFailed);
                return true;
            }
            catch (ObjectDisposedException)
            {
                // Nothing was submitted. Run individually, each request reports the exception to its caller.
                return false;
            }
            finally
            {
                _requests.Clear();
            }
        }

        public void Dispose() => _batch?.Dispose();

        private void End(int number, bool isWhole)
        {
            if (isWhole)
                Taken[number].End(FsError.None);
            else
                Taken[number].Run();
        }
    }

    private sealed class Transfer(TransferThreads owner) : IValueTaskSource<FsError>
    {
        private ManualResetValueTaskSourceCore<FsError> _result = new() { RunContinuationsAsynchronously = true };

        public TransferRequest Request { get; set; }

        public ValueTask<FsError> ResultAsync() => new(this, _result.Version);

        public void Run()
        {
            FsError error;
            try
            {
                error = owner.RunHere(Request);
            }
            catch (Exception exception)
            {
                // Propagate to the caller. For example, the device may have been closed.
                _result.SetException(exception);
                return;
            }

            End(error);
        }

        public void End(FsError error) => _result.SetResult(error);

        FsError IValueTaskSource<FsError>.GetResult(short token)
        {
            try
            {
                return _result.GetResult(token);
            }
            finally
            {
                _result.Reset();
                Request = default;
                owner.Return(this);
            }
        }

        ValueTaskSourceStatus IValueTaskSource<FsError>.GetStatus(short token) => _result.GetStatus(token);

        void IValueTaskSource<FsError>.OnCompleted(
            Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            _result.OnCompleted(continuation, state, token, flags);
    }
}
