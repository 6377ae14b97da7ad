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

/// <summary>Brings back what programs of this node wait for.</summary>
/// <remarks>Who waits is told by the node at once. What cannot be read is tried again as long as somebody waits, and
/// the reason is said; only contents that are lost for good end the wait, with an input/output error.</remarks>
internal sealed class RecallServer : IDisposable
{
    // Whoever reads a file from its beginning to its end waits once in so many pieces.
    private const int PiecesAhead = 4;

    // In place of an inode number: recalls that are still queued.
    private const ulong AllFiles = 0;

    // Who waits is told once. What could not be done for him then may be possible now.
    private static readonly TimeSpan ListAgain = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly IArchiveVolume _volume;
    private readonly ContentsRecall _recall;
    private readonly MoverReport _report;
    private readonly Figure _failures;
    private readonly TimeProvider _time;
    private readonly Lock _latch = new();
    private readonly SemaphoreSlim _changed = new(0);

    // Files for which the node shows a reason.
    private readonly ConcurrentDictionary<ulong, bool> _explained = new();

    // Guarded by _latch.
    private readonly RecallQueue _queue;

    /// <summary>Makes one.</summary>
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
    public Func<CancellationToken, Task>? NoteLoss { get; init; }

    /// <summary>Recalls that wait for their turn, and that are being served.</summary>
    public (int Waiting, int Running) Count
    {
        get
        {
            lock (_latch)
                return (_queue.WaitingCount, _queue.RunningCount);
        }
    }

    /// <summary>Serves until it is cancelled, or the volume does not answer any more.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var serving = ServeAsync(ending.Token);
        try
        {
            while (await WatchAsync(cancellationToken))
            {
                // All who wait are listed again.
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

    // False when the list has ended by itself.
    private async Task<bool> WatchAsync(CancellationToken cancellationToken)
    {
        using var time = new CancellationTokenSource(ListAgain, _time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, time.Token);
        try
        {
            await foreach (var program in _volume.WatchWaitingAsync(end.Token))
            {
                var request = new RecallRequest(
                    program.Ino, program.Offset / ContentsPiece.MaxBytes, program.Program, program.SinceMs);
                lock (_latch)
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
        lock (_latch)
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
            // Whoever goes on is told of the same waits.
        }
        finally
        {
            lock (_latch)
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
                    $"A program waits for inode {ino}, whose contents are not in this archive. Another one must bring "
                    + "them back, or \"scoutfs recalls --fail EIO\" ends the wait.");
                await ExplainAsync(ino, "This archive does not have the file's data.", cancellationToken);
                return true;
            }

            // That it takes space again is found among the changes, with many others.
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
            _report.Say($"Inode {ino} cannot be recalled: {exception.Message} Programs that wait for it get an error.");
            await FailAsync(ino, cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.IsMissing)
        {
            _report.Say($"Inode {ino} cannot be recalled: {exception.Message} Programs that wait for it get an error.");
            await FailAsync(ino, cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // A restore takes hours, in which others need the slot. Waiting programs are listed again each minute.
            _report.Say($"Programs wait for inode {ino}: {exception.Message} Its restore was requested.");
            await ExplainAsync(
                ino, "The copy is being restored from cold storage, which can take hours.", cancellationToken);
            return attempt > 1;
        }
        catch (StoreException exception)
        {
            _report.Say($"Programs wait for inode {ino}: {exception.Message} It is tried until it works.");
            await ExplainAsync(ino, $"The store is unavailable: {exception.Message}", cancellationToken);
            await ExplainAsync(AllFiles, $"Earlier recalls are being retried: {exception.Message}", cancellationToken);
            return false;
        }
        catch (VolumeCallException exception) when (!exception.IsNoSpace)
        {
            _report.Say($"Programs wait for inode {ino}: {exception.Message} It is tried until it works.");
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
            if (NoteLoss is not null)
                await NoteLoss(cancellationToken);
        }
        catch (Exception exception) when (exception is VolumeCallException or StoreException)
        {
            _report.Say(exception.Message);
        }
    }
}
