using System;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Threading;
using Spectre.Console;

namespace ScoutFs.Cli.Mounts;

/// <summary>A foreground mount: displays its activity, then unmounts it.</summary>
/// <remarks>
/// The session ends on an interrupt, when the terminal closes, or when another process unmounts the volume or kills the
/// node. The first interrupt unmounts once the volume is idle, the second forces the unmount, and the third exits and
/// lets the node finish.
/// </remarks>
internal sealed class UpSession
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan DrawInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DrawTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(10);

    private readonly CliConsole _console;
    private readonly NodeProcess _process;
    private readonly NodeAdminClient _client;
    private readonly ForegroundUnmount _unmounter;
    private readonly string _mountPoint;
    private readonly Channel<int> _interrupts = Channel.CreateUnbounded<int>();
    private readonly WatchedNode _node = new();
    private readonly UpImages _images;
    private readonly string _again;

    /// <summary>Creates a session for a node that has just mounted its volume.</summary>
    /// <param name="console">Displays the activity.</param>
    /// <param name="process">The node's process.</param>
    /// <param name="client">The node's admin client.</param>
    /// <param name="mountPoint">The mount point.</param>
    /// <param name="images">The volume's devices.</param>
    public UpSession(
        CliConsole console, NodeProcess process, NodeAdminClient client, string mountPoint, UpImages images)
    {
        _images = images;
        _again = images.CommandFor(mountPoint);
        _console = console;
        _process = process;
        _client = client;
        _unmounter = new ForegroundUnmount(console, process, client);
        _mountPoint = mountPoint;
    }

    /// <summary>Displays the volume until the session ends, then unmounts it.</summary>
    /// <param name="introduce">Prints the mount point.</param>
    /// <param name="cancellationToken">Canceled by an interrupt that arrived before this call.</param>
    /// <returns>The program's exit code.</returns>
    public async Task<int> RunAsync(Action introduce, CancellationToken cancellationToken)
    {
        _console.Interrupted = count => _interrupts.Writer.TryWrite(count);
        using var cancelled = cancellationToken.Register(() => _interrupts.Writer.TryWrite(1));
        var ended = _process.WaitForExitAsync(CancellationToken.None);
        var interrupted = NextInterruptAsync();
        var end = Task.WhenAny(ended, interrupted);
        var showing = Task.Run(() => ShowAsync(introduce, end), CancellationToken.None);
        _ = await Task.WhenAny(showing, end);

        // Do not block on a terminal that has stopped accepting output.
        if (!await showing.EndsWithinAsync(DrawTimeout, _console.Time))
            _console.Output = TextWriter.Null;
        int exitCode = showing.IsCompleted ? await showing : 0;
        if (ended.IsCompleted)
            return ReportEnd(await ended);
        int left = await LeaveAsync(ended, interrupted.IsCompleted ? NextInterruptAsync() : interrupted);
        return left == 0 ? exitCode : left;
    }

    // Returns 141 if standard output was closed, otherwise 0.
    private async Task<int> ShowAsync(Action introduce, Task end)
    {
        try
        {
            introduce();
            await ShowAsync(end);
            return 0;
        }
        catch (OutputClosedException)
        {
            return CliExitCodes.BrokenPipe;
        }
        catch (IOException exception)
        {
            // Keep the volume mounted even if the output goes to a full disk.
            _console.Note(exception.Message);
            await end;
            return 0;
        }
    }

    private async Task ShowAsync(Task end)
    {
        if (NodeView.TryOpen(_console) is not { } terminal)
        {
            _console.Print("Ctrl-C or SIGTERM unmounts.");
            await PrintLinesAsync(end);
            return;
        }

        await terminal.Live(new Text("")).AutoClear(true).StartAsync(async context =>
        {
            while (!end.IsCompleted)
            {
                await PollAsync();
                context.UpdateTarget(NodeView.Render([_node], _console.Time.GetUtcNow(), "Ctrl-C unmounts."));
                context.Refresh();
                _ = await end.EndsWithinAsync(DrawInterval, _console.Time);
            }
        });
    }

    // Print a line only if there was activity or the status message changed.
    private async Task PrintLinesAsync(Task end)
    {
        ulong operations = 0;
        string message = "";
        while (!end.IsCompleted)
        {
            await _console.Output.FlushAsync();
            _ = await end.EndsWithinAsync(LineInterval, _console.Time);
            await PollAsync();
            if (end.IsCompleted || _node.Status is not { } status)
                continue;
            ulong now = status.Activity?.Operations ?? 0;
            if (now == operations && status.Message == message)
                continue;
            (operations, message) = (now, status.Message);
            _console.Print(string.Create(
                CultureInfo.InvariantCulture,
                $"{_console.Time.GetLocalNow():HH:mm:ss} {NodeStatusText.LineOf(status, _node.Rates)}"));
        }
    }

    private async Task PollAsync()
    {
        try
        {
            var status = await _client.GetStatusAsync(CancellationToken.None);
            if (_images.FindShortage() is { } shortage)
                status.Message = $"{status.Message} {shortage}".TrimStart();
            _node.Add(status, _console.Time);
        }
        catch (NodeAdminException exception)
        {
            // Either the node is exiting, which the process wait detects, or it hangs. Show the error.
            if (_node.Status is { } last)
                _node.Add(new NodeStatus(last) { Message = exception.Message }, _console.Time);
        }
    }

    private async Task<int> LeaveAsync(Task<int> ended, Task interrupted)
    {
        _console.Note($"Unmounting {_mountPoint}: writing pending changes to the devices.");
        using (var timeout = new CancellationTokenSource())
        {
            _ = _unmounter.UnmountWhenIdleAsync(timeout.Token);
            if (await ReportUntilAsync(Task.WhenAny(ended, interrupted)) == ended)
                return ReportEnd(await ended);
            await timeout.CancelAsync();
        }

        _console.Note("Forcing the unmount: open files return errors. Press Ctrl-C again to exit without waiting.");
        interrupted = NextInterruptAsync();
        _ = _unmounter.ForceUnmountAsync();
        if (await ReportUntilAsync(Task.WhenAny(ended, interrupted)) == ended)
            return ReportEnd(await ended);
        _console.Note($"The node, process {_process.ProcessId}, keeps running until all data is written. "
            + "Killing it loses the unwritten data.");
        return CliExitCodes.Interrupted;
    }

    // Reports what a slow unmount is waiting for, such as a full disk.
    private async Task<Task> ReportUntilAsync(Task<Task> end)
    {
        string reported = "";
        while (!await end.EndsWithinAsync(ReportInterval, _console.Time))
        {
            await PollAsync();
            string message = end.IsCompleted ? "" : _node.Status?.Message ?? "";
            if (message.Length > 0 && message != reported)
                _console.Note($"Still unmounting. {message}");
            reported = message;
        }

        return await end;
    }

    private Task<int> NextInterruptAsync() => _interrupts.Reader.ReadAsync().AsTask();

    private int ReportEnd(int exitCode)
    {
        if (exitCode == 0)
        {
            _console.Note($"Unmounted {_mountPoint}. Run \"{_again}\" to mount it again.");
            return 0;
        }

        _console.Note(
            $"The daemon {NodeProcess.TextOfEnd(exitCode)}, and the volume was not cleanly unmounted. Synced data "
            + $"is safe; run \"{_again}\" to recover the volume.");
        return 1;
    }
}
