using System;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// A version stands for contents: what programs write while an agent is at work is neither lost nor hidden.
/// </summary>
public sealed class ArchiveVersionTests : AgentTests
{
    /// <summary>Rounds that a race has however busy the host is.</summary>
    private const int LeastRounds = 20;

    /// <summary>Time for a race to happen in.</summary>
    private static readonly TimeSpan RaceTime = TimeSpan.FromMilliseconds(TestSize.Of(500, 2000));

    [TestCase(O_WRONLY, true)]
    [TestCase(O_WRONLY, false)]
    [TestCase(O_DIRECT, true)]
    [TestCase(O_DIRECT, false)]
    [TestCase(O_APPEND, true)]
    public void Copy_OfAFileThatIsWritten_IsAllThatItsVersionHas(OpenFlags flags, bool grows)
    {
        const int MostBlocks = 25;
        var clock = Stopwatch.StartNew();
        byte[] copy = new byte[MostBlocks * Block];
        int released = 0;
        for (int round = 0; round < LeastRounds || clock.Elapsed < RaceTime; round++)
        {
            if (grows)
                File.Truncate(0).Ok();
            int blocks = grows ? 5 + (round % 20) : Blocks;
            byte first = (byte)(round * MostBlocks);
            var writer = new Thread(() => WriteBlocks(blocks, flags, first)) { IsBackground = true };
            writer.Start();
            (long version, int copied) = CopyUntilQuiet(writer, copy);
            if (File.Release(0, MostBlocks * Block, version).Error == ESTALE)
                continue;
            released++;
            // The archive has the only copy now.
            int right = Enumerable.Range(0, copied / Block).TakeWhile(
                block => copy.AsSpan(block * Block, Block).IndexOfAnyExcept((byte)(first + block)) < 0).Count();
            if (right != blocks)
                Assert.Fail($"Round {round}: {right} of {blocks} blocks are right in the copy of the version.");
            if (!grows)
                File.Stage(0, copy.AsSpan(0, copied), version).Ok();
        }

        Assert.That(released, Is.Positive, "files that could be released once they were at rest");
    }

    [Test]
    public void Write_BesideCallsOfAnAgent_IsReadByEverybody([Values("release", "stage", "move")] string call)
    {
        const int Size = 256 * Block;
        string path = FilePath;
        using var bytes = new PageBuffer(Size);
        File.WriteAt(0, bytes.Bytes).Ok();
        using OpenFile piece = Dir.Open("piece", O_CREAT | O_RDWR);
        int turn = 0, done = 0;
        void Read(Random random)
        {
            using OpenFile reader = OpenFile.At(-100, path, O_RDONLY, 0);
            for (int i = 0; i < 1000; i++)
                reader.ReadAt(random.Next(Size / Block) * Block, new byte[8]).Ok();
        }

        // What the agent wants is never possible, as the version is not that of the file.
        void Call(Random random)
        {
            if (Volatile.Read(ref turn) == done)
                return;
            Thread.SpinWait(random.Next(30_000));
            (call switch
            {
                "release" => File.Release(0, Size, 1),
                "stage" => File.Stage(0, new byte[Size], 1),
                _ => File.MoveBlocks(piece.Number, 0, Size, 0, 1),
            }).Is(ESTALE);
            Volatile.Write(ref done, turn);
        }

        piece.Write(new byte[Size]).Ok();
        using var first = new Repeater(1, Read);
        using var second = new Repeater(2, Read);
        using var agent = new Repeater(3, Call);
        var clock = Stopwatch.StartNew();
        byte[] seen = new byte[Size];
        while (turn < LeastRounds || clock.Elapsed < RaceTime)
        {
            byte number = (byte)(turn + 1);
            bytes.Bytes.Fill(number);
            Volatile.Write(ref turn, turn + 1);
            File.WriteAt(0, bytes.Bytes).Ok();
            Assert.That(SpinWait.SpinUntil(() => Volatile.Read(ref done) == turn, 60_000), Is.True, "agent is stuck");
            File.ReadAt(0, seen).Ok();
            int wrong = seen.AsSpan().IndexOfAnyExcept(number);
            if (wrong >= 0)
                Assert.Fail($"After write {turn} byte {wrong} still is that of write {seen[wrong]}.");
        }
    }

    [Test]
    public void Write_ThatWaitedForTheArchive_IsReadByEverybody(
        [Values("release", "stage", "move", "memory")] string disturbance,
        [Values("part", "pages", "append", "direct", "asynchronous")] string kind)
    {
        // The last page of the file is not full, so that appended bytes belong to a page that others have read.
        const int Size = (Blocks * Block) - 100;
        File.Truncate(Size).Ok();
        File.Sync().Ok();
        long version = File.StatMore().Version;
        File.Release(3 * Block, Block, version).Ok();
        (int offset, int count) = kind switch
        {
            "part" => (10, 20),
            "direct" or "asynchronous" => (0, Block),
            "pages" => (100, 2 * Block),
            _ => (Size, 50),
        };
        string text = new('N', count);
        byte[] expected = [.. Archived[..Size].Select(letter => (byte)letter), .. new byte[count]];
        expected.AsSpan(offset, count).Fill((byte)'N');
        expected = expected[..Math.Max(Size, offset + count)];

        using OpenFile reader = Dir.Open("file");
        ReadOnline(reader);
        OpenFlags how = kind == "append" ? O_APPEND : kind is "direct" or "asynchronous" ? O_DIRECT : default;
        Peer writer = Start(O_WRONLY | how);
        writer.Begin(kind == "asynchronous" ? "submit" : "write", "f", offset, text);
        AwaitWaiter();
        ReadOnline(reader);
        Disturb(disturbance, reader);
        ReadOnline(reader);
        InTime(() => File.Stage(3 * Block, expected.AsSpan(3 * Block, Block), version)).Ok();
        Assert.That(writer.End().Ok(), Is.EqualTo(count));
        writer.Call("sync", "f").Ok();

        Assert.That(reader.ReadToEnd().AsSpan().CommonPrefixLength(expected), Is.EqualTo(expected.Length));
        using OpenFile direct = Dir.Open("file", O_DIRECT);
        using var page = new PageBuffer((Blocks + 1) * Block);
        Assert.That(direct.ReadAt(0, page.Bytes).Ok(), Is.EqualTo(expected.Length));
        Assert.That(page.Bytes.CommonPrefixLength(expected), Is.EqualTo(expected.Length), "with O_DIRECT");
        Assert.That(File.StatMore().Version, Is.GreaterThan(version));
    }

