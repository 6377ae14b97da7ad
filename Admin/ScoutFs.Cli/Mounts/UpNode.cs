using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>One node of <c>up --nodes</c>. It is restarted if it is killed.</summary>
/// <param name="console">The command's console.</param>
/// <param name="request">The mount request.</param>
internal sealed class UpNode(CliConsole console, NodeRequest request) : IDisposable
{
    // Long enough for the user to watch the other nodes continue without it.
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(5);

    private NodeProcess? _process;
    private NodeAdminClient? _client;
    private ForegroundUnmount? _unmounter;

    /// <summary>The node's mount point.</summary>
    public string MountPoint => request.MountPoint;

    /// <summary>The node's latest status and rates.</summary>
    public WatchedNode Watched { get; } = new();

    /// <summary>Why the node is not running, or empty if it is.</summary>
    public string Fault { get; private set; } = "";

    /// <summary>The node's PID, or 0 if it has not started.</summary>
    public int ProcessId => _process?.ProcessId ?? 0;

    /// <summary>Starts the node and waits for the mount.</summary>
    /// <exception cref="AlreadyReportedException">The volume could not be mounted.</exception>
    /// <exception cref="VolumeException">A check failed before the node was started.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        // The user has confirmed the death of the holders of that moment, not of later ones.
        var start = _process is null ? request : request with { IsTakeOver = false };
        await NodeStart.PrepareAsync(console, start, cancellationToken);
        var (process, report) = await NodeStart.RunAsync(console, start, cancellationToken);
        _client?.Dispose();
        _process?.Dispose();
        _process = process;
        _client = NodeAdminClient.Connect(report.SocketPath!);
        _unmounter = new ForegroundUnmount(console, process, _client);
        Fault = "";
    }

    /// <summary>Restarts the node whenever it exits abnormally.</summary>
    /// <param name="leaving">Canceled when the command ends.</param>
    /// <returns>The exit code, after a clean unmount or any exit that follows <paramref name="leaving"/>.</returns>
    public async Task<int> KeepAsync(CancellationToken leaving)
    {
        while (true)
        {
            int exitCode = await _process!.WaitForExitAsync(CancellationToken.None);
            if (exitCode == 0 || leaving.IsCancellationRequested)
            {
                Fault = "unmounted";
                return exitCode;
            }

            if (!await RestartAsync(NodeProcess.TextOfEnd(exitCode), leaving))
                return 0;
        }
    }

    /// <summary>Polls the node's status.</summary>
    public async Task PollAsync()
    {
        if (Fault.Length > 0)
            return;
        try
        {
            Watched.Add(await _client!.GetStatusAsync(CancellationToken.None), console.Time);
        }
        catch (NodeAdminException)
        {
            // The node is exiting, which KeepAsync detects.
        }
    }

    /// <summary>Unmounts as soon as the mount is no longer busy.</summary>
    public Task UnmountWhenIdleAsync(CancellationToken cancellationToken) =>
        Fault.Length == 0 ? _unmounter!.UnmountWhenIdleAsync(cancellationToken) : Task.CompletedTask;

    /// <summary>Forces the unmount.</summary>
    public Task ForceUnmountAsync() => Fault.Length == 0 ? _unmounter!.ForceUnmountAsync() : Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose()
    {
        _client?.Dispose();
        _process?.Dispose();
    }

    // Returns false if the command ended before the node was restarted.
    private async Task<bool> RestartAsync(string end, CancellationToken leaving)
    {
        while (true)
        {
            Fault = end + "; restarting";
            if (await Task.WhenAny(Task.Delay(RestartDelay, console.Time, leaving)) is { IsCanceled: true })
                return false;
            try
            {
                await StartAsync(leaving);

                // If the command ended just now, it may have skipped this node as not running. The barrier orders the
                // write of Fault before the read of the token.
                Interlocked.MemoryBarrier();
                if (leaving.IsCancellationRequested)
                    _process!.Terminate();
                return true;
            }
            catch (OperationCanceledException)
            {
                return false;
            }
            catch (Exception exception) when (exception is AlreadyReportedException or VolumeException)
            {
                end = exception.Message;
            }
        }
    }
}
