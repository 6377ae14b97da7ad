using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Moving;

/// <summary>Recalls the data that processes on this node wait for.</summary>
/// <remarks>The node reports each waiter immediately. A failed read is logged and retried as long as a process waits.
/// Only permanently lost data ends the wait, with EIO.</remarks>
internal sealed class RecallServer : IDisposable
{
    // Readahead: a sequential reader waits only once per this many pieces.
    private const int PiecesAhead = 4;

    // In place of an inode number: recalls that are still queued.
    private const ulong AllFiles = 0;

    // The node reports each waiter only once. List them again periodically, to retry those that were not served.
    private static readonly TimeSpan RelistInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly IArchiveVolume _volume;
    private readonly ContentsRecall _recall;
    private readonly MoverReport _report;
    private readonly Figure _failures;
    private readonly TimeProvider _time;
    private readonly Lock _mutex = new();
    private readonly SemaphoreSlim _changed = new(0);

    // Files for which the node shows a reason.
    private readonly ConcurrentDictionary<ulong, bool> _explained = new();

    // Guarded by _mutex.
    private readonly RecallQueue _queue;

    /// <summary>Creates a server for one volume.</summary>
    public RecallServer(
        IArchiveVolume volume,
        RecallSettings settings,
        ContentsArchive contents,
        MoverReport report,
        TimeProvider time)
    {
        _volume = volume;
        _recall = new ContentsRecall(volume, contents);
        _queue = new RecallQueue(settings);
        _report = report;
        _failures = report.Counter("recall_failures", "Recalls that ended with EIO because every copy is lost.");
        _time = time;
    }

    /// <summary>Requests for free space, which the releaser serves.</summary>
    public SpaceRequests Space { get; } = new();

    /// <summary>Called after a recall has failed because every copy is lost.</summary>
    public Func<CancellationToken, Task>? OnCopiesLost { get; init; }

    /// <summary>The numbers of queued and running recalls.</summary>
    public (int Waiting, int Running) Count
    {
        get
        {
            lock (_mutex)
                return (_queue.WaitingCount, _queue.RunningCount);
        }
    }

