using System;
using System.Linq;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>Every citation in the repository resolves, and the rule finds those that do not.</summary>
public sealed class CitationRulesTests
{
    [Test]
    public void Check_Repository_Holds() => Report.None(SourceTree.Texts
        .Where(file => !file.IsBelow("Tests/Suites/Tidy/")
            || !file.Name.EndsWith("RulesTests.cs", StringComparison.Ordinal))
        .SelectMany(file => CitationRules.Check(file, path => SourceTree.Find(path) is not null)));

    [TestCase("// See cluster §4.6.", 1)]
    [TestCase("// Linux scoutfs hangs here (DEV-12).", 1)]
    [TestCase("// See docs/internals/missing.md.", 1)]
    [TestCase("// See OPERATIONS.md.", 1)]
    [TestCase("// See docs/DESIGN.md and format §8.2.", 0)]
    public void Check_Citation_IsFoundUnlessItResolves(string line, int count) => Assert.That(
        Report.Of(file => CitationRules.Check(file, path => path == "docs/DESIGN.md"), line), Has.Count.EqualTo(count));
}
