using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;

namespace ScoutFs.Installer.Debian;

/// <summary>Generates a man page from a program's <c>--help</c> output.</summary>
/// <remarks>
/// The input consists of sections (a title such as "Options:" followed by indented lines) and unindented paragraphs.
/// Within a section, two spaces separate a term from its text, and continuation lines are indented further.
/// </remarks>
internal sealed partial class ManualPage
{
    private const int Section = 8;
    private const string Indent = "  ";

    private readonly StringBuilder _page = new();

    private ManualPage(string name, string help, string version, IEnumerable<string> related)
    {
        string[] lines = help.ReplaceLineEndings("\n").Split('\n');
        string meaning = lines.SkipWhile(line => line != "Description:").Skip(1).FirstOrDefault("").Trim();
        Line($".TH {name.ToUpperInvariant()} {Section} \"\" \"ScoutFS {version}\" \"ScoutFS\"");
        Line(".SH NAME");
        Line($"{name} \\- {Text(FirstSentence().Match(meaning).Value)}");

        // By convention the synopsis comes first.
        Line(".SH SYNOPSIS");
        Line(Text(lines.SkipWhile(line => line != "Usage:").Skip(1).FirstOrDefault("").Trim()));
        string section = "";
        for (int i = 0; i < lines.Length;)
        {
            int end = i;
            bool isIndented = lines[i].StartsWith(Indent, StringComparison.Ordinal);
            if (!isIndented && SectionTitle().IsMatch(lines[i]))
            {
                section = lines[i++][..^1];
                if (section != "Usage")
                    Line($".SH {section.ToUpperInvariant()}");
                continue;
            }

            while (end < lines.Length && lines[end].StartsWith(Indent, StringComparison.Ordinal) == isIndented
                && !SectionTitle().IsMatch(lines[end]))
                end++;
            if (isIndented)
                WriteSection(section, [.. lines[i..end].Select(line => line[Indent.Length..])]);
            else
                WriteNotes(lines[i..end]);
            i = end;
        }

        string[] pages = [.. related.Select(page => $".BR {page.Replace("-", "\\-")} ({Section})")];
        if (pages.Length == 0)
            return;
        Line(".SH SEE ALSO");
        Line(string.Join(",\n", pages));
    }

    /// <summary>Generates a page.</summary>
    /// <param name="name">The page name, such as "scoutfs-mkfs".</param>
    /// <param name="help">The program's help output.</param>
    /// <param name="version">The program's version.</param>
    /// <param name="related">Names of other pages.</param>
    public static string Make(string name, string help, string version, IEnumerable<string> related) =>
        new ManualPage(name, help, version, related)._page.ToString();

    /// <summary>Returns the names of the commands that a help text lists.</summary>
    public static IReadOnlyList<string> CommandsOf(string help)
    {
        var commands = new List<string>();
        bool isList = false;
        foreach (string line in help.ReplaceLineEndings("\n").Split('\n'))
        {
            if (!line.StartsWith(Indent, StringComparison.Ordinal))
                isList = SectionTitle().IsMatch(line) && line.EndsWith("commands:", StringComparison.OrdinalIgnoreCase);
            else if (isList && line.Length > Indent.Length && line[Indent.Length] != ' ')
                commands.Add(line.Trim().Split(' ')[0]);
        }

        return commands;
    }

    private void WriteSection(string section, IReadOnlyList<string> lines)
    {
        switch (section)
        {
            case "Description":
                WriteDescription(lines);
                break;
            case "Usage":
                break;
            case "Examples":
                Line(".nf");
                foreach (string line in lines)
                    Line(Text(line));
                Line(".fi");
                break;
            default:
                WriteTerms(lines);
                break;
        }
    }

    private void WriteDescription(IReadOnlyList<string> lines)
    {
        foreach (string line in lines)
        {
            // A list item of the form "  name: meaning".
            if (line.StartsWith(Indent, StringComparison.Ordinal) && line.Split(": ", 2) is [var term, var meaning])
                WriteTerm(term.Trim(), meaning);
            else
                Line(string.IsNullOrWhiteSpace(line) ? ".PP" : Text(line.Trim()));
        }
    }

    private void WriteTerms(IReadOnlyList<string> lines)
    {
        foreach (string line in lines)
        {
            if (line.StartsWith(' '))
                Line(Text(line.Trim()));
            else if (TermAndText().Match(line) is { Success: true } match)
                WriteTerm(match.Groups[1].Value, match.Groups[2].Value);
            else
                WriteTerm(line.Trim(), "");
        }
    }

    private void WriteTerm(string term, string text)
    {
        Line(".TP");
        Line($"\\fB{Text(term)}\\fR");
        if (text.Length > 0)
            Line(Text(text.Trim()));
    }

    private void WriteNotes(IEnumerable<string> lines)
    {
        string[] notes = [.. lines.Where(line => line.Length > 0)];
        if (notes.Length == 0)
            return;
        Line(".SH NOTES");
        Line(string.Join("\n.PP\n", notes.Select(Text)));
    }

    private void Line(string line) => _page.Append(line).Append('\n');

    /// <summary>Escapes text for troff.</summary>
    private static string Text(string text)
    {
        string plain = text.Replace("\\", "\\e").Replace("-", "\\-").Replace("'", "\\(aq").Replace("`", "\\(ga")
            .Replace("^", "\\(ha").Replace("~", "\\(ti");
        return plain.StartsWith('.') ? "\\&" + plain : plain;
    }

    [GeneratedRegex("^[A-Z][a-z]+(?:[ a-z]* commands)?:$")]
    private static partial Regex SectionTitle();

    [GeneratedRegex(@"^.*?(?=[.:;]?$|[.:;] )")]
    private static partial Regex FirstSentence();

    [GeneratedRegex("^(.+?)  +(.+)$")]
    private static partial Regex TermAndText();
}
