using System;
using System.Collections.Generic;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Every call that takes a path, with every path that leads nowhere.</summary>
public sealed class PathErrorTests : PosixTests
{
    private static readonly Dictionary<string, Func<Folder, string?, Result>> Calls = new()
    {
        ["open"] = (dir, path) => dir.TryOpen(path),
        ["create"] = (dir, path) => dir.TryOpen(path, O_CREAT | O_WRONLY),
        ["create new"] = (dir, path) => dir.TryOpen(path, O_CREAT | O_EXCL | O_WRONLY),
        ["mkdir"] = (dir, path) => dir.Mkdir(path),
        ["rmdir"] = (dir, path) => dir.Rmdir(path),
        ["unlink"] = (dir, path) => dir.Unlink(path),
        ["link from"] = (dir, path) => dir.Link(path, "new"),
        ["link to"] = (dir, path) => dir.Link("file", path),
        ["symlink"] = (dir, path) => dir.Symlink("text", path),
        ["rename from"] = (dir, path) => dir.Rename(path, "new"),
        ["rename to"] = (dir, path) => dir.Rename("file", path),
        ["mkfifo"] = (dir, path) => dir.Mknod(path, FileType.Fifo),
        ["chmod"] = (dir, path) => dir.Chmod(path, 600),
        ["chown"] = (dir, path) => dir.Chown(path, -1, -1),
        ["utimens"] = (dir, path) => dir.Utimens(path, Folder.Now, Folder.Now),
        ["truncate"] = (dir, path) => dir.Truncate(path, 0),
        ["stat"] = (dir, path) => dir.TryStat(path, out _),
        ["access"] = (dir, path) => dir.Access(path, 0),
        ["readlink"] = (dir, path) => dir.TryReadLink(path, out _),
        ["setxattr"] = (dir, path) => dir.SetXattr(path, "user.a", "1"),
        ["getxattr"] = (dir, path) => dir.GetXattr(path, "user.a", new byte[1]),
        ["listxattr"] = (dir, path) => dir.ListXattrs(path, new byte[1]),
        ["removexattr"] = (dir, path) => dir.RemoveXattr(path, "user.a"),
    };

    private static IEnumerable<string> CallNames => Calls.Keys;

    [SetUp]
    public void MakeNames()
    {
        Dir.Write("file");
        Dir.Symlink("loop", "loop").Ok();
    }

    [Test]
    public void Call_ThroughAFile_SaysNotADirectory([ValueSource(nameof(CallNames))] string call)
        => Calls[call](Dir, "file/x").Is(ENOTDIR);

    [Test]
    public void Call_ThroughAMissingName_SaysNoEntry([ValueSource(nameof(CallNames))] string call)
        => Calls[call](Dir, "missing/x").Is(ENOENT);

    [Test]
    public void Call_ThroughALoopOfLinks_SaysLoop([ValueSource(nameof(CallNames))] string call)
        => Calls[call](Dir, "loop/x").Is(ELOOP);

    [Test]
    public void Call_WithANameOf256Bytes_SaysTooLong([ValueSource(nameof(CallNames))] string call)
        => Calls[call](Dir, new string('n', 256)).Is(ENAMETOOLONG);

    [Test]
    public void Call_WithAPathOf4096Bytes_SaysTooLong([ValueSource(nameof(CallNames))] string call)
        => Calls[call](Dir, string.Concat(System.Linq.Enumerable.Repeat("./", 2046)) + "file").Is(ENAMETOOLONG);

    [Test]
    public void Call_WithoutAPath_SaysNoEntry([ValueSource(nameof(CallNames))] string call)
        => Calls[call](Dir, "").Is(ENOENT);

    [Test]
    public void Call_WithABadPointer_SaysSo([ValueSource(nameof(CallNames))] string call)
    {
        // utimensat(2) without a path is futimens(3), and the C library does not pass it on.
        if (call != "utimens")
            Calls[call](Dir, null).Is(EFAULT);
    }

    [Test]
    public void Call_OfAMissingName_SaysNoEntryUnlessItMakesIt([ValueSource(nameof(CallNames))] string call)
    {
        bool makesIt = call is "create" or "create new" or "mkdir" or "mkfifo" or "symlink" or "link to" or "rename to";
        Calls[call](Dir, "missing").Is(makesIt ? OK : ENOENT);
        Assert.That(Dir.Exists("missing"), Is.EqualTo(makesIt));
    }
}
