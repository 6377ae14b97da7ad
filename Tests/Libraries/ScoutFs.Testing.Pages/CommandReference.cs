using System;
using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;
using System.Linq;
using NUnit.Framework;
using static ScoutFs.Testing.Pages.ReferencePage;

namespace ScoutFs.Testing.Pages;

/// <summary>Formats System.CommandLine commands as Markdown.</summary>
internal static class CommandReference
{
    /// <summary>Formats a table of the everyday commands and one of the rest, with links to their sections.</summary>
    public static string[] Indexes(string parent, IReadOnlyList<Command> commands, string[] everyday) =>
    [
        Index("Everyday command", parent, commands.Where(command => everyday.Contains(command.Name))),
        Index("Advanced command", parent, commands.Where(command => !everyday.Contains(command.Name))),
    ];

    /// <summary>Formats the first sentence of a command's description.</summary>
    public static string PurposeOf(Command command) =>
        Plain(command.Description?.Split('\n')[0].Split(". ")[0].TrimEnd('.'));

    /// <summary>Formats the sections of one page's commands and of their subcommands.</summary>
    /// <remarks>An argument that many commands share is described once, and their usage lines name it.</remarks>
    /// <param name="program">The name of the program.</param>
    /// <param name="commands">The commands.</param>
    /// <param name="more">Returns the blocks that follow the options of a command.</param>
    public static IEnumerable<string> Sections(
        string program, IReadOnlyList<Command> commands, Func<Command, IEnumerable<string>> more)
    {
        const int MinUses = 4;
        var common = commands.SelectMany(WithSubcommands).SelectMany(RowsOf)
            .CountBy(row => row)
            .Where(uses => uses.Value >= MinUses)
            .OrderByDescending(uses => uses.Value)
            .Select(uses => uses.Key)
            .DistinctBy(row => row.Name)
            .ToList();
        return
        [
            common.Count == 0 ? "" : "These arguments have the same meaning wherever a command does not describe them:",
            TableOf(common),
            .. commands.SelectMany(command => SectionsOf(program, command, common, more)),
        ];
    }

    /// <summary>Formats the operands and options of a command.</summary>
    public static string Parameters(Command command) => TableOf(RowsOf(command));

    private static IEnumerable<string> SectionsOf(
        string parent, Command command, List<Row> common, Func<Command, IEnumerable<string>> more)
    {
        string name = $"{parent} {command.Name}";
        Command[] inner = [.. command.Subcommands.Where(other => !other.Hidden)];
        var options = OptionsOf(command).ToLookup(option => common.Contains(RowOf(option)));
        string[] usage =
        [
            name,
            inner.Length > 0 ? "COMMAND" : "",
            .. options[true].Select(option => option.Required ? UsageOf(option) : $"[{UsageOf(option)}]"),
            options[false].Any() ? "[OPTIONS]" : "",
            .. command.Arguments.Select(UsageOf),
        ];
        return
        [
            $"### {name}",
            Block("text", [string.Join(' ', usage.Where(word => word.Length > 0))]),
            Paragraphs(DescriptionOf(command)),
            command.Aliases.Count == 0 ? "" : $"Alias: {string.Join(", ", command.Aliases.Select(Code))}.",
            TableOf(RowsOf(command).Except(common)),
            Index("Command", name, inner),
            .. more(command),
            .. inner.SelectMany(other => SectionsOf(name, other, common, more)),
        ];
    }

    private static IEnumerable<Command> WithSubcommands(Command command) =>
        command.Subcommands.Where(other => !other.Hidden).SelectMany(WithSubcommands).Prepend(command);

    private static string TableOf(IEnumerable<Row> rows) =>
        Table(["Argument", "Description"], rows.Select(row => new[] { row.Name, row.Description }));

    private static IEnumerable<Row> RowsOf(Command command) =>
        command.Arguments.Select(RowOf).Concat(OptionsOf(command).Select(RowOf));

    private static Row RowOf(Argument argument) => new(
        Code(argument.Name),
        Plain(DescriptionOf(argument)) + DefaultOf(argument.HasDefaultValue ? argument.GetDefaultValue() : null));

    private static Row RowOf(Option option) => new(
        string.Join(", ", option.Aliases.Order(StringComparer.Ordinal).Prepend(UsageOf(option)).Select(Code)),
        Plain(DescriptionOf(option)) + (option.Required ? " Required." : "")
            + DefaultOf(option.HasDefaultValue ? option.GetDefaultValue() : null));

    private static string Index(string heading, string parent, IEnumerable<Command> commands) => Table(
        [heading, "Purpose"],
        commands.Select(command => new[]
        {
            $"[{Code(command.Name)}](#{parent.Replace(' ', '-')}-{command.Name})",
            PurposeOf(command),
        }));

    // The descriptions of the built-in options depend on the language of the host.
    private static IEnumerable<Option> OptionsOf(Command command) =>
        command.Options.Where(option => option is not (HelpOption or VersionOption) && !option.Hidden);

    private static string DescriptionOf(Symbol symbol)
    {
        Assert.That(symbol.Description, Is.Not.Null.And.Not.Empty, $"{symbol.Name} has no description");
        return symbol.Description!;
    }

    private static string DefaultOf(object? value) => value is null or false or Array
        ? ""
        : $" Default: {Code(Convert.ToString(value, CultureInfo.InvariantCulture))}.";

    private static string UsageOf(Option option) =>
        option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0
            ? option.Name
            : $"{option.Name} {option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant()}";

    private static string UsageOf(Argument argument)
    {
        string name = argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[{name}]" : name;
    }

    private sealed record Row(string Name, string Description);
}
