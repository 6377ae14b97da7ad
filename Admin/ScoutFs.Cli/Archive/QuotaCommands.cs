using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Cli.Archive;

/// <summary><c>quota-add</c>, <c>quota-del</c>, <c>quota-list</c>, <c>quota-wipe</c> and <c>quota-restore</c>: manage
/// quota rules.</summary>
internal static class QuotaCommands
{
    private const string Listing = "GET_QUOTA_RULES ioctl failed";
    private const string Changing = "MOD_QUOTA_RULE ioctl failed";

    private const string RuleNote =
        "A rule has the form \"PRIO NAME NAME NAME OP LIMIT FLAG\". The three names, each VALUE,SOURCE,SELECT, "
        + "identify the total (of xattrs tagged totl) that is compared with LIMIT. SOURCE is L for the literal value, "
        + "or P, U or G for the project, user or group ID of the file. SELECT is S to match only when that ID "
        + "equals VALUE, otherwise -. OP is I for creating inodes or D for writing data. FLAG is C to compare the "
        + "total's count instead of its sum, otherwise -. If several rules match, the highest applies, by PRIO first.";

    private const string Example = "\"7 0,L,- 0,U,- 0,L,- D 1073741824 -\"";

    /// <summary>Creates the five commands.</summary>
    public static IEnumerable<Command> Create()
    {
        yield return CreateChange(
            "quota-add", "Adds a quota rule.", "Deny writes once the owner's total 0.UID.0 reaches 1 GiB", true);
        yield return CreateChange(
            "quota-del", "Deletes a quota rule.", "Give the whole rule, as quota-list prints it", false);
        yield return CreateList();
        yield return CreateWipe();
        yield return CreateRestore();
    }

    private static CliCommand CreateChange(string name, string description, string meaning, bool isAdded)
    {
        var command = Create(name, description, new CliExample($"{name} -p /mnt/archive -r {Example}", meaning));
        command.Notes.Add(RuleNote);
        var path = AddRequiredPath(command);
        var line = command.AddOption("RULE", "The rule, quoted as one argument.", "--rule", "-r");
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
            "Lists the quota rules of a volume, highest precedence first.",
            new CliExample("quota-list -p /mnt/archive > rules", "Save the rules for quota-restore"));
        command.Notes.Add(RuleNote);
        var path = AddRequiredPath(command);
        var unsorted = command.AddFlag("List the rules in storage order.", "--unsorted", "-U");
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
            new CliExample("quota-wipe -p /mnt/archive", "Remove all limits"));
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
            "Adds quota rules from standard input, one per line, in the format of quota-list.",
            new CliExample("quota-restore -p /mnt/archive < rules", "Restore saved rules"));
        var path = AddRequiredPath(command);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            using var lines = new StreamReader(console.OpenInput());

            // Parse every rule before adding any: a partial rule set would limit the wrong users.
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
        command.Notes.Add("Requires administrator privileges and a volume of format version 2.");
        return command;
    }

    // The path has no default, so that quotas are not changed on the wrong volume by accident.
    private static Func<ParseResult, string> AddRequiredPath(CliCommand command)
    {
        var option = command.AddOption(
            "PATH", "A regular file or directory of the mounted volume. Required.", "--path", "-p");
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
