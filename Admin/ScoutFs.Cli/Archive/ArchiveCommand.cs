using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Threading.Tasks;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Archive;

/// <summary>What the commands of scoutfs(8) on mounts have in common (archive §12.1).</summary>
internal static class ArchiveCommand
{
    private const string MissingPath = "must provide file path";

    // Where a command without --path looks for its volume.
    private const string PathVariable = "SCOUTFS_MOUNT_PATH";

    /// <summary>A command.</summary>
    public static CliCommand Create(string name, string description, params CliExample[] examples)
    {
        var command = new CliCommand(name, description) { IsOfLinux = true };
        command.Examples.AddRange(examples);
        return command;
    }

    /// <summary>Adds an operand.</summary>
    /// <param name="command">The command.</param>
    /// <param name="name">Name in help.</param>
    /// <param name="description">What it is.</param>
    /// <param name="missing">What is said when it is missing; null: it need not be there.</param>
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
    /// <returns>Reads it.</returns>
    public static Func<ParseResult, string> AddPath(this CliCommand command)
    {
        var option = command.AddOption(
            "PATH",
            $"Any file or directory of the mounted volume. [default: {PathVariable}, or the working directory]",
            "--path",
            "-p");
        return parse => parse.GetValue(option) is { Length: > 0 } given
            ? given
            : Environment.GetEnvironmentVariable(PathVariable) is { Length: > 0 } usual ? usual : ".";
    }

    /// <summary>Adds the option for JSON.</summary>
    /// <returns>Makes the command's output.</returns>
    public static Func<ParseResult, CliConsole, ArchiveOutput> AddJson(this CliCommand command)
    {
        var option = CliJson.Option("Print JSON, an object a line.");
        command.Add(option);
        return (parse, console) => new ArchiveOutput(console, parse.GetValue(option));
    }

    /// <summary>Reads a number, or a size with a suffix.</summary>
    /// <exception cref="LinuxFailureException">It is none.</exception>
    public static ulong ToNumber(string text)
    {
        if (NumberParser.TryParseSize(text, out ulong value) is not { } fault)
            return value;
        bool isSuffix = fault.StartsWith("unknown suffix", StringComparison.Ordinal);
        throw new LinuxFailureException(isSuffix ? CliErrno.OutOfRange : CliErrno.Invalid, fault);
    }

    /// <summary>Reads an option's number; null when it is not there.</summary>
    public static ulong? GetNumber(this ParseResult parse, Option<string?> option) =>
        parse.GetValue(option) is { } text ? ToNumber(text) : null;

    /// <summary>Reads an option's number that must be there.</summary>
    /// <exception cref="CliUsageException">It is not.</exception>
    public static ulong RequireNumber(this ParseResult parse, Option<string?> option, string what) =>
        parse.GetNumber(option) ?? throw new CliUsageException($"must provide {what} with {option.Name}");

    /// <summary>Reads a data_version that must be there.</summary>
    public static ulong RequireVersion(this ParseResult parse, Option<string?> option) =>
        parse.RequireNumber(option, "data version");

    /// <summary>Reads a time, "SECONDS.NANOSECONDS" with plain numbers.</summary>
    /// <exception cref="LinuxFailureException">It is none.</exception>
    public static Time? GetTime(this ParseResult parse, Option<string?> option)
    {
        if (parse.GetValue(option) is not { } text)
            return null;
        string[] parts = text.Split('.');
        uint nanoseconds = 0;
        bool isGood = long.TryParse(
            parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long seconds)
            && (parts.Length == 1 || (parts.Length == 2
                && uint.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out nanoseconds)));
        return isGood
            ? new Time { Seconds = seconds, Nanoseconds = nanoseconds }
            : throw new LinuxFailureException(
                CliErrno.Invalid, $"invalid time '{text}', try SECONDS.NANOSECONDS, for example 1500000000.5");
    }

    /// <summary>Makes a call; when it fails, so does the command, in the words of Linux.</summary>
    /// <param name="what">What Linux says before the error: "release ioctl failed".</param>
    /// <param name="call">The call.</param>
    /// <param name="errno">What the command ends with; null: what the call did.</param>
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

    /// <summary>Makes a call without a result.</summary>
    public static Task CallAsync(string what, Func<Task> call) => CallAsync(what, async () =>
    {
        await call();
        return true;
    });

    /// <summary>Prints a list while it comes.</summary>
    /// <param name="what">What Linux says before the error.</param>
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
