using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Transactions;

/// <summary>Devices that lose what they have taken: no commit may say that it is there.</summary>
internal sealed class FailedFlushTests : MountedFixture
{
    private ForgetfulDevice Device => (ForgetfulDevice)Data;

    private ForgetfulDevice MetaDevice => (ForgetfulDevice)Meta;

    [Test]
    public async Task Sync_ContentsStillHeld_WritesThemAgain()
    {
        byte[] contents = Random(300_000);
        ulong ino = await MakeFileAsync("f", contents);
        Device.FailsNextFlush = true;
        await SyncAsync();
        Assert.That(Device.FailsNextFlush, Is.False);
        await RemountAsync();
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));
    }

    [Test]
    public async Task SyncData_ContentsStillHeld_WritesThemAgain()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        await SyncAsync();
        await WriteAsync(ino, 100, Random(5000, 6));
        Device.FailsNextFlush = true;
        Assert.That(await Fs.SyncDataAsync(ino, None), Is.EqualTo(FsError.None));
        Assert.That(Device.FailsNextFlush, Is.False);
        await CrashAndMountAsync();
        Assert.That(await ReadAsync(ino, 100, 5000), Sequence.EqualTo(Random(5000, 6)));
    }

    [Test]
    public async Task Sync_ContentsWrittenLongAgo_CutsTheMountOff()
    {
        await RemountAsync(new MountOptions { DataBufferBytes = 4 << 20 });
        ulong ino = await CreateAsync("f");
        await SyncAsync();
        byte[] contents = Random(1 << 20);
        for (ulong i = 0; i < 16; i++)
            await WriteAsync(ino, i << 20, contents);
        Device.FailsNextFlush = true;
        Assert.That(await Fs.SyncAsync(None), Is.EqualTo(FsError.Isolated));
        Assert.That(Node.IsolationReason, Does.Contain("failed to flush file data"));
        await CrashAndMountAsync();
        Assert.That((await InodeAsync(ino)).Size.Value, Is.Zero);
    }

    // One flush does for the blocks of both.
    [Test]
    public async Task Sync_FlushOfMetadataFails_MountAndLeaderWriteAgain([Range(1, 3)] int times)
    {
        byte[] contents = Random(5000);
        ulong ino = await MakeFileAsync("f", contents);
        int left = times;
        FailNext();
        await SyncAsync();
        Assert.That(left, Is.Zero);
        await CrashAndMountAsync();
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(contents));

        void FailNext() => MetaDevice.FailBesideNextFlush(() =>
        {
            if (--left > 0)
                FailNext();
            return Task.CompletedTask;
        });
    }

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var (meta, data) = await TestNode.FormatAsync();
        return (new ForgetfulDevice(meta), new ForgetfulDevice(data));
    }
}
