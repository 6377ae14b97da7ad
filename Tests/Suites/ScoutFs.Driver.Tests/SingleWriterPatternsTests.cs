using System.Text;
using NUnit.Framework;

namespace ScoutFs.Driver.Tests;

/// <summary>Which names the patterns match.</summary>
internal sealed class SingleWriterPatternsTests
{
    [TestCase("Shop.DB", "*.db")]
    [TestCase("History-journal", "*-journal")]
    [TestCase("edb00A1.log", "edb*.log")]
    [TestCase("server.log", null)]
    [TestCase("shop.db.bak", null)]
    [TestCase("db", null)]
    public void Find_InTheDefaultList_MatchesWholeNames(string name, string? pattern) =>
        Assert.That(SingleWriterPatterns.Default.Find(Encoding.UTF8.GetBytes(name)), Is.EqualTo(pattern));

    [Test]
    public void Parse_ValueWrittenByHand_KeepsTheValidLines()
    {
        var list = SingleWriterPatterns.Parse("*.ä\r\n\nd/e\nb?\nc*\n"u8);
        Assert.That(list.Patterns, Is.EqualTo(new[] { "*.ä", "b?", "c*" }));
        Assert.That(
            new[] { list.Find("x.Ä"u8), list.Find([(byte)'B', 0xff]), list.Find("C"u8), list.Find("bcd"u8) },
            Is.EqualTo(new[] { "*.ä", "b?", "c*", null }));
    }
}
