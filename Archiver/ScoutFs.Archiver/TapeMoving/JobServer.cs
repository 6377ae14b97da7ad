using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Platform.Text;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Runs each <see cref="TapeJob"/> in the cache for as long as its command waits. Not thread-safe.</summary>
/// <param name="pool">The store.</param>
/// <param name="runner">Does the work.</param>
/// <param name="publish">Publishes the mover's status, which must be current when a command ends.</param>
/// <param name="ownJob">The ID of this process's own job, which needs no sign of life.</param>
internal sealed class JobServer(TapePool pool, JobRunner runner, Func<CancellationToken, Task> publish, string? ownJob)
{
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReplyInterval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, (long Beat, long Since)> _seen = [];
    private readonly ConcurrentDictionary<string, (Task Work, CancellationTokenSource Stop)> _started = new();

    /// <summary>A job is running. Thread-safe.</summary>
    public bool IsBusy => _started.Values.Any(job => !job.Work.IsCompleted);

    /// <summary>Starts and cancels jobs.</summary>
    public async Task PollAsync(CancellationToken end)
    {
        var ids = (await pool.Cache.Medium.ListNamesAsync(TapeJob.Folder, end)).Where(TapeLabel.IsName);
        foreach (string id in ids.Union(_seen.Keys).ToList())
        {
            var job = await pool.Cache.Medium.TryReadJsonAsync(TapeJob.Folder + id, TapeJson.Default.TapeJob, end);
            bool isKnown = _seen.TryGetValue(id, out var last), isAlive = id == ownJob
                || (isKnown && last.Beat != job?.Beat);
            if (job is null || (isKnown && !isAlive && pool.Time.GetElapsedTime(last.Since) > MaxSilence))
            {
                await RemoveAsync(id, end);
                continue;
            }

            if (!isKnown || isAlive)
                _seen[id] = (job.Beat, pool.Time.GetTimestamp());
            if (_started.TryGetValue(id, out var started))
            {
                if (started.Work.IsFaulted)
                    await started.Work.WaitAsync(end);
                if (started.Work.IsCanceled)
                    await RemoveAsync(id, end);
            }
            else if (isAlive
                && await pool.Cache.Medium.TryReadJsonAsync(
                    TapeJobReply.Folder + id, TapeJson.Default.TapeJobReply, end) is not { IsDone: true })
            {
                var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
                _started[id] = (Task.Run(() => RunAsync(id, job, stop.Token), CancellationToken.None), stop);
            }
        }
    }

    /// <summary>Waits for the jobs after their cancellation. The next mover starts them again.</summary>
    public async Task DrainAsync()
    {
        foreach (var (work, stop) in _started.Values)
        {
            await work.WaitAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.Dispose();
        }
    }

    private async Task RemoveAsync(string id, CancellationToken end)
    {
        if (_started.TryGetValue(id, out var started))
        {
            await started.Stop.CancelAsync();
            if (!started.Work.IsCompleted)
                return;
            started.Stop.Dispose();
            _ = _started.TryRemove(id, out _);
        }

        await pool.Cache.DeleteAsync(TapeJob.Folder + id, end);
        await pool.Cache.DeleteAsync(TapeJobReply.Folder + id, end);
        _ = _seen.Remove(id);
    }

    private async Task RunAsync(string id, TapeJob job, CancellationToken end)
    {
        var results = new ConcurrentQueue<TapeJobReply.Result>();
        var (read, written) = (pool.Read.Value, pool.Written.Value);
        var work = Task.Run(() => runner.RunAsync(job, results.Enqueue, end), CancellationToken.None);
        while (!work.IsCompleted && !end.IsCancellationRequested)
        {
            _ = await TryReplyAsync(isDone: false);
            await work.WaitAsync(ReplyInterval, pool.Time, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await work;
        _ = await Attempt.OnStoreAsync(() => publish(end));
        while (!await TryReplyAsync(isDone: true))
            await Task.Delay(ReplyInterval, pool.Time, end);

        async Task<bool> TryReplyAsync(bool isDone)
        {
            string progress = $"{string.Join(", ", pool.Library.Activities.DefaultIfEmpty("working on the cache"))}; "
                + $"{ByteText.Of(pool.Written.Value - written)} written, {ByteText.Of(pool.Read.Value - read)} read";
            var reply = new TapeJobReply([.. results], progress, isDone);
            return await Attempt.OnStoreAsync(
                () => pool.Cache.WriteAsync(
                    TapeJobReply.Folder + id, reply, TapeJson.Default.TapeJobReply, CancellationToken.None)) is null;
        }
    }
}
