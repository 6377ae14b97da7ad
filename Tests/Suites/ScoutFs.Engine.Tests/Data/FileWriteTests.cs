using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>How contents get from memory to the device.</summary>
internal sealed class FileWriteTests : MountedFixture
{
    [TestCase(4)]
    [TestCase(16)]
    public async Task Write_BlocksScatteredOverTheDevice_FitsIntoTheBuffers(int bufferMegabytes)
    {
        const int Blocks = 256;
        ulong ino = await CreateAsync("f");
        ulong other = await CreateAsync("other");
        for (ulong i = 0; i < Blocks; i++)
        {
            // Backwards: nothing is allocated ahead.
            await WriteAsync(ino, (Blocks - 1 - i) * Block, new byte[4096]);
            await WriteAsync(other, (Blocks - 1 - i) * 20 * Block, new byte[20 * 4096]);
        }

        await RemountAsync(new MountOptions { DataBufferBytes = bufferMegabytes << 20 });
        byte[] contents = Random(Blocks * 4096);
        for (int i = 0; i < 8; i++)
            await WriteAsync(ino, 0, contents);
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));
        Assert.That(await Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));
    }

    [Test]
    public async Task Dispose_WhileContentsAreWritten_WaitsForTheDevice()
    {
        // The memory is gone afterwards; a device that still read it would write whatever is there then.
        var device = (RecordingDevice)Data;
        ulong ino = await CreateAsync("f");
        device.Hold = int.MaxValue;
        for (ulong at = 0; at < 20; at++)
            await WriteAsync(ino, at << 20, new byte[1 << 20]);
        await UntilAsync(() => device.UnderWay > 0);
        var disposing = Node.DisposeAsync().AsTask();
        device.Release();
        await disposing;
        Assert.That(device.UnderWay, Is.Zero);
        await StartAsync();
    }

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var (meta, data) = await base.FormatAsync();
        return (meta, new RecordingDevice(data));
    }

    private static async Task UntilAsync(Func<bool> isSo)
    {
        while (!isSo())
            await Task.Yield();
    }
}
