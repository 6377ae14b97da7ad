using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests;

/// <summary>What administrators and agents do with inodes besides names and contents.</summary>
[OnMount(NeedsRoot = true, NeedsArchive = true)]
public sealed class InodeNumberTests : PosixTests
{
    // What lsattr(1) and chattr(1) call.
    [Test]
    public unsafe void Immutable_ByInodeFlags_IsRetention()
    {
        const uint GetFlags = 0x80086601, SetFlags = 0x40086602;
        const int Immutable = 0x10, NoDump = 0x40;
        Dir.Write("file", "text");
        using OpenFile file = Dir.Open("file", OpenFlags.O_RDWR);
        int flags = NoDump;
        file.Ioctl(SetFlags, &flags).Is(Errno.EOPNOTSUPP);
        flags = Immutable;
        file.Ioctl(SetFlags, &flags).Ok();
        file.WriteAt(0, "more").Is(Errno.EPERM);
        flags = 0;
        file.Ioctl(GetFlags, &flags).Ok();
        Assert.That(flags, Is.EqualTo(Immutable));
        flags = 0;
        file.Ioctl(SetFlags, &flags).Ok();
        file.WriteAt(0, "more").Ok();
        file.SetRetention(true).Ok();
        file.Ioctl(GetFlags, &flags).Ok();
        Assert.That(flags, Is.EqualTo(Immutable));
        file.SetRetention(false).Ok();
    }

    // Agents make handles of the inode numbers that they know.
    [Test]
    public unsafe void Handle_MadeOfAnInodeNumber_OpensTheFile()
    {
        Dir.Write("file", "text");
        ulong ino = Dir.Stat("file").Ino;
        uint* handle = stackalloc uint[5] { 12, 0x81, (uint)(ino >> 32), (uint)ino, 0 };
        using OpenFile found = OpenFile.Own(Result.Of(Libc.OpenByHandleAt(Dir.Number, (byte*)handle, 0)).Ok());
        Assert.That(found.TextAt(0, 4), Is.EqualTo("text"));

        // As the kernel's own scoutfs takes them; FUSE asks nobody.
        uint* native = stackalloc uint[4] { 8, 0x81, (uint)ino, (uint)(ino >> 32) };
        Result.Of(Libc.OpenByHandleAt(Dir.Number, (byte*)native, 0)).Is(Errno.ESTALE);
    }
}