    [Test]
    public void Calls_WhileOthersOpenAndCloseTheFile_KnowTheirDescriptor()
    {
        Dir.Write("busy", Archived);
        string path = Dir.FullPathOf("busy");
        void Open(Random random) => OpenFile.At(-100, path, O_RDONLY, 0).Dispose();
        // The only one for writing is behind all others, where a list that ends early does not have it.
        OpenFile first = Dir.Open("busy", O_RDWR);
        using OpenFile last = first.DuplicateFrom(500);
        first.Dispose();
        long version = last.StatMore().Version;
        byte[] contents = [.. Archived.Select(letter => (byte)letter)];
        using var one = new Repeater(1, Open);
        using var another = new Repeater(2, Open);
        var clock = Stopwatch.StartNew();
        for (int round = 0; round < LeastRounds || clock.Elapsed < RaceTime; round++)
        {
            last.Release(0, Blocks * Block, version).Ok();
            last.Stage(0, contents, version).Ok();
        }
    }

    [Test]
    public void Blocks_MovedBetweenTwoFilesInBothDirections_AllArrive()
    {
        const int Half = Blocks / 2 * Block;
        using OpenFile other = Dir.Open("other", O_CREAT | O_RDWR);
        OpenFile file = File;
        other.Truncate(Blocks * Block).Ok();
        other.MoveBlocks(file.Number, Half, Half, Half).Ok();

        // One agent moves the first half there and back, the other the second half.
        Result Move(OpenFile from, OpenFile to, int offset)
        {
            to.MoveBlocks(from.Number, offset, Half, offset).Ok();
            return from.MoveBlocks(to.Number, offset, Half, offset);
        }

        using (new Repeater(1, _ => Move(file, other, 0).Ok()))
        {
            var clock = Stopwatch.StartNew();
            for (int round = 0; round < LeastRounds || clock.Elapsed < RaceTime; round++)
                InTime(() => Move(other, file, Half)).Ok();
        }

        Assert.That(file.TextAt(0, Half), Is.EqualTo(Archived[..Half]));
        Assert.That(other.TextAt(Half, Half), Is.EqualTo(Archived[Half..]));
        Assert.That((file.StatMore().Online, other.StatMore().Online), Is.EqualTo((Blocks / 2L, Blocks / 2L)));
    }

    /// <summary>Lets an agent ask for what is not possible, or takes the memory that caches the file.</summary>
    private void Disturb(string disturbance, OpenFile reader)
    {
        const long WrongVersion = 99;
        const int DontNeed = 4;
        using OpenFile piece = Dir.Open("piece", O_CREAT | O_RDWR);
        piece.Write(new byte[Block]).Ok();
        switch (disturbance)
        {
            case "release":
                InTime(() => File.Release(0, Blocks * Block, WrongVersion)).Is(ESTALE);
                break;
            case "stage":
                InTime(() => File.Stage(0, new byte[Block], WrongVersion)).Is(ESTALE);
                break;
            case "move":
                InTime(() => File.MoveBlocks(piece.Number, 0, Block, 0, WrongVersion)).Is(ESTALE);
                break;
            default:
                Assert.That(Libc.Fadvise(reader.Number, 0, 0, DontNeed), Is.Zero);
                break;
        }
    }

    private static void ReadOnline(OpenFile reader)
    {
        reader.ReadAt(0, new byte[3 * Block]).Ok();
        reader.ReadAt(4 * Block, new byte[Blocks * Block]).Ok();
    }

    private void WriteBlocks(int count, OpenFlags flags, byte first)
    {
        var random = new Random(first);
        using OpenFile writer = Dir.Open("file", O_WRONLY | flags);
        using var bytes = new PageBuffer(Block);
        for (int block = 0; block < count; block++)
        {
            bytes.Bytes.Fill((byte)(first + block));
            writer.WriteAt(block * Block, bytes.Bytes).Ok();
            Thread.SpinWait(random.Next(3000));
        }
    }

    /// <summary>Copies as agents do: a copy counts if the version is the same before and after.</summary>
    private (long Version, int Size) CopyUntilQuiet(Thread writer, byte[] copy)
    {
        (long version, int size) = (-1, 0);
        for (bool isQuiet = false; ;)
        {
            long before = File.StatMore().Version;
            if (before == version)
            {
                if (isQuiet)
                    return (version, size);
                isQuiet = writer.Join(0);
                continue;
            }

            int copied = 0;
            while (copied < copy.Length && File.ReadAt(copied, copy.AsSpan(copied)).Ok() is > 0 and var count)
                copied += (int)count;
            if (File.StatMore().Version == before)
                (version, size) = (before, copied);
        }
    }
}
