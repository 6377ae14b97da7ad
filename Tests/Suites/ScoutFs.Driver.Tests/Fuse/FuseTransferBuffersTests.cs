using System;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Protocol;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>More buffers than the huge pages hold.</summary>
internal sealed class FuseTransferBuffersTests
{
    [Test]
    public void Rent_BeforeAndAfterReturns_GivesAlignedBuffersThatDoNotOverlap()
    {
        var pool = new FuseTransferBuffers();
        var own = FuseTransferBuffers.Create();
        pool.Return(ref own);
        for (int round = 0; round < 2; round++)
        {
            var buffers = Enumerable.Range(0, 16).Select(_ => pool.Rent()).ToArray();
            foreach (var buffer in buffers)
            {
                Assert.That(AddressOf(buffer) % 4096, Is.Zero);
                Assert.That(buffer.Length - FuseTransferBuffers.HeadBytes, Is.AtLeast(FuseWire.MaxTransferBytes));
                Assert.That(buffers.Count(other => other.Span.Overlaps(buffer.Span)), Is.EqualTo(1));
            }

            for (int i = 0; i < buffers.Length; i++)
                pool.Return(ref buffers[i]);
        }
    }

    private static unsafe long AddressOf(ReadOnlyMemory<byte> buffer)
    {
        using var pin = buffer.Pin();
        return (long)pin.Pointer;
    }
}
