using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Archive agents and those who read what they released.</summary>
[OnMount(NeedsRoot = true, NeedsArchive = true)]
public sealed class ArchiveTests : PosixTests
{
    private const int Block = 4096;

    private readonly byte[] _contents = new byte[(1 << 20) + 777];

    private static long Blocks(long bytes) => (bytes + Block - 1) / Block;

    [SetUp]
    public void Fill() => new Random(5).NextBytes(_contents);

    [Test]
    [Category(StandaloneOnly)]
    public async Task Contents_ThatAreReleased_AreReadOnceTheyAreStaged()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        _ = file.StatFsMore(out long before);
        file.Write(_contents).Ok();
        file.Sync().Ok();
        ulong ino = file.Stat().Ino;
        Assert.That(file.WalkChanged(before + 1), Does.Contain(ino));
        (long version, long online, _) = file.StatMore();
        Assert.That(online, Is.EqualTo(Blocks(_contents.Length)));
        file.Release(0, online * Block, version + 1).Is(ESTALE);
        file.Release(0, online * Block, version).Ok();
        Assert.That(file.StatMore(), Is.EqualTo((version, 0L, online)));
        Assert.That(file.Stat().Size, Is.EqualTo(_contents.Length));

        Task<byte[]> reading = ReadAsync("file", 0, _contents.Length);
        ServeUntil(reading, file, 16 * Block, version);
        Assert.That((await reading).AsSpan().SequenceEqual(_contents), Is.True);
        Assert.That(file.StatMore(), Is.EqualTo((version, online, 0L)));
    }

    [Test]
    public void Release_OfPreallocatedBlocks_AddsThemToStBlocks()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Write(_contents.AsSpan(0, Block)).Ok();
        file.Fallocate(Allocation.Extend, 0, 10 * Block).Ok();
        long version = file.StatMore().Version;
        Assert.That(file.Stat().Blocks, Is.EqualTo(8));

        file.Release(0, 10 * Block, version).Ok();

        Assert.That(file.Stat().Blocks, Is.EqualTo(80));
        Assert.That(file.StatMore(), Is.EqualTo((version, 0L, 10L)));
    }

    [Test]
    public async Task Read_OfAFewBytes_WaitsForTheirBlockAlone()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        long version = WriteAndRelease(file);
        Task<byte[]> reading = ReadAsync("file", 5 * Block, 100);
        int staged = ServeUntil(reading, file, Block, version);
        Assert.That((await reading), Is.EqualTo(_contents[(5 * Block)..((5 * Block) + 100)]));
        Assert.That(staged, Is.EqualTo(1));
        Assert.That(file.StatMore().Online, Is.EqualTo(1));
    }

    [Test]
    public async Task Read_ThatTheArchiveCannotServe_EndsWithItsError([Values(EIO, EDQUOT)] Errno error)
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        _ = WriteAndRelease(file);
        ulong ino = file.Stat().Ino;
        var reading = Task.Run(() =>
        {
            using OpenFile reader = Dir.Open("file");
            return reader.ReadAt(0, new byte[10]);
        });
        WaitFor(() => file.Waiting(ino).Count > 0);
        WaitFor(() =>
        {
            file.FailReads(ino, 0, Block, error).Ok();
            return reading.IsCompleted;
        });
        (await reading).Is(error);
    }

    [Test]
    public async Task UnnamedFile_ThatIsMoved_BecomesTheContents()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        long version = WriteAndRelease(file);
        using OpenFile piece = Dir.Open(".", O_TMPFILE | O_RDWR);
        piece.Write(_contents).Ok();
        Assert.That(piece.ReadToEnd().AsSpan().SequenceEqual(_contents), Is.True);
        Task<byte[]> reading = ReadAsync("file", 0, _contents.Length);
        WaitFor(() => file.Waiting(file.Stat().Ino).Count > 0);
        file.MoveBlocks(piece.Number, 0, _contents.Length, 0, version + 1).Is(ESTALE);
        file.MoveBlocks(piece.Number, 0, _contents.Length, 0, version).Ok();
        Assert.That((await reading).AsSpan().SequenceEqual(_contents), Is.True);

        // What the kernel had cached of the piece is gone with its blocks.
        Assert.That(piece.ReadToEnd().AsSpan().IndexOfAnyExcept((byte)0), Is.Negative);
        Assert.That(piece.Stat().Blocks, Is.Zero);
    }

    [Test]
    public void Blocks_ThatAreMovedIntoAHole_AreSeenAtOnce()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Truncate(4 * Block).Ok();
        Assert.That(file.ReadToEnd().AsSpan().IndexOfAnyExcept((byte)0), Is.Negative);
        using OpenFile piece = Dir.Open("piece", O_CREAT | O_RDWR);
        piece.Write(_contents.AsSpan(0, 2 * Block)).Ok();
        file.MoveBlocks(piece.Number, 0, 2 * Block, Block).Ok();
        byte[] all = file.ReadToEnd();
        Assert.That(all.AsSpan(Block, 2 * Block).SequenceEqual(_contents.AsSpan(0, 2 * Block)), Is.True);
        Assert.That(all.AsSpan(0, Block).IndexOfAnyExcept((byte)0), Is.Negative);
        file.MoveBlocks(file.Number, 0, Block, Block).Is(EINVAL);
        file.MoveBlocks(9999, 0, Block, Block).Is(EBADF);
        using OpenFile elsewhere = OpenFile.At(-100, "/proc/self/status", O_RDONLY, 0);
        file.MoveBlocks(elsewhere.Number, 0, Block, Block).Is(EXDEV);
    }

    // The order of the inode numbers decides which file is locked first.
    [Test]
    public void Append_AfterBlocksWereMovedPastEof_FollowsThem([Values] bool isTargetOlder, [Values] bool isDirect)
    {
        using OpenFile older = Dir.Open("older", O_CREAT | O_RDWR);
        using OpenFile newer = Dir.Open("newer", O_CREAT | O_RDWR);
        var (target, source) = isTargetOlder ? (older, newer) : (newer, older);
        target.Write(_contents.AsSpan(0, Block)).Ok();
        source.Write(_contents.AsSpan(Block, Block)).Ok();
        var flags = O_WRONLY | O_APPEND | (isDirect ? O_DIRECT : 0);
        using OpenFile log = Dir.Open(isTargetOlder ? "older" : "newer", flags);
        target.MoveBlocks(source.Number, 0, Block, Block).Ok();
        log.Write(_contents.AsSpan(2 * Block, Block)).Ok();
        Assert.That(target.ReadToEnd(), Is.EqualTo(_contents[..(3 * Block)]));
    }

    [Test]
    public void CopyFileRange_AfterBlocksWereMovedPastEof_ReadsThem()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        using OpenFile piece = Dir.Open("piece", O_CREAT | O_RDWR);
        using OpenFile copy = Dir.Open("copy", O_CREAT | O_RDWR);
        piece.Write(_contents.AsSpan(0, Block)).Ok();
        file.MoveBlocks(piece.Number, 0, Block, 0).Ok();
        Assert.That(file.CopyTo(copy, 0, 0, Block).Ok(), Is.EqualTo(Block));
        Assert.That(copy.ReadToEnd(), Is.EqualTo(_contents[..Block]));
    }

    [Test]
    public void Append_AfterARestore_FollowsTheRestoredData()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        using OpenFile log = Dir.Open("file", O_WRONLY | O_APPEND);
        file.Restore(7, Block).Ok();
        Assert.That(file.Stage(0, _contents.AsSpan(0, Block), 7).Ok(), Is.EqualTo(Block));
        log.Write(_contents.AsSpan(Block, 100)).Ok();
        Assert.That(file.ReadToEnd(), Is.EqualTo(_contents[..(Block + 100)]));
    }

    [Test]
    public void File_ThatIsRestored_IsOfflineButForItsHoles()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Restore(7, _contents.Length).Ok();
        FileStatus status = file.Stat();
        Assert.That((status.Size, status.Ctime), Is.EqualTo((_contents.Length, 0L)));
        file.PunchOffline(Block, 2 * Block, 7).Ok();
        byte[] hole = new byte[2 * Block];
        Assert.That(file.ReadAt(Block, hole).Ok(), Is.EqualTo(hole.Length));
        Assert.That(hole, Is.All.Zero);
        file.Stage(0, _contents.AsSpan(0, Block), 7).Ok();
        Assert.That(file.ReadAt(0, hole.AsSpan(0, Block)).Ok(), Is.EqualTo(Block));
        Assert.That(hole.AsSpan(0, Block).SequenceEqual(_contents.AsSpan(0, Block)), Is.True);
    }

    [Test]
    public void Calls_ThroughWhatIsNotOpenForThem_AreRefused()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Write(_contents).Ok();
        long version = file.StatMore().Version;
        Dir.Write("other", _contents);
        using (OpenFile reader = Dir.Open("other"))
            reader.Release(0, Block, reader.StatMore().Version).Is(EINVAL);
        using (OpenFile appender = Dir.Open("other", O_WRONLY | O_APPEND))
        {
            appender.Stage(0, _contents.AsSpan(0, Block), appender.StatMore().Version).Is(EINVAL);
            appender.Release(0, Block, appender.StatMore().Version).Ok();
        }

        Dir.Chmod("file", 666).Ok();
        Caller.User(1000).Run(() =>
        {
            file.Restore(version, 0).Is(EPERM);
            file.FailReads(1, 0, Block, EIO).Is(EPERM);
            file.Release(0, Block, version).Ok();
        });
    }

    private long WriteAndRelease(OpenFile file)
    {
        file.Write(_contents).Ok();
        long version = file.StatMore().Version;
        file.Release(0, Blocks(_contents.Length) * Block, version).Ok();
        return version;
    }

    private Task<byte[]> ReadAsync(string name, long offset, int count) => Task.Run(() =>
    {
        byte[] bytes = new byte[count];
        using OpenFile reader = Dir.Open(name);
        int done = 0;
        while (done < count)
            done += (int)reader.ReadAt(offset + done, bytes.AsSpan(done)).Ok();
        return bytes;
    });

    // What an agent does: looks who waits, and stages the piece around each such block.
    private int ServeUntil(Task reading, OpenFile file, int pieceBytes, long version)
    {
        ulong ino = file.Stat().Ino;
        var staged = new HashSet<long>();
        WaitFor(() =>
        {
            foreach (long block in file.Waiting(ino))
            {
                int offset = (int)(block * Block / pieceBytes * pieceBytes);
                int count = Math.Min(pieceBytes, _contents.Length - offset);
                Assert.That(file.Stage(offset, _contents.AsSpan(offset, count), version).Ok(), Is.EqualTo(count));
                _ = staged.Add(offset);
            }

            return reading.IsCompleted;
        });
        return staged.Count;
    }

    private static void WaitFor(Func<bool> isSo) =>
        Assert.That(SpinWait.SpinUntil(isSo, TimeSpan.FromSeconds(60)), Is.True, "it takes too long");
}
