using System;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Sizes and holes: truncate, sparse files, fallocate, extents, free space.</summary>
public sealed class SpaceTests : PosixTests
{
    private const int Block = 4096;

    [Test]
    public void Truncate_BetweenSizes_KeepsTheStartAndZerosTheRest(
        [Values(0, 1, 4095, 4096, 4097, 70_000)] int from, [Values(0, 1, 4095, 4096, 4097, 65_536, 70_001)] int to)
    {
        byte[] bytes = new byte[Math.Max(from, to)];
        bytes.AsSpan(0, from).Fill((byte)'x');
        Dir.Write("file", bytes.AsSpan(0, from));
        Dir.Truncate("file", to).Ok();
        using OpenFile file = Dir.Open("file", O_RDWR);
        Assert.That(file.ReadToEnd().AsSpan().SequenceEqual(bytes.AsSpan(0, to)), Is.True);
        // What was cut off does not come back.
        file.DropCache();
        file.Truncate(bytes.Length + 5000).Ok();
        file.DropCache();
        byte[] all = file.ReadToEnd();
        int kept = Math.Min(from, to);
        Assert.That(all.AsSpan(0, kept).IndexOfAnyExcept((byte)'x'), Is.Negative);
        Assert.That(all.AsSpan(kept).IndexOfAnyExcept((byte)0), Is.Negative);
    }

