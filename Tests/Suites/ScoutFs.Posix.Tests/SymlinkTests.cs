using System.Linq;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;

namespace ScoutFs.Posix.Tests;

/// <summary>Symbolic links.</summary>
public sealed class SymlinkTests : PosixTests
{
    [TestCase(1)]
    [TestCase(59)]
    [TestCase(60)]
    [TestCase(61)]
    [TestCase(255)]
    [TestCase(895)]
    [TestCase(896)]
    [TestCase(897)]
    [TestCase(1023)]
    [TestCase(1791)]
    [TestCase(1792)]
    [TestCase(4095)]
    public void Text_OfEveryLength_IsKept(int length)
    {
        string text = string.Concat(Enumerable.Range(0, length).Select(i => (char)(1 + i % 255)));
        if (length > Traits.MaxSymlinkBytes)
        {
            Dir.Symlink(text, "link").Is(ENAMETOOLONG);
            return;
        }

        Dir.Symlink(text, "link").Ok();
        FileStatus status = Dir.Stat("link");
        Assert.That(Dir.ReadLink("link"), Is.EqualTo(text));
        Assert.That((status.Type, status.Mode), Is.EqualTo((FileType.Symlink, 777)));
        Assert.That(status.Size, Is.EqualTo(length));
    }

    [Test]
    public void Text_EmptyOrTooLong_IsRefused()
    {
        Dir.Symlink("", "link").Is(ENOENT);
        Dir.Symlink(new string('x', 4096), "link").Is(ENAMETOOLONG);
        Assert.That(Dir.List(), Is.Empty);
    }

    [Test]
    public unsafe void Readlink_IntoAShortBuffer_CutsTheText()
    {
        Dir.Symlink("0123456789", "link").Ok();
        byte* text = stackalloc byte[4];
        Assert.That(Libc.ReadLinkAt(Dir.Number, "link", text, 4), Is.EqualTo((nint)4));
        Assert.That(new System.Span<byte>(text, 4).ToArray(), Is.EqualTo("0123"u8.ToArray()));
    }

    [Test]
    public void Readlink_OfOtherKinds_IsInvalid()
    {
        Dir.Write("file");
        Dir.TryReadLink("file", out _).Is(EINVAL);
        Dir.TryReadLink(".", out _).Is(EINVAL);
    }

    [TestCase(40, OK)]
    [TestCase(41, ELOOP)]
    public void Chain_OfLinks_IsFollowed40Times(int links, Errno expected)
    {
        Dir.Write("0", "end");
        for (int i = 1; i <= links; i++)
            Dir.Symlink($"{i - 1}", $"{i}").Ok();
        Dir.TryOpen($"{links}").Is(expected);
    }

    [Test]
    public void Links_InTheMiddleOfAPath_AreFollowed()
    {
        Dir.Mkdir("a").Ok();
        Dir.Mkdir("a/b").Ok();
        Dir.Symlink("a/b", "down").Ok();
        Dir.Symlink("../..", "a/b/up").Ok();
        Dir.Write("down/up/down/file", "found");
        Assert.That(Dir.Read("a/b/file"), Is.EqualTo("found"));
        Assert.That(Dir.Stat("down/.").Ino, Is.EqualTo(Dir.Stat("a/b").Ino));
    }

    [Test]
    public void Attributes_OfALink_AreItsOwn()
    {
        Dir.Write("file");
        Dir.Symlink("file", "link").Ok();
        FileStatus file = Dir.Stat("file");
        Dir.Utimens("link", 5 * Clock.Second, 7 * Clock.Second + 8).Ok();
        Assert.That(Dir.Stat("link").Mtime, Is.EqualTo(7 * Clock.Second + 8));
        if (TestMount.IsRoot)
        {
            Dir.Chown("link", 123, 456).Ok();
            Assert.That((Dir.Stat("link").Uid, Dir.Stat("link").Gid), Is.EqualTo((123u, 456u)));
        }

        Assert.That(Dir.Stat("file"), Is.EqualTo(file));
        Dir.Chmod("link", 600).Ok();
        Assert.That((Dir.Stat("file").Mode, Dir.Stat("link").Mode), Is.EqualTo((600, 777)));
    }
}
