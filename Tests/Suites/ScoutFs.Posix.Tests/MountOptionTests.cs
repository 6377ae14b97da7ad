using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests;

/// <summary>Mounts with options of their own.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class MountOptionTests
{
    private const long Day = 86_400 * Clock.Second;

    [Test]
    public async Task Read_FromTheKernelsCacheAlone_MovesTheTimeOfAccessInTheEnd()
    {
        await using TestVolume volume = await TestVolume.MountAsync("unseen_reads_s=1");
        using (Folder root = Folder.At(volume.MountPoint))
        {
            // Whole pages: the kernel has them all, and asks for none.
            byte[] contents = new byte[8 * 4096];
            root.Write("file", contents);
            long old = Clock.Tick() - (3 * Day);
            root.Utimens("file", old, old).Ok();
            var timeout = Stopwatch.StartNew();
            while (root.Stat("file").Atime == old && timeout.Elapsed.TotalSeconds < 50)
            {
                Assert.That(root.ReadBytes("file"), Is.EqualTo(contents));
                await Task.Delay(100, CancellationToken.None);
            }

            Assert.That(root.Stat("file").Atime, Is.GreaterThan(old));
        }

        await volume.CheckAsync();
    }

    // The kernel looks every 15 seconds, and would end a mount that lets somebody wait for so long.
    [Test]
    public async Task Recall_LongerThanTheKernelHasPatience_IsInterruptedAndTheMountLives()
    {
        await using TestVolume volume = await TestVolume.MountAsync("request_timeout_s=15");
        string path = volume.MountPoint + "/file";
        using (Folder root = Folder.At(volume.MountPoint))
        using (var reader = new Peer())
        {
            root.Write("file", new byte[4096]);
            using (OpenFile file = root.Open("file", OpenFlags.O_RDWR))
                file.Release(0, 4096, file.StatMore().Version).Ok();
            reader.Call("open", "f", path, (int)OpenFlags.O_RDONLY).Ok();
            // Two requests in a row: the page as one of several that may be wanted, then for itself.
            reader.Call("read", "f", 0, 100).Is(Errno.EINTR);
            root.Write("other", "text");
            Assert.That(root.Read("other"), Is.EqualTo("text"));
        }

        await volume.CheckAsync();
    }

    // Likewise, a daemon without root cannot open an unlinked file.
    [Test]
    public async Task Append_AfterAMoveIntoAFileThatTheDaemonCannotOpen_FollowsTheMovedData()
    {
        await using TestVolume volume = await TestVolume.MountAsync("");
        using (Folder root = Folder.At(volume.MountPoint))
        {
            string moved = new('m', 4096);
            root.Write("piece", moved);
            using OpenFile piece = root.Open("piece", OpenFlags.O_RDWR);
            using OpenFile file = root.Open("file", OpenFlags.O_CREAT | OpenFlags.O_RDWR);
            using OpenFile log = root.Open("file", OpenFlags.O_WRONLY | OpenFlags.O_APPEND);
            Assert.That(OtherProgram.Run("mount", "-t", "tmpfs", "cover", volume.MountPoint), Is.Zero);
            var move = file.MoveBlocks(piece.Number, 0, 4096, 0);
            var append = log.Write("appended"u8);
            Assert.That(OtherProgram.Run("umount", "--no-canonicalize", "--internal-only", volume.MountPoint), Is.Zero);
            move.Ok();
            append.Ok();
            Assert.That(root.Read("file"), Is.EqualTo(moved + "appended"));
        }

        await volume.CheckAsync();
    }

    [TestCase("dirsync", 644)]
    [TestCase("sync", 600)]
    public async Task Change_OnAMountThatSyncs_SurvivesACrash(string option, int mode)
    {
        await using TestVolume volume = await TestVolume.MountAsync(option);
        using (Folder root = Folder.At(volume.MountPoint))
        {
            root.Mkdir("folder").Ok();
            root.Write("file");
            if (mode != 644)
                root.Chmod("file", mode).Ok();
        }

        await volume.CrashAsync();
        using (Folder root = Folder.At(volume.MountPoint))
        {
            Assert.That(root.List(), Is.EquivalentTo(new[] { "folder", "file" }));
            Assert.That(root.Stat("file").Mode, Is.EqualTo(mode));
        }

        await volume.CheckAsync();
    }

    [Test]
    public async Task Ioctl_OnAMountThatSyncs_SurvivesACrash([Values] bool isRelease)
    {
        await using TestVolume volume = await TestVolume.MountAsync("sync");
        using (Folder root = Folder.At(volume.MountPoint))
        {
            root.Write("file", new byte[4096]);
            using OpenFile file = root.Open("file", OpenFlags.O_RDWR);
            (isRelease ? file.Release(0, 4096, file.StatMore().Version) : SetImmutable(file)).Ok();
        }

        await volume.CrashAsync();
        using (Folder root = Folder.At(volume.MountPoint))
        {
            using OpenFile file = root.Open("file");
            if (isRelease)
                Assert.That(file.StatMore().Offline, Is.EqualTo(1));
            else
                root.Unlink("file").Is(Errno.EPERM);
        }

        static unsafe Result SetImmutable(OpenFile file)
        {
            int flags = 0x10;
            return file.Ioctl(0x40086602, &flags);
        }
    }

    // As "mount -o remount,ro,bind" does.
    [Test]
    public async Task CallOfAnAgent_ThroughAReadOnlyMount_ChangesNothing()
    {
        const int Bind = 4096, Remount = 32, ReadOnly = 1, Detach = 2;
        await using TestVolume volume = await TestVolume.MountAsync();
        string other = System.IO.Directory.CreateTempSubdirectory("scoutfs-bind-").FullName;
        Result.Of(Libc.Mount(volume.MountPoint, other, "", Bind, 0)).Ok();
        try
        {
            Result.Of(Libc.Mount("", other, "", Bind | Remount | ReadOnly, 0)).Ok();
            using Folder root = Folder.At(volume.MountPoint);
            using Folder readOnly = Folder.At(other);
            root.Write("file", new byte[4096]);
            long version;
            using (OpenFile file = readOnly.Open("file"))
            {
                version = file.StatMore().Version;
                file.Release(0, 4096, version).Is(Errno.EROFS);
            }

            using OpenFile writable = root.Open("file", OpenFlags.O_RDWR);
            writable.Release(0, 4096, version).Ok();
        }
        finally
        {
            Result.Of(Libc.Umount2(other, Detach)).Ok();
            System.IO.Directory.Delete(other);
        }

        await volume.CheckAsync();
    }

    [Test]
    public async Task Unmount_AfterAFifoGotATime_Ends()
    {
        await using TestVolume volume = await TestVolume.MountAsync();
        using (Folder root = Folder.At(volume.MountPoint))
        {
            // From now on the kernel is made to write out what gets a time.
            root.Write("mapped", new byte[4096]);
            using (OpenFile file = root.Open("mapped", OpenFlags.O_RDWR))
            using (Mapping mapping = Mapping.Of(file, 4096))
            {
                mapping.Write(0, "text").Ok();
                mapping.Sync().Ok();
            }

            root.Mknod("fifo", FileType.Fifo).Ok();
            root.Write("next");
            const int Opened = 0x20;
            using var watches = OpenFile.Own(Result.Of(Libc.InotifyInit1(OpenFlags.O_NONBLOCK.ForKernel())).Ok());
            Result.Of(Libc.InotifyAddWatch(watches.Number, root.PathOf("next"), Opened)).Ok();

            // The daemon opens such files in this order.
            root.Utimens("fifo", 1, 1).Ok();
            root.Utimens("next", 1, 1).Ok();
            Assert.That(SpinWait.SpinUntil(() => watches.Read(new byte[4096]).Error == Errno.OK, 60_000), Is.True);
        }

        await volume.CheckAsync();
    }
}
