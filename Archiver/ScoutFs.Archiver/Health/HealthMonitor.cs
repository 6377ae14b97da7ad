using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Health;

/// <summary>Keeps the verdict of <c>status</c> for metrics and alerts, which must not wait for a store. Thread-safe.
/// </summary>
/// <remarks>A check that fails or hangs does not show that earlier problems are gone, so those stay.</remarks>
internal sealed class HealthMonitor(
    IArchiveVolume volume, ArchiveView store, ArchiverSettings settings, TimeProvider time)
{
    /// <summary>The code of a verdict that is only late.</summary>
    public const string Unchecked = "health-unknown";

    /// <summary>The code for a volume that does not answer.</summary>
    public const string NoVolume = "volume-unavailable";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan UnhealthyInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    private volatile Verdict _last =
        new(new(Unchecked, "The health has not been checked yet."), [], time.GetTimestamp());

    // The daemon reports these even while a fence blocks the calls of a check.
    private volatile IReadOnlyList<Problem> _ofNode = [];

    /// <summary>All problems; none only if a recent check has found none.</summary>
    public IReadOnlyList<Problem> Problems
    {
        get
        {
            var last = _last;
            var failure = last.Failure;
            if (failure is null or { Code: Unchecked } && store.Set.First.Hang is { } hang)
                failure = new Problem("store-hangs", hang);
            if (failure is null && time.GetElapsedTime(last.Time) > MaxAge)
                failure = new(Unchecked, "The health check does not finish: the volume or a store does not respond.");
            return [.. last.Found.Prepend(failure).OfType<Problem>().Union(_ofNode)];
        }
    }

    /// <summary>Checks at intervals until it is canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Concurrency.RaceAsync([CheckAlwaysAsync, WatchNodeAsync], cancellationToken);
        }
        finally
        {
            Fail(new Problem(NoVolume, "The archiver waits for the volume. The log says why."));
        }
    }

    /// <summary>Checks once.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            var epoch = await VolumeEpoch.FindAsync(volume, store, cancellationToken);
            var reader = new StatusReader(volume, store, time) { MaxCounted = 1, MeasuresUncopied = false };
            var status = await reader.ReadAsync(epoch, settings.Release, cancellationToken);
            _ofNode = [.. status.NodeProblems.Select(ArchiveStatus.OfNode)];
            _last = new Verdict(null, [.. status.ListProblems(settings)], time.GetTimestamp());
        }
        catch (VolumeCallException exception)
        {
            Fail(new Problem(NoVolume, exception.Message));
        }
        catch (Exception exception) when (exception is StoreException or IOException or UnauthorizedAccessException)
        {
            Fail(StoreHealth.Unavailable(store.Set.First.Label.Name, exception.Message));
            var others = (await StoreHealth.ReadAsync(store.Set, null, time, cancellationToken)).Skip(1)
                .Select(other => other.FindProblem(TimeSpan.MaxValue)).OfType<Problem>();
            _last = _last with
            {
                Found = [.. _last.Found.Where(old => old.Code != StoreHealth.UnavailableCode), .. others],
            };
        }
    }

    private void Fail(Problem failure)
    {
        var last = _last;
        var earlier = last.Failure is { Code: not Unchecked } before ? last.Found.Prepend(before) : last.Found;
        _last = new Verdict(failure, [.. earlier.Where(old => old.Key != failure.Key)], time.GetTimestamp());
    }

    private async Task CheckAlwaysAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await CheckAsync(cancellationToken);
            await Task.Delay(Problems is [] ? Interval : UnhealthyInterval, time, cancellationToken);
        }
    }

    private async Task WatchNodeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            var node = await Attempt.OrDefaultAsync(
                () => volume.GetNodeAsync(cancellationToken), exception => exception is VolumeCallException);
            _ofNode = node is null ? _ofNode : [.. node.Problems.Select(ArchiveStatus.OfNode)];
        }
    }

    private sealed record Verdict(Problem? Failure, IReadOnlyList<Problem> Found, long Time);
}
