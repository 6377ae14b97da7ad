using System;
using System.Collections.Frozen;
using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Shared;

/// <summary>A failure whose complete message comes from another process. No errno line is added.</summary>
internal sealed class AlreadyReportedException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">The problem and the next step, in full sentences.</param>
    /// <param name="exitCode">The exit code of scoutfs.</param>
    public AlreadyReportedException(string message, int exitCode)
        : base(message) => ExitCode = exitCode;

    /// <summary>The exit code of scoutfs.</summary>
    public int ExitCode { get; }
}

/// <summary>Reports failures on standard error like Linux scoutfs: diagnostics, then one errno line.</summary>
internal static class CliErrors
{
    // Linux errno values and texts, on Windows too, because scripts compare them.
    private static readonly FrozenDictionary<FsError, (int Number, string Text)> Table =
        new Dictionary<FsError, (int, string)>
        {
            [FsError.None] = (0, "Success"),
            [FsError.NotFound] = (2, "No such file or directory"),
            [FsError.Exists] = (17, "File exists"),
            [FsError.NotDirectory] = (20, "Not a directory"),
            [FsError.IsDirectory] = (21, "Is a directory"),
            [FsError.Invalid] = (22, "Invalid argument"),
            [FsError.Io] = (5, "Input/output error"),
            [FsError.OutOfRange] = (5, "Input/output error"),
            [FsError.Stale] = (116, "Stale file handle"),
            [FsError.Corrupt] = (5, "Input/output error"),
            [FsError.NoBuffers] = (12, "Cannot allocate memory"),
            [FsError.NoSpace] = (28, "No space left on device"),
            [FsError.DeviceNotFound] = (2, "No such file or directory"),
            [FsError.AccessDenied] = (13, "Permission denied"),
            [FsError.DeviceBusy] = (16, "Device or resource busy"),
            [FsError.TooSmall] = (22, "Invalid argument"),
            [FsError.ForeignSignature] = (22, "Invalid argument"),
            [FsError.ReadOnly] = (30, "Read-only file system"),
            [FsError.Misaligned] = (22, "Invalid argument"),
            [FsError.Unsupported] = (95, "Operation not supported"),
            [FsError.VolumeInUse] = (16, "Device or resource busy"),
            [FsError.NotPermitted] = (1, "Operation not permitted"),
            [FsError.Offline] = (61, "No data available"),
            [FsError.Cancelled] = (4, "Interrupted system call"),
            [FsError.Isolated] = (67, "Link has been severed"),
            [FsError.NotEmpty] = (39, "Directory not empty"),
            [FsError.TooManyLinks] = (31, "Too many links"),
            [FsError.NameTooLong] = (36, "File name too long"),
            [FsError.QuotaExceeded] = (122, "Disk quota exceeded"),
            [FsError.NoXattr] = (61, "No data available"),
            [FsError.BufferTooSmall] = (34, "Numerical result out of range"),
            [FsError.FileTooLarge] = (27, "File too large"),
            [FsError.WouldBlock] = (11, "Resource temporarily unavailable"),
            [FsError.PastEnd] = (6, "No such device or address"),
            [FsError.Loop] = (40, "Too many levels of symbolic links"),
            [FsError.Overflow] = (75, "Value too large for defined data type"),
            [FsError.BadAddress] = (14, "Bad address"),
            [FsError.BadHandle] = (9, "Bad file descriptor"),
            [FsError.OtherVolume] = (18, "Invalid cross-device link"),
            [FsError.UnknownRequest] = (25, "Inappropriate ioctl for device"),
            [FsError.FileInUse] = (26, "Text file busy"),
            [FsError.AgentError] = (5, "Input/output error"),
        }.ToFrozenDictionary();

    /// <summary>The Linux errno for an error code. A test verifies that every code has one.</summary>
    public static int NumberOf(FsError error) => Table[error].Number;

    /// <summary>The strerror(3) text for an error code.</summary>
    public static string TextOf(FsError error) => Table[error].Text;

    /// <summary>Maps a Linux errno to an error code, or to an I/O error if none matches.</summary>
    public static FsError ErrorOfNumber(int number) => number switch
    {
        1 => FsError.NotPermitted,
        2 => FsError.NotFound,
        4 => FsError.Cancelled,
        12 => FsError.NoBuffers,
        13 => FsError.AccessDenied,
        16 or 26 => FsError.DeviceBusy,
        17 or 39 => FsError.Exists,
        20 => FsError.NotDirectory,
        21 => FsError.IsDirectory,
        22 or 27 or 36 or 40 => FsError.Invalid,
        28 or 122 => FsError.NoSpace,
        30 => FsError.ReadOnly,
        38 or 95 => FsError.Unsupported,
        _ => FsError.Io,
    };

