using System;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Files in memory.</summary>
public sealed class MappingTests : PosixTests
{
    private const int Page = 4096;

    private OpenFile _file = null!;

    [SetUp]
    public void MakeFile()
    {
        _file = Dir.Open("file", O_CREAT | O_RDWR);
        _file.Write(new string('.', 2 * Page + 10)).Ok();
    }

    [TearDown]
    public void Close() => _file.Dispose();

    [Test]
    public void SharedMapping_AndReadsAndWrites_SeeEachOther()
    {
        using Mapping mapping = Mapping.Of(_file, 3 * Page);
        using Mapping second = Mapping.Of(_file, Page, offset: Page);
        mapping.Write(Page - 2, "mapped").Ok();
        Assert.That(_file.TextAt(Page - 3, 8), Is.EqualTo(".mapped."));
        Assert.That(second.TextAt(0, 5), Is.EqualTo("pped."));
        _file.WriteAt(Page, "written").Ok();
        Assert.That(mapping.TextAt(Page - 3, 11), Is.EqualTo(".mawritten."));
        _file.Truncate(2 * Page + 20).Ok();
        _file.WriteAt(2 * Page + 15, "grown").Ok();
        Assert.That(mapping.TextAt(2 * Page + 8, 12), Is.EqualTo("..\0\0\0\0\0grown"));
    }

    [Test]
    public void SharedMapping_WrittenOut_IsInTheFileForGood([Values] bool syncsFile)
    {
        using (Mapping mapping = Mapping.Of(_file, 2 * Page))
        {
            mapping.Write(100, "first").Ok();
            if (!syncsFile)
                mapping.Sync().Ok();
            _file.DropCache();
            Assert.That(_file.TextAt(99, 7), Is.EqualTo(".first."));
            mapping.Write(100, "SECOND").Ok();
        }

        _file.DropCache();
        Assert.That(_file.TextAt(99, 8), Is.EqualTo(".SECOND."));
    }

    [Test]
    public void PrivateMapping_Written_ChangesNoFile()
    {
        using Mapping mapping = Mapping.Of(_file, Page, isShared: false);
        mapping.Write(0, "private").Ok();
        Assert.That((mapping.TextAt(0, 8), _file.TextAt(0, 8)), Is.EqualTo(("private.", "........")));
    }

    [Test]
    public void Page_BehindTheEnd_IsABusError()
    {
        using Mapping mapping = Mapping.Of(_file, 10 * Page);
        Assert.That(mapping.TextAt(3 * Page - 1, 1), Is.EqualTo("\0"));
        mapping.Read(3 * Page, new byte[1]).Is(EFAULT);
        mapping.Write(3 * Page, "x").Is(EFAULT);
        _file.Truncate(4 * Page).Ok();
        Assert.That(mapping.TextAt(3 * Page, 1), Is.EqualTo("\0"));
        _file.Truncate(10).Ok();
        mapping.Read(Page, new byte[1]).Is(EFAULT);
        Assert.That(mapping.TextAt(8, 4), Is.EqualTo("..\0\0"));

        const int KilledByBusError = 128 + 7;
        using var peer = new Peer();
        peer.Call("open", "f", Dir.FullPathOf("file"), (int)O_RDONLY).Ok();
        Assert.That(peer.Call("touch", "f", 5).Ok(), Is.EqualTo('.'));
        peer.Begin("touch", "f", Page);
        Assert.That(peer.WaitForExit(), Is.EqualTo(KilledByBusError));
    }

    [Test]
    public void Bytes_MappedBehindTheEnd_AreNotPartOfTheFile()
    {
        using Mapping mapping = Mapping.Of(_file, 3 * Page);
        mapping.Write(2 * Page + 8, "inside and outside").Ok();
        mapping.Sync().Ok();
        _file.DropCache();
        Assert.That(_file.TextAt(2 * Page + 8, 100), Is.EqualTo("in"));
        _file.Truncate(3 * Page).Ok();
        if (Traits.ZerosMappedTail)
            Assert.That(_file.TextAt(2 * Page + 8, 6), Is.EqualTo("in\0\0\0\0"));
    }

    [Test]
    public void Hole_WrittenThroughAMapping_IsAllocated()
    {
        _file.Truncate(0).Ok();
        _file.Truncate(100 * Page).Ok();
        using Mapping mapping = Mapping.Of(_file, 100 * Page);
        Assert.That(mapping.TextAt(50 * Page, 1), Is.EqualTo("\0"));
        mapping.Write(50 * Page + 7, "island").Ok();
        mapping.Sync().Ok();
        _file.DropCache();
        Assert.That(_file.TextAt(50 * Page + 6, 8), Is.EqualTo("\0island\0"));
        Assert.That(_file.Stat().Blocks, Is.GreaterThanOrEqualTo(8));
        Assert.That(_file.Stat().Size, Is.EqualTo(100 * Page));
    }

