using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Locks on files: of open files (flock, OFD) and of processes (fcntl).</summary>
public sealed class LockTests : PosixTests
{
    private const int ReadWrite = (int)O_RDWR;

    private OpenFile _file = null!;
    private Peer _peer = null!;

    [SetUp]
    public void OpenTwice()
    {
        _file = Dir.Open("file", O_CREAT | O_RDWR);
        _file.Write("0000000000").Ok();
        _peer = new Peer();
        _peer.Call("open", "f", Dir.FullPathOf("file"), ReadWrite).Ok();
    }

    [TearDown]
    public void Close()
    {
        _peer.Dispose();
        _file.Dispose();
    }

    [Test]
    public void Flock_BetweenProcesses_SharesOrExcludes()
    {
        const int NoWait = Locking.NoWait;
        _file.Flock(Locking.Shared).Ok();
        _peer.Call("flock", "f", Locking.Shared | NoWait).Ok();
        _file.Flock(Locking.Exclusive | NoWait).Is(EAGAIN);
        _peer.Call("flock", "f", Locking.Unlock).Ok();
        _file.Flock(Locking.Exclusive | NoWait).Ok();
        _peer.Call("flock", "f", Locking.Shared | NoWait).Is(EAGAIN);
        using (OpenFile other = Dir.Open("file"))
            other.Flock(Locking.Shared | NoWait).Is(EAGAIN);
        _peer.Begin("flock", "f", Locking.Exclusive);
        _file.WriteAt(0, "done").Ok();
        _file.Flock(Locking.Unlock).Ok();
        _peer.End(out _).Ok();
        _peer.Call(out string seen, "read", "f", 0, 4).Ok();
        Assert.That(seen, Is.EqualTo("done"));
        _file.Flock(Locking.Shared | NoWait).Is(EAGAIN);
        _peer.Call("close", "f").Ok();
        _file.Flock(Locking.Exclusive | NoWait).Ok();
    }

    [Test]
    public void Ranges_OfProcesses_ExcludeWhereTheyOverlap()
    {
        _file.LockRange(Locking.Write, 10, 10).Ok();
        _peer.Call("lock", "f", Locking.Write, 0, 10, "").Ok();
        _peer.Call("lock", "f", Locking.Write, 15, 1, "").Is(EAGAIN);
        _peer.Call("lock", "f", Locking.Read, 19, 5, "").Is(EAGAIN);
        _peer.Call("lock", "f", Locking.Read, 20, 0, "").Ok();
        _file.LockRange(Locking.Read, 100, 5).Ok();
        _file.LockRange(Locking.Write, 100, 5).Is(EAGAIN);
        RangeLock found = _file.FindConflict(Locking.Write, 5, 0);
        Assert.That(
            (found.Type, found.Start, found.Count, found.Process), Is.EqualTo((Locking.Write, 0L, 10L, _peer.Id)));
        // Unlocking the middle leaves both ends.
        _file.LockRange(Locking.None, 12, 3).Ok();
        _peer.Call("lock", "f", Locking.Write, 12, 3, "").Ok();
        _peer.Call("lock", "f", Locking.Write, 11, 1, "").Is(EAGAIN);
        _peer.Call("lock", "f", Locking.Write, 15, 1, "").Is(EAGAIN);
    }

    [Test]
    public void Ranges_OfAProcess_GoWithTheFirstDescriptorThatIsClosed()
    {
        _file.LockRange(Locking.Write, 0, 0).Ok();
        _peer.Call("lock", "f", Locking.Write, 0, 1, "").Is(EAGAIN);
        Dir.TryOpen("file").Ok();
        _peer.Call("lock", "f", Locking.Write, 0, 1, "").Ok();
        _peer.Dispose();
        _file.LockRange(Locking.Write, 0, 0).Ok();
        Assert.That(_file.FindConflict(Locking.Write, 0, 0).Type, Is.EqualTo(Locking.None));
    }

    [Test]
    public void Range_ThatIsWaitedFor_ComesWithWhatWasWritten()
    {
        _file.LockRange(Locking.Write, 0, 5).Ok();
        _peer.Begin("lock", "f", Locking.Write, 0, 1, "waits");
        _file.WriteAt(0, "12345").Ok();
        _file.LockRange(Locking.None, 0, 5).Ok();
        _peer.End(out _).Ok();
        _peer.Call(out string seen, "read", "f", 0, 5).Ok();
        Assert.That(seen, Is.EqualTo("12345"));
    }

    [Test]
    public void Ranges_OfOpenFiles_ExcludeInsideOneProcess()
    {
        using OpenFile second = Dir.Open("file", O_RDWR);
        _file.LockOpenFile(Locking.Write, 0, 10).Ok();
        second.LockOpenFile(Locking.Read, 5, 1).Is(EAGAIN);
        second.LockOpenFile(Locking.Write, 10, 1).Ok();
        _peer.Call("lock", "f", Locking.Read, 0, 1, "").Is(EAGAIN);
        Assert.That(second.FindConflict(Locking.Read, 0, 5, isOpenFile: true).Process, Is.EqualTo(-1));
        Dir.TryOpen("file").Ok();
        second.LockOpenFile(Locking.Read, 5, 1).Is(EAGAIN);
        _file.LockOpenFile(Locking.None, 0, 0).Ok();
        second.LockOpenFile(Locking.Read, 5, 1).Ok();
    }

    [Test]
    public void Lock_AgainstTheModeOfTheDescriptor_IsRefused()
    {
        using OpenFile reading = Dir.Open("file");
        reading.LockRange(Locking.Write, 0, 1).Is(EBADF);
        reading.LockRange(Locking.Read, 0, 1).Ok();
        reading.LockRange(Locking.Read, -1, 1).Is(EINVAL);
        reading.Flock(Locking.Exclusive | Locking.NoWait).Ok();
        reading.Flock(Locking.Shared | Locking.Exclusive).Is(EINVAL);
    }
}
