using System;
using System.Diagnostics;
using System.Threading.Tasks;

namespace ScoutFs.Platform.Processes;

/// <summary>Lets a parent process tell a child's errors from its warnings, which both go to standard error.</summary>
/// <remarks>Their position cannot tell them apart, because standard output and standard error are separate pipes that
/// the parent reads in any order.</remarks>
public static class MarkedErrors
{
    /// <summary>Starts each line of an error. Messages escape control characters, so no warning starts with it.
    /// </summary>
    public const char Mark = '\u0015';

    /// <summary>Starts a line that reports progress, and replaces the previous such line.</summary>
    public const char ProgressMark = '\u0016';

    private const string Variable = "SCOUTFS_MARK_ERRORS";

    /// <summary>Whether the parent process expects the marks.</summary>
    public static bool IsRequested => Environment.GetEnvironmentVariable(Variable) is not null;

    /// <summary>Makes a child process mark its errors.</summary>
    public static void Request(ProcessStartInfo child) => child.Environment[Variable] = "1";

    /// <summary>Writes the reason for a nonzero exit code to standard error.</summary>
    public static Task WriteAsync(string message) => Console.Error.WriteLineAsync(Format(message));

    /// <summary>Writes a warning or notice to standard error. It cannot be canceled, so Ctrl-C drops no message.
    /// </summary>
    public static Task NoteAsync(string message) => Console.Error.WriteLineAsync(message);

    /// <summary>Marks such a reason if that was requested, for a caller that writes it itself.</summary>
    public static string Format(string message) =>
        IsRequested ? Mark + message.ReplaceLineEndings($"\n{Mark}") : message;
}
