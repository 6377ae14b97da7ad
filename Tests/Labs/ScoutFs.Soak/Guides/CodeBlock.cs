using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;

namespace ScoutFs.Soak.Guides;

/// <summary>A fenced code block of a tutorial or how-to guide.</summary>
/// <param name="Page">The page, as "how-to/monitor".</param>
/// <param name="Line">The line number of the opening fence.</param>
/// <param name="Headings">The headings of the sections that contain the block, outermost first.</param>
/// <param name="Language">The word after the opening fence.</param>
/// <param name="Note">The HTML comment before the block, without its delimiters; empty if there is none.</param>
/// <param name="Lines">The contents, without the indentation of the fence.</param>
internal sealed partial record CodeBlock(
    string Page, int Line, string[] Headings, string Language, string Note, string[] Lines)
{
    /// <summary>The languages of blocks that hold no commands.</summary>
    private static readonly string[] DataLanguages = ["text", "json", "ini", "yaml", "csharp", "mermaid"];

    /// <summary>The position, for messages.</summary>
    public string Position => $"docs/{Page}.md:{Line}";

    /// <summary>The contents as one string.</summary>
    public string Text => string.Join('\n', Lines);

    /// <summary>Whether the block holds commands, or a file that the reader is told to save.</summary>
    public bool IsStep => SavedAs is not null || !DataLanguages.Contains(Language);

    /// <summary>Why no test can run the block; null if one must.</summary>
    public string? Exemption => NoteValue("not run");

    /// <summary>The path at which the reader saves the block; null if it is not a file.</summary>
    public string? SavedAs => NoteValue("file");

    /// <summary>The exit status that each command of the block must have.</summary>
    public string ExitStatus => NoteValue("exit status") ?? "0";

    /// <summary>The commands with their hosts. Those of a transcript follow a prompt; any other block is one script.
    /// </summary>
    public IEnumerable<(string Host, string Command)> Commands => Language == "console"
        ? Prompt().Matches(Text).Select(static match =>
            (match.Groups["host"].Success ? match.Groups["host"].Value : "node1", match.Groups["command"].Value))
        : [("node1", Text)];

    /// <summary>Reads the blocks of all tutorials and how-to guides.</summary>
    public static CodeBlock[] ReadAll(string sources)
    {
        string docs = Path.Combine(sources, "docs");
        return [.. Read("tutorials"), .. Read("how-to")];

        IEnumerable<CodeBlock> Read(string folder) => Directory.GetFiles(Path.Combine(docs, folder), "*.md")
            .Order(StringComparer.Ordinal)
            .SelectMany(path => Parse($"{folder}/{Path.GetFileNameWithoutExtension(path)}", File.ReadAllLines(path)));
    }

    private static IEnumerable<CodeBlock> Parse(string page, string[] lines)
    {
        string[] headings = [];
        string note = "";
        for (int index = 0; index < lines.Length; index++)
        {
            string line = lines[index].TrimStart();
            if (line.StartsWith("```", StringComparison.Ordinal))
            {
                int indent = lines[index].Length - line.Length;
                string[] body =
                [
                    .. lines.Skip(index + 1).TakeWhile(static text => text.Trim() != "```")
                        .Select(text => text[Math.Min(indent, text.Length)..]),
                ];
                yield return new CodeBlock(page, index + 1, headings, line[3..], note, body);
                index += body.Length + 1;
            }
            else if (Heading().Match(line) is { Success: true } heading)
            {
                headings = [.. headings.Take(heading.Groups[1].Length - 1), heading.Groups[2].Value];
            }

            if (line.Length > 0)
                note = Comment().Match(line).Groups[1].Value;
        }
    }

    [GeneratedRegex(@"^(?:\$|(?<host>node\d)#) (?<command>(?:.*\\\n)*.*)$", RegexOptions.Multiline)]
    private static partial Regex Prompt();

    [GeneratedRegex("^(#+) (.+)$")]
    private static partial Regex Heading();

    [GeneratedRegex("^<!-- (.+) -->$")]
    private static partial Regex Comment();

    private string? NoteValue(string key) =>
        Note.StartsWith($"{key}: ", StringComparison.Ordinal) ? Note[(key.Length + 2)..] : null;
}
