using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests.Devices;

[Platform("Linux")]
public sealed class LinuxTransferBatchTests
{
    private const int BlockBytes = 4096;
    private const int CountBlocks = 48;

    private string _path = null!;
    private AlignedBlocks _blocks = null!;

    [SetUp]
    public void SetUp()
    {
        _path = Path.GetTempFileName();
        _blocks = new AlignedBlocks(8);
    }

    [TearDown]
    public void TearDown()
    {
        _blocks.Dispose();
        File.Delete(_path);
    }

    [Test]
    public void Run_WritesThenReads_TransferEachToItsPlace()
    {
        using var file = File.OpenHandle(_path, FileMode.Open, FileAccess.ReadWrite);
        using var batch = LinuxTransferBatch.TryOpen()!;
        var source = Memories(fill: true);
        var target = Memories(fill: false);

        var written = Run(batch, file, source.Select((memory, i) => new TransferRequest(At(i), Source: memory)));
        var read = Run(batch, file, target.Select((memory, i) => new TransferRequest(At(i), Targets: [memory])));

        Assert.That(written, Is.EquivalentTo(Enumerable.Range(0, CountBlocks).Select(static i => (i, true))));
        Assert.That(read, Is.EquivalentTo(written));
        for (int i = 0; i < CountBlocks; i++)
            Assert.That(target[i].Span.SequenceEqual(source[i].Span), $"block {i}");
    }

    [Test]
    public async Task Write_ThatFailsInABatch_IsReportedAlthoughItsRetrySucceeds()
    {
        const int NotPermitted = 1;
        await using var disk = TestDisk.Create(DiskKind.Loop, 1 << 20);
        using var file = File.OpenHandle(disk.Path, FileMode.Open, FileAccess.ReadWrite);
        var errors = new List<int>();
        var threads = new TransferThreads("test", file, isWriteThrough: true, static _ => FsError.None)
        {
            WriteFailed = errors.Add,
        };
        Assert.That(TestDisk.TryRun("blockdev", out string text, "--setro", disk.Path), text);
        var error = await threads.RunAsync(new TransferRequest(0, Source: _blocks.Rent()));
        Assert.That(TestDisk.TryRun("blockdev", out text, "--setrw", disk.Path), text);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(errors, Is.EqualTo([NotPermitted]));
    }

    [Test]
    public void Run_ReadPastTheEnd_TellsWhichIsNotWhole()
    {
        File.WriteAllBytes(_path, new byte[(2 * BlockBytes) + 1]);
        using var file = File.OpenHandle(_path, FileMode.Open, FileAccess.ReadWrite);
        using var batch = LinuxTransferBatch.TryOpen()!;

        var memories = Memories(fill: false).Take(4);

        var ended = Run(batch, file, memories.Select((memory, i) => new TransferRequest(i * BlockBytes, memory)));

        Assert.That(ended, Is.EquivalentTo(new[] { (0, true), (1, true), (2, false), (3, false) }));
    }

    [Test]
    public async Task ReadAsync_ManyOfWhichSomeFail_EachEndsWithItsOwnResult()
    {
        // The second half lies where the file was cut off.
        await File.WriteAllBytesAsync(_path, new byte[CountBlocks * BlockBytes]);
        await using var device = TestDisk.OpenPath(_path, DeviceOpenOptions.ForReading);
        using (var file = File.OpenHandle(_path, FileMode.Open, FileAccess.Write))
            RandomAccess.SetLength(file, CountBlocks / 2 * BlockBytes);

        var reads = Memories(fill: false).Select(
            (memory, i) => device.ReadAsync(i * BlockBytes, memory, default).AsTask()).ToArray();
        var errors = await Task.WhenAll(reads);

        Assert.That(errors[..(CountBlocks / 2)], Has.All.EqualTo(FsError.None));
        Assert.That(errors[(CountBlocks / 2)..], Has.All.EqualTo(FsError.Io));
    }

    // Scattered, in no order.
    private static long At(int i) => i * 7 % CountBlocks * 3L * BlockBytes;

    private static List<(int Number, bool IsWhole)> Run(
        LinuxTransferBatch batch, SafeFileHandle file, IEnumerable<TransferRequest> requests)
    {
        var ended = new List<(int, bool)>();
        batch.Run(file, requests.ToArray(), (number, isWhole) => ended.Add((number, isWhole)));
        return ended;
    }

    private Memory<byte>[] Memories(bool fill)
    {
        var memories = new List<Memory<byte>>();
        while (memories.Count < CountBlocks)
        {
            var block = _blocks.Rent();
            for (int at = 0; at < block.Length && memories.Count < CountBlocks; at += BlockBytes)
            {
                memories.Add(block.Slice(at, BlockBytes));
                memories[^1].Span.Fill(fill ? (byte)memories.Count : (byte)0);
            }
        }

        return [.. memories];
    }
}
