using System;
using System.Threading;
using System.Threading.Tasks;
using Spectre.Console;

namespace ScoutFs.Archiver.Commands;

/// <summary>Shows a progress line on standard error, if that is a terminal.</summary>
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
        if (isHidden || Console.IsErrorRedirected)
        {
            await WatchAsync(Console.Error.WriteLine);
            return;
        }

        var terminal = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error) });
        await terminal.Status().StartAsync(Markup.Escape(describe()), async context =>
        {
            var doing = WatchAsync(message => terminal.WriteLine(message));
            while (await Task.WhenAny(doing, Task.Delay(Interval, CancellationToken.None)) != doing)
                context.Status = Markup.Escape(describe());
            await doing;
        });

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
