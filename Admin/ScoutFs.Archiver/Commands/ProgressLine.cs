using System;
using System.Threading;
using System.Threading.Tasks;
using Spectre.Console;

namespace ScoutFs.Archiver.Commands;

/// <summary>Shows a progress line on standard error, if that is a terminal.</summary>
internal static class ProgressLine
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Runs the work while it refreshes the progress line.</summary>
    /// <param name="describe">Returns the current progress text.</param>
    /// <param name="work">The work. Its argument prints a message without garbling the progress line.</param>
    public static async Task RunAsync(Func<string> describe, Func<Action<string>, Task> work)
    {
        if (Console.IsErrorRedirected)
        {
            await work(Console.Error.WriteLine);
            return;
        }

        var terminal = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error) });
        await terminal.Status().StartAsync(Markup.Escape(describe()), async context =>
        {
            var doing = work(message => terminal.WriteLine(message));
            while (await Task.WhenAny(doing, Task.Delay(Interval, CancellationToken.None)) != doing)
                context.Status = Markup.Escape(describe());
            await doing;
        });
    }
}
