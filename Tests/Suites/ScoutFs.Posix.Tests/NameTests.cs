using System.Linq;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.Errno;

namespace ScoutFs.Posix.Tests;

/// <summary>Names are bytes, and paths may be long.</summary>
public sealed class NameTests : PosixTests
{
    [Test]
    public void Names_OfEveryLength_AreDifferentFiles()
    {
        string[] names = [.. Enumerable.Range(1, 255).Select(length => new string('n', length))];
        foreach (string name in names)
            Dir.Write(name, $"{name.Length}");
        Assert.That(Dir.List(), Is.EqualTo(names));
        foreach (string name in names)
            Assert.That(Dir.Read(name), Is.EqualTo($"{name.Length}"));
    }

    [Test]
    public void Names_OfEveryByte_AreKept()
    {
        string[] names = [.. Enumerable.Range(1, 255).Where(i => i is not ('/' or '.')).Select(i => $"{(char)i}")];
        foreach (string name in names)
            Dir.Mkdir(name).Ok();
        Assert.That(Dir.List(), Is.EqualTo(names));
    }

    [TestCase("\xff\xfe not UTF-8 \xc0\x80")]
    [TestCase("na\xc3\xafve")]
    [TestCase("nai\xcc\x88ve")]
    [TestCase(" ")]
    [TestCase("...")]
    [TestCase("trailing dot.")]
    [TestCase("trailing blank ")]
    [TestCase("-rf")]
    [TestCase("a\nb\tc")]
    [TestCase("*?<>|\"\\:$HOME`'")]
    [TestCase("CON")]
    public void Names_ThatOtherSystemsForbid_AreNamesLikeOthers(string name)
    {
        Dir.Write(name, "text");
        Dir.Link(name, name + "2").Ok();
        Dir.Rename(name, name + "3").Ok();
        Dir.Symlink(name, name).Ok();
        Assert.That((Dir.Read(name + "2"), Dir.ReadLink(name)), Is.EqualTo(("text", name)));
        Assert.That(Dir.List(), Is.EquivalentTo(new[] { name, name + "2", name + "3" }));
    }

    [Test]
    public void Names_ThatDifferInCase_AreDifferentFiles()
    {
        Dir.Write("name", "1");
        Dir.Write("Name", "2");
        Dir.Write("NAME", "3");
        Assert.That(Dir.Read("name") + Dir.Read("Name") + Dir.Read("NAME"), Is.EqualTo("123"));
    }

    [Test]
    public void Path_OfTheGreatestLength_Works()
    {
        // 16 folders of 254 bytes with their slashes are 4080 bytes; a path ends with a zero byte, the 4096th.
        string folder = new('d', 254);
        string path = "";
        for (int i = 0; i < 16; i++)
        {
            path += folder + "/";
            Dir.Mkdir(path).Ok();
        }

        string file = path + new string('f', 15);
        Assert.That(file, Has.Length.EqualTo(4095));
        Dir.Write(file, "deep");
        Assert.That(Dir.Read(file), Is.EqualTo("deep"));
        Dir.TryStat(file + "f", out _).Is(ENAMETOOLONG);
        Dir.Rename(file, "shallow").Ok();
        Assert.That(Dir.Read("shallow"), Is.EqualTo("deep"));
    }

    [Test]
    public void Folders_NestedByTheHundred_AreReachedAndRemoved()
    {
        Folder inner = Dir.Make("0");
        for (int i = 1; i < 200; i++)
        {
            Folder next = inner.Make($"{i}");
            inner.Dispose();
            inner = next;
        }

        inner.Write("file", "deep");
        inner.Dispose();
        Assert.That(Dir.Read(string.Join('/', Enumerable.Range(0, 200)) + "/file"), Is.EqualTo("deep"));
    }
}