    [Test]
    public void Truncate_ToTheMiddleOfABlockAndBack_ShowsZeros()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        byte[] bytes = new byte[2 * Block];
        bytes.AsSpan().Fill((byte)'x');
        file.Write(bytes).Ok();
        file.DropCache();
        file.Truncate(6000).Ok();
        file.Truncate(3 * Block).Ok();
        file.DropCache();
        Assert.That(file.TextAt(5999, 1), Is.EqualTo("x"));
        Assert.That(file.ReadToEnd().AsSpan(6000).IndexOfAnyExcept((byte)0), Is.Negative);
    }

    [Test]
    public void Truncate_OfWhatHasNoSize_GivesTheRightError()
    {
        Dir.Write("file", "text");
        Dir.Mkdir("folder").Ok();
        Dir.Symlink("file", "link").Ok();
        Dir.Truncate("file", -1).Is(EINVAL);
        Dir.Truncate("folder", 0).Is(EISDIR);
        Dir.Truncate("link", 2).Ok();
        Assert.That(Dir.Read("file"), Is.EqualTo("te"));
    }

    [Test]
    public void SparseFile_OfATerabyte_TakesOneBlock()
    {
        const long Size = 1L << 40;
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Truncate(Size).Ok();
        Assert.That((file.Stat().Size, file.Stat().Blocks), Is.EqualTo((Size, 0L)));
        file.WriteAt(Size - 3, "end").Ok();
        file.DropCache();
        Assert.That(file.TextAt(Size - 4, 10), Is.EqualTo("\0end"));
        Assert.That(file.TextAt(Size / 2, 2), Is.EqualTo("\0\0"));
        Assert.That(file.Stat().Blocks, Traits.CountsBlocksExactly ? Is.EqualTo(8) : Is.InRange(1, 2048));
        file.Truncate(0).Ok();
        Assert.That(file.Stat().Blocks, Is.Zero);
    }

    [Test]
    public void Blocks_OfAFile_FollowItsContents()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        long[] Expect(long exact) => Traits.CountsBlocksExactly ? [exact, exact] : [exact, long.MaxValue];
        void Check(long exact)
        {
            file.Sync().Ok();
            long[] range = Expect(exact);
            Assert.That(file.Stat().Blocks, Is.InRange(range[0], range[1]));
        }

        Check(0);
        file.Write(new byte[Block]).Ok();
        Check(8);
        file.WriteAt(0, new byte[Block]).Ok();
        Check(8);
        file.Write(new byte[Block]).Ok();
        Check(16);
        file.Truncate(0).Ok();
        file.Write(new byte[1 << 20]).Ok();
        file.WriteAt(0, new byte[1 << 20]).Ok();
        file.Truncate(512 * 1024).Ok();
        Check(1024);
        file.Truncate(0).Ok();
        Check(0);
    }

    [Test]
    public void Seek_ForDataAndHoles_FindsThem()
    {
        const int Piece = 1 << 16, Far = 1 << 20;
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.WriteAt(0, new byte[Piece]).Ok();
        file.WriteAt(Far, new byte[Piece]).Ok();
        file.Truncate(2 * Far).Ok();
        file.Sync().Ok();
        (long From, Whence Whence, long Expected)[] steps =
        [
            (0, Whence.Data, 0), (0, Whence.Hole, Piece), (5, Whence.Data, 5), (Piece, Whence.Data, Far),
            (Piece + 5, Whence.Hole, Piece + 5), (Far, Whence.Hole, Far + Piece), (Far + 1, Whence.Data, Far + 1),
            (2 * Far - 1, Whence.Hole, 2 * Far - 1),
        ];
        foreach ((long from, Whence whence, long expected) in steps)
            Assert.That(file.Seek(from, whence).Ok(), Is.EqualTo(expected), $"{whence} from {from}");
        file.Seek(Far + Piece, Whence.Data).Is(ENXIO);
        file.Seek(2 * Far, Whence.Data).Is(ENXIO);
        file.Seek(2 * Far, Whence.Hole).Is(ENXIO);
        file.Seek(-1, Whence.Data).Is(ENXIO);
        Dir.Write("full", new byte[100]);
        using OpenFile full = Dir.Open("full");
        Assert.That(full.Seek(0, Whence.Hole).Ok(), Is.EqualTo(100));
    }

    [Test]
    public void Fallocate_OfNewSpace_ReadsAsZerosAndKeepsWhatIsThere()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Write("text").Ok();
        file.Fallocate(Allocation.KeepSize, 0, 100_000).Ok();
        Assert.That(Dir.Read("file"), Is.EqualTo("text"));
        file.Fallocate(Allocation.Extend, 0, 50_000).Ok();
        file.DropCache();
        Assert.That(file.Stat().Size, Is.EqualTo(50_000));
        Assert.That(file.TextAt(0, 4), Is.EqualTo("text"));
        Assert.That(file.ReadToEnd().AsSpan(4).IndexOfAnyExcept((byte)0), Is.Negative);
        file.Fallocate(Allocation.Extend, 0, 10).Ok();
        Assert.That(file.Stat().Size, Is.EqualTo(50_000));
        file.WriteAt(30_000, "more").Ok();
        file.DropCache();
        Assert.That(file.TextAt(29_999, 6), Is.EqualTo("\0more\0"));
    }

    [Test]
    public void Fallocate_WithBadArguments_GivesTheRightError()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Fallocate(Allocation.Extend, 0, 0).Is(EINVAL);
        file.Fallocate(Allocation.Extend, -1, 10).Is(EINVAL);
        file.Fallocate(Allocation.Extend, 0, -1).Is(EINVAL);
        file.Fallocate(Allocation.Extend, long.MaxValue, 10).Is(EFBIG);
        file.Fallocate((Allocation)0x4000, 0, 10).Is(EOPNOTSUPP);
        using OpenFile reading = Dir.Open("file");
        reading.Fallocate(Allocation.Extend, 0, 10).Is(EBADF);
        Assert.That(file.Stat().Size, Is.Zero);
    }

    [Test]
    public void Fallocate_OfOtherModes_WorksOrSaysThatItIsNotSupported()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        byte[] bytes = new byte[4 * Block];
        for (int i = 0; i < bytes.Length; i++)
            bytes[i] = (byte)('a' + i / Block);
        file.Write(bytes).Ok();
        string Letters() => string.Concat(Array.ConvertAll(
            file.ReadToEnd(), value => (char)value).AsSpan().ToString().Where((_, i) => i % Block == 0))
            .Replace('\0', '0');

        file.Fallocate(Allocation.PunchHole, Block, Block).Ok();
        Assert.That(Letters(), Is.EqualTo("a0cd"));
        file.WriteAt(0, bytes).Ok();
        file.Fallocate(Allocation.ZeroRange, 2 * Block, Block).Is(Traits.ZeroRange);
        Assert.That(Letters(), Is.EqualTo(Traits.ZeroRange == OK ? "ab0d" : "abcd"));
        file.WriteAt(0, bytes).Ok();
        file.Fallocate(Allocation.CollapseRange, Block, Block).Is(Traits.ShiftRange);
        Assert.That(Letters(), Is.EqualTo(Traits.ShiftRange == OK ? "acd" : "abcd"));
        file.Truncate(0).Ok();
        file.WriteAt(0, bytes).Ok();
        file.Fallocate(Allocation.InsertRange, Block, Block).Is(Traits.ShiftRange);
        Assert.That(Letters(), Is.EqualTo(Traits.ShiftRange == OK ? "a0bcd" : "abcd"));
    }

    [Test]
    public unsafe void Statfs_OfTheVolume_IsPlausible()
    {
        long* status = stackalloc long[16];
        using OpenFile folder = Dir.Open(".");
        Result.Of(Libc.Fstatfs(folder.Number, status)).Ok();
        (long blockBytes, long blocks, long free, long available) = (status[1], status[2], status[3], status[4]);
        (long files, long freeFiles, long maxName) = (status[5], status[6], status[8]);
        Assert.That(blockBytes, Is.InRange(512, 1 << 20));
        Assert.That(blocks, Is.Positive);
        Assert.That(free, Is.InRange(1, blocks));
        Assert.That(available, Is.InRange(1, free));
        Assert.That(freeFiles, Is.InRange(1, files));
        Assert.That(maxName, Is.EqualTo(255));
        Result.Of(Libc.Statfs(Dir.PathOf("missing"), status)).Is(ENOENT);
        const int MaxNameBytes = 3;
        Assert.That(Libc.Fpathconf(folder.Number, MaxNameBytes), Is.EqualTo(255));
    }

    [Test]
    public unsafe void Fiemap_OfAFile_NamesItsExtentsOrIsNotSupported()
    {
        const uint Request = 0xc020660b; // FS_IOC_FIEMAP
        const int HeadBytes = 32, ExtentBytes = 56;
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.WriteAt(10 * Block, new byte[Block]).Ok();
        file.Sync().Ok();
        byte* map = stackalloc byte[HeadBytes + 4 * ExtentBytes];
        new Span<byte>(map, HeadBytes + 4 * ExtentBytes).Clear();
        ((ulong*)map)[1] = ulong.MaxValue; // length
        ((uint*)map)[6] = 4; // room for extents
        file.Ioctl(Request, map).Is(Traits.Fiemap);
        if (Traits.Fiemap != OK)
            return;
        Assert.That(((uint*)map)[5], Is.EqualTo(1));
        Assert.That(((ulong*)(map + HeadBytes))[0], Is.EqualTo(10 * Block));
    }

    [Test]
    public unsafe void Ioctl_Unknown_ReturnsEnotty()
    {
        const uint Unknown = 0x40047a7a;
        Dir.Write("file");
        long argument = 0;
        using OpenFile file = Dir.Open("file", O_RDWR);
        file.Ioctl(Unknown, &argument).Is(ENOTTY);
        using OpenFile folder = Dir.Open(".");
        folder.Ioctl(Unknown, &argument).Is(ENOTTY);
    }
}
