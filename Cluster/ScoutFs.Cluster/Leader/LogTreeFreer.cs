using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Frees the blocks of merged log trees in the background, one batch per commit.</summary>
/// <remarks>
/// Started when a leader takes over and when a merge finishes; stops when no tree is left. Each commit contains both
/// the freed blocks and the position reached.
/// </remarks>
internal sealed class LogTreeFreer
{
    // Blocks freed per transaction; limits how long other requests wait.
    private const int StepBlocks = LeaderCommit.HoldBlocks / 2;

    private readonly LeaderCommit _commit;
    private readonly LeaderOptions _options;
    private readonly TimeProvider _time;
    private readonly BtreeFreer _worker;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private Task _running = Task.CompletedTask;
    private bool _isRunning;
    private bool _runAgain;

    /// <summary>Creates the worker; <see cref="Start"/> starts it.</summary>
    public LogTreeFreer(LeaderCommit commit, LeaderOptions options, TimeProvider time)
    {
        _commit = commit;
        _options = options;
        _time = time;
        _worker = new BtreeFreer(commit.Cache);
    }

    /// <summary>Completes when the worker has nothing to do, or the leader has stopped.</summary>
    public Task Idle
    {
        get
        {
            lock (_mutex)
                return _running;
        }
    }

    /// <summary>Key of the item that tracks a tree being freed.</summary>
    public static ItemKey KeyOf(ulong seq) => new(KeyZone.MergeFreeing, seq, 0);

    /// <summary>Starts the worker, or makes a running worker check again for trees to free.</summary>
    public void Start()
    {
        lock (_mutex)
        {
            _runAgain = true;
            if (_isRunning)
                return;
            _isRunning = true;
            _running = RunAsync();
        }
    }

    private async Task RunAsync()
    {
        while (true)
        {
            lock (_mutex)
            {
                if (!_runAgain)
                {
                    _isRunning = false;
                    return;
                }

                _runAgain = false;
            }

            var error = await FreeAllAsync();
            if (error is FsError.Isolated or FsError.Corrupt)
            {
                // The leader is stopping or the tree is unreadable, so its blocks cannot be freed.
                lock (_mutex)
                    _isRunning = false;
                return;
            }

            if (error == FsError.None)
                continue;
            await Task.Delay(_options.FarewellRetry, _time, CancellationToken.None);
            lock (_mutex)
                _runAgain = true;
        }
    }

    private async ValueTask<FsError> FreeAllAsync()
    {
        try
        {
            while (true)
            {
                var (error, isDone) = await _commit.RunAsync<bool>(FreeSomeAsync, CancellationToken.None);
                if (error != FsError.None || isDone)
                    return error;
            }
        }
        catch (InvariantException)
        {
            // The leader has stopped itself and reports that through LeaderCommit.Broken.
            return FsError.Isolated;
        }
    }

    private async ValueTask<(FsError Error, bool IsDone)> FreeSomeAsync(LeaderTransaction transaction)
    {
        var (error, key, freeing) = await transaction.ReadNextAsync<LogMergeFreeing>(LeaderTree.LogMerge, KeyOf(0));
        if (error == FsError.NotFound || (error == FsError.None && key.Zone != KeyZone.MergeFreeing))
            return (FsError.None, true);
        if (error == FsError.None && freeing.Seq != key.First)
            error = FsError.Corrupt;
        if (error == FsError.None)
            error = await transaction.OpenAsync();
        if (error != FsError.None)
            return (error, false);
        (error, freeing.Key, _) = await _worker.FreeAsync(
            freeing.Root, freeing.Key, transaction.Allocator, StepBlocks, CancellationToken.None);
        if (error != FsError.None)
        {
            _commit.Fault = _worker.Fault;
            return (error, false);
        }

        error = freeing.Key == ItemKey.Max
            ? await transaction.RemoveAsync(LeaderTree.LogMerge, key)
            : await transaction.ForceAsync(LeaderTree.LogMerge, key, freeing);
        return (error, false);
    }
}
