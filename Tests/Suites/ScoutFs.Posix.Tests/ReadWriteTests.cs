using System;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Reading and writing bytes, positions, and what is copied inside the kernel.</summary>
public sealed class ReadWriteTests : PosixTests
{
    /// <summary>Layout of struct iovec.</summary>
    private readonly unsafe struct Piece(void* start, int count)
    {
        public readonly void* Start = start;
        public readonly nint Count = count;
    }

    [Test]
    public void Position_OfAnOpenFile_MovesWithReadsWritesAndSeeks()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Write("0123456789").Ok();
        Assert.That(file.Seek(0, Whence.Current).Ok(), Is.EqualTo(10));
        Assert.That(file.Seek(-3, Whence.End).Ok(), Is.EqualTo(7));
        byte[] bytes = new byte[10];
        Assert.That(file.Read(bytes).Ok(), Is.EqualTo(3));
        Assert.That(file.Read(bytes).Ok(), Is.Zero);
        Assert.That(file.ReadAt(2, bytes.AsSpan(0, 2)).Ok(), Is.EqualTo(2));
        Assert.That(file.Seek(-1, Whence.Current).Ok(), Is.EqualTo(9));
        file.Seek(-10, Whence.Current).Is(EINVAL);
        file.Seek(0, (Whence)99).Is(EINVAL);
        Assert.That(file.Seek(1L << 40).Ok(), Is.EqualTo(1L << 40));
        Assert.That(file.Read(bytes).Ok(), Is.Zero);
        Assert.That(file.Stat().Size, Is.EqualTo(10));
        file.ReadAt(-1, bytes).Is(EINVAL);
        file.WriteAt(-1, bytes).Is(EINVAL);
    }

    [Test]
    public void Descriptors_OfOneOpen_ShareTheirPosition()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        using OpenFile same = OpenFile.Own(Result.Of(Libc.Dup(file.Number)).Ok());
        using OpenFile other = Dir.Open("file", O_RDWR);
        file.Write("abc").Ok();
        same.Write("def").Ok();
        other.Write("x").Ok();
        Assert.That(Dir.Read("file"), Is.EqualTo("xbcdef"));
    }

    [Test]
    public void Write_BehindTheEnd_LeavesZeros([Values(1, 4095, 4096, 4097, 100_000, 3_000_000)] int gap)
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Write("start").Ok();
        file.WriteAt(5 + gap, "end").Ok();
        file.DropCache();
        byte[] bytes = file.ReadToEnd();
        Assert.That(bytes, Has.Length.EqualTo(gap + 8));
        Assert.That(bytes.AsSpan(5, gap).IndexOfAnyExcept((byte)0), Is.Negative);
        Assert.That(file.TextAt(0, 5) + file.TextAt(5 + gap, 9), Is.EqualTo("startend"));
    }

    [Test]
    public void Contents_OfManySizes_ComeBackAfterTheCacheIsDropped(
        [Values(1, 511, 4096, 4097, 65_535, 131_073, 1 << 20, 9_999_999)] int size)
    {
        byte[] bytes = new byte[size];
        new Random(size).NextBytes(bytes);
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        Assert.That(file.Write(bytes).Ok(), Is.EqualTo(size));
        file.DropCache();
        Assert.That(file.ReadToEnd().AsSpan().SequenceEqual(bytes), Is.True);
        Assert.That(file.Stat().Size, Is.EqualTo(size));
    }

    [Test]
    public unsafe void Vectors_OfManyPieces_AreOneReadOrWrite()
    {
        const int Count = 1024;
        byte[] source = new byte[Count * 100];
        new Random(1).NextBytes(source);
        byte[] target = new byte[source.Length];
        Piece* pieces = stackalloc Piece[Count + 1];
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        fixed (byte* from = source, to = target)
        {
            for (int i = 0; i < Count; i++)
                pieces[i] = new Piece(from + i * 100, 100);
            Assert.That(Result.Of(Libc.Writev(file.Number, pieces, Count)).Ok(), Is.EqualTo(source.Length));
            Result.Of(Libc.Writev(file.Number, pieces, Count + 1)).Is(EINVAL);
            file.Seek(0).Ok();
            for (int i = 0; i < Count; i++)
                pieces[i] = new Piece(to + i * 100, 100);
            Assert.That(Result.Of(Libc.Readv(file.Number, pieces, Count)).Ok(), Is.EqualTo(source.Length));
            Assert.That(Result.Of(Libc.Readv(file.Number, pieces, Count)).Ok(), Is.Zero);
        }

        Assert.That(target, Is.EqualTo(source));
    }

    [Test]
    public unsafe void Buffers_ThatAreNotThere_AreFaults()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Write("text").Ok();
        void* nowhere = (void*)4096;
        Result.Of(Libc.Pwrite(file.Number, nowhere, 10, 0)).Is(EFAULT);
        Result.Of(Libc.Pread(file.Number, nowhere, 4, 0)).Is(EFAULT);
        Assert.That(Dir.Read("file"), Is.EqualTo("text"));
    }

    [Test]
    public unsafe void Sendfile_BetweenFiles_Copies([Values(10, 100_000, 3_000_000)] int size)
    {
        (OpenFile from, OpenFile to, byte[] bytes) = MakePair(size);
        using (from)
        using (to)
        {
            long offset = 5;
            long done = 0;
            while (done < size - 5)
                done += Result.Of(Libc.Sendfile(to.Number, from.Number, &offset, (nuint)size)).Ok();
            Assert.That(offset, Is.EqualTo(size));
            Assert.That(to.ReadToEnd().AsSpan().SequenceEqual(bytes.AsSpan(5)), Is.True);
        }
    }

    [Test]
    public unsafe void CopyFileRange_BetweenFiles_Copies([Values(10, 100_000, 3_000_000)] int size)
    {
        (OpenFile from, OpenFile to, byte[] bytes) = MakePair(size);
        using (from)
        using (to)
        {
            long source = 1, target = 4096;
            while (source < size)
                Result.Of(Libc.CopyFileRange(from.Number, &source, to.Number, &target, (nuint)size, 0)).Ok();
            Assert.That((source, target), Is.EqualTo(((long)size, 4095L + size)));
            Assert.That(
                Result.Of(Libc.CopyFileRange(from.Number, &source, to.Number, &target, 10, 0)).Ok(), Is.Zero);
            byte[] copied = to.ReadToEnd();
            Assert.That(copied.AsSpan(4096).SequenceEqual(bytes.AsSpan(1)), Is.True);
            Assert.That(copied.AsSpan(0, 4096).IndexOfAnyExcept((byte)0), Is.Negative);
        }
    }

    [Test]
    public unsafe void CopyFileRange_ThatMakesNoSense_IsRefused()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Write(new byte[10_000]).Ok();
        long source = 0, target = 100;
        Result.Of(Libc.CopyFileRange(file.Number, &source, file.Number, &target, 1000, 0)).Is(EINVAL);
        Result.Of(Libc.CopyFileRange(file.Number, &source, file.Number, &target, 100, 1)).Is(EINVAL);
        var copied = Result.Of(Libc.CopyFileRange(file.Number, &source, file.Number, &target, 100, 0));
        Assert.That(copied.Ok(), Is.EqualTo(100));
        using OpenFile reading = Dir.Open("file");
        Result.Of(Libc.CopyFileRange(file.Number, &source, reading.Number, &target, 100, 0)).Is(EBADF);
        using OpenFile appending = Dir.Open("file", O_WRONLY | O_APPEND);
        Result.Of(Libc.CopyFileRange(file.Number, &source, appending.Number, &target, 100, 0)).Is(EBADF);
        using OpenFile folder = Dir.Open(".");
        Result.Of(Libc.CopyFileRange(folder.Number, null, file.Number, null, 100, 0)).Is(EISDIR);
    }

    [Test]
    public unsafe void Splice_ThroughAPipe_Copies()
    {
        const int Size = 500_000;
        (OpenFile from, OpenFile to, byte[] bytes) = MakePair(Size);
        int* ends = stackalloc int[2];
        Result.Of(Libc.Pipe2(ends, 0)).Ok();
        using OpenFile exit = OpenFile.Own(ends[0]);
        using OpenFile entrance = OpenFile.Own(ends[1]);
        using (from)
        using (to)
        {
            long source = 0, target = 0;
            while (source < Size)
            {
                long inside = Result.Of(Libc.Splice(from.Number, &source, entrance.Number, null, 65536, 0)).Ok();
                while (inside > 0)
                    inside -= Result.Of(Libc.Splice(exit.Number, null, to.Number, &target, (nuint)inside, 0)).Ok();
            }

            Assert.That(to.ReadToEnd().AsSpan().SequenceEqual(bytes), Is.True);
        }
    }

    [Test]
    public void Sync_OfFilesFoldersAndAll_Succeeds()
    {
        using OpenFile file = Dir.Open("file", O_CREAT | O_RDWR);
        file.Write("text").Ok();
        file.SyncContents().Ok();
        file.Sync().Ok();
        file.SyncVolume().Ok();
        using OpenFile folder = Dir.Open(".", O_DIRECTORY);
        folder.Sync().Ok();
        folder.SyncContents().Ok();
        using OpenFile reading = Dir.Open("file");
        reading.Sync().Ok();
    }

    private (OpenFile From, OpenFile To, byte[] Bytes) MakePair(int size)
    {
        byte[] bytes = [.. Enumerable.Range(0, size).Select(i => (byte)(i * 7 + i / 251))];
        Dir.Write("from", bytes);
        return (Dir.Open("from"), Dir.Open("to", O_CREAT | O_RDWR), bytes);
    }
}
