using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.Errno;

namespace ScoutFs.Posix.Tests;

/// <summary>Extended attributes.</summary>
public sealed class XattrTests : PosixTests
{
    private const int Create = 1, Replace = 2;

    private static IEnumerable<int> Lengths =>
        new[] { 0, 1, 100, 887, 888, 896, 897, 1783, 1784, 2000, 4096, 65_535 }
            .Where(static length => length <= Traits.MaxXattrBytes);

    [SetUp]
    public void MakeFile() => Dir.Write("file", "text");

    [Test]
    public void Value_OfEveryLength_IsKept([ValueSource(nameof(Lengths))] int length)
    {
        byte[] value = new byte[length];
        new Random(length).NextBytes(value);
        Dir.SetXattr("file", "user.value", value).Ok();
        byte[] read = new byte[length + 10];
        Assert.That(Dir.GetXattr("file", "user.value", read).Ok(), Is.EqualTo(length));
        Assert.That(read.AsSpan(0, length).SequenceEqual(value), Is.True);
        Assert.That(Dir.GetXattr("file", "user.value", []).Ok(), Is.EqualTo(length));
        if (length > 1)
            Dir.GetXattr("file", "user.value", new byte[length - 1]).Is(ERANGE);
    }

    [Test]
    public void Value_ThatShrinksAndGrows_IsTheLastOne()
    {
        foreach (int length in new[] { 65_535, 1, 896, 897, 0, 2687, 2688, 50, 30_000, 895 })
        {
            string value = new((char)('a' + length % 26), Math.Min(length, Traits.MaxXattrBytes));
            Dir.SetXattr("file", "user.value", value).Ok();
            Assert.That(Dir.Xattr("file", "user.value"), Is.EqualTo(value));
        }
    }

    [Test]
    public void Value_TooLong_IsRefused()
    {
        Dir.SetXattr("file", "user.value", new byte[65_537]).Is(E2BIG);
        Assert.That(Dir.Xattrs("file"), Is.Empty);
    }

    [Test]
    public void Name_OfEveryLength_IsKept()
    {
        foreach (int length in new[] { 6, 7, 100, 254, 255 })
        {
            string name = "user." + new string('n', length - 5);
            Dir.SetXattr("file", name, $"{length}").Ok();
            Assert.That((Dir.Xattr("file", name), Dir.Xattrs("file")), Is.EqualTo(($"{length}", new[] { name })));
            Dir.RemoveXattr("file", name).Ok();
        }

        Dir.SetXattr("file", "user." + new string('n', 251), "").Is(ERANGE);
        Dir.SetXattr("file", "", "").Is(ERANGE);
    }

    [TestCase("unknown.name")]
    [TestCase("name")]
    [TestCase("system.unknown")]
    public void Name_OfNoNamespace_IsNotSupported(string name)
    {
        Dir.SetXattr("file", name, "").Is(EOPNOTSUPP);
        Dir.GetXattr("file", name, new byte[1]).Is(EOPNOTSUPP);
        Dir.RemoveXattr("file", name).Is(EOPNOTSUPP);
        Assert.That(Dir.Xattrs("file"), Is.Empty);
    }

    [Test]
    public void Flags_ToCreateAndReplace_CheckWhatIsThere()
    {
        Dir.SetXattr("file", "user.a", "1", Replace).Is(ENODATA);
        Dir.SetXattr("file", "user.a", "1", Create).Ok();
        Dir.SetXattr("file", "user.a", "2", Create).Is(EEXIST);
        Assert.That(Dir.Xattr("file", "user.a"), Is.EqualTo("1"));
        Dir.SetXattr("file", "user.a", "3", Replace).Ok();
        Dir.SetXattr("file", "user.a", "4", 4).Is(EINVAL);
        Assert.That(Dir.Xattr("file", "user.a"), Is.EqualTo("3"));
    }

    [Test]
    public void Missing_Attributes_HaveNoData()
    {
        Dir.GetXattr("file", "user.a", new byte[1]).Is(ENODATA);
        Dir.RemoveXattr("file", "user.a").Is(ENODATA);
        Dir.SetXattr("file", "user.a", "").Ok();
        Assert.That(Dir.Xattr("file", "user.a"), Is.Empty);
        Dir.RemoveXattr("file", "user.a").Ok();
        Assert.That(Dir.Xattr("file", "user.a"), Is.Null);
    }

    [Test]
    public void List_OfManyNames_HasThemAll()
    {
        string[] names = [.. Enumerable.Range(100, 50).Select(i => $"user.name {i}")];
        foreach (string name in names)
            Dir.SetXattr("file", name, name).Ok();
        Assert.That(Dir.Xattrs("file"), Is.EqualTo(names));
        int size = (int)Dir.ListXattrs("file", []).Ok();
        Assert.That(size, Is.GreaterThanOrEqualTo(names.Sum(name => name.Length + 1)));
        Dir.ListXattrs("file", new byte[size - 1]).Is(ERANGE);
        Dir.ListXattrs("file", new byte[size]).Ok();
        foreach (string name in names[10..40])
            Dir.RemoveXattr("file", name).Ok();
        Assert.That(Dir.Xattrs("file"), Is.EqualTo(names[..10].Concat(names[40..])));
        foreach (string name in names[40..])
            Assert.That(Dir.Xattr("file", name), Is.EqualTo(name));
    }

    [Test]
    public void Attributes_OfAFile_GoWithItUnderAllItsNames()
    {
        Dir.SetXattr("file", "user.a", "1").Ok();
        Dir.Link("file", "link").Ok();
        Dir.Rename("file", "moved").Ok();
        Assert.That((Dir.Xattr("link", "user.a"), Dir.Xattr("moved", "user.a")), Is.EqualTo(("1", "1")));
        Dir.Write("file");
        Assert.That(Dir.Xattrs("file"), Is.Empty);
        Dir.Mkdir("folder").Ok();
        Dir.SetXattr("folder", "user.a", "2").Ok();
        Assert.That(Dir.Xattr("folder", "user.a"), Is.EqualTo("2"));
    }

    [Test]
    public void UserAttributes_OfOtherKinds_AreNotPermitted()
    {
        Dir.Symlink("file", "link").Ok();
        Dir.Mknod("fifo", FileType.Fifo).Ok();
        foreach (string name in new[] { "link", "fifo" })
        {
            Dir.SetXattr(name, "user.a", "1").Is(EPERM);
            Dir.GetXattr(name, "user.a", new byte[1]).Is(ENODATA);
            if (!TestMount.IsRoot)
                continue;
            Dir.SetXattr(name, "trusted.a", "1").Ok();
            Assert.That(Dir.Xattr(name, "trusted.a"), Is.EqualTo("1"));
        }
    }
}