    /// <summary>Maps a volume, node or .NET file exception to an error code.</summary>
    public static FsError ErrorOf(Exception exception) => exception switch
    {
        VolumeException volume => volume.Error,
        NodeAdminException { Errno: not 0 } node => ErrorOfNumber(node.Errno),
        ExportException export => export.Error,
        ImportException import => import.Error,
        FileNotFoundException or DirectoryNotFoundException => FsError.NotFound,
        UnauthorizedAccessException { InnerException: IOException inner } => ErrorOf(inner),
        UnauthorizedAccessException => FsError.AccessDenied,
        ArgumentException or NotSupportedException or PathTooLongException => FsError.Invalid,
        IOException when (exception.HResult >> 16) == unchecked((short)0x8007) =>
            ErrorOfWindowsNumber(exception.HResult & 0xffff),
        IOException => ErrorOfNumber(exception.HResult),
        _ => FsError.Io,
    };

    /// <summary>Runs a command and reports its failure.</summary>
    /// <param name="name">The command, for the last line.</param>
    /// <param name="console">Where to report.</param>
    /// <param name="failureExitCode">Exit code of a failure.</param>
    /// <param name="run">The command.</param>
    /// <param name="hasLinuxErrno">See <see cref="CliCommand.HasLinuxErrno"/>.</param>
    public static async Task<int> RunAsync(
        string name, CliConsole console, int failureExitCode, Func<Task<int>> run, bool hasLinuxErrno = false)
    {
        FsError error;
        bool isIoFailure = false;
        try
        {
            return await run();
        }
        catch (OutputClosedException)
        {
            return CliExitCodes.BrokenPipe;
        }
        catch (Exception exception) when (exception is VolumeException or NodeAdminException)
        {
            error = ErrorOf(exception);
            isIoFailure = exception is NodeAdminException { Code: StatusCode.DataLoss };
            if (error != FsError.Cancelled)
                console.Refuse(error, exception.Message);
        }
        catch (LinuxFailureException exception)
        {
            return await FailAsLinuxAsync(name, console, exception);
        }
        catch (CliUsageException exception)
        {
            ReportLinuxUsage(name, exception.Message, console);
            return CliExitCodes.Usage;
        }
        catch (AlreadyReportedException exception)
        {
            console.Refuse(error: null, exception.Message);
            return await FlushAsync(console, exception.ExitCode);
        }
        catch (OperationCanceledException)
        {
            error = FsError.Cancelled;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // From local files, during export, pack or unpack.
            error = ErrorOf(exception);
            isIoFailure = exception is ExportException or ImportException or { HResult: CliErrno.Io };
            console.Refuse(error, MessageOf(exception));
        }
        catch (Exception exception)
        {
            ReportFault(console, name, exception);
            return await FlushAsync(console, failureExitCode);
        }

        int exitCode = error == FsError.Cancelled ? CliExitCodes.Interrupted : failureExitCode;
        exitCode = await FlushAsync(console, exitCode);

        // EIO also stands for every failure without an errno of its own, which must not look like a faulty disk.
        if (NumberOf(error) != CliErrno.Io || isIoFailure || hasLinuxErrno)
            console.Note($"scoutfs: {name} failed: {TextOf(error)} ({NumberOf(error)})");
        return exitCode;
    }

    /// <summary>Reports an internal error in one line, with the details needed for a bug report.</summary>
    public static void ReportFault(CliConsole console, string name, Exception exception)
    {
        string place = exception.StackTrace?.Split('\n')[0].Trim() ?? "at an unknown location";
        string text = MessageOf(exception).ReplaceLineEndings(" ");
        console.Refuse(error: null, $"scoutfs: {name} failed with an internal error, please report it: "
            + $"{exception.GetType().Name} {place}: {text}");
    }

    /// <summary>An exception's message, without the parameter name that .NET appends.</summary>
    public static string MessageOf(Exception exception)
    {
        string message = exception.Message;
        int end = exception is ArgumentException ? message.IndexOf(" (Parameter '", StringComparison.Ordinal) : -1;
        return end < 0 ? message : message[..end];
    }

    /// <summary>Flushes standard output.</summary>
    /// <returns>The given exit code, 141 on a broken pipe, or 1 instead of 0 on any other write error.</returns>
    public static async Task<int> FlushAsync(CliConsole console, int exitCode)
    {
        try
        {
            await console.Output.FlushAsync();
            return exitCode;
        }
        catch (OutputClosedException)
        {
            return CliExitCodes.BrokenPipe;
        }
        catch (IOException exception)
        {
            console.Refuse(FsError.Io, exception.Message);
            return exitCode == 0 ? 1 : exitCode;
        }
    }

