using System;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

/// <summary>The status of a node never waits for a device.</summary>
[Platform("Linux", Reason = "Sockets have names in the tree of files.")]
[CancelAfter(60_000)]
internal sealed class SlowDiskStatusTests
{
    private const ulong DataBlocks = 3_000_000;

    [Test]
    public async Task GetStatus_QueuedBehindAChange_DoesNotWaitForItsCommit(CancellationToken cancellationToken)
    {
        await using var disk = new MemoryBlockDevice("meta", 200_000L * FormatConstants.LargeBlockBytes);
        await using var data = new MemoryBlockDevice("data", 3 * (long)DataBlocks * FormatConstants.SmallBlockBytes);
        var request = new FormatRequest
        {
            Slots = [new QuorumSlot(0, 0x7f000001, 4000)],
            AllowSmall = true,
            DataLimitBytes = DataBlocks * FormatConstants.SmallBlockBytes,
        };
        var plan = FormatPlan.Create(
            request, (ulong)disk.SizeBytes, (ulong)data.SizeBytes, new Prng(1), DateTimeOffset.UnixEpoch);
        await Formatter.FormatAsync(disk, data, plan, cancellationToken);
        await using var meta = new HeldSuperWrites(disk);
        await using var service = await TestService.ListenAsync(volume: (meta, data));
        await service.MountAsync();
        var fs = service.Node.Mount!.FileSystem;

        // The last holder to leave the leader's transaction commits it. Here that is the request for the free space.
        meta.IsHeld = true;
        var first = fs.ResizeAsync(0, 2 * DataBlocks, cancellationToken).AsTask();
        _ = await meta.Started.Reader.ReadAsync(cancellationToken);
        var second = fs.ResizeAsync(0, 3 * DataBlocks, cancellationToken).AsTask();
        var status = service.Node.GetStatusAsync(cancellationToken);
        await Task.Delay(100, cancellationToken);
        await meta.Permits.Writer.WriteAsync(true, cancellationToken);
        try
        {
            _ = await status.WaitAsync(cancellationToken);
            Assert.That(second.IsCompleted, Is.False);
        }
        finally
        {
            meta.Permits.Writer.Complete();
        }

        Assert.That(await Task.WhenAll(first, second), Is.All.EqualTo(FsError.None));
    }

    // Each write of the superblock needs a permit, until the channel of permits is closed.
    private sealed class HeldSuperWrites(IBlockDevice device) : PassingDevice(device)
    {
        public bool IsHeld { get; set; }

        public Channel<bool> Started { get; } = Channel.CreateUnbounded<bool>();

        public Channel<bool> Permits { get; } = Channel.CreateUnbounded<bool>();

        public override async ValueTask<FsError> WriteAsync(
            long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
        {
            if (IsHeld && offsetBytes == (long)FormatConstants.SuperBlkno * FormatConstants.SmallBlockBytes)
            {
                _ = Started.Writer.TryWrite(true);
                if (await Permits.Reader.WaitToReadAsync(CancellationToken.None))
                    _ = Permits.Reader.TryRead(out _);
            }

            return await base.WriteAsync(offsetBytes, buffer, cancellationToken);
        }
    }
}
