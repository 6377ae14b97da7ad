using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Archive;

/// <summary><c>quota-add</c>, <c>quota-del</c>, <c>quota-list</c>, <c>quota-wipe</c>, <c>quota-restore</c>: rules that
/// limit how much may be in a volume.</summary>
internal static class QuotaCommands
{
    private const string Listing = "GET_QUOTA_RULES ioctl failed";
    private const string Changing = "MOD_QUOTA_RULE ioctl failed";

    private const string RuleNote =
        "A rule is a line \"PRIO NAME NAME NAME OP LIMIT FLAG\". The names, each VALUE,SOURCE,SELECT, say which total "
        + "(xattrs tagged totl) is compared with the limit: SOURCE is L for the value itself, P, U or G for project, "
        + "user or group of who asks; with SELECT S the rule counts for that value of the source alone, else -. OP is "
        + "I for creating files, D for writing. FLAG is C to compare the total's count, else -. Of the rules that "
        + "match, the greatest counts, PRIO first.";

    private const string Example = "\"7 0,L,- 0,U,- 0,L,- D 1073741824 -\"";

    /// <summary>All five.</summary>
    public static IEnumerable<Command> Create()
    {
        yield return CreateChange(
            "quota-add", "Adds a quota rule.", "Whoever has a total of 1 GiB under 0.UID.0 writes no more", true);
        yield return CreateChange(
            "quota-del", "Deletes a quota rule, named in full.", "The rule, as quota-list shows it", false);
        yield return CreateList();
        yield return CreateWipe();
        yield return CreateRestore();
    }

    private static CliCommand CreateChange(string name, string description, string meaning, bool isAdded)
    {
        var command = Create(name, description, new CliExample($"{name} -p /mnt/archive -r {Example}", meaning));
        command.Notes.Add(RuleNote);
        var path = AddRequiredPath(command);
        var line = command.AddOption("RULE", "The rule, one word for the shell.", "--rule", "-r");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            string volume = path(parse);
            var rule = Parse(console, parse.GetValue(line) ?? throw new CliUsageException("must provide rule"));
            using var opened = await ArchiveFile.OpenAsync(volume, false, cancellationToken);
            await ArchiveCommand.CallAsync(
                Changing, () => opened.ChangeQuotaRuleAsync(rule, isAdded, cancellationToken));
            return 0;
        });
        return command;
    }

    private static CliCommand CreateList()
    {
        var command = Create(
            "quota-list",
            "Lists the quota rules of a volume, those first that decide.",
            new CliExample("quota-list -p /mnt/archive > rules", "Also to give them to quota-restore later"));
        command.Notes.Add(RuleNote);
        var path = AddRequiredPath(command);
        var unsorted = command.AddFlag("In the order in which they are stored.", "--unsorted", "-U");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            var rules = await ListAsync(opened, cancellationToken);
            if (!parse.GetValue(unsorted))
                rules.Sort(QuotaRuleText.Order);
            using var print = output(parse, console);
            foreach (var rule in rules)
            {
                string line = QuotaRuleText.Format(rule);
                print.PrintEntry(() => line, json => json.Member("rule", line.Trim()));
            }

            return 0;
        });
        return command;
    }

    private static CliCommand CreateWipe()
    {
        var command = Create(
            "quota-wipe",
            "Deletes all quota rules of a volume.",
            new CliExample("quota-wipe -p /mnt/archive", "Nothing limits its users any more"));
        var path = AddRequiredPath(command);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            foreach (var rule in await ListAsync(opened, cancellationToken))
            {
                await ArchiveCommand.CallAsync(
                    Changing, () => opened.ChangeQuotaRuleAsync(rule, isAdded: false, cancellationToken));
            }

            return 0;
        });
        return command;
    }

    private static CliCommand CreateRestore()
    {
        var command = Create(
            "quota-restore",
            "Adds the quota rules that it reads, a line each, as quota-list has printed them.",
            new CliExample("quota-restore -p /mnt/archive < rules", "All of a file"));
        var path = AddRequiredPath(command);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var lines = new StreamReader(console.OpenInput());

            // All of them or none: half the rules limit other people than all do.
            var rules = new List<QuotaRule>();
            while (await lines.ReadLineAsync(cancellationToken) is { } line)
            {
                if (!string.IsNullOrWhiteSpace(line))
                    rules.Add(Parse(console, line));
            }

            foreach (var rule in rules)
            {
                await ArchiveCommand.CallAsync(
                    Changing, () => opened.ChangeQuotaRuleAsync(rule, isAdded: true, cancellationToken));
            }

            return 0;
        });
        return command;
    }

    private static CliCommand Create(string name, string description, CliExample example)
    {
        var command = ArchiveCommand.Create(name, description, example);
        command.Notes.Add("Needs an administrator, and a volume of format version 2.");
        return command;
    }

    // These must not be meant for another volume by mistake.
    private static Func<ParseResult, string> AddRequiredPath(CliCommand command)
    {
        var option = command.AddOption("PATH", "Any file or directory of the mounted volume.", "--path", "-p");
        return parse => parse.GetValue(option) ?? throw new CliUsageException("must provide file path");
    }

    private static async Task<List<QuotaRule>> ListAsync(IArchiveFile opened, CancellationToken cancellationToken)
    {
        var rules = new List<QuotaRule>();
        _ = await ArchiveCommand.ListAsync(Listing, opened.ListQuotaRulesAsync(cancellationToken), rules.Add);
        return rules;
    }

    private static QuotaRule Parse(CliConsole console, string line)
    {
        if (QuotaRuleText.TryParse(line, out var rule) is not { } fault)
            return rule;

        // On standard output, as on Linux.
        console.Print($"{fault} in rule:\n\t{line}");
        throw new LinuxFailureException(CliErrno.Invalid, "");
    }
}
