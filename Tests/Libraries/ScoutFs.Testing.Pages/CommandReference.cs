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

    /// <summary>Formats the sections of a command and its subcommands.</summary>
    /// <param name="parent">The words before the name of the command.</param>
    /// <param name="command">The command.</param>
    /// <param name="more">Returns the blocks that follow the options of a command.</param>
    public static IEnumerable<string> Sections(string parent, Command command, Func<Command, IEnumerable<string>> more)
    {
        string name = $"{parent} {command.Name}";
        Command[] inner = [.. command.Subcommands.Where(other => !other.Hidden)];
        string[] usage =
        [
            name,
            inner.Length > 0 ? "COMMAND" : "",
            OptionsOf(command).Any() ? "[OPTIONS]" : "",
            .. command.Arguments.Select(UsageOf),
        ];
        return
        [
            $"### {name}",
            Block("text", [string.Join(' ', usage.Where(word => word.Length > 0))]),
            Paragraphs(DescriptionOf(command)),
            command.Aliases.Count == 0 ? "" : $"Alias: {string.Join(", ", command.Aliases.Select(Code))}.",
            Parameters(command),
            Index("Command", name, inner),
            .. more(command),
            .. inner.SelectMany(other => Sections(name, other, more)),
        ];
    }

    /// <summary>Formats the operands and options of a command.</summary>
    public static string Parameters(Command command) => Table(
        ["Argument", "Description"],
        [
            .. command.Arguments.Select(argument => new[]
            {
                Code(argument.Name),
                Plain(DescriptionOf(argument))
                    + DefaultOf(argument.HasDefaultValue ? argument.GetDefaultValue() : null),
            }),
            .. OptionsOf(command).Select(option => new[]
            {
                NamesOf(option),
                Plain(DescriptionOf(option)) + (option.Required ? " Required." : "")
                    + DefaultOf(option.HasDefaultValue ? option.GetDefaultValue() : null),
            }),
        ]);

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

    private static string NamesOf(Option option)
    {
        string value = option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0
            ? ""
            : " " + (option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant());
        var names = option.Aliases.Order(StringComparer.Ordinal).Prepend(option.Name + value);
        return string.Join(", ", names.Select(Code));
    }

    private static string UsageOf(Argument argument)
    {
        string name = argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[{name}]" : name;
    }
}
