using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using NUnit.Framework;
using ScoutFs.Archiver.Commands;
using ScoutFs.Archiver.Sessions;

namespace ScoutFs.Archiver.Tests;

internal sealed class GroupedHelpActionTests
{
    [Test]
    public void Help_OfProgram_ListsEverydayCommandsFirstAndEveryCommandOnce()
    {
        var visible = Program.CreateRoot(new ArchiverHost()).Subcommands.Where(command => !command.Hidden);
        string[] sections = Print("--help").Split("Everyday commands:")[1].Split("Advanced commands:");
        Assert.That(NamesOf(sections[0]), Is.EqualTo(GroupedHelpAction.Everyday));
        Assert.That(sections.SelectMany(NamesOf), Is.EqualTo(visible.Select(command => command.Name)));

        static string[] NamesOf(string section) =>
            [.. Regex.Matches(section, @"(?<=\n  )\S+").Select(match => match.Value)];
    }

    [Test]
    public void Help_OfCommandWithoutItsOperand_ListsItsOptions() =>
        Assert.That(Print("restore --help"), Does.Contain("--to").And.Not.Contain("Advanced commands:"));

    private static string Print(string line)
    {
        using var output = new StringWriter();
        var parse = Program.CreateRoot(new ArchiverHost()).Parse(line);
        Assert.That(parse.Errors, Is.Empty);
        Assert.That(parse.Invoke(new InvocationConfiguration { Output = output }), Is.Zero);
        return output.ToString();
    }
}
