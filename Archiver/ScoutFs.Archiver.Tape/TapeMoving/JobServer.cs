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

/// <summary>Runs each <see cref="TapeJob"/> in the cache for as long as its command waits. A long one that a service
/// has begun belongs to the services from then on. Not thread-safe.</summary>
/// <param name="pool">The store.</param>
/// <param name="runner">Does the work.</param>
/// <param name="publish">Publishes the mover's status, which must be current when a command ends.</param>
/// <param name="ownJob">The ID of this process's own job, which needs no sign of life.</param>
/// <param name="isService">This process stays.</param>
internal sealed class JobServer(
    TapePool pool, JobRunner runner, Func<CancellationToken, Task> publish, string? ownJob, bool isService)
{
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReplyInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(30);
    private static readonly TapeJobReply.Result Canceled =
        new("", false, "\"scoutfs-archiver tape cancel\" has ended it.");

    private readonly Dictionary<string, (long Beat, long Since)> _seen = [];
    private readonly ConcurrentDictionary<string, Started> _started = new();

    /// <summary>A job is running. Thread-safe.</summary>
    public bool IsBusy => _started.Values.Any(job => !job.Work.IsCompleted);

    private TapeCache Cache => pool.Cache;

    /// <summary>Starts and cancels jobs.</summary>
    public async Task PollAsync(CancellationToken end)
    {
        var ids = (await Cache.Medium.ListNamesAsync(TapeJob.Folder, end)).Where(TapeLabel.IsName);
        foreach (string id in ids.Union(_seen.Keys).ToList())
        {
            if (await Cache.Medium.TryReadJsonAsync(TapeJob.Folder + id, TapeJson.Default.TapeJob, end) is not { } job)
            {
                await RemoveAsync(id, end);
                continue;
            }

            bool isKnown = _seen.TryGetValue(id, out var last), isAlive = id == ownJob
                || (isKnown && last.Beat != job.Beat);
            if (!isKnown || isAlive)
                _seen[id] = (job.Beat, pool.Time.GetTimestamp());
            await TendAsync(id, job, isAlive, isSilent: pool.Time.GetElapsedTime(_seen[id].Since) > MaxSilence, end);
        }
    }

    /// <summary>Waits for the jobs after their cancellation. The next mover starts them again.</summary>
    public async Task DrainAsync()
    {
        foreach (var started in _started.Values)
        {
            await started.Work.WaitAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            started.Stop.Dispose();
        }
    }

    private async Task TendAsync(string id, TapeJob job, bool isAlive, bool isSilent, CancellationToken end)
    {
        if (_started.TryGetValue(id, out var started))
        {
            if (started.Work.IsFaulted)
                await started.Work.WaitAsync(end);
            if (started.Work.IsCanceled || (isSilent && !started.IsOwned))
                await RemoveAsync(id, end);
            if (!isSilent || !started.IsOwned || !started.Work.IsCompletedSuccessfully)
                return;
        }

        var reply = await ReadReplyAsync(id, end);
        if (isSilent && reply is not { IsOwned: true, IsDone: false })
        {
            if (reply is { IsOwned: true })
                await KeepResultsAsync(id, new FinishedJob(job, reply, pool.Time.GetUtcNow()), end);
            await RemoveAsync(id, end);
        }
        else if (reply is not { IsDone: true } && (isAlive || (isService && reply is { IsOwned: true })))
        {
            if (job.Verb == "cancel")
                await CancelAsync(id, job.Subjects, end);
            else
                Start(id, job, reply, end);
        }
    }

    // The cartridges that an earlier mover has finished are not done again.
    private void Start(string id, TapeJob job, TapeJobReply? earlier, CancellationToken end)
    {
        bool isOwned = (isService && job.IsLong) || earlier is { IsOwned: true };
        var done = earlier?.Results.Where(one => isOwned && one is { IsOk: true, Subject: not "" }).ToList() ?? [];
        var started = _started[id] = new Started(CancellationTokenSource.CreateLinkedTokenSource(end), isOwned);
        started.Work = Task.Run(() => RunAsync(id, job, done, started), CancellationToken.None);
    }

    private async Task CancelAsync(string ownId, IEnumerable<string> ids, CancellationToken end)
    {
        List<TapeJobReply.Result> results = [];
        foreach (string id in ids)
        {
            var reply = TapeLabel.IsName(id) ? await ReadReplyAsync(id, end) : null;
            bool isRunning = reply is { IsDone: false };
            if (isRunning && _started.TryGetValue(id, out var started))
            {
                started.IsCanceled = true;
                await started.Stop.CancelAsync();
            }
            else if (isRunning)
            {
                await WriteReplyAsync(id, reply! with { Results = [.. reply.Results, Canceled], IsDone = true });
            }

            results.Add(new(id, isRunning, isRunning
                ? "It ends after the drive's current command."
                : "No such job is running. See \"scoutfs-archiver tape jobs\"."));
        }

        await WriteReplyAsync(ownId, new(results, "", IsDone: true));
    }

    private async Task KeepResultsAsync(string id, FinishedJob finished, CancellationToken end)
    {
        await Cache.WriteAsync(FinishedJob.Folder + id, finished, TapeJson.Default.FinishedJob, end);
        foreach (var result in finished.Reply.Results.Where(one => !one.IsOk && one != Canceled))
            pool.Report.Warn($"\"tape {finished.Job.Verb}\" has failed. {result.Subject}: {result.Message}");
        foreach (string old in await Cache.Medium.ListNamesAsync(FinishedJob.Folder, end))
        {
            var other =
                await Cache.Medium.TryReadJsonAsync(FinishedJob.Folder + old, TapeJson.Default.FinishedJob, end);
            if (other is null || finished.Time - other.Time > KeptFor)
                await Cache.DeleteAsync(FinishedJob.Folder + old, end);
        }
    }

    private async Task RemoveAsync(string id, CancellationToken end)
    {
        // The end of the mover cancels its jobs too. They stay for the next one.
        end.ThrowIfCancellationRequested();
        if (_started.TryGetValue(id, out var started))
        {
            await started.Stop.CancelAsync();
            if (!started.Work.IsCompleted)
                return;
            started.Stop.Dispose();
            _ = _started.TryRemove(id, out _);
        }

        await Cache.DeleteAsync(TapeJob.Folder + id, end);
        await Cache.DeleteAsync(TapeJobReply.Folder + id, end);
        _ = _seen.Remove(id);
    }

    private Task<TapeJobReply?> ReadReplyAsync(string id, CancellationToken end) =>
        Cache.Medium.TryReadJsonAsync(TapeJobReply.Folder + id, TapeJson.Default.TapeJobReply, end);

    private Task WriteReplyAsync(string id, TapeJobReply reply) =>
        Cache.WriteAsync(TapeJobReply.Folder + id, reply, TapeJson.Default.TapeJobReply, CancellationToken.None);

    private async Task RunAsync(string id, TapeJob job, List<TapeJobReply.Result> done, Started started)
    {
        var end = started.Stop.Token;
        var results = new ConcurrentQueue<TapeJobReply.Result>(done);
        var (read, written) = (pool.Counters.Read.Value, pool.Counters.Written.Value);
        var work = Task.Run(
            () => runner.RunAsync(job, [.. done.Select(one => one.Subject)], results.Enqueue, end),
            CancellationToken.None);
        while (!work.IsCompleted && !end.IsCancellationRequested)
        {
            _ = await TryReplyAsync(isDone: false);
            await work.WaitAsync(ReplyInterval, pool.Time, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (await Attempt.CatchAsync(() => work, cause => cause is OperationCanceledException && started.IsCanceled)
            is not null)
            results.Enqueue(Canceled);
        _ = await Attempt.OnStoreAsync(() => publish(started.IsCanceled ? CancellationToken.None : end));
        while (!await TryReplyAsync(isDone: true))
            await Task.Delay(ReplyInterval, pool.Time, end);

        async Task<bool> TryReplyAsync(bool isDone)
        {
            string progress = $"{string.Join(", ", pool.Library.Activities.DefaultIfEmpty("working on the cache"))}; "
                + $"{ByteText.Of(pool.Counters.Written.Value - written)} written, "
                + $"{ByteText.Of(pool.Counters.Read.Value - read)} read";
            return await Attempt.OnStoreAsync(
                () => WriteReplyAsync(id, new([.. results], progress, isDone) { IsOwned = started.IsOwned })) is null;
        }
    }

    private sealed record Started(CancellationTokenSource Stop, bool IsOwned)
    {
        public Task Work { get; set; } = Task.CompletedTask;

        // An administrator has canceled it.
        public bool IsCanceled { get; set; }
    }
}
