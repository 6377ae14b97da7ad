using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Listing;
using ScoutFs.Driver.WinFsp.Names;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed class NamePatternTests
{
    [TestCase("*.TXT", "a.txt", true)]
    [TestCase("*.TXT", "a.txt.bak", false)]
    [TestCase("A?C", "abc", true)]
    [TestCase("A?C", "ac", false)]
    [TestCase("*A*B*", "xxayyb", true)]
    [TestCase("<.TXT", "a.b.txt", true)]
    [TestCase("<\"*", "file", true, Description = "*.* of programs that know DOS")]
    [TestCase("A>>>\"TXT", "a.txt", true)]
    [TestCase("A>>>\"TXT", "abcde.txt", false)]
    [TestCase("ONE", "one", true)]
    [TestCase("ONE", "one2", false)]
    public void Pattern_OfWindows_MatchesWhatItMeans(string pattern, string name, bool matches) =>
        Assert.That(NamePattern.MayMatch(pattern, name, UpcaseTable.OfSystem), Is.EqualTo(matches));
}
