using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeMoving;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.Sessions;

/// <summary>The movers of all tape stores in a process that archives or recalls.</summary>
internal sealed class TapeMovers(ArchiverHost host, ArchiverSettings settings) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private Task? _helping;
    private long? _waitingSince;

    /// <summary>How much a command may request at once, so that nothing is evicted before it is staged.</summary>
    public long WindowBytes => Stores.Min(store => store.Tape!.CacheBytes) / 2;

    private IEnumerable<StoreSettings> Stores => settings.Stores.Where(store => store.Tape is not null);

    /// <summary>Creates them; null if no store needs one.</summary>
    public static TapeMovers? TryCreate(ArchiverHost host, ArchiverSettings settings) =>
        settings.Stores.Any(store => store.Tape is not null) ? new(host, settings) : null;

    /// <summary>Runs them as a service beside other work, until that returns.</summary>
    public async Task RunBesideAsync(Func<CancellationToken, Task> work, MoverReport report, CancellationToken end) =>
        await Attempt.CatchAsync(
            () => Concurrency.RaceAsync([work, token => RunAsync(report, isService: true, token)], end),
            exception => exception is OperationCanceledException && end.IsCancellationRequested);

    /// <summary>Runs one pass of the archiver. If that takes long, movers join it, so that the caches do not fill.
    /// </summary>
    public Task RunPassAsync(Func<CancellationToken, Task> pass, MoverReport report, CancellationToken end)
    {
        return Concurrency.RaceAsync([pass, JoinAsync], end);

        async Task JoinAsync(CancellationToken token)
        {
            await Task.Delay(TimeSpan.FromMinutes(1), host.Time, token);
            await RunAsync(report, isService: false, token);
        }
    }

    /// <summary>Writes all that waits, and returns whether that has succeeded.</summary>
    public async Task<bool> FlushAsync(MoverReport report, CancellationToken end)
    {
        // The pass may have requested data for another store.
        var (faults, job) = (new List<string>(), new TapeJob("flush", []) { ServesRequests = true });
        foreach (var store in Stores)
        {
            var mover = host.MakeTapeMover(store, report);
            var failure = await Attempt.CatchAsync(
                () => mover.ExecuteAsync(job, _ => { }, result => Note(result.IsOk ? null : result.Message), end),
                TapePool.IsFailure);
            Note(failure?.Message);

            void Note(string? fault)
            {
                if (fault is not null)
                    faults.Add($"The store \"{store.Name}\" was not written to tape: {fault}");
            }
        }

        faults.ForEach(report.Warn);
        return faults is [];
    }

    /// <summary>Lets a command wait for data on tape. From then on, it drives the libraries that nobody else does.
    /// </summary>
    public async Task WaitAsync(IReadOnlyList<StoreException> reasons, MoverReport report, CancellationToken end)
    {
        Task helping;
        TimeSpan waited;
        lock (_lock)
        {
            // This process's movers may still be starting, and report by themselves if they cannot.
            foreach (var reason in reasons.Where(reason => _helping is not null && !reason.NeedsMover))
                report.Warn($"Waiting: {reason.Message}");

            helping = _helping ??= RunAsync(report, isService: false, _stop.Token);
            waited = host.Time.GetElapsedTime(_waitingSince ??= host.Time.GetTimestamp());
        }

        await await Task.WhenAny(helping, Task.Delay(reasons[0].PauseAfter(waited), host.Time, end));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        if (_helping is not null)
            await _helping.WaitAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private Task RunAsync(MoverReport report, bool isService, CancellationToken end)
    {
        var movers = Stores.Select(store => host.MakeTapeMover(store, report)).ToList();
        report.ReadLabeled = () => movers.SelectMany(mover => mover.Metrics);
        return Concurrency.RaceAsync(
            movers.Select<TapeMover, Func<CancellationToken, Task>>(
                mover => token => mover.RunAsync(isService, token)), end);
    }
}
