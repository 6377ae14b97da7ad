using System;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.AdminApi.Admin;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;
using Spectre.Console;

namespace ScoutFs.Cli.Mounts;

/// <summary>A mounted volume in the foreground: shows what it does, and unmounts it in the end.</summary>
/// <remarks>
/// It ends by an interrupt, a closed terminal, or because somebody else unmounted the volume or killed the node. The
/// first interrupt unmounts as soon as nobody uses the volume, the second at once, and the third leaves the rest to the
/// node.
/// </remarks>
internal sealed class UpSession
{
    private static readonly TimeSpan TellInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan DrawInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DrawTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(10);

    private readonly CliConsole _console;
    private readonly NodeProcess _process;
    private readonly NodeAdminClient _client;
    private readonly ForegroundUnmount _leaver;
    private readonly string _mountPoint;
    private readonly Channel<int> _interrupts = Channel.CreateUnbounded<int>();
    private readonly WatchedNode _node = new();
    private readonly UpImages _images;
    private readonly string _again;

    /// <summary>Takes a node that has just mounted its volume.</summary>
    /// <param name="console">Where to show it.</param>
    /// <param name="process">The node.</param>
    /// <param name="client">Talks to it.</param>
    /// <param name="mountPoint">Where it is mounted.</param>
    /// <param name="images">Its devices.</param>
    public UpSession(
        CliConsole console, NodeProcess process, NodeAdminClient client, string mountPoint, UpImages images)
    {
        _images = images;
        _again = $"{CliTyping.Program} up {CliTyping.Quote(mountPoint)}";
        if (images != UpImages.Beside(mountPoint))
            _again += $" --meta {CliTyping.Quote(images.Meta)} --data {CliTyping.Quote(images.Data)}";
        _console = console;
        _process = process;
        _client = client;
        _leaver = new ForegroundUnmount(console, process, client);
        _mountPoint = mountPoint;
    }

    /// <summary>Shows the volume until it is to end, then unmounts it.</summary>
    /// <param name="introduce">Says where it is.</param>
    /// <param name="cancellationToken">Cancelled by an interrupt that came before this.</param>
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

        // A terminal that takes no output is not waited for.
        if (await Task.WhenAny(showing, Task.Delay(DrawTimeout, _console.Time, CancellationToken.None)) != showing)
            _console.Output = TextWriter.Null;
        int exitCode = showing.IsCompleted ? await showing : 0;
        if (ended.IsCompleted)
            return ReportEnd(await ended);
        int left = await LeaveAsync(ended, interrupted.IsCompleted ? NextInterruptAsync() : interrupted);
        return left == 0 ? exitCode : left;
    }

    // Answers the exit code, as far as the output decides.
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
            return Program.ExitBrokenPipe;
        }
        catch (IOException exception)
        {
            // A log on a full disk is no reason to take the volume away.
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
                _ = await Task.WhenAny(end, Task.Delay(DrawInterval, _console.Time));
            }
        });
    }

    // Only what is worth a line in a log: when something was done, or is wrong.
    private async Task PrintLinesAsync(Task end)
    {
        ulong operations = 0;
        string message = "";
        while (!end.IsCompleted)
        {
            await _console.Output.FlushAsync();
            _ = await Task.WhenAny(end, Task.Delay(LineInterval, _console.Time));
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
            // It ends, which the process tells, or it hangs, and this is what there is to show.
            if (_node.Status is { } last)
                _node.Add(new NodeStatus(last) { Message = exception.Message }, _console.Time);
        }
    }

    private async Task<int> LeaveAsync(Task<int> ended, Task interrupted)
    {
        _console.Note($"Unmounting {_mountPoint}: what is not yet on the devices is written now.");
        using (var timeout = new CancellationTokenSource())
        {
            _ = _leaver.LeaveWhenUnusedAsync(timeout.Token);
            if (await TellUntilAsync(Task.WhenAny(ended, interrupted)) == ended)
                return ReportEnd(await ended);
            await timeout.CancelAsync();
        }

        _console.Note("Unmounting at once: who uses it gets errors. Ctrl-C once more does not wait for the end.");
        interrupted = NextInterruptAsync();
        _ = _leaver.LeaveAtOnceAsync();
        if (await TellUntilAsync(Task.WhenAny(ended, interrupted)) == ended)
            return ReportEnd(await ended);
        _console.Note($"Left to the node, process {_process.ProcessId}, which goes on until everything is written. "
            + "To kill it loses what is not.");
        return Program.ExitInterrupted;
    }

    // Says what the node waits for when it takes longer, a full disk, say.
    private async Task<Task> TellUntilAsync(Task<Task> end)
    {
        string told = "";
        while (await Task.WhenAny(end, Task.Delay(TellInterval, _console.Time)) != end)
        {
            await PollAsync();
            string message = end.IsCompleted ? "" : _node.Status?.Message ?? "";
            if (message.Length > 0 && message != told)
                _console.Note($"Still unmounting. {message}");
            told = message;
        }

        return await end;
    }

    private Task<int> NextInterruptAsync() => _interrupts.Reader.ReadAsync().AsTask();

    private int ReportEnd(int exitCode)
    {
        if (exitCode == 0)
        {
            _console.Note($"Unmounted {_mountPoint}. \"{_again}\" mounts it again, with everything in it.");
            return 0;
        }

        _console.Note(
            $"The node program {NodeProcess.TextOfEnd(exitCode)}, and the volume was not left cleanly. What was synced "
            + $"is safe; \"{_again}\" recovers it.");
        return 1;
    }
}
