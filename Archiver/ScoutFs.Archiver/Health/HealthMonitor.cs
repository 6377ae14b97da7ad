using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Health;

/// <summary>Keeps the verdict of <c>status</c> for the metrics, which must not wait for a store. Thread-safe.</summary>
internal sealed class HealthMonitor(
    IArchiveVolume volume, ArchiveView store, ArchiverSettings settings, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan UnhealthyInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    private volatile Verdict _last = new("The health has not been checked yet.", time.GetTimestamp());

    /// <summary>The first problem; null only if a recent check has found none.</summary>
    public string? Problem => _last switch
    {
        { Problem: { } problem } => problem,
        var last when time.GetElapsedTime(last.Time) > MaxAge =>
            "The health check does not finish: the volume or a store does not respond.",
        _ => null,
    };

    /// <summary>Checks at intervals until it is canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await CheckAsync(cancellationToken);
                await Task.Delay(Problem is null ? Interval : UnhealthyInterval, time, cancellationToken);
            }
        }
        finally
        {
            _last = new Verdict("The archiver waits for the volume. The log says why.", time.GetTimestamp());
        }
    }

    /// <summary>Checks once.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        string? problem;
        try
        {
            var epoch = await VolumeEpoch.FindAsync(volume, store, cancellationToken);
            var reader = new StatusReader(volume, store, time) { MaxCounted = 1 };
            problem = (await reader.ReadAsync(epoch, settings.Release, cancellationToken))
                .ListProblems(settings)
                .FirstOrDefault();
        }
        catch (Exception exception) when (exception is StoreException or VolumeCallException or IOException
            or UnauthorizedAccessException)
        {
            problem = exception.Message;
        }

        _last = new Verdict(problem, time.GetTimestamp());
    }

    private sealed record Verdict(string? Problem, long Time);
}
