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
/// <param name="Error">What kind of failure it is; null: only the message says.</param>
/// <param name="Message">Full sentences.</param>
internal sealed record CliFailure(FsError? Error, string Message);

/// <summary>Where a command writes: text and bytes of the result, diagnostics, progress.</summary>
/// <remarks>
/// It travels with the command line as the library's invocation configuration. <see cref="OutputBytes"/> and
/// <see cref="InvocationConfiguration.Output"/> are one stream; flush the text before writing bytes.
/// </remarks>
internal sealed class CliConsole : InvocationConfiguration
{
    /// <summary>Creates a console over streams.</summary>
    /// <param name="outputBytes">Standard output.</param>
    /// <param name="error">Standard error.</param>
    /// <param name="isOutputTerminal">Output is read by a person as it comes.</param>
    /// <param name="isErrorTerminal">Diagnostics go to a terminal, where progress may be drawn.</param>
    /// <param name="time">Time of progress lines, and of what is written into new volumes.</param>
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

        // Failures have their own report, and signals are the program's.
        EnableDefaultExceptionHandler = false;
        ProcessTerminationTimeout = null;
    }

    /// <summary>Standard output as bytes, for names and contents that are no text.</summary>
    public Stream OutputBytes { get; }

    /// <summary>Output is read by a person as it comes.</summary>
    public bool IsOutputTerminal { get; }

    /// <summary>Progress may be drawn on standard error.</summary>
    public bool IsErrorTerminal { get; }

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; }

    /// <summary>Opens standard input.</summary>
    public Func<Stream> OpenInput { get; init; } = Console.OpenStandardInput;

    /// <summary>Told how far long work is, instead of a bar on standard error: what is being done, units done, and all
    /// units of it, 0 when that is not known. Any thread.</summary>
    public Action<string, long, long>? ShowProgress { get; init; }

    /// <summary>The command line, whose words messages may quote.</summary>
    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>How the command failed; null while it has not.</summary>
    public CliFailure? Failure { get; private set; }

    /// <summary>Called when the first signal asks the program to end.</summary>
    public Action? ToldToEnd { get; init; }

    /// <summary>
    /// Set by a command that ends in steps of its own: gets the number of each interrupt (Ctrl-C, SIGTERM, a closed
    /// terminal), from 1.
    /// Otherwise the first one cancels the command, and the next ends the program at once.
    /// </summary>
    public Action<int>? Interrupted { get; set; }

    /// <summary>The console of this process.</summary>
    public static CliConsole OfProcess()
    {
        // Set there as well, by which those who draw on it know that it may be a terminal.
        var diagnostics = new CliDiagnostics(Console.OpenStandardError());
        Console.SetError(new StreamWriter(diagnostics, new UTF8Encoding(false)) { AutoFlush = true });
        return new CliConsole(
            CliOutput.OfProcess(),
            Console.Error,
            !Console.IsOutputRedirected,
            !Console.IsErrorRedirected,
            TimeProvider.System)
        {
            ToldToEnd = diagnostics.Hurry,
        };
    }

    /// <summary>Writes a line of the result to standard output.</summary>
    public void Print(string line) => Output.WriteLine(Escape(line));

    /// <summary>Says on standard error why the command fails.</summary>
    /// <param name="error">What kind of failure it is; null: only the message says.</param>
    /// <param name="message">Full sentences.</param>
    /// <param name="line">What is written, where scripts look for something of its own; null: the message.</param>
    public void Refuse(FsError? error, string message, string? line = null)
    {
        Failure = new CliFailure(error, message);
        Note(line ?? message);
    }

    /// <summary>Writes a note, warning or diagnostic to standard error, as a line of its own.</summary>
    public void Note(string sentence) => Error.WriteLine(Escape(sentence));

    // A message may have several lines, but a newline in a name from the command line must not begin one.
    private string Escape(string text) => NameText.EscapeLines(Arguments
        .Where(static word => word.Contains('\n', StringComparison.Ordinal) && !string.IsNullOrWhiteSpace(word))
        .Aggregate(text, static (all, word) => all.Replace(word, NameText.Escape(word), StringComparison.Ordinal)));
}