    /// <summary>Serves recalls until it is canceled or the volume stops responding.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var serving = ServeAsync(ending.Token);
        try
        {
            while (await WatchAsync(cancellationToken))
            {
                // Each iteration lists all waiters again.
            }
        }
        finally
        {
            await ending.CancelAsync();
            await serving;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _changed.Dispose();

    // Returns false if the node ended the stream.
    private async Task<bool> WatchAsync(CancellationToken cancellationToken)
    {
        using var time = new CancellationTokenSource(RelistInterval, _time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, time.Token);
        try
        {
            await foreach (var program in _volume.WatchWaitingAsync(end.Token))
            {
                var request = new RecallRequest(
                    program.Ino, program.Offset / ContentsPiece.MaxBytes, program.Program, program.SinceMs);
                lock (_mutex)
                    _queue.Add(request);
                _ = _changed.Release();
            }

            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return true;
        }
    }

    private async Task ServeAsync(CancellationToken cancellationToken)
    {
        var running = new List<Task>();
        while (!cancellationToken.IsCancellationRequested)
        {
            _ = running.RemoveAll(recall => recall.IsCompleted);
            while (Take() is { } request)
                running.Add(Task.Run(() => RecallAsync(request, cancellationToken), CancellationToken.None));
            try
            {
                await _changed.WaitAsync(cancellationToken);
            }
            catch (OperationCanceledException)
            {
                break;
            }
        }

        await Task.WhenAll(running);
    }

    private RecallRequest? Take()
    {
        lock (_mutex)
            return _queue.Take();
    }

    private async Task RecallAsync(RecallRequest request, CancellationToken cancellationToken)
    {
        ulong offset = request.Piece * ContentsPiece.MaxBytes;
        try
        {
            ulong length = PiecesAhead * ContentsPiece.MaxBytes;
            for (int attempt = 1; ; attempt++)
            {
                try
                {
                    if (await TryRecallAsync(request.Ino, offset, length, attempt, cancellationToken))
                        return;
                    await Task.Delay(Pause, _time, cancellationToken);
                }
                catch (VolumeCallException exception) when (exception.IsNoSpace)
                {
                    // What was staged may be what fills the volume. Reading ahead would only fill it again.
                    Space.AddRecalled(request.Ino);
                    length = ContentsPiece.MaxBytes;
                    _report.Say($"The recall of inode {request.Ino} waits for free space: {exception.Message}");
                    await ExplainAsync(request.Ino, "The volume is full. Waiting for free space.", cancellationToken);
                    await Space.RequestAsync(Pause, _time, cancellationToken);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The node reports the same waiters to the next server.
        }
        finally
        {
            lock (_mutex)
                _queue.End(request);
            _ = _changed.Release();
        }
    }

    private async Task<bool> TryRecallAsync(
        ulong ino, ulong offset, ulong length, int attempt, CancellationToken cancellationToken)
    {
        try
        {
            if (await _recall.RecallAsync(ino, offset, length, cancellationToken) is not { } recalled)
            {
                _report.Say(
                    $"A process waits for inode {ino}, whose data is not in this archive. Recall it from the archive "
                    + "that has it, or end the wait with \"scoutfs recalls --fail EIO\".");
                await ExplainAsync(ino, "This archive does not have the file's data.", cancellationToken);
                return true;
            }

            // The file returns to the release index later, in a batch from the change feed.
            if (recalled > 0)
            {
                _report.Recall(recalled);
                Space.AddRecalled(ino);
            }

            await ExplainAsync(ino, "", cancellationToken);
            await ExplainAsync(AllFiles, "", cancellationToken);
            return true;
        }
        catch (DamagedCopyException exception)
        {
            _report.Say($"Inode {ino} cannot be recalled: {exception.Message} Waiting processes get EIO.");
            await FailAsync(ino, cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.IsMissing)
        {
            _report.Say($"Inode {ino} cannot be recalled: {exception.Message} Waiting processes get EIO.");
            await FailAsync(ino, cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // A restore takes hours, so free the slot for other recalls. Waiters are listed again every minute.
            _report.Say($"Processes wait for inode {ino}: {exception.Message} Its restore was requested.");
            await ExplainAsync(
                ino, "The copy is being restored from cold storage, which can take hours.", cancellationToken);
            return attempt > 1;
        }
        catch (StoreException exception)
        {
            _report.Say($"Processes wait for inode {ino}: {exception.Message} Retrying until it succeeds.");
            await ExplainAsync(ino, $"The store is unavailable: {exception.Message}", cancellationToken);
            await ExplainAsync(AllFiles, $"Earlier recalls are being retried: {exception.Message}", cancellationToken);
            return false;
        }
        catch (VolumeCallException exception) when (!exception.IsNoSpace)
        {
            _report.Say($"Processes wait for inode {ino}: {exception.Message} Retrying until it succeeds.");
            await ExplainAsync(ino, $"The recall is being retried: {exception.Message}", cancellationToken);
            return exception.Fault == VolumeFault.Gone;
        }
    }

    // An empty reason removes the last one, and costs no call when there was none.
    private async Task ExplainAsync(ulong ino, string reason, CancellationToken cancellationToken)
    {
        if (reason.Length > 0)
            _explained[ino] = true;
        else if (!_explained.TryRemove(ino, out _))
            return;
        await _volume.ExplainWaitingAsync(ino, reason, cancellationToken);
    }

    private async Task FailAsync(ulong ino, CancellationToken cancellationToken)
    {
        _failures.Add(1);
        try
        {
            await _volume.FailWaitingAsync(ino, cancellationToken);
            if (OnCopiesLost is not null)
                await OnCopiesLost(cancellationToken);
        }
        catch (Exception exception) when (exception is VolumeCallException or StoreException)
        {
            _report.Say(exception.Message);
        }
    }
}
