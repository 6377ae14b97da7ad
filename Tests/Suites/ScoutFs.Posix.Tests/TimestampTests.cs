using System;
using System.Collections.Generic;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Which call moves which times: m for contents, c for anything.</summary>
public sealed class TimestampTests : PosixTests
{
    /// <summary>Calls, with the times that they move: of "file", of the directory, of "folder".</summary>
    private static readonly Dictionary<string, (Func<Folder, Result> Call, string File, string Dir, string Sub)> Calls =
        new()
        {
            ["write"] = (dir => On(dir, file => file.WriteAt(0, "x")), "mc", "", ""),
            ["write nothing"] = (dir => On(dir, file => file.WriteAt(0, "")), "", "", ""),
            ["read"] = (dir => On(dir, file => file.ReadAt(0, new byte[2])), "", "", ""),
            ["truncate smaller"] = (dir => dir.Truncate("file", 1), "mc", "", ""),
            ["truncate larger"] = (dir => dir.Truncate("file", 9999), "mc", "", ""),
            ["ftruncate to the same size"] = (dir => On(dir, file => file.Truncate(4)), "mc", "", ""),
            ["fallocate larger"] = (dir => On(dir, file => file.Fallocate(Allocation.Extend, 0, 9999)), "mc", "", ""),
            ["open to truncate"] = (dir => dir.TryOpen("file", O_WRONLY | O_TRUNC), "mc", "", ""),
            ["open to create"] = (dir => dir.TryOpen("file", O_WRONLY | O_CREAT), "", "", ""),
            ["fsync"] = (dir => On(dir, file => file.Sync()), "", "", ""),
            ["chmod"] = (dir => dir.Chmod("file", 600), "c", "", ""),
            ["chmod to the same"] = (dir => dir.Chmod("file", 644), "c", "", ""),
            ["chown"] = (dir => dir.Chown("file", (int)Libc.Geteuid(), -1), "c", "", ""),
            ["utimens of access"] = (dir => dir.Utimens("file", 5, Folder.Omit), "c", "", ""),
            ["utimens now"] = (dir => dir.Utimens("file", Folder.Now, Folder.Now), "mc", "", ""),
            ["utimens of nothing"] = (dir => dir.Utimens("file", Folder.Omit, Folder.Omit), "", "", ""),
            ["setxattr"] = (dir => dir.SetXattr("file", "user.new", "1"), "c", "", ""),
            ["removexattr"] = (dir => dir.RemoveXattr("file", "user.old"), "c", "", ""),
            ["getxattr"] = (dir => dir.GetXattr("file", "user.old", new byte[9]), "", "", ""),
            ["link"] = (dir => dir.Link("file", "new"), "c", "mc", ""),
            ["link elsewhere"] = (dir => dir.Link("file", "folder/new"), "c", "", "mc"),
            ["unlink"] = (dir => dir.Unlink("second name"), "c", "mc", ""),
            ["rename"] = (dir => dir.Rename("second name", "new"), "c", "mc", ""),
            ["rename elsewhere"] = (dir => dir.Rename("second name", "folder/new"), "c", "mc", "mc"),
            ["rename over it"] = (dir => dir.Rename("other", "second name"), "c", "mc", ""),
            ["create"] = (dir => dir.TryOpen("new", O_CREAT), "", "mc", ""),
            ["mkdir"] = (dir => dir.Mkdir("new"), "", "mc", ""),
            ["mkdir elsewhere"] = (dir => dir.Mkdir("folder/new"), "", "", "mc"),
            ["rmdir"] = (dir => dir.Rmdir("empty"), "", "mc", ""),
            ["symlink"] = (dir => dir.Symlink("text", "new"), "", "mc", ""),
            ["mkfifo"] = (dir => dir.Mknod("new", FileType.Fifo), "", "mc", ""),
            ["chmod of a folder"] = (dir => dir.Chmod("folder", 700), "", "", "c"),
            ["write into a file in it"] = (dir => dir.Truncate("folder/child", 100), "", "", ""),
        };

    private static IEnumerable<string> CallNames => Calls.Keys;

    [Test]
    public void Call_OfEachKind_MovesItsTimesAndNoOthers([ValueSource(nameof(CallNames))] string call)
    {
        Dir.Write("file", "text");
        Dir.Link("file", "second name").Ok();
        Dir.SetXattr("file", "user.old", "1").Ok();
        Dir.Write("other");
        Dir.Mkdir("empty").Ok();
        Dir.Mkdir("folder").Ok();
        Dir.Write("folder/child");

        (Func<Folder, Result> action, string file, string dir, string sub) = Calls[call];
        long start = Clock.Tick();
        action(Dir).Ok(call);
        Assert.That(
            (Moved("file"), Moved("."), Moved("folder")), Is.EqualTo((file, dir, sub)),
            "what moved of the file, its folder, the other folder");

        string Moved(string name)
        {
            FileStatus status = Dir.Stat(name);
            return (status.Mtime >= start ? "m" : "") + (status.Ctime >= start ? "c" : "");
        }
    }