    [Test]
    public void Hole_ThatAMappingHasFilled_IsData([Values] bool isSynced)
    {
        const int Island = 16 * Page, Size = 256 * Page;
        _file.Truncate(0).Ok();
        _file.Truncate(Size).Ok();
        using Mapping mapping = Mapping.Of(_file, Size);
        mapping.Write(Island, "island").Ok();
        if (isSynced)
            mapping.Sync().Ok();

        // Programs that copy files skip what is a hole by these calls; tar(1) takes a file without blocks for empty.
        using OpenFile reader = Dir.Open("file");
        Assert.That(reader.Seek(0, Whence.Data).Ok(), Is.LessThanOrEqualTo(Island));
        Assert.That(reader.Seek(Island, Whence.Data).Ok(), Is.EqualTo(Island));
        Assert.That(reader.Seek(Island, Whence.Hole).Ok(), Is.GreaterThan(Island));
        Assert.That(Dir.Stat("file").Blocks, Is.Positive);
    }

    [Test]
    public void Hole_ThatIsFilledBetweenTwoSeeks_IsDataAtOnce()
    {
        const int Size = 256 * Page;
        _file.Truncate(0).Ok();
        _file.Truncate(Size).Ok();
        using Mapping mapping = Mapping.Of(_file, Size);
        using OpenFile reader = Dir.Open("file");
        for (int island = 8 * Page; island < Size; island += 8 * Page)
        {
            mapping.Write(island, "island").Ok();
            Assert.That(reader.Seek(island - Page, Whence.Data).Ok(), Is.LessThanOrEqualTo(island));
        }
    }

    [Test]
    public void Mapping_OfAClosedAndRemovedFile_LivesOn()
    {
        OpenFile doomed = Dir.Open("doomed", O_CREAT | O_RDWR);
        doomed.Write("still here").Ok();
        using Mapping mapping = Mapping.Of(doomed, 10);
        doomed.Dispose();
        Dir.Unlink("doomed").Ok();
        mapping.Write(0, "S").Ok();
        mapping.Sync().Ok();
        Assert.That(mapping.TextAt(0, 10), Is.EqualTo("Still here"));
    }

    [Test]
    public void Mapping_AgainstTheModeOfTheDescriptor_IsRefused()
    {
        using OpenFile reading = Dir.Open("file");
        using OpenFile writing = Dir.Open("file", O_WRONLY);
        using OpenFile folder = Dir.Open(".");
        Mapping.Try(reading, Page, isWritable: true).Is(EACCES);
        Mapping.Try(reading, Page, isWritable: true, isShared: false).Ok();
        Mapping.Try(reading, Page, isWritable: false).Ok();
        Mapping.Try(writing, Page, isWritable: false).Is(EACCES);
        Mapping.Try(folder, Page, isWritable: false).Is(ENODEV);
        Mapping.Try(_file, 0).Is(EINVAL);
    }

    [Test]
    public void Buffers_InFilesOfTheSameFilesystem_AreFilledAndRead([Values] bool isDirect, [Values] bool isSameFile)
    {
        const int Size = 64 * Page;
        byte[] bytes = new byte[Size];
        new Random(3).NextBytes(bytes);
        Dir.Write("data", bytes);
        Dir.Write("buffer", new byte[Size]);
        string name = isSameFile ? "buffer" : "data";
        using OpenFile data = Dir.Open(name, O_RDWR | (isDirect ? O_DIRECT : 0));
        using OpenFile buffer = Dir.Open("buffer", O_RDWR);
        using Mapping mapping = Mapping.Of(buffer, Size);

        // Every page of the buffer has to be fetched in the middle of the call.
        void MakeCold()
        {
            data.DropCache();
            buffer.DropCache();
            mapping.Forget().Ok();
        }

        MakeCold();
        Assert.That(data.ReadAt(0, mapping.Memory[..(Size / 2)]).Ok(), Is.EqualTo(Size / 2));
        MakeCold();
        Assert.That(data.WriteAt(Size / 2, mapping.Memory[..(Size / 2)]).Ok(), Is.EqualTo(Size / 2));
        MakeCold();
        byte[] expected = isSameFile ? new byte[Size] : [.. bytes[..(Size / 2)], .. bytes[..(Size / 2)]];
        Assert.That(Dir.ReadBytes(name).AsSpan().SequenceEqual(expected), Is.True);
    }

    [Test]
    public void RandomAccess_ThroughMappingAndCalls_IsOneFile()
    {
        const int Size = 300_000;
        byte[] model = new byte[Size];
        var random = new Random(7);
        _file.Truncate(0).Ok();
        _file.Truncate(Size).Ok();
        using Mapping mapping = Mapping.Of(_file, Size);
        for (int i = 0; i < 2000; i++)
        {
            int start = random.Next(Size);
            byte[] bytes = new byte[random.Next(1, Math.Min(Size - start, 10_000) + 1)];
            Span<byte> range = model.AsSpan(start, bytes.Length);
            int call = random.Next(4);
            if (call < 2)
            {
                random.NextBytes(bytes);
                bytes.CopyTo(range);
            }

            Result result = call switch
            {
                0 => _file.WriteAt(start, bytes),
                1 => mapping.Write(start, bytes),
                2 => _file.ReadAt(start, bytes),
                _ => mapping.Read(start, bytes),
            };
            Assert.That(result.Ok(), Is.EqualTo(bytes.Length));
            if (!range.SequenceEqual(bytes))
                Assert.Fail($"Call {i} ({call}) at {start} differs after {range.CommonPrefixLength(bytes)} bytes.");
        }
    }
}
