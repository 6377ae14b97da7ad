using System;
using System.Diagnostics;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Asynchronous direct writes (libaio).</summary>
public sealed class AsyncWriteTests : PosixTests
{
    private const int Page = 4096, Requests = 8, RequestBytes = 16 * Page;

    [Test]
    public void DirectAioWrite_AfterCompletion_IsVisibleToBufferedReaders()
    {
        const int Size = Requests * RequestBytes;
        var raceTime = TimeSpan.FromSeconds(1);
        Dir.Write("file", new byte[Size]);
        string path = Dir.FullPathOf("file");
        using OpenFile writer = Dir.Open("file", O_WRONLY | O_DIRECT);
        using OpenFile reader = Dir.Open("file");
        using var queue = new AsyncQueue();
        using var buffer = new PageBuffer(RequestBytes);
        using var others = new Repeater(1, random =>
        {
            using OpenFile file = OpenFile.At(-100, path, O_RDONLY, 0);
            for (int i = 0; i < 1000; i++)
                file.ReadAt(random.Next(Size / Page) * Page, new byte[8]).Ok();
        });
        byte[] seen = new byte[Size];
        byte number = 0;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < raceTime;)
        {
            buffer.Bytes.Fill(++number);
            for (int i = 0; i < Requests; i++)
                queue.SubmitWrite(writer, i * RequestBytes, buffer).Ok();
            for (int i = 0; i < Requests; i++)
                Assert.That(queue.Await().Ok(), Is.EqualTo(RequestBytes));
            reader.ReadAt(0, seen).Ok();
            int wrong = seen.AsSpan().IndexOfAnyExcept(number);
            if (wrong >= 0)
                Assert.Fail($"After write {number} byte {wrong} still is that of write {seen[wrong]}.");
        }
    }
}
