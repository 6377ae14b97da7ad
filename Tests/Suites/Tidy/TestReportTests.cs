using System;
using System.Linq;
using System.Xml.Linq;
using NUnit.Framework;
using ScoutFs.Runner;

namespace ScoutFs.Tidy;

/// <summary>The test runner reports NUnit's results correctly.</summary>
public sealed class TestReportTests
{
    [Test]
    public void Summary_SkippedTests_EndsWithOneLineForEachReason()
    {
        var result = Parse("""
            <test-case fullname="A" result="Passed" />
            <test-case fullname="B" result="Skipped"><reason><message>Install x.</message></reason></test-case>
            <test-case fullname="C" result="Skipped"><reason><message>OneTimeSetUp: Install x.</message></reason>
            </test-case>
            <test-case fullname="D" result="Inconclusive"><reason><message>Needs root.</message></reason></test-case>
            """);
        Assert.That(TestReport.HasPassed([result]));
        Assert.That(
            TestReport.Summary([result]).TakeLast(4),
            Is.EqualTo(
                ["  succeeded: 1", "  skipped: 3", "skipped 2 tests: Install x.", "skipped 1 test: Needs root."]));
    }

    [TestCase("""<test-case fullname="A" result="Failed"><failure><message>why</message></failure></test-case>""")]
    [TestCase("""<test-case fullname="A" result="Warning"><reason><message>why</message></reason></test-case>""")]
    [TestCase("""
        <test-suite fullname="A" result="Failed" site="TearDown"><failure><message>why</message></failure>
        <test-case fullname="A.B" result="Passed" /></test-suite>
        """)]
    public void Outcome_Failure_IsPrintedAndFailsTheRun(string xml)
    {
        var result = Parse(xml);
        Assert.That(TestReport.HasPassed([result]), Is.False);
        Assert.That(TestReport.Outcome(result).Take(2), Is.EqualTo(["failed A", "  why"]));
    }

    [Test]
    public void HasPassed_NoTest_IsFalse() => Assert.That(TestReport.HasPassed([Parse("")]), Is.False);

    [Test]
    public void FixtureTimes_SeveralFixtures_ListsTheLongestFirst() => Assert.That(
        TestReport.FixtureTimes([Parse("""
            <test-suite type="TestFixture" fullname="Short" duration="99"><test-case duration="0.52" /></test-suite>
            <test-suite type="TestFixture" fullname="Long"><test-case duration="5" /><test-case duration="7" />
            </test-suite>
            """)]),
        Is.EqualTo(["   12.0 s  Long", "    0.5 s  Short"]));

    [TestCase("--filter A|B --timeout 1m", ExpectedResult = "--filter (A|B)&C --timeout 1m")]
    [TestCase("--filter=A", ExpectedResult = "--filter (A)&C")]
    [TestCase("--timeout 1m", ExpectedResult = "--filter C --timeout 1m")]
    public string With_UserOptions_KeepsBothFilters(string options)
        => string.Join(' ', TestOptions.Parse(options.Split(' ')).With("C"));

    [Test]
    public void Filters_ThreeShards_SelectEachFixtureOnceAndLeaveTheRestToTheLast() => Assert.That(
        Shards.Filters(["D", "B", "A", "C", "B"], 3).Select(filter => filter.Replace("FullyQualifiedName", "")),
        Is.EqualTo(["(~.A|~.D)", "(~.B)", "!~.A&!~.D&!~.B"]));

    private static SuiteResult Parse(string xml)
        => SuiteResult.Parse("Suite", XDocument.Parse($"<test-run>{xml}</test-run>"), TimeSpan.Zero);
}
