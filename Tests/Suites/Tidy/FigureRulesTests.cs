using System.Linq;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>The README repeats its figures correctly, and the rule finds those that it does not.</summary>
public sealed class FigureRulesTests
{
    private const string Benchmarks = "Benchmarks/README.md";
    private const string Parts = "docs/internals/performance.md";
    private const string Sizing = "docs/reference/sizing.md";

    private const string SamplePage = """
        | | Cache | ours | ext4 |
        |---|---|---|---|
        | create | warm | 12 300 | 45 600 |
        | | cold | 2.86 / 3.5 | 7 |
        """;

    private static readonly FigureSource[] Sources =
    [
        new("Unpacking small files", Benchmarks, "untar small files", "cluster"),
        new("Unpacking small files", Benchmarks, "untar small files", "moosefs"),
        new("Unpacking small files", Benchmarks, "untar small files", "gluster"),
        new("Unpacking small files", Benchmarks, "untar small files", "xfs"),
        new("Finding 1,000 changed files among 10 million", Parts, "finding the 1000 changes, ms", "10⁷"),
        new("An uncached lookup", Sizing, "lookup or unlink | in use", "10⁶"),
        new("An uncached lookup", Sizing, "lookup or unlink | in use", "10¹²"),
        new("An uncached lookup", Sizing, "lookup or unlink | empty", "10⁶"),
        new("An uncached lookup", Sizing, "lookup or unlink | empty", "10¹²"),
        new("Failover after the leader", Parts, "is killed", "Idle: median / maximum, s"),
    ];

    [Test]
    public void Check_Repository_Holds() =>
        Report.None(FigureRules.Check(SourceTree.Find("README.md")!, Sources, SourceTree.Find));

    [TestCase("create | warm", "12,300 files/s on ext4")]
    [TestCase("create | cold", "2.86 s")]
    [TestCase("create | cold", "2.9 s")]
    [TestCase("create | cold", "3 s")]
    public void Check_SameOrRoundedFigure_Passes(string row, string result) =>
        Assert.That(Check(row, $"| Creating 100 files | {result} |"), Is.Empty);

    [TestCase("create | warm", "| Creating | 12,400 files/s |", "12400 differs from 12300")]
    [TestCase("create | warm", "| Creating | 45,600 files/s |", "45600 differs from 12300")]
    [TestCase("create | cold", "| Creating | 2.8 s |", "2.8 differs from 2.86")]
    [TestCase("create | warm", "| Creating | 12,300, against 45,600 |", "45600 has no source")]
    [TestCase("create | warm", "| Creating | 12,300 |\n| Deleting | 7 ms |", "7 has no source")]
    [TestCase("create | warm", "| Creating | fast |", "no figure")]
    [TestCase("create | warm", "\n## Other\n\n| A | B |\n|---|---|\n| Creating | 12,300 |", "no figure")]
    [TestCase("create", "| Creating | 12,300 |", "must be one cell")]
    [TestCase("delete", "| Creating | 12,300 |", "must be one cell")]
    public void Check_WrongFigureOrSource_IsFound(string row, string lines, string expected) =>
        Assert.That(Check(row, lines), Has.Length.EqualTo(1).And.All.Contains(expected));

    private static string[] Check(string row, string lines)
    {
        var readme = new SourceFile("README.md", $"## Performance\n\n| Workload | Result |\n|---|---|\n{lines}\n");
        FigureSource[] sources = [new("Creating", "page.md", row, "ours")];
        var violations = FigureRules.Check(readme, sources, path => new SourceFile(path, SamplePage));
        return [.. violations.Select(violation => violation.Text)];
    }
}
