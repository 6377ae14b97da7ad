using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using System.Threading.Tasks.Sources;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>One transfer, discard or flush.</summary>
/// <param name="OffsetBytes">First byte on the device.</param>
/// <param name="Target">Memory to read into.</param>
/// <param name="Targets">Or several pieces of it.</param>
/// <param name="Source">Memory to write.</param>
/// <param name="Sources">Or several pieces of it.</param>
/// <param name="DiscardBytes">Or length of what is discarded.</param>
/// <remarks>Exactly one of the five is there; a flush has none.</remarks>
internal readonly record struct TransferRequest(
    long OffsetBytes = 0,
    Memory<byte>? Target = null,
    IReadOnlyList<Memory<byte>>? Targets = null,
    ReadOnlyMemory<byte>? Source = null,
    IReadOnlyList<ReadOnlyMemory<byte>>? Sources = null,
    long DiscardBytes = 0);

/// <summary>Threads of one device that wait for its transfers, where the system has no other way.</summary>
/// <remarks>
/// <para>Not the thread pool: it has as few threads as there are processors, and whatever else a node does, answering
/// for its locks first of all, would wait until a slow disk has taken what is written in the background.</para>
/// <para>Threads start when they are needed and end when they are not for a while. Callers go on elsewhere, never on
/// one of them. A transfer allocates nothing once as many were under way before.</para>
/// <para>A thread takes all that has come until it runs. Waking one for each block of a hundred that are written at a
/// time takes several times as long as writing them.</para>
/// </remarks>
/// <param name="name">Name of the device.</param>
/// <param name="direct">Its handle, where transfers overlap in a <see cref="LinuxTransferBatch"/>; else null.</param>
/// <param name="run">Does a transfer, and takes its thread until it is done.</param>
internal sealed class TransferThreads(string name, SafeFileHandle? direct, Func<TransferRequest, FsError> run)
{
    // As deep as a queue to one disk has to be; sixteen transfers of a megabyte keep any busy.
    private const int MaxThreads = 16;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    // Guarded by _latch, on which idle threads wait.
    private readonly object _latch = new();
    private readonly Queue<Transfer> _queue = [];
    private readonly Stack<Transfer> _free = [];
    private int _threads;
    private int _idle;
    private bool _hasBatches = direct is not null;

    // Threads that were woken or started, and have not looked into the queue yet.
    private int _coming;

    /// <summary>Starts a transfer.</summary>
    public ValueTask<FsError> RunAsync(in TransferRequest request)
    {
        Transfer transfer;
        bool needsThread;
        lock (_latch)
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

    // With the latch: sees to it that somebody comes for the queue. True: a thread has to be started.
    private bool CallThread()
    {
        if (_coming * MaxPerRequest >= _queue.Count)
            return false;
        if (_idle > _coming)
        {
            _coming++;
            Monitor.Pulse(_latch);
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
        lock (_latch)
        {
            if (isStarted)
                _coming--;
            while (_queue.Count == 0)
            {
                _idle++;
                bool isWoken = Monitor.Wait(_latch, IdleTime);
                _idle--;

                // Whoever was called may have gone a moment before, for want of work.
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

    private FsError RunHere(in TransferRequest request) => run(request);

    private void GiveUpBatches()
    {
        lock (_latch)
            _hasBatches = false;
    }

    private void Return(Transfer transfer)
    {
        lock (_latch)
            _free.Push(transfer);
    }

    // What one thread needs.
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
            if (Taken.Count == 1 || !TryRunTogether())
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
                _batch.Run(_direct!, _requests, _ended);
                return true;
            }
            catch (ObjectDisposedException)
            {
                // Nothing has begun; each of them says so to its caller.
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
                // The caller's: the device was closed meanwhile, for instance.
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
