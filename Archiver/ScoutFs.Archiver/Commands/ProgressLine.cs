using System;
using System.Threading.Tasks;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Threading;
using Spectre.Console;

namespace ScoutFs.Archiver.Commands;

/// <summary>Shows a progress line on standard error, if that is a terminal or a cmdlet reads it.</summary>
internal static class ProgressLine
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    // A command does one piece of work at a time.
    private static volatile Work? _current;

    /// <summary>Watches for stalls of the whole command, during work with a progress line and outside it.</summary>
    public static StallNotice WatchForStalls(TimeProvider time) => new(
        time,
        static () => _current?.Sample() ?? "",
        static message => (_current?.Report ?? Console.Error.WriteLine)(message));

    /// <summary>Runs the work while it refreshes the progress line.</summary>
    /// <param name="describe">Returns the current progress text.</param>
    /// <param name="work">The work. Its argument prints a message without garbling the progress line.</param>
    /// <param name="countBytes">Returns the exact number of bytes moved, if the text rounds it.</param>
    /// <param name="isHidden">Shows no line, even on a terminal.</param>
    public static async Task RunAsync(
        Func<string> describe, Func<Action<string>, Task> work, Func<long>? countBytes = null, bool isHidden = false)
    {
        if (MarkedErrors.IsRequested)
        {
            await RefreshAsync(
                Console.Error.WriteLine,
                static text => Console.Error.WriteLine(MarkedErrors.ProgressMark + text.ReplaceLineEndings(" ")));
            return;
        }

        if (isHidden || Console.IsErrorRedirected)
        {
            await WatchAsync(Console.Error.WriteLine);
            return;
        }

        var terminal = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error) });
        await terminal.Status().StartAsync(Markup.Escape(describe()), context => RefreshAsync(
            message => terminal.WriteLine(message), text => context.Status = Markup.Escape(text)));

        async Task RefreshAsync(Action<string> report, Action<string> show)
        {
            show(describe());
            var doing = WatchAsync(report);
            while (!await doing.EndsWithinAsync(Interval))
                show(describe());
            await doing;
        }

        async Task WatchAsync(Action<string> report)
        {
            _current = new Work(() => $"{describe()} {countBytes?.Invoke()}", report);
            try
            {
                await work(report);
            }
            finally
            {
                _current = null;
            }
        }
    }

    private sealed record Work(Func<string> Sample, Action<string> Report);
}
