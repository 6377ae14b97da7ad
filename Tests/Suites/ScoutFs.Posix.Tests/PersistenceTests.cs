using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>What the kernel has cached is what the filesystem says when it is asked again.</summary>
[OnMount(NeedsRoot = true)]
public sealed class PersistenceTests : PosixTests
{
    /// <summary>All names that the changes know.</summary>
    private static readonly string[] Paths =
    [
        ".", "file", "second name", "new", "empty", "empty/child", "folder", "folder/child", "folder/new",
        "folder/new/file",
    ];

    private static readonly Dictionary<string, Action<Folder>> Changes = new()
    {
        ["write"] = dir => dir.Write("file", new byte[100_000]),
        ["append"] = dir => On(dir, file => file.WriteAt(8000, "x")),
        ["truncate smaller"] = dir => dir.Truncate("file", 4097).Ok(),
        ["truncate larger"] = dir => dir.Truncate("file", 1 << 20).Ok(),
        ["truncate to nothing"] = dir => dir.Truncate("file", 0).Ok(),
        ["ftruncate"] = dir => On(dir, file => file.Truncate(0)),
        ["open to truncate"] = dir => dir.TryOpen("file", O_WRONLY | O_TRUNC).Ok(),
        ["fallocate"] = dir => On(dir, file => file.Fallocate(Allocation.Extend, 5000, 100_000)),
        ["fallocate behind the end"] = dir => On(dir, file => file.Fallocate(Allocation.KeepSize, 0, 100_000)),
        ["mapping"] = dir => On(dir, file =>
        {
            using Mapping mapping = Mapping.Of(file, 5000);
            mapping.Write(4000, "mapped").Ok();
            return mapping.Sync();
        }),
        ["link"] = dir => dir.Link("file", "new").Ok(),
        ["unlink"] = dir => dir.Unlink("second name").Ok(),
        ["rename"] = dir => dir.Rename("file", "folder/new").Ok(),
        ["rename over"] = dir => dir.Rename("folder/child", "second name").Ok(),
        ["rename of a folder"] = dir => dir.Rename("folder", "empty").Is(OK),
        ["mkdir"] = dir => dir.Mkdir("folder/new").Ok(),
        ["rmdir"] = dir => dir.Rmdir("empty").Ok(),
        ["symlink"] = dir => dir.Symlink("text", "new").Ok(),
        ["mknod"] = dir => dir.Mknod("new", FileType.BlockDevice, 600, 7, 300).Ok(),
        ["tmpfile"] = dir =>
        {
            using OpenFile file = dir.Open("folder", O_TMPFILE | O_RDWR);
            file.Write(new byte[5000]).Ok();
            dir.Link($"/proc/self/fd/{file.Number}", "new", follows: true).Ok();
        },
        ["chmod"] = dir => dir.Chmod("file", 6711).Ok(),
        ["chown"] = dir => dir.Chown("file", 5, 6).Ok(),
        ["utimens"] = dir => dir.Utimens("file", 123, 456).Ok(),
        ["setxattr"] = dir => dir.SetXattr("file", "user.new", "1").Ok(),
        ["removexattr"] = dir => dir.RemoveXattr("file", "user.old").Ok(),
        ["set an ACL"] = dir => dir.SetAcl("file", "u::rwx u:7:rwx g::r-x m::rw- o::---").Ok(),
        ["set a default ACL"] = dir => dir.SetAcl("folder", "u::rwx u:7:rwx g::r-x m::rw- o::---", Acl.Default).Ok(),
        ["create under a default ACL"] = dir =>
        {
            dir.SetAcl("folder", "u::rwx u:7:rwx g::r-x m::rw- o::---", Acl.Default).Ok();
            dir.Mkdir("folder/new").Ok();
            dir.Write("folder/new/file");
        },
        ["writing by another user"] = dir =>
        {
            dir.Chmod("file", 6777).Ok();
            Caller.User(1000).Run(() => On(dir, file => file.WriteAt(0, "x")));
        },
    };

    private string? _unexpected;

    private static IEnumerable<string> ChangeNames => Changes.Keys;

