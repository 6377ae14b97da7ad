using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Alerting;
using ScoutFs.Archiver.Explorer;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Service;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Hosting;

/// <summary>The service parts of <c>run</c>, unused with --once: the startup wait, the name lock, metrics,
/// alerts and the requests of users.</summary>
/// <param name="config">The configuration file; null: the default one.</param>
/// <param name="report">Metrics and log.</param>
/// <param name="findMover">The mover; null until it exists.</param>
/// <param name="host">The host.</param>
internal sealed class ArchiverService(string? config, MoverReport report, Func<Mover?> findMover, ArchiverHost host)
    : IAsyncDisposable
{
    private const string Starting = "Waiting to start. The log says for what.";

    private readonly ArchiverSettings _settings = host.ReadSettings(config);
    private WebListener? _metrics;
    private IDisposable? _nameLock;
    private CancellationTokenSource? _stop;
    private Task _explorer = Task.CompletedTask;
    private CancellationTokenSource? _stopAlerts;
    private Task _alerts = Task.CompletedTask;

    // Why there is no mover yet.
    private volatile IReadOnlyList<Problem> _waiting = [new(HealthMonitor.Unchecked, Starting)];

    /// <summary>Waits until the volume and the store are available and no other archiver holds the name.</summary>
    /// <returns>Null if the service is stopped meanwhile, which is no failure.</returns>
    public Task<ArchiverSession?> OpenAsync(CancellationToken cancellationToken)
    {
        if (_settings.Alerts.HasChannel)
        {
            _stopAlerts = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            _alerts = new AlertService(_settings, host.Process.Host, ListProblems, report, host.Time)
                .RunAsync(AlertChannel.List(_settings.Alerts, host.Secrets), _stopAlerts.Token);
        }

        return Attempt.OrDefaultAsync(
            () => StartupWait.RetryAsync(() => TryOpenAsync(cancellationToken), report, host.Time, cancellationToken),
            exception => exception is OperationCanceledException && cancellationToken.IsCancellationRequested);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_stop is not null)
            await _stop.CancelAsync();
        if (_stopAlerts is not null)
            await _stopAlerts.CancelAsync();

        // A request that is blocked in the store must not prevent the exit.
        await Task.WhenAll(_explorer, _alerts).WaitAsync(TimeSpan.FromSeconds(1), host.Time).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing);
        _stop?.Dispose();
        _stopAlerts?.Dispose();
        if (_metrics is not null)
            await _metrics.DisposeAsync();
        _nameLock?.Dispose();
    }

    private async Task<ArchiverSession> TryOpenAsync(CancellationToken cancellationToken)
    {
        await ServeMetricsAsync(cancellationToken);
        ArchiverSession? session = null;
        try
        {
            session = await ArchiverSession.OpenAsync(host, config, cancellationToken);
            ulong fsid = (await session.Volume.GetSpaceAsync(cancellationToken)).Fsid;
            _nameLock = host.TakeNameLock(session.Settings.Name, fsid, session.Store.Name);
            await session.Volume.ExplainWaitingAsync(0, "", cancellationToken);

            // Linked, so that the menu is removed at once: the node kills an archiver that is slow to stop.
            _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            _explorer = host.ServesUsers ? ServeUsersAsync(session.Volume.MountPoint, _stop.Token) : Task.CompletedTask;
            return session;
        }
        catch (StoreException exception) when (session is null)
        {
            await ExplainOutageAsync(exception.Message, cancellationToken);
            throw;
        }
        catch (Exception exception)
        {
            _waiting = [new Problem(session is null ? HealthMonitor.NoVolume : "archiver-waiting", exception.Message)];
            if (session is not null)
                await session.DisposeAsync();
            throw;
        }
    }

    // This fails, and says so, if the volume is missing too.
    private async Task ExplainOutageAsync(string fault, CancellationToken cancellationToken)
    {
        var outage = StoreHealth.Unavailable(_settings.Store.Name, fault);
        _waiting = [outage, .. _waiting.Where(problem => problem.Code == HealthMonitor.NoVolume)];
        try
        {
            using var volume = await host.OpenVolumeAsync(_settings.Volume, "", cancellationToken);
            await volume.ExplainWaitingAsync(0, $"The store is unavailable: {fault}", cancellationToken);
            _waiting = [outage];
        }
        catch (VolumeCallException exception)
        {
            _waiting = [outage, new Problem(HealthMonitor.NoVolume, exception.Message)];
            throw;
        }
    }

    private async Task ServeUsersAsync(string mountPoint, CancellationToken stop)
    {
        using var service = new VerbService(
            async token =>
            {
                var session = await ArchiverSession.OpenAsync(host, config, token, mountPoint);
                session.Stores.Journal.Recalled = report.BytesRecalled;
                return new SessionTarget(session);
            },
            report.Warn,
            host.Time);
        if (OperatingSystem.IsWindows())
            await VerbListener.RunAsync(service, mountPoint, report, stop);
        else if (OperatingSystem.IsLinux())
            await VerbSocket.RunAsync(service, mountPoint, report, host.Time, stop);
    }

    // A failure is only logged, because exiting would block the readers of offline files.
    private async Task ServeMetricsAsync(CancellationToken cancellationToken)
    {
        if (_settings.MetricsAddress is not { } address)
            return;
        try
        {
            var pages = new ArchiverPages(ReadMetrics, FindProblem);
            _metrics ??= await MetricsListener.StartAsync(
                address, _settings.Metrics, pages, host.Time, new ReportLogger(report), cancellationToken);
        }
        catch (NodeException exception)
        {
            report.Warn($"{exception.Message} Nothing is served at metricsAddress.");
        }
    }

    private IEnumerable<Metric> ReadMetrics()
    {
        var mover = findMover();
        var (waiting, running) = mover?.Recalls ?? default;
        report.Gauge("healthy", "1 while /healthz answers 200.").Set(FindProblem() is null ? 1 : 0);
        report.Gauge("failed_files", "Files that could not be archived.").Set(mover?.FailedCount ?? 0);
        var lag = report.Gauge("lag_seconds", "Changes older than this are archived or failed. Absent while unknown.");
        var until = mover?.ArchivedUntil;
        if (until is { } known)
            lag.Set((long)(host.Time.GetUtcNow() - known).TotalSeconds);
        report.Gauge("recalls_queued", "Recalls that wait for their turn.").Set(waiting);
        report.Gauge("recalls_running", "Recalls in progress.").Set(running);
        var stores = mover?.Copies.Health ?? [];
        report.Gauge("stores_unavailable", "Stores that failed their last check, if there are several.")
            .Set(stores.Count(store => store.Fault is not null));
        report.Gauge("replication_pending_parts", "Catalogue parts that available stores lack.")
            .Set(stores.Sum(store => store.PendingParts));
        report.Gauge("replication_lag_seconds", "Age of the oldest part that a store lacks.")
            .Set((long)stores.Select(store => store.Lag.TotalSeconds).DefaultIfEmpty().Max());
        var scrub = mover?.Copies.Scrub ?? new();
        report.Gauge("scrub_read_bytes", "Bytes read by the current or last scrub.").Set(scrub.Bytes);
        report.Gauge("scrub_repaired", "Faults that the scrub has repaired.").Set(scrub.Repaired);
        report.Gauge("scrub_unrepaired", "Faults that the scrub could not repair.").Set(scrub.Unrepaired);
        report.Gauge("scrub_finished_seconds", "When a scrub last finished, since 1970.").Set(scrub.Finished);
        return report.Metrics.Where(metric => metric != lag || until is not null)
            .Concat(host.Traffic).OrderBy(metric => metric.Name, StringComparer.Ordinal);
    }

    // Only the code, because the message and the subject may name files.
    private string? FindProblem() => findMover() is null ? Starting
        : ListProblems() is [var first, ..] ? $"{first.Code}: see \"scoutfs-archiver status\" and the log."
        : null;

    private IReadOnlyList<Problem> ListProblems() => findMover()?.Health.Problems ?? _waiting;
}
