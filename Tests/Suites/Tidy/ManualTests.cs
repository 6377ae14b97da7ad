using System;
using System.Collections.Generic;
using System.IO.Enumeration;
using System.Linq;
using System.Text.RegularExpressions;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>The manual has short pages, describes the current release, and lists all environment variables.</summary>
public sealed partial class ManualTests
{
    private const int MaxWords = 1500;

    private static IEnumerable<SourceFile> Pages => SourceTree.Texts
        .Where(file => file.IsBelow("docs/") && file.Path.EndsWith(".md", StringComparison.Ordinal));

    [TestCase("docs/tutorials/")]
    [TestCase("docs/how-to/")]
    [TestCase("docs/concepts/")]
    public void Words_EachPage_AreWithinTheLimit(string folder)
    {
        Assert.That(Pages.Where(page => page.IsBelow(folder)), Is.Not.Empty);
        Report.None(
            from page in Pages
            where page.IsBelow(folder) && CountWords(page) > MaxWords
            select page.At(1, $"has {CountWords(page)} words: divide it into pages of at most {MaxWords}"));
    }

    [Test]
    public void Words_Benchmarks_AreWithinTheLimit() =>
        Assert.That(CountWords(SourceTree.Find("Benchmarks/README.md")!), Is.Positive.And.AtMost(3000));

    [Test]
    public void CountWords_Table_CountsLikeWc() =>
        Assert.That(CountWords(new SourceFile("a.md", "# A\n\n| b-c  d |\n")), Is.EqualTo(6));

    [Test]
    public void EarlierReleases_OutsideCompatibilityAndUpgradePages_AreNotMentioned()
    {
        IEnumerable<string> versions = ChangelogVersion().Matches(SourceTree.Find("Installer/Debian/changelog")!.Text)
            .Skip(1)
            .Select(match => Regex.Escape(match.Value));
        string pattern = $@"(?<![\d.])({string.Join('|', versions)})(?!\.?\d)"
            + @"|\b(earlier|older|previous|development)\s+(release|build)";
        Report.None(
            from page in Pages
            where page.Path is not ("docs/reference/version-compatibility.md" or "docs/how-to/upgrade.md")
            from Match match in Regex.Matches(page.Text, pattern, RegexOptions.IgnoreCase)
            let line = LineOf(page, match)
            select page.At(line, $"\"{match.Value}\" belongs in version-compatibility.md"));
    }

    [Test]
    public void EnvironmentVariables_OfTheProduct_AreListed()
    {
        string[] listed = SourceTree.Find("docs/reference/environment.md")!.Text.Split('`');
        Report.None(
            from file in SourceTree.CSharp
            where ProjectRules.IsProduct(file) && !file.IsBelow("Installer/") && file.Path != "build.cs"
            from Match variable in Variable().Matches(file.Text)
            where !listed.Any(name => FileSystemName.MatchesSimpleExpression(name, variable.Value, ignoreCase: false))
            select file.At(LineOf(file, variable), $"docs/reference/environment.md does not list {variable.Value}"));
    }

    private static int CountWords(SourceFile page) =>
        page.Text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length;

    private static int LineOf(SourceFile file, Match match) => file.Text.AsSpan(0, match.Index).Count('\n') + 1;

    [GeneratedRegex(@"(?<=^scoutfs \()[\d.]+", RegexOptions.Multiline)]
    private static partial Regex ChangelogVersion();

    /// <summary>A literal name that is read, or one with a known prefix, which may be a constant.</summary>
    [GeneratedRegex(@"(?<=GetEnvironmentVariable\("")\w+|(?<="")(SCOUTFS|AWS_)[A-Z_]*(?="")")]
    private static partial Regex Variable();
}
