using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>The troubleshooting guide quotes only messages that the product prints.</summary>
public sealed class TroubleshootingTests
{
    [Test]
    public void Messages_QuotedInTheGuide_OccurInStringLiterals()
    {
        SourceFile guide = SourceTree.Find("docs/how-to/troubleshooting.md")!;
        string[] literals = [.. SourceTree.CSharp.Where(ProjectRules.IsProduct).Select(JoinLiterals)];
        Assert.That(Fragments(guide), Is.Not.Empty);
        Report.None(
            from fragment in Fragments(guide)
            where !literals.Any(text => text.Contains(fragment.Text, StringComparison.Ordinal))
            select guide.At(fragment.Line, $"the product has no message with \"{fragment.Text}\""));
    }

    [Test]
    public void JoinLiterals_Concatenation_JoinsOnlyAdjacentText()
    {
        SourceFile file = new("Sample.cs", """class C { string M(int n) => F("a " + $"b {n} c", "d"); } // e""");
        Assert.That(JoinLiterals(file), Is.EqualTo("\0a b \0 c\0d\0"));
    }

    /// <summary>The fixed parts of the first column of each table whose heading is "Message".</summary>
    private static IEnumerable<(string Text, int Line)> Fragments(SourceFile guide) =>
        from header in Enumerable.Range(0, guide.Lines.Length)
        where guide.Lines[header].StartsWith("| Message |", StringComparison.Ordinal)
        from row in guide.Lines.Index().Skip(header + 2).TakeWhile(line => line.Item.StartsWith('|'))
        from part in row.Item.Split('|')[1].Split('…')
        select (part.Trim(' ', '`'), row.Index + 1);

    /// <summary>The text of all string literals. NUL separates those that are not concatenated directly.</summary>
    private static string JoinLiterals(SourceFile file)
    {
        StringBuilder text = new("\0");
        foreach (SyntaxToken token in file.Root.DescendantTokens())
        {
            if (token.Kind() is SyntaxKind.StringLiteralToken or SyntaxKind.InterpolatedStringTextToken
                or SyntaxKind.SingleLineRawStringLiteralToken or SyntaxKind.MultiLineRawStringLiteralToken)
            {
                _ = text.Append(token.ValueText);
            }
            else if (text[^1] != '\0' && token.Kind() is not (SyntaxKind.PlusToken
                or SyntaxKind.InterpolatedStringStartToken or SyntaxKind.InterpolatedStringEndToken))
            {
                _ = text.Append('\0');
            }
        }

        return text.ToString();
    }
}
