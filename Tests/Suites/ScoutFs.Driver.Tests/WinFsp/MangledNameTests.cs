using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Names;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed class MangledNameTests
{
    [TestCase("read.me", 12UL, 1, "read~0000C.me")]
    [TestCase("read.me", 12UL, 2, "read~~0000C.me")]
    [TestCase("README", 34UL, 1, "README~00012")]
    [TestCase(".profile", 2UL, 1, ".profile~00002")]
    [TestCase("x", ulong.MaxValue, 1, "x~FZZZZZZZZZZZZ")]
    public void Name_ThatAnOlderOneHides_IsSpelledByItsPosition(string name, ulong pos, int tildes, string expected)
    {
        string mangled = MangledName.Write(name, pos, tildes);
        Assert.That(mangled, Is.EqualTo(expected));
        Assert.That(MangledName.TryRead(mangled.ToLowerInvariant(), out ulong read, out int count), Is.True);
        Assert.That((read, count), Is.EqualTo((pos, tildes)));
    }

    [Test]
    public void Name_ThatIsLong_KeepsItsEnd()
    {
        string mangled = MangledName.Write(new string('n', 250) + ".txt", 2, 1);
        Assert.That(mangled, Has.Length.EqualTo(255));
        Assert.That(mangled, Does.EndWith("n~00002.txt"));
        string pairs = MangledName.Write(string.Concat(System.Linq.Enumerable.Repeat("😀", 127)), 2, 1);
        Assert.That(pairs, Does.EndWith("😀~00002"));
    }

    [TestCase("plain.txt")]
    [TestCase("short~12.txt")]
    [TestCase("letter~0000U.txt")]
    [TestCase("backup~")]
    [TestCase("much~ZZZZZZZZZZZZZZZZ")]
    public void Name_OfAnotherForm_HasNoPosition(string name) =>
        Assert.That(MangledName.TryRead(name, out _, out _), Is.False);
}
