using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary>Progress, rows and exit code of a command that prints a table. Messages follow the table. Thread-safe.
/// </summary>
/// <param name="time">Clock.</param>
/// <param name="header">Precedes the first row; null for JSON.</param>
/// <param name="format">Returns the rows of a result.</param>
internal sealed class ListOutput(
    TimeProvider time, string? header, Func<NamedFile, ulong, FileResult, IEnumerable<string>> format) : IFileOutput
{
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly List<(string Text, bool IsFailure)> _messages = [];
    private readonly HashSet<string> _warnings = [];
    private long _count;

    // Set before the work begins.
    private Action<string> _print = Console.WriteLine;

    /// <summary>Returns the warning for a result, if any. Each warning is shown once.</summary>
    public Func<FileResult, string?>? Warn { get; init; }

    /// <inheritdoc/>
    public MoverReport Report => field ??= new MoverReport(time, Note);

    /// <inheritdoc/>
    public string? Phase { get; set; }

    /// <inheritdoc/>
    public long FailedCount { get; private set; }

    /// <summary>Shows progress during the work, and the messages afterwards.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(Func<Task> work)
    {
        try
        {
            await ProgressLine.RunAsync(
                () => $"{_count} listed{(Phase is { } phase ? $"; {phase}" : "")}",
                write =>
                {
                    // The rows must not garble a progress line on the same terminal.
                    if (header is not null && !Console.IsOutputRedirected && !Console.IsErrorRedirected)
                        _print = write;
                    return work();
                },
                isHidden: header is null && !Console.IsOutputRedirected);
        }
        finally
        {
            foreach (var (text, isFailure) in _messages.Distinct())
                await (isFailure ? MarkedErrors.WriteAsync(text) : MarkedErrors.NoteAsync(text));
        }

        return FailedCount == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    /// <inheritdoc/>
    public void Add(NamedFile file, ulong size, FileResult result)
    {
        lock (_mutex)
        {
            foreach (string row in format(file, size, result))
            {
                if (_count++ == 0 && header is not null)
                    _print(header);
                _print(row);
            }

            if (Warn?.Invoke(result) is { } warning && _warnings.Add(warning))
                _messages.Add((warning, false));
            if (result.Outcome != FileOutcome.Failed)
                return;
            FailedCount++;
            string text = file.Path.Length == 0 ? result.Message! : $"{file.Path}: {result.Message}";
            _messages.Add((NameText.Escape(text), true));
        }
    }

    /// <inheritdoc/>
    public void Note(string message)
    {
        lock (_mutex)
            _messages.Add((NameText.Escape(message), false));
    }
}
