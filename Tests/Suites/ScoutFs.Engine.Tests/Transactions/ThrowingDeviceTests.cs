using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Transactions;

/// <summary>A data device that throws instead of returning an error.</summary>
internal sealed class ThrowingDeviceTests
{
    [Test]
    public async Task Sync_ThatThrows_ReportsTheDataAsLost()
    {
        var (meta, data) = await Testing.Nodes.TestNode.FormatAsync(1_000_000, 30_000_000);
        await meta.DisposeAsync();
        await using var device = new ThrowingDevice(data);
        string reason = "";
        using var buffers = new DataBuffers(new Lock(), device, 1 << 20, TimeProvider.System);
        buffers.OnLost = text => reason = text;
        buffers.Dirty(ino: 2, blkno: 100).Clear();

        await Assert.ThatAsync(
            async () => await buffers.SyncAsync(buffers.WriteStamp, takesThread: true, CancellationToken.None),
            Throws.InvalidOperationException);

        Assert.That(reason, Does.Contain("broken driver"));
    }

    [Test]
    public async Task Writeback_ThatThrows_ReportsTheDataAsLost()
    {
        var (meta, data) = await Testing.Nodes.TestNode.FormatAsync(1_000_000, 30_000_000);
        await meta.DisposeAsync();
        await using var device = new UnwritableDevice(data);
        string reason = "";
        using var buffers = new DataBuffers(new Lock(), device, 1 << 20, TimeProvider.System);
        buffers.OnLost = text => reason = text;
        for (ulong blkno = 0; blkno < 128; blkno++)
            buffers.Dirty(ino: 2, blkno + 128).Clear();

        buffers.Kick();

        await Assert.ThatAsync(async () => await buffers.DrainAsync(), Throws.InvalidOperationException);
        Assert.That(reason, Does.Contain("broken driver"));
    }

    private sealed class UnwritableDevice(IBlockDevice device) : PassingDevice(device)
    {
        public override ValueTask<FsError> WriteAsync(
            long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("broken driver");
    }

    private sealed class ThrowingDevice(IBlockDevice device) : PassingDevice(device)
    {
        public override ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) =>
            throw new InvalidOperationException("broken driver");
    }
}
