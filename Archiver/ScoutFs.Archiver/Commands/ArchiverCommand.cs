using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Explorer;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Settings;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Commands;

/// <summary>A command that reads the configuration. Help lists its options in the order of their addition.</summary>
internal sealed class ArchiverCommand(ArchiverHost host, string name, string description) : Command(name, description)
{
    private const string Config = "--config";

    // The commands that the journal records, besides the files that any command recalls, releases or restores.
    private static readonly HashSet<string> Changes =
    [
        "pin", "unpin", "restore", "clean", "retention", "adopt", "retire", "rebuild", "upgrade", "add-key",
        "remove-key", "usage", "policy set", "policy remove", "quota set", "quota remove", "tape label", "tape reuse",
        "tape forget", "tape import", "tape export", "tape close", "tape reopen", "tape repack", "tape disable",
        "tape enable", "tape takeover", "tape upgrade", "tape recover", "tape scan", "tape cancel", "init",
    ];

    private (Func<ParseResult, bool> Applies, Func<ParseResult, CancellationToken, Task<int>> Run)? _request;

    /// <summary>The options without any of which the command changes nothing; empty: there are none.</summary>
    public IReadOnlyList<Option> ChangingOptions { get; set; } = [];

    private string Words =>
        Parents.FirstOrDefault() is { } group && group.Parents.Any() ? $"{group.Name} {Name}" : Name;

    private Actor Actor => new(host.User, $"scoutfs-archiver {Words}");

    /// <summary>Rejects empty paths and unknown options, which the parser would take for paths: a command must not
    /// change files although the user typed "--dry-run".</summary>
    public static void ValidatePaths(Argument paths) => paths.Validators.Add(result =>
    {
        foreach (string path in result.Tokens.Select(token => token.Value))
        {
            if (path.Length == 0)
                result.AddError("A path is empty.");
            else if (path[0] == '-')
                result.AddError($"Unknown option '{path}'. For a file of that name write './{path}'.");
        }
    });

    /// <summary>Adds an option.</summary>
    public Option<T> AddOption<T>(Option<T> option)
    {
        Add(option);
        return option;
    }

    /// <summary>Adds an option without a value.</summary>
    public Option<bool> AddFlag(string option, string help) => AddValue<bool>(option, null, help);

    /// <summary>Adds an option with a value.</summary>
    public Option<T> AddValue<T>(string option, string? value, string help) =>
        AddOption(new Option<T>(option) { Description = help, HelpName = value });

    /// <summary>Adds the option that names the configuration file.</summary>
    public Option<string?> AddConfig() =>
        AddValue<string?>(Config, "FILE", $"Configuration file. [default: {ArchiverConfiguration.DefaultFile}]");

    /// <summary>Adds an operand.</summary>
    public Argument<T> AddOperand<T>(string operand, ArgumentArity arity, string help)
    {
        var argument = new Argument<T>(operand) { Description = help, Arity = arity };
        Add(argument);
        return argument;
    }

    /// <summary>Adds the operand PATH.</summary>
    public Argument<string[]> AddPaths(ArgumentArity arity, string help)
    {
        var paths = AddOperand<string[]>("PATH", arity, help);
        ValidatePaths(paths);
        return paths;
    }

    /// <summary>Sets what <see cref="WithSession"/> does instead, without a configuration, for an ordinary user's
    /// paths or if a flag is given.</summary>
    public void ForUsers(
        Argument<string[]> paths, Func<ParseResult, CancellationToken, Task<int>> run, Option<bool>? flag = null) =>
        _request = (
            parse => (flag is not null && parse.GetValue(flag))
                || parse.GetRequiredValue(paths).Any(VerbAddress.IsOfOtherUser),
            run);

    /// <summary>Reads the configuration that a command line names.</summary>
    public ArchiverSettings ReadSettings(ParseResult parse) => host.ReadSettings(parse.GetValue<string?>(Config));

    /// <summary>Sets the action, which returns the exit code.</summary>
    public Command WithAction(Func<ParseResult, CancellationToken, Task<int>> run)
    {
        SetAction(run);
        return this;
    }

    /// <summary>Sets an action that needs no volume. Its failures are recorded for <c>status</c>.</summary>
    public Command WithStores(Func<TrackedStores, ParseResult, CancellationToken, Task<int>> run) =>
        WithAction((parse, end) =>
        {
            var stores = new TrackedStores(host) { Change = IsChange(parse) ? (Actor, ArgumentsOf(parse)) : null };
            return stores.TrackAsync(parse.GetValue<string?>(Config), Words, () => run(stores, parse, end));
        });

    /// <summary>Sets an action on the configured volume, or that of an operand, and the archive. Its failures are
    /// recorded for <c>status</c>.</summary>
    public Command WithSession(
        Func<ArchiverSession, ParseResult, CancellationToken, Task<int>> run, Argument<string>? volume = null) =>
        WithAction(async (parse, end) =>
        {
            if (_request is var (applies, request) && applies(parse))
                return await request(parse, end);
            if (Arguments is [Argument<string[]> { Name: "PATH" } paths]
                && parse.GetValue(paths)?.Any(VerbAddress.IsOfOtherUser) == true)
            {
                throw new NodeException(
                    $"Only an administrator can run \"{Words}\". The archiver copies changed files by itself, and "
                    + "\"scoutfs-archiver state\" shows the state of your files.",
                    ExitCodes.Usage);
            }

            await using var session = await ArchiverSession.OpenAsync(
                host, parse.GetValue<string?>(Config), end, volume is null ? null : parse.GetRequiredValue(volume));
            session.BeginJournal(Actor);
            int? exitCode = null;
            try
            {
                exitCode = await (IsDry(parse) || Name is "status" or "state" or "usage" or "history"
                    ? run(session, parse, end)
                    : session.Stores.Failures.TrackAsync(session.Volume, Words, () => run(session, parse, end)));
                return exitCode.Value;
            }
            catch (NodeException)
            {
                // The command was refused.
                exitCode = ExitCodes.Usage;
                throw;
            }
            finally
            {
                if (IsChange(parse) && exitCode != ExitCodes.Usage)
                    session.Stores.Journal.NoteCommand(ArgumentsOf(parse) + (exitCode == 0 ? "" : " (failed)"));
            }
        });

    private string ArgumentsOf(ParseResult parse) =>
        string.Join(' ', parse.Tokens.Skip(Words.Split(' ').Length).Select(token => token.Value));

    private bool IsDry(ParseResult parse) =>
        Options.OfType<Option<bool>>().Any(flag => flag.Name == "--dry-run" && parse.GetValue(flag));

    private bool IsChange(ParseResult parse) => Changes.Contains(Words) && !IsDry(parse)
        && (ChangingOptions is [] || ChangingOptions.Any(option => parse.GetResult(option) is { Implicit: false }));
}