    /// <summary>Reports a usage error.</summary>
    /// <returns>64, or 1 if the command is missing or unknown.</returns>
    public static int ReportUsage(RootCommand root, ParseResult parse, string[] args, CliConsole console)
    {
        var command = parse.CommandResult.Command;
        if (command == root)
        {
            if (args.Length > 0)
                console.Note($"scoutfs: unrecognized command: '{args[0]}'");
            else
                console.Note($"{root.Description}\n");
            WriteUsage(root, console.Error);
            if (args.Length > 0 && CliSuggestions.FindMeant(root, root, args[0]) is { } meant)
                console.Note($"\nDid you mean \"{meant}\"?");
            return 1;
        }

        string name = NameOf(parse);
        if (command is CliCommand { IsOfLinux: true } ofLinux)
        {
            ReportLinuxUsage(name, MessageOf(ofLinux, parse), console);
            return CliExitCodes.Usage;
        }

        string[] messages = [.. MessagesOf(root, parse, args)];
        console.Refuse(
            FsError.Invalid,
            string.Join("; ", messages),
            string.Join('\n', messages.Select(message => $"{name}: {message}")));
        console.Note($"Try `scoutfs {name} --help' for more information.");
        return CliExitCodes.Usage;
    }

    /// <summary>Reports a usage error in the format of Linux scoutfs.</summary>
    public static void ReportLinuxUsage(string name, string message, CliConsole console)
    {
        console.Refuse(FsError.Invalid, message, $"{name}: {message}");
        console.Note($"Try `{name} --help' or `{name} --usage' for more information.");
    }

    /// <summary>
    /// Finds the first unknown option, which System.CommandLine parses as an operand. A file name that looks like an
    /// option must follow --.
    /// </summary>
    public static string? FindUnknownOption(ParseResult parse, string[] args)
    {
        var operands = parse.CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(result => result.Tokens)
            .Select(token => token.Value)
            .Concat(parse.UnmatchedTokens)
            .ToHashSet();
        return args.TakeWhile(arg => arg != "--")
            .FirstOrDefault(arg => arg.Length > 1 && arg[0] == '-' && operands.Contains(arg));
    }

    private static async Task<int> FailAsLinuxAsync(string name, CliConsole console, LinuxFailureException failure)
    {
        // Print our advice first, then the Linux scoutfs message that scripts expect.
        string[] lines = [.. new[] { failure.Advice, failure.Message }.Where(static line => line.Length > 0)];
        if (lines.Length > 0)
            console.Refuse(ErrorOfNumber(failure.Errno), lines[0], string.Join('\n', lines));
        int exitCode = await FlushAsync(console, 1);
        console.Note($"scoutfs: {name} failed: {CliErrno.Describe(failure.Errno)}");
        return exitCode;
    }

    private static string MessageOf(CliCommand command, ParseResult parse)
    {
        foreach (var argument in command.Arguments)
        {
            bool isMissing = parse.GetResult(argument) is not { Tokens.Count: > 0 };
            if (isMissing && command.MissingOperands.TryGetValue(argument, out string? message))
                return message;
        }

        return parse.Errors[0].Message;
    }

    private static FsError ErrorOfWindowsNumber(int number) => number switch
    {
        2 or 3 => FsError.NotFound,
        5 => FsError.AccessDenied,
        19 => FsError.ReadOnly,
        32 or 33 => FsError.DeviceBusy,
        39 or 112 => FsError.NoSpace,
        80 or 183 => FsError.Exists,
        123 => FsError.Invalid,
        267 => FsError.NotDirectory,
        1314 => FsError.NotPermitted,
        _ => FsError.Io,
    };

    private static IEnumerable<string> MessagesOf(RootCommand root, ParseResult parse, string[] args)
    {
        var command = parse.CommandResult.Command;
        if (FindUnknownOption(parse, args) is { } option)
        {
            string name = option.Split('=')[0];
            string? near = NearestName.Find(
                name, command.Options.SelectMany(known => known.Aliases.Prepend(known.Name)).Where(IsLong));
            string hint = near is null || !IsLong(name) ? string.Empty : $"; did you mean {near}?";
            return [$"unrecognized option '{option}'{hint}"];
        }

        if (command.Action is not null)
            return parse.Errors.Select(error => error.Message).Distinct();
        string known = string.Join(", ", command.Subcommands.Where(c => !c.Hidden).Select(c => c.Name));
        if (parse.UnmatchedTokens.Count == 0)
            return [$"a command is missing; choose from {known}"];
        string typed = parse.UnmatchedTokens[0];
        string? line = CliSuggestions.FindMeant(root, command, typed);
        string meant = line is null ? string.Empty : $". Did you mean \"{line}\"?";
        return [$"unrecognized command: '{typed}'; choose from {known}{meant}"];
    }

    private static bool IsLong(string option) => option.StartsWith("--", StringComparison.Ordinal);

    private static string NameOf(ParseResult parse)
    {
        var names = new Stack<string>();
        var result = parse.CommandResult;
        while (result?.Parent is not null)
        {
            names.Push(result.Command.Name);
            result = result.Parent as CommandResult;
        }

        return string.Join(' ', names);
    }

    private static void WriteUsage(RootCommand root, TextWriter writer)
    {
        writer.WriteLine("Usage: scoutfs COMMAND [OPTIONS] [OPERANDS]");
        writer.WriteLine();
        CliCommandGroups.Write(root, writer);
    }
}
