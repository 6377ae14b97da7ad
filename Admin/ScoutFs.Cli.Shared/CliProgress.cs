using System;
using System.Globalization;
using System.Threading.Tasks;
using Spectre.Console;

namespace ScoutFs.Cli.Shared;

/// <summary>Reports a long command's progress: to the console's callback if it has one, otherwise as a bar if standard
/// error is a terminal.</summary>
/// <remarks>Thread-safe. Reporting is cheap enough to call for every block.</remarks>
internal sealed class CliProgress
{
    private readonly System.Threading.Lock _lock = new();
    private readonly ProgressContext? _bars;

    // Guarded by _lock.
    private ProgressTask? _bar;
    private string _phase = string.Empty;

    private readonly Action<string, long, long>? _show;

    private CliProgress(ProgressContext? bars, Action<string, long, long>? show = null) =>
        (_bars, _show) = (bars, show);

    /// <summary>Runs work that reports progress.</summary>
    /// <param name="console">Provides standard error.</param>
    /// <param name="isShown">False suppresses the bar, for example when results go to the same terminal.</param>
    /// <param name="work">The work.</param>
    public static async Task<T> RunAsync<T>(CliConsole console, bool isShown, Func<CliProgress, Task<T>> work)
    {
        if (console.ShowProgress is { } show)
            return await work(new CliProgress(null, show));
        if (!isShown || !console.IsErrorTerminal)
            return await work(new CliProgress(null));
        var ansi = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(console.Error) });
        return await ansi.Progress()
            .AutoClear(true)
            .Columns(
                new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn())
            .StartAsync(context => work(new CliProgress(context)));
    }

    /// <summary>Reports progress.</summary>
    /// <param name="phase">The name of the current phase, without markup.</param>
    /// <param name="done">Units done in this phase.</param>
    /// <param name="total">Total units of this phase, or 0 if unknown.</param>
    public void Report(string phase, long done, long total)
    {
        _show?.Invoke(phase, done, total);
        if (_bars is null)
            return;
        lock (_lock)
            ReportBar(_bars, phase, done, total);
    }

    private void ReportBar(ProgressContext bars, string phase, long done, long total)
    {
        if (_bar is null || _phase != phase)
        {
            if (_bar is not null)
                _bar.Value = _bar.MaxValue;
            _bar = bars.AddTask(Markup.Escape(phase));
            _phase = phase;
        }

        if (total <= 0)
            _bar.Description = Markup.Escape(string.Create(CultureInfo.InvariantCulture, $"{phase}: {done}"));
        _bar.IsIndeterminate = total <= 0;
        _bar.MaxValue = Math.Max(total, 1);
        _bar.Value = Math.Min(done, Math.Max(total, 1));
    }
}
