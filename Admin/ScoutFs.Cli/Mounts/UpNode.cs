using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>One of the nodes that <c>up --nodes</c> runs: whoever kills it sees it come back.</summary>
/// <param name="console">Where the command writes.</param>
/// <param name="request">What the node mounts.</param>
internal sealed class UpNode(CliConsole console, NodeRequest request) : IDisposable
{
    // Long enough to see the others go on without it.
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(5);

    private NodeProcess? _process;
    private NodeAdminClient? _client;
    private ForegroundUnmount? _leaver;

    /// <summary>Where it has the volume mounted.</summary>
    public string MountPoint => request.MountPoint;

    /// <summary>What it does.</summary>
    public WatchedNode Watched { get; } = new();

    /// <summary>Why it does nothing at present, as a sentence; empty: it runs.</summary>
    public string Fault { get; private set; } = "";

    /// <summary>Its process; 0: it has none.</summary>
    public int ProcessId => _process?.ProcessId ?? 0;

    /// <summary>Mounts.</summary>
    /// <exception cref="AlreadyReportedException">The volume could not be mounted.</exception>
    /// <exception cref="VolumeException">The same, before a node was started.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await NodeStart.PrepareAsync(console, request, cancellationToken);
        var (process, report) = await NodeStart.RunAsync(console, request, cancellationToken);
        _client?.Dispose();
        _process?.Dispose();
        _process = process;
        _client = NodeAdminClient.Connect(report.SocketPath!);
        _leaver = new ForegroundUnmount(console, process, _client);
        Fault = "";
    }

    /// <summary>Runs it again whenever it was killed.</summary>
    /// <param name="leaving">Cancelled when the command ends.</param>
    /// <returns>Its exit code, once it was unmounted, or has ended after <paramref name="leaving"/>.</returns>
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

    /// <summary>Asks what it does.</summary>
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
            // It ends, which its process tells.
        }
    }

    /// <summary>Unmounts as soon as nobody uses it.</summary>
    public Task LeaveWhenUnusedAsync(CancellationToken cancellationToken) =>
        Fault.Length == 0 ? _leaver!.LeaveWhenUnusedAsync(cancellationToken) : Task.CompletedTask;

    /// <summary>Unmounts whoever uses it.</summary>
    public Task LeaveAtOnceAsync() => Fault.Length == 0 ? _leaver!.LeaveAtOnceAsync() : Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose()
    {
        _client?.Dispose();
        _process?.Dispose();
    }

    // False: the command ended before the node was back.
    private async Task<bool> RestartAsync(string end, CancellationToken leaving)
    {
        while (true)
        {
            Fault = end + "; it comes back";
            if (await Task.WhenAny(Task.Delay(Absence, console.Time, leaving)) is { IsCanceled: true })
                return false;
            try
            {
                await StartAsync(leaving);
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
