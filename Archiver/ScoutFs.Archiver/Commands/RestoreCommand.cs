using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Explorer;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Sessions;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>restore</c>: makes a new file or tree from a deleted or earlier one, or fills in a tree.</summary>
internal static class RestoreCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "restore",
            "Restores deleted files and directories, or earlier versions. It never overwrites a file. "
            + "Repeat the command to resume an interrupted restore of a directory.");
        var paths = command.AddPaths(ArgumentArity.OneOrMore, "Paths that files or directories have or had.");
        var to = command.AddValue<string?>(
            "--to",
            "PATH",
            "The new path, on the volume. Without --missing, it must be unused, an unfinished restore, or root's "
            + "empty directory of mode 0700. [default: PATH]");
        var at = command.AddOption(TimeOption.Create(
            "The newest state archived up to a time, such as 2026-05-01T12:00Z. [default: the newest]"));
        var version = command.AddValue<string?>("--version", "VERSION", "A version as \"versions\" lists it.");
        var all = command.AddFlag(
            "--all", "Also restore what was deleted from a directory earlier, unless its name was used again.");
        var missing = command.AddFlag("--missing", "Restore only what an existing directory lacks.");
        var offline = command.AddFlag("--offline", "Do not recall the data.");
        var dryRun = command.AddFlag("--dry-run", "Print what would be restored, but restore nothing.");
        var from = command.AddOption(HistorySearch.FromOption());
        _ = command.AddConfig();
        var json = command.AddFlag("--json", FileOutput.JsonHelp);
        command.Validators.Add(result =>
        {
            if (result.GetResult(at) is not null && result.GetResult(version) is not null)
                result.AddError("Give either --at or --version.");
            if (result.GetResult(paths)?.Tokens.Count > 1 && (result.GetResult(to) ?? result.GetResult(version)) is { })
                result.AddError("--to and --version take one PATH.");
            if (result.GetResult(to)?.Tokens is [{ Value: "" }])
                result.AddError("The path of --to is empty.");
        });
        command.ForUsers(paths, (parse, cancellationToken) =>
        {
            HistorySearch.RefuseFrom(parse.GetValue(from));
            var (wanted, output) = (Read(parse), OutputOf(parse));
            return output.RunAsync(() => new UserRequests(output).RestoreAsync(wanted, cancellationToken));
        });
        return command.WithSession((session, parse, end) => RunAsync(session, Read(parse), OutputOf(parse), end));

        FileOutput OutputOf(ParseResult parse) =>
            new(parse.GetValue(dryRun) ? "restorable" : "restored", parse.GetValue(json));

        RestoreRequest Read(ParseResult parse) => new(parse.GetRequiredValue(paths), parse.GetValue(to))
        {
            At = TimeOption.Read(parse, at),
            Version = parse.GetValue(version),
            From = parse.GetValue(from),
            All = parse.GetValue(all),
            IsFilling = parse.GetValue(missing),
            IsOffline = parse.GetValue(offline),
            IsDry = parse.GetValue(dryRun),
        };
    }

    /// <summary>Runs the command, and returns its exit code.</summary>
    public static async Task<int> RunAsync(
        ArchiverSession session, RestoreRequest wanted, FileOutput output, CancellationToken cancellationToken)
    {
        var restore = await PathRestore.OpenAsync(session, wanted, user: null, output, cancellationToken);
        return await output.RunAsync(() => restore.RunAsync(cancellationToken));
    }
}
