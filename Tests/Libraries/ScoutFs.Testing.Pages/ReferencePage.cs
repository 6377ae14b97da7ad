using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using NUnit.Framework;

namespace ScoutFs.Testing.Pages;

/// <summary>Checks or rewrites the generated parts of the pages in docs/reference, and formats their Markdown.
/// </summary>
internal static class ReferencePage
{
    private const int MaxColumns = 120;

    /// <summary>Root of the repository.</summary>
    public static string Root
    {
        get
        {
            var folder = new DirectoryInfo(AppContext.BaseDirectory);
            while (!File.Exists(Path.Combine(folder.FullName, "ScoutFs.Windows.sln")))
                folder = folder.Parent ?? throw new DirectoryNotFoundException("This test needs the repository.");
            return folder.FullName;
        }
    }

    /// <summary>Compares the text between <c>&lt;!-- generated PART --&gt;</c> and <c>&lt;!-- end --&gt;</c> with the
    /// given blocks. With TIDY_REWRITE=1 it replaces the text instead.</summary>
    public static void Check(string page, string part, params IEnumerable<string> blocks)
    {
        string path = Path.Combine(Root, "docs", "reference", page);
        string text = File.ReadAllText(path).ReplaceLineEndings("\n");
        string marker = $"<!-- generated {part} -->\n";
        Assert.That(text, Does.Contain(marker));
        int start = text.IndexOf(marker, StringComparison.Ordinal) + marker.Length;
        int end = text.IndexOf("<!-- end -->", start, StringComparison.Ordinal);
        string expected = $"\n{string.Join("\n\n", blocks.Where(block => block.Length > 0))}\n\n";
        if (Environment.GetEnvironmentVariable("TIDY_REWRITE") == "1")
            File.WriteAllText(path, text[..start] + expected + text[end..]);
        else
            Assert.That(text[start..end], Is.EqualTo(expected), $"{page} is stale: dotnet run build.cs format-doc");
    }

    /// <summary>Formats a table whose cells are Markdown; empty if there are no rows.</summary>
    public static string Table(string[] header, IEnumerable<string[]> rows)
    {
        string[] lines = [.. rows.Select(Row)];
        return lines.Length == 0
            ? ""
            : string.Join('\n', [Row(header), "|" + string.Concat(header.Select(_ => "---|")), .. lines]);

        static string Row(string[] cells) => "| " + string.Join(" | ", cells.Select(
            cell => cell.Replace("|", "\\|", StringComparison.Ordinal).Replace('\n', ' '))) + " |";
    }

    /// <summary>Formats inline code; empty for an empty text.</summary>
    public static string Code(string? text) => string.IsNullOrEmpty(text) ? "" : $"`{text}`";

    /// <summary>Formats a code block, and wraps long lines at spaces.</summary>
    public static string Block(string language, IEnumerable<string> lines, string continuation = "") =>
        $"```{language}\n{string.Join('\n', lines.Select(line => Wrap(line, continuation, "    ")))}\n```";

    /// <summary>Escapes plain text for Markdown.</summary>
    public static string Plain(string? text) =>
        string.Concat((text ?? "").Select(letter => letter is '\\' or '*' or '<' or '`' ? $"\\{letter}" : $"{letter}"));

    /// <summary>Formats plain text as paragraphs. Text with indented lines keeps its layout.</summary>
    public static string Paragraphs(string? text) => string.Join("\n\n", (text ?? "").Split("\n\n").Select(
        paragraph => paragraph.Contains("\n ", StringComparison.Ordinal)
            ? Block("text", paragraph.Split('\n'))
            : Wrap(Plain(paragraph).Replace('\n', ' '), "", "")));

    private static string Wrap(string line, string continuation, string indent)
    {
        var text = new StringBuilder();
        while (line.Length > MaxColumns)
        {
            int cut = line.LastIndexOf(' ', MaxColumns - continuation.Length);
            if (cut <= indent.Length)
                break;
            _ = text.Append(line.AsSpan(0, cut).TrimEnd()).Append(continuation).Append('\n');
            line = indent + line[(cut + 1)..];
        }

        return text.Append(line.TrimEnd()).ToString();
    }
}
