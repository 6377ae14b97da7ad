using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using NUnit.Framework;
using ScoutFs.Cli;
using ScoutFs.Cli.Shared;
using ScoutFs.Testing.Pages;
using static ScoutFs.Testing.Pages.ReferencePage;

namespace ScoutFs.PowerShell.Tests;

/// <summary>The reference pages of the cmdlets, and of the commands whose help they share, match the code.</summary>
internal sealed partial class ReferencePageTests
{
    [Test]
    public void Reference_Page_Commands()
    {
        // The groups, unlike Command.Hidden, are the same on every OS.
        var commands = Program.CreateRoot().Subcommands.ToDictionary(command => command.Name, StringComparer.Ordinal);
        foreach (var (heading, names) in CliCommandGroups.All)
        {
            Command[] group = [.. names.Select(name => commands[name])];
            var sections = CommandReference.Sections("scoutfs", group, NotesOf)
                .Select(block => block.StartsWith("### ", StringComparison.Ordinal) ? block[1..] : block);
            string[] indexes = CommandReference.Indexes("scoutfs", group, CliCommandGroups.Everyday);
            Check(PageOf(heading), "scoutfs", [.. indexes, .. sections]);
        }
    }

    [Test]
    public void Reference_Page_CommandIndex()
    {
        var commands = Program.CreateRoot().Subcommands.ToDictionary(command => command.Name, StringComparer.Ordinal);
        string everyday = Table(["Everyday command", "Purpose"], CliCommandGroups.Everyday.Select(
            name => new[] { LinkTo(name), CommandReference.PurposeOf(commands[name]) }));
        string advanced = Table(["Page", "Advanced commands"], CliCommandGroups.All.Select(group => new[]
        {
            $"[{group.Heading}]({PageOf(group.Heading)})",
            string.Join(", ", group.Names.Except(CliCommandGroups.Everyday).Select(LinkTo)),
        }));
        Check("commands.md", "scoutfs", everyday, advanced);
        Assert.That(
            Directory.GetFiles(Path.Combine(Root, "docs", "reference", "commands"))
                .Select(path => $"commands/{Path.GetFileName(path)}"),
            Is.EquivalentTo(CliCommandGroups.All.Select(group => PageOf(group.Heading))),
            "Each group of commands has one page.");
    }

    [Test]
    public void Reference_Page_Cmdlets()
    {
        using var shell = new Shell();
        var cmdlets = shell.Run("Get-Command -Module ScoutFs")
            .Select(cmdlet => (CmdletInfo)cmdlet.BaseObject)
            .OrderBy(cmdlet => cmdlet.Noun, StringComparer.Ordinal)
            .ThenBy(cmdlet => cmdlet.Verb, StringComparer.Ordinal)
            .ToList();
        string index = Table(["Cmdlet", "Purpose"], cmdlets.Select(cmdlet => new[]
        {
            Code(cmdlet.Name),
            Plain(HelpDocument.DescriptionOf(cmdlet).Split('\n')[0].Split(". ")[0].TrimEnd('.')),
        }));
        Check("cmdlets.md", "cmdlets", index);
    }

    private static string LinkTo(string name)
    {
        string heading = CliCommandGroups.All.Single(group => group.Names.Contains(name)).Heading;
        return $"[{Code(name)}]({PageOf(heading)}#scoutfs-{name})";
    }

    private static string PageOf(string heading) =>
        $"commands/{heading[..heading.LastIndexOf(' ')].ToLowerInvariant().Replace(' ', '-')}.md";

    private static IEnumerable<string> NotesOf(Command command) => command is not CliCommand known ? [] :
    [
        .. known.AllNotes.Select(note => Paragraphs(DaemonHelp().Replace(note, "\"scoutfsd --help\""))),
        known.Examples.Count == 0 ? "" : Block(
            "sh",
            known.Examples.SelectMany(example => new[] { $"# {example.Meaning}", $"scoutfs {example.CommandLine}" }),
            " \\"),
    ];

    // Help quotes the full path of the daemon unless it is in PATH.
    [GeneratedRegex("""(?<= )"((?! ").)*?scoutfsd(\.exe)?['"]? --help"(?= )""")]
    private static partial Regex DaemonHelp();
}