    [Test]
    public void NewFile_OfEveryKind_HasItsTimesFromNow()
    {
        long start = Clock.Tick();
        Dir.Write("file");
        Dir.Mkdir("folder").Ok();
        Dir.Symlink("text", "link").Ok();
        Dir.Mknod("fifo", FileType.Fifo).Ok();
        long end = Clock.Tick();
        foreach (string name in Dir.List())
        {
            FileStatus status = Dir.Stat(name);
            Assert.That(status.Atime, Is.InRange(start, end), name);
            Assert.That(status.Mtime, Is.InRange(start, end), name);
            Assert.That(status.Ctime, Is.InRange(start, end), name);
        }
    }

    [Test]
    public void Read_AfterAWrite_MovesTheTimeOfAccess()
    {
        Dir.Write("file", "text");
        Dir.Mkdir("folder").Ok();
        Dir.Write("folder/child");
        long start = Clock.Tick();
        Assert.That(Dir.Read("file"), Is.EqualTo("text"));
        using (Folder folder = Dir.Enter("folder"))
            Assert.That(folder.List(), Has.Count.EqualTo(1));
        Assert.That(Dir.Stat("file").Atime, Is.GreaterThanOrEqualTo(start));
        Assert.That(Dir.Stat("folder").Atime, Is.GreaterThanOrEqualTo(start));
    }

    [TestCase(0)]
    [TestCase(1)]
    [TestCase(1_234_567_890_123_456_789)]
    [TestCase(999_999_999)]
    [TestCase(-1)]
    [TestCase(-86_400 * Clock.Second)]
    [TestCase(0x7fffffff * Clock.Second + 999_999_999)]
    [TestCase(0x80000000 * Clock.Second)]
    [TestCase(0x100000000 * Clock.Second + 5)]
    public void Times_FarFromNow_AreKept(long time)
    {
        Dir.Write("file");
        Dir.Mkdir("folder").Ok();
        foreach (string name in new[] { "file", "folder" })
        {
            Dir.Utimens(name, time, time / 2).Ok();
            Assert.That((Dir.Stat(name).Atime, Dir.Stat(name).Mtime), Is.EqualTo((time, time / 2)));
            Dir.Utimens(name, Folder.Omit, time).Ok();
            Assert.That((Dir.Stat(name).Atime, Dir.Stat(name).Mtime), Is.EqualTo((time, time)));
        }
    }

    [Test]
    public unsafe void Nanoseconds_OutOfRange_AreInvalid()
    {
        Dir.Write("file");
        long* times = stackalloc long[4];
        (times[0], times[1], times[2], times[3]) = (1, Clock.Second, 1, 0);
        Result.Of(Libc.UtimensAt(Dir.Number, "file", times, 0)).Is(EINVAL);
        (times[1], times[3]) = (0, -1);
        Result.Of(Libc.UtimensAt(Dir.Number, "file", times, 0)).Is(EINVAL);
    }

    [Test]
    public void MappedWrite_OnceItIsWrittenOut_MovesTheTimes()
    {
        Dir.Write("file", "text");
        using OpenFile file = Dir.Open("file", O_RDWR);
        using Mapping mapping = Mapping.Of(file, 4);
        long start = Clock.Tick();
        mapping.Write(0, "T").Ok();
        mapping.Sync().Ok();
        Assert.That(file.Stat().Mtime, Is.GreaterThanOrEqualTo(start));
        Assert.That(file.Stat().Ctime, Is.GreaterThanOrEqualTo(start));
    }

    [Test]
    public void Time_SetAfterAMappedWrite_Stays([Values] bool isUnmappedBefore, [Values] bool isThroughOpenFile)
    {
        const long Time = 1_000_000_000 * Clock.Second;
        Dir.Write("file", new byte[8192]);
        using (OpenFile writer = Dir.Open("file", O_RDWR))
        {
            using var mapping = Mapping.Of(writer, 8192);
            mapping.Write(0, "changed").Ok();
            if (isUnmappedBefore)
                mapping.Dispose();
            (isThroughOpenFile ? writer.Utimens(Time, Time) : Dir.Utimens("file", Time, Time)).Ok();
        }

        using OpenFile late = Dir.Open("file");
        late.Sync().Ok();
        Assert.That(late.Stat().Mtime, Is.EqualTo(Time));
        Assert.That(late.TextAt(0, 7), Is.EqualTo("changed"));
    }

    private static Result On(Folder dir, Func<OpenFile, Result> call)
    {
        using OpenFile file = dir.Open("file", O_RDWR);
        return call(file);
    }
}
