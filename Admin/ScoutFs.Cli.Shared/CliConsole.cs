using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Shared;

/// <summary>Why a command failed.</summary>
/// <param name="Error">The error code, or null if there is only a message.</param>
/// <param name="Message">The error message, in full sentences.</param>
internal sealed record CliFailure(FsError? Error, string Message);

/// <summary>A command's output streams: results as text or bytes, diagnostics and progress.</summary>
/// <remarks>
/// Commands receive it as System.CommandLine's invocation configuration. <see cref="OutputBytes"/> and
/// <see cref="InvocationConfiguration.Output"/> share one stream, so flush the text before writing bytes.
/// </remarks>
internal sealed class CliConsole : InvocationConfiguration
{
    /// <summary>Creates a console over streams.</summary>
    /// <param name="outputBytes">Standard output.</param>
    /// <param name="error">Standard error.</param>
    /// <param name="isOutputTerminal">Standard output is a terminal.</param>
    /// <param name="isErrorTerminal">Standard error is a terminal, which can show progress.</param>
    /// <param name="time">Clock for progress and for the timestamps of new volumes.</param>
    public CliConsole(
        Stream outputBytes, TextWriter error, bool isOutputTerminal, bool isErrorTerminal, TimeProvider time)
    {
        OutputBytes = outputBytes;
        IsOutputTerminal = isOutputTerminal;
        IsErrorTerminal = isErrorTerminal;
        Time = time;
        Output = new StreamWriter(outputBytes, new UTF8Encoding(false), bufferSize: 1 << 15)
        {
            AutoFlush = isOutputTerminal,
            NewLine = "\n",
        };
        Error = error;

        // scoutfs handles exceptions and signals itself.
        EnableDefaultExceptionHandler = false;
        ProcessTerminationTimeout = null;
    }

    /// <summary>Standard output as bytes, for raw names and file data.</summary>
    public Stream OutputBytes { get; }

    /// <summary>Standard output is a terminal.</summary>
    public bool IsOutputTerminal { get; }

    /// <summary>Progress may be drawn on standard error.</summary>
    public bool IsErrorTerminal { get; }

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; }

    /// <summary>Local files have Windows names, which a volume's name mapping converts.</summary>
    public bool HasWindowsNames { get; init; } = OperatingSystem.IsWindows();

    /// <summary>Opens standard input.</summary>
    public Func<Stream> OpenInput { get; init; } = Console.OpenStandardInput;

    /// <summary>If set, receives progress instead of the bar on standard error: the phase, units done, and total units
    /// (0 if unknown). May be called on any thread.</summary>
    public Action<string, long, long>? ShowProgress { get; init; }

    /// <summary>The command-line arguments, which messages may quote.</summary>
    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>The command's failure, or null if it has not failed.</summary>
    public CliFailure? Failure { get; private set; }

    /// <summary>Called when a termination signal arrives.</summary>
    public Action? OnTermination { get; init; }

    /// <summary>
    /// Set by a command that shuts down in stages. Receives the count of each interrupt (Ctrl-C, SIGTERM, SIGHUP),
    /// starting at 1. If null, the first interrupt cancels the command and the second terminates the process.
    /// </summary>
    public Action<int>? Interrupted { get; set; }

    /// <summary>The console of this process.</summary>
    public static CliConsole OfProcess()
    {
        // Replace Console.Error too, so that Spectre.Console recognizes the writer as a possible terminal.
        var diagnostics = new CliDiagnostics(Console.OpenStandardError());
        Console.SetError(new StreamWriter(diagnostics, new UTF8Encoding(false)) { AutoFlush = true });
        return new CliConsole(
            CliOutput.OfProcess(),
            Console.Error,
            !Console.IsOutputRedirected,
            !Console.IsErrorRedirected,
            TimeProvider.System)
        {
            OnTermination = diagnostics.Hurry,
        };
    }

    /// <summary>Writes a line of the result to standard output.</summary>
    public void Print(string line) => Output.WriteLine(Escape(line));

    /// <summary>Records the command's failure and reports it on standard error.</summary>
    /// <param name="error">The error code, or null if there is only a message.</param>
    /// <param name="message">The error message, in full sentences.</param>
    /// <param name="line">Text to print instead of the message, where scripts expect a specific format.</param>
    public void Refuse(FsError? error, string message, string? line = null)
    {
        Failure = new CliFailure(error, message);
        Note(line ?? message);
    }

    /// <summary>Writes a note, warning or diagnostic to standard error, as a line of its own.</summary>
    public void Note(string sentence) => Error.WriteLine(Escape(sentence));

    // Messages may span lines, but a newline inside a quoted argument must be escaped.
    private string Escape(string text) => NameText.EscapeLines(Arguments
        .Where(static word => word.Contains('\n', StringComparison.Ordinal) && !string.IsNullOrWhiteSpace(word))
        .Aggregate(text, static (all, word) => all.Replace(word, NameText.Escape(word), StringComparison.Ordinal)));
}
