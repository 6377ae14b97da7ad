using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>Vectored I/O as Windows devices send it.</summary>
public sealed class CoalescedTransfersTests
{
    [TestCase(16, 64, new[] { 1024 })]
    [TestCase(35, 64, new[] { 1024, 1024, 192 })]
    [TestCase(3, 400, new[] { 800, 400 })]
    [TestCase(2, 2048, new[] { 2048, 2048 })]
    public async Task WriteAndRead_ManyBuffers_AreOneRequestPerMebibyte(int count, int sizeKib, int[] expectedKib)
    {
        const int OffsetBytes = 4096;
        byte[] disk = new byte[OffsetBytes + (count * sizeKib << 10)];
        var requests = new List<int>();
        var transfers = new CoalescedTransfers(
            (offset, buffer) => CopyAsync(disk.AsMemory((int)offset, buffer.Length), buffer),
            (offset, buffer) => CopyAsync(buffer, disk.AsMemory((int)offset)));
        byte[] written = new byte[disk.Length - OffsetBytes];
        new Random(1).NextBytes(written);
        byte[][] read = [.. Enumerable.Range(0, count).Select(_ => new byte[sizeKib << 10])];
        Assert.That(
            await transfers.WriteAsync(OffsetBytes, [.. written.Chunk(sizeKib << 10)]), Is.EqualTo(FsError.None));
        Assert.That(await transfers.ReadAsync(OffsetBytes, [.. read]), Is.EqualTo(FsError.None));
        Assert.That(requests, Is.EqualTo(expectedKib.Concat(expectedKib)));
        Assert.That(disk.AsSpan(OffsetBytes).SequenceEqual(written), Is.True);
        Assert.That(read.SelectMany(static bytes => bytes).SequenceEqual(written), Is.True);

        ValueTask<FsError> CopyAsync(ReadOnlyMemory<byte> source, Memory<byte> target)
        {
            requests.Add(source.Length >> 10);
            source.CopyTo(target);
            return new(FsError.None);
        }
    }

    [Test]
    public async Task WriteAndRead_FirstRequestFails_Fail()
    {
        var transfers = new CoalescedTransfers(
            static (offset, _) => new(offset == 0 ? FsError.Io : FsError.None),
            static (offset, _) => new(offset == 0 ? FsError.Isolated : FsError.None));
        byte[] half = new byte[512 << 10];
        Assert.That(await transfers.ReadAsync(0, [half, half, half]), Is.EqualTo(FsError.Io));
        Assert.That(await transfers.WriteAsync(0, [half, half, half]), Is.EqualTo(FsError.Isolated));
    }
}
