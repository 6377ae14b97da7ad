using System;
using System.ComponentModel;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.AdminApi;
using ScoutFs.Hosting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Supervision;

/// <summary>Keeps one volume mounted: starts its node program, and again when that fails or dies.</summary>
/// <remarks>A volume that somebody unmounts stays so, and one whose configuration is wrong is not tried again: either
/// is for a person to change. Everything else may mend itself, a disk that comes late first of all.</remarks>
internal sealed class MountSupervisor
{
    // A node that is told to end forces itself after its patience, and then needs half a minute at most.
    private static readonly TimeSpan ForcedEnd = TimeSpan.FromSeconds(30);

    private readonly string _volume;
    private readonly Func<INodeChild> _start;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    /// <summary>A keeper that has done nothing yet.</summary>
    /// <param name="volume">Name of the volume.</param>
    /// <param name="start">Starts its node program.</param>
    /// <param name="timeout">How long the last users may take when it is to end.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Log.</param>
    public MountSupervisor(
        string volume, Func<INodeChild> start, TimeSpan timeout, TimeProvider time, ILogger log)
    {
        _volume = volume;
        _start = start;
        _timeout = timeout;
        _time = time;
        _log = log;
    }

    /// <summary>Receives the result of the first attempt, which is not retried if it fails; null: nobody waits for it.
    /// </summary>
    public TaskCompletionSource<ServiceReply>? FirstMount { get; init; }

    /// <summary>How long the end of a volume can take.</summary>
    /// <param name="timeout">How long its last users may take.</param>
    public static TimeSpan MaxShutdownTime(TimeSpan timeout) => timeout + ForcedEnd;

    /// <summary>Keeps it mounted until it is to end; the volume was left then.</summary>
    /// <param name="stop">Unmounts.</param>
    /// <param name="force">If cancelled before <paramref name="stop"/>, the unmount does not wait for applications.
    /// </param>
    public async Task RunAsync(CancellationToken stop, CancellationToken force = default)
    {
        var backoff = new RestartBackoff(_time);
        while (!stop.IsCancellationRequested)
        {
            string? reason = await ServeAsync(stop, force);
            if (reason is null || stop.IsCancellationRequested || FirstMount?.TrySetResult(new(reason)) == true)
                return;
            var pause = backoff.Next();
            _log.VolumeFailed(_volume, reason, pause);
            if (!await _time.DelayAsync(pause, stop))
                return;
        }
    }

    // Null: it is not to be tried again; else what happened.
    private async Task<string?> ServeAsync(CancellationToken stop, CancellationToken force)
    {
        INodeChild child;
        try
        {
            child = _start();
        }
        catch (Win32Exception exception)
        {
            return $"The node program cannot be started: {exception.Message}";
        }

        using (child)
        {
            using var stopping = stop.Register(() =>
            {
                if (force.IsCancellationRequested)
                    child.Force();
                child.Terminate();
            });

            // The timeout of a stop also applies to a node that hangs before it reports.
            var exit = WaitAsync(child, stop);
            var report = await child.Report;
            if (report is { Error: null })
            {
                _log.VolumeMounted(_volume, report.MountPoint!, report.ProcessId);
                _ = FirstMount?.TrySetResult(new());
            }

            int code = await exit;
            if (stop.IsCancellationRequested)
            {
                _log.VolumeEnded(_volume, code);
                return null;
            }

            if (report is null)
                return $"The node program ended with code {code}. {await child.GetLastWordsAsync()}";
            if (report.Error is not { } error)
                return ExplainEnd(code);
            if (code != ExitCodes.Usage)
                return error;
            if (FirstMount?.TrySetResult(new(error, IsUsageError: true)) != true)
                _log.VolumeImpossible(_volume, error);
            return null;
        }
    }

    private string? ExplainEnd(int code)
    {
        if (code == ExitCodes.NotClean)
            return $"The node program ended with code {code}; its log says why.";
        if (code != ExitCodes.Success)
        {
            return $"scoutfsd crashed or was killed (status {code}). Check its log. If another node on this host "
                + "fenced it, that node's log says why.";
        }

        _log.VolumeUnmounted(_volume);
        return null;
    }

    private async Task<int> WaitAsync(INodeChild child, CancellationToken stop)
    {
        try
        {
            return await child.Exit.WaitAsync(stop);
        }
        catch (OperationCanceledException)
        {
            // It is leaving its volume.
        }

        try
        {
            return await child.Exit.WaitAsync(MaxShutdownTime(_timeout), _time, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            _log.VolumeKilled(_volume);
            child.Kill();
            return await child.Exit;
        }
    }
}
