using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Threading.Tasks;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Archive;

/// <summary>Shared helpers for the scoutfs(8) commands that operate on a mounted volume.</summary>
internal static class ArchiveCommand
{
    private const string MissingPath = "must provide file path";

    // Environment variable that supplies the default for --path.
    private const string PathVariable = "SCOUTFS_MOUNT_PATH";

    /// <summary>Creates a command that mirrors one of Linux scoutfs.</summary>
    public static CliCommand Create(string name, string description, params CliExample[] examples)
    {
        var command = new CliCommand(name, description) { IsOfLinux = true, HasLinuxErrno = true };
        command.Examples.AddRange(examples);
        return command;
    }

    /// <summary>Adds an operand.</summary>
    /// <param name="command">The command.</param>
    /// <param name="name">Name in help.</param>
    /// <param name="description">Help text.</param>
    /// <param name="missing">Error message if the operand is missing; null if it is optional.</param>
    public static Argument<string?> AddOperand(
        this CliCommand command, string name, string description, string? missing = MissingPath)
    {
        var operand = new Argument<string?>(name)
        {
            Description = description,
            Arity = missing is null ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne,
        };
        command.Add(operand);
        if (missing is not null)
            command.MissingOperands[operand] = missing;
        return operand;
    }

    /// <summary>Adds an option with a value.</summary>
    public static Option<string?> AddOption(
        this CliCommand command, string value, string description, string name, params string[] others)
    {
        var option = new Option<string?>(name, others) { HelpName = value, Description = description };
        command.Add(option);
        return option;
    }

    /// <summary>Adds an option without a value.</summary>
    public static Option<bool> AddFlag(
        this CliCommand command, string description, string name, params string[] others)
    {
        var option = new Option<bool>(name, others) { Description = description };
        command.Add(option);
        return option;
    }

    /// <summary>Adds the option that names a volume.</summary>
    /// <returns>A function that reads the path from the parse result.</returns>
    public static Func<ParseResult, string> AddPath(this CliCommand command)
    {
        var option = command.AddOption(
            "PATH",
            $"A regular file or directory of the mounted volume. [default: {PathVariable}, or the working directory]",
            "--path",
            "-p");
        return parse => parse.GetValue(option) is { Length: > 0 } given
            ? given
            : Environment.GetEnvironmentVariable(PathVariable) is { Length: > 0 } usual ? usual : ".";
    }

    /// <summary>Adds the --json option.</summary>
    /// <returns>A function that creates the command's output writer.</returns>
    public static Func<ParseResult, CliConsole, ArchiveOutput> AddJson(this CliCommand command)
    {
        var option = CliJson.Option("Print JSON, one object per line.");
        command.Add(option);
        return (parse, console) => new ArchiveOutput(console, parse.GetValue(option));
    }

    /// <summary>Parses a number, or a size with a suffix.</summary>
    /// <exception cref="LinuxFailureException">The text is not a valid number.</exception>
    public static ulong ToNumber(string text)
    {
        if (NumberParser.TryParseSize(text, out ulong value) is not { } fault)
            return value;
        bool isSuffix = fault.StartsWith("unknown suffix", StringComparison.Ordinal);
        throw new LinuxFailureException(isSuffix ? CliErrno.OutOfRange : CliErrno.Invalid, fault);
    }

    /// <summary>Parses a numeric option; returns null if it was not given.</summary>
    public static ulong? GetNumber(this ParseResult parse, Option<string?> option) =>
        parse.GetValue(option) is { } text ? ToNumber(text) : null;

    /// <summary>Parses a required numeric option.</summary>
    /// <exception cref="CliUsageException">The option is missing.</exception>
    public static ulong RequireNumber(this ParseResult parse, Option<string?> option, string what) =>
        parse.GetNumber(option) ?? throw new CliUsageException($"must provide {what} with {option.Name}");

    /// <summary>Parses a required data_version option.</summary>
    public static ulong RequireVersion(this ParseResult parse, Option<string?> option) =>
        parse.RequireNumber(option, "data version");

    /// <summary>Parses "SECONDS.NANOSECONDS", where both parts are integers.</summary>
    /// <exception cref="LinuxFailureException">The value is not a valid time.</exception>
    public static Time? GetTime(this ParseResult parse, Option<string?> option)
    {
        if (parse.GetValue(option) is not { } text)
            return null;
        string[] parts = text.Split('.');
        uint nanoseconds = 0;
        bool isValid = long.TryParse(
            parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long seconds)
            && (parts.Length == 1 || (parts.Length == 2
                && uint.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out nanoseconds)));
        return isValid
            ? new Time { Seconds = seconds, Nanoseconds = nanoseconds }
            : throw new LinuxFailureException(
                CliErrno.Invalid, $"invalid time '{text}', try SECONDS.NANOSECONDS, for example 1500000000.5");
    }

    /// <summary>Runs a call and reports a failure in the format of Linux scoutfs.</summary>
    /// <param name="what">Prefix of the error message, such as "release ioctl failed".</param>
    /// <param name="call">The call.</param>
    /// <param name="errno">The errno that the command fails with; null for that of the call.</param>
    public static async Task<T> CallAsync<T>(string what, Func<Task<T>> call, int? errno = null)
    {
        try
        {
            return await call();
        }
        catch (ArchiveCallException exception)
        {
            throw new LinuxFailureException(
                errno ?? exception.Errno, $"{what}: {CliErrno.Describe(exception.Errno)}", exception.Message);
        }
    }

    /// <summary>Runs a call that has no result.</summary>
    public static Task CallAsync(string what, Func<Task> call) => CallAsync(what, async () =>
    {
        await call();
        return true;
    });

    /// <summary>Prints the entries of a list as they arrive.</summary>
    /// <param name="what">Prefix of the error message.</param>
    /// <param name="list">The list.</param>
    /// <param name="print">Prints an entry.</param>
    /// <returns>0, the exit code.</returns>
    public static async Task<int> ListAsync<T>(string what, IAsyncEnumerable<T> list, Action<T> print)
    {
        await CallAsync(what, async () =>
        {
            await foreach (var entry in list)
                print(entry);
        });
        return 0;
    }
}
