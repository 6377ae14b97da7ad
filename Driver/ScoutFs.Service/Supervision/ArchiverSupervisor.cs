using System;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Supervision;

/// <summary>Runs <c>scoutfs-archiver</c> while a volume is mounted, restarts it when it exits, and logs its output.
/// </summary>
/// <remarks>The node runs it, so the Windows service and the systemd unit behave alike. The archiver exits when its
/// standard input closes, and limits the time for that itself. The node never kills it, because a tape drive would stay
/// reserved. An administrator stops it by creating the stop file: the configuration's path with ".stop".</remarks>
/// <param name="program">Path of the archiver.</param>
/// <param name="configuration">The archiver's configuration file.</param>
/// <param name="time">Clock.</param>
/// <param name="log">The node's log.</param>
internal sealed class ArchiverSupervisor(string program, string configuration, TimeProvider time, ILogger log)
{
    // The node keeps its devices open while it waits.
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(2);

    // The host ends the archiver after the node. This much is left of the service's preshutdown timeout.
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly string _stopFile = configuration + ".stop";
    private string? _loggedRefusal;

    /// <summary>Canceled if the host shuts down.</summary>
    public CancellationToken HostShutdown { get; init; }

    /// <summary>Keeps the archiver running; it has exited or is stopping when this completes.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var backoff = new RestartBackoff(time);
        while (await WaitWhileStoppedAsync(stop))
        {
            string? reason = await RunOnceAsync(stop);
            if (stop.IsCancellationRequested)
                return;
            if (reason is null)
                continue;
            var delay = backoff.Next();
            log.ArchiverFailed(delay, reason);
            if (!await time.DelayAsync(delay, stop))
                return;
        }
    }

    // Returns false if the volume was unmounted first.
    private async Task<bool> WaitWhileStoppedAsync(CancellationToken stop)
    {
        if (!HasStopFile())
            return true;
        log.ArchiverStopped(_stopFile);
        while (HasStopFile())
        {
            if (!await time.DelayAsync(PollInterval, stop))
                return false;
        }

        log.ArchiverResumed(_stopFile);
        return true;
    }

    // The configuration may be in a folder where any user can create files, such as C:\ProgramData.
    private bool HasStopFile()
    {
        if (!File.Exists(_stopFile))
        {
            _loggedRefusal = null;
            return false;
        }

        try
        {
            TrustedPaths.Require(_stopFile, "stop file");
            return true;
        }
        catch (UntrustedPathException exception)
        {
            if (_loggedRefusal != exception.Message)
                log.ArchiverStopRefused(_loggedRefusal = exception.Message);
            return false;
        }
    }

    // Returns why the archiver failed; null if it was asked to stop.
    private async Task<string?> RunOnceAsync(CancellationToken stop)
    {
        using var process = new Process();
        process.StartInfo = new ProcessStartInfo(program, ["run", "--config", configuration, "--until-eof"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
            CreateNoWindow = true,

            // Its lines then begin with a syslog priority in place of time and level.
            Environment = { ["SCOUTFS_LOG_PRIORITIES"] = "1" },
        };
        string lastLine = "";
        process.OutputDataReceived += LogLine;
        process.ErrorDataReceived += LogLine;
        try
        {
            _ = process.Start();
        }
        catch (Win32Exception exception)
        {
            return $"{program} cannot be started: {exception.Message}";
        }

        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        try
        {
            var exit = process.WaitForExitAsync(stop);
            while (!exit.IsCompleted && !HasStopFile())
            {
                await exit.WaitAsync(PollInterval, time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            bool isAsked = !exit.IsCompleted;
            if (isAsked)
            {
                log.ArchiverStopping(process.Id, _stopFile);
                process.StandardInput.Close();
            }

            // No timeout: the next archiver must not start before this one has released its drives.
            await exit;
            return isAsked ? null : $"It exited with status {process.ExitCode}. {lastLine}";
        }
        catch (OperationCanceledException)
        {
            await StopAsync(process);
            return null;
        }

        void LogLine(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is not { Length: > 0 } text)
                return;
            string plain = lastLine = text is ['<', _, '>', .. var message] ? message : text;
            if (text is ['<', <= '4', '>', ..])
                log.ArchiverWarning(plain);
            else
                log.ArchiverOutput(plain);
        }
    }

    private async Task StopAsync(Process process)
    {
        process.StandardInput.Close();
        using var timeout =
            new CancellationTokenSource(HostShutdown.IsCancellationRequested ? ShutdownTimeout : ExitTimeout, time);
        try
        {
            await process.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            log.ArchiverLingers(process.Id);
        }
    }
}