    [Test]
    public void Attributes_AfterEveryChange_AreTheSameWhenTheyAreReadAgain(
        [ValueSource(nameof(ChangeNames))] string change)
    {
        Dir.Write("file", new byte[5000]);
        Dir.SetXattr("file", "user.old", "1").Ok();
        Dir.Link("file", "second name").Ok();
        Dir.Mkdir("folder").Ok();
        Dir.Write("folder/child", "text");
        Dir.Mkdir("empty").Ok();
        _ = Describe();
        Changes[change](Dir);
        using (OpenFile dir = Dir.Open("."))
            dir.SyncVolume().Ok();
        string[] before = Describe();
        KernelCache.Forget();
        string[] after = Describe();
        Assert.That(after.Except(before), Is.Empty, $"was before: {string.Join('\n', before.Except(after))}");
        Assert.That(after, Is.EqualTo(before));
    }

    [Test]
    public unsafe void Handle_OfAFolder_OpensItWhereverItIs()
    {
        const int MaxHandleBytes = 128, HeadBytes = 8;
        byte* handle = stackalloc byte[HeadBytes + MaxHandleBytes];
        *(int*)handle = MaxHandleBytes;
        int mount;
        Dir.Mkdir("folder").Ok();
        Dir.Mkdir("folder/inner").Ok();
        Result.Of(Libc.NameToHandleAt(Dir.Number, "folder/inner", handle, &mount, 0)).Ok();
        Dir.Rename("folder", "moved").Ok();
        KernelCache.Forget();
        using (OpenFile found = OpenFile.Own(Result.Of(Libc.OpenByHandleAt(Dir.Number, handle, 0)).Ok()))
        {
            Assert.That(found.Stat().Ino, Is.EqualTo(Dir.Stat("moved/inner").Ino));
            Assert.That(Dir.ReadLink($"/proc/self/fd/{found.Number}"), Is.EqualTo(Dir.FullPathOf("moved/inner")));
        }

        Dir.Rmdir("moved/inner").Ok();
        KernelCache.Forget();
        Result.Of(Libc.OpenByHandleAt(Dir.Number, handle, 0)).Is(ESTALE);
    }

    [Test]
    public unsafe void Handles_OpenedWhileFilesComeAndGo_GiveTheFileOrAreStale()
    {
        const int MaxHandleBytes = 128, HeadBytes = 8, Files = 20, Rounds = 100;
        Folder dir = Dir;
        byte[][] handles = new byte[Files][];
        bool isDone = false;
        var opener = new Thread(() =>
        {
            for (int i = 0; !Volatile.Read(ref isDone); i++)
            {
                if (Volatile.Read(ref handles[i % Files]) is not { } known)
                    continue;
                fixed (byte* handle = known)
                {
                    var found = Result.Of(Libc.OpenByHandleAt(dir.Number, handle, 0));
                    if (found.Error == OK)
                        OpenFile.Own(found.Value).Dispose();
                    else if (found.Error is not (ESTALE or ENOMEM)) // ext4 calls an inode that is just going so.
                        Interlocked.CompareExchange(ref _unexpected, found.Error.ToString(), null);
                }
            }
        });
        _unexpected = null;
        opener.Start();
        for (int i = 0; i < Rounds * Files; i++)
        {
            string name = $"{i % Files}";
            _ = dir.Unlink(name);
            dir.Write(name, name);
            byte[] handle = new byte[HeadBytes + MaxHandleBytes];
            BitConverter.TryWriteBytes(handle, MaxHandleBytes);
            int mount;
            fixed (byte* bytes = handle)
                Result.Of(Libc.NameToHandleAt(dir.Number, name, bytes, &mount, 0)).Ok();
            Volatile.Write(ref handles[i % Files], handle);
            if (i % 100 == 0)
                KernelCache.Forget();
        }

        Volatile.Write(ref isDone, true);
        opener.Join();
        Assert.That(_unexpected, Is.Null);
        Assert.That(dir.List(), Has.Count.EqualTo(Files));
    }

    private static void On(Folder dir, Func<OpenFile, Result> call)
    {
        using OpenFile file = dir.Open("file", O_RDWR);
        call(file).Ok();
    }

    /// <summary>
    /// Everything about a tree but the times of access. Nothing is listed, since that brings attributes along, which
    /// would hide old ones.
    /// </summary>
    private string[] Describe() =>
    [
        .. from path in Paths
           where Dir.TryStat(path, out _).Error == OK
           let status = Dir.Stat(path)
           let xattrs = string.Join(' ', Dir.Xattrs(path).Select(one => $"{one}={Dir.Xattr(path, one)}"))
           select $"{path} {status with { Atime = 0 }} {xattrs}",
    ];
}
