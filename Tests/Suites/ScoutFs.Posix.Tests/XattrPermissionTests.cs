using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;

namespace ScoutFs.Posix.Tests;

/// <summary>Who may read and change extended attributes, and the one that a write takes away.</summary>
[OnMount(NeedsRoot = true)]
public sealed class XattrPermissionTests : PosixTests
{
    private const int User = 1000;

    [Test]
    public void UserAttributes_OfAnother_NeedThePermissionsOfTheFile()
    {
        Dir.Write("file");
        Dir.SetXattr("file", "user.a", "1").Ok();
        void Try(int mode, Errno read, Errno write)
        {
            Dir.Chmod("file", mode).Ok();
            Caller.User(User).Run(() =>
            {
                Dir.GetXattr("file", "user.a", new byte[10]).Is(read);
                Dir.SetXattr("file", "user.a", "2").Is(write);
                Dir.RemoveXattr("file", "user.b").Is(write == OK ? ENODATA : write);
                Dir.ListXattrs("file", new byte[1000]).Ok();
            });
        }

        Try(600, EACCES, EACCES);
        Try(604, OK, EACCES);
        Try(602, EACCES, OK);
        Try(606, OK, OK);
    }

    [Test]
    public void TrustedAttributes_ForUsers_AreNotThere()
    {
        Dir.Write("file");
        Dir.Chown("file", User, User).Ok();
        Dir.SetXattr("file", "trusted.a", "secret").Ok();
        Assert.That(Dir.Xattr("file", "trusted.a"), Is.EqualTo("secret"));
        Caller.User(User).Run(() =>
        {
            Dir.GetXattr("file", "trusted.a", new byte[10]).Is(ENODATA);
            Dir.SetXattr("file", "trusted.a", "mine").Is(EPERM);
            Dir.RemoveXattr("file", "trusted.a").Is(EPERM);
        });
        Assert.That(Dir.Xattr("file", "trusted.a"), Is.EqualTo("secret"));
    }

    [Test]
    public void Capabilities_OfAProgram_AreGoneAfterAWrite()
    {
        const string Name = "security.capability";
        // struct vfs_cap_data of version 2: everything permitted to bind low ports, effective at once.
        byte[] value = [1, 0, 0, 2, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
        Dir.Write("file", "text");
        Dir.SetXattr("file", Name, value).Ok();
        Assert.That(Dir.Xattr("file", Name), Has.Length.EqualTo(value.Length));
        Assert.That(Dir.Read("file"), Is.EqualTo("text"));
        Dir.Chmod("file", 700).Ok();
        Assert.That(Dir.Xattr("file", Name), Is.Not.Null);
        using OpenFile file = Dir.Open("file", OpenFlags.O_RDWR);
        file.WriteAt(0, "T").Ok();
        Assert.That(Dir.Xattr("file", Name), Is.Null);
        Dir.SetXattr("file", Name, value).Ok();
        Dir.Chown("file", User, User).Ok();
        Assert.That(Dir.Xattr("file", Name), Is.Null);
    }
}
