using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Transactions;

/// <summary>How far a volume spreads over its devices, which image files show as the room that they take.</summary>
internal sealed class SpaceReuseTests : MountedFixture
{
    private const int ChunksPerMebibyte = 16;

    [Test]
    public async Task Sync_OneByteManyTimes_UsesMetadataBlocksAgain()
    {
        ulong ino = await CreateAsync("f");
        int before = ChunksOf(Meta);
        for (int i = 0; i < 1500; i++)
        {
            await WriteAsync(ino, 0, [1]);
            Assert.That(await Fs.SyncFileAsync(None), Is.EqualTo(FsError.None));
        }

        Assert.That(ChunksOf(Meta) - before, Is.LessThan(64 * ChunksPerMebibyte));
    }

    [Test]
    public async Task Write_FilesThatAreReplaced_UsesDataBlocksAgain()
    {
        byte[] contents = new byte[32 << 20];
        for (int i = 0; i < 40; i++)
        {
            ulong ino = await CreateAsync("f");
            await WriteAsync(ino, 0, contents);
            Assert.That(await Fs.SyncAsync(None), Is.EqualTo(FsError.None));
            await UnlinkAsync("f");
            await DrainAsync();
            Assert.That(await Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        }

        Assert.That(ChunksOf(Data), Is.LessThan(640 * ChunksPerMebibyte));
    }

    [TestCase(RoomUse.Contents)]
    [FullSizeCase(RoomUse.Xattrs)]
    [Category(TestCategories.Large)]
    public void Unmount_OfAVolumeFilledAndEmptiedAgainAndAgain_GivesItsRoomBack(RoomUse use)
    {
        var options = new RoomOptions(1L << 30, 96 << 20, use) { CountRounds = 2, OnRound = TestContext.Out.WriteLine };

        var result = new RoomMachine(options).Run(1);

        Assert.That(result.Failure, Is.Null);
    }

    [Test]
    public void Unlink_OfALargeFile_GivesItsRoomBackWhileMounted() =>
        UnlinkLargeFile(0, static _ => Task.CompletedTask);

    [Test]
    public void Isolate_AfterAnUnlink_LeavesTheRoomToWhoeverHasTheVolumeNow() => UnlinkLargeFile(64, static node =>
    {
        node.Mount.Isolate("Another node leads the volume.");
        return Task.CompletedTask;
    });

    [Test]
    public void Unlink_OnADiskThatDoesNotAskForIt_GivesNothingBack() =>
        UnlinkLargeFile(64, static _ => Task.CompletedTask, isDisk: true);

    [Test]
    public void Trim_OnADiskThatDoesNotAskForIt_GivesItsRoomBack() => UnlinkLargeFile(
        0,
        static async node =>
        {
            var (error, bytes) = await node.Fs.TrimAsync(None);
            Assert.That(error, Is.EqualTo(FsError.None));
            Assert.That(bytes >> 30, Is.InRange(11, 14));
        },
        isDisk: true);

    private static void UnlinkLargeFile(int expectedMebibytes, Func<TestNode, Task> next, bool isDisk = false)
    {
        var scheduler = new SimScheduler();
        var time = new SimTime(scheduler);
        scheduler.Run(async () =>
        {
            var (meta, data) = await TestNode.FormatAsync();
            await using var node = await TestNode.StartAsync(meta, isDisk ? new Disk(data) : data, time: time);
            var (_, ino, _) = await node.Fs.CreateAsync(
                Root, Name("f"), RegularMode, 0, default, new Creator(0, 0, node.Fs.Now, 0), None);
            Assert.That(
                await node.Fs.WriteAsync(ino, 0, new byte[64 << 20], false, false, None),
                Is.EqualTo((FsError.None, 64 << 20)));
            Assert.That(await node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
            int full = ChunksOf(data);
            Assert.That(await node.Fs.UnlinkAsync(Root, Name("f"), false, None), Is.EqualTo(FsError.None));
            Assert.That(await node.Mount.Deletion.DrainAsync(), Is.EqualTo(FsError.None));
            Assert.That(await node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
            await next(node);

            await Task.Delay(TimeSpan.FromMinutes(1), time);

            Assert.That(
                (full / ChunksPerMebibyte, ChunksOf(data) / ChunksPerMebibyte),
                Is.EqualTo((64, expectedMebibytes)));
        });
    }

    private static int ChunksOf(IBlockDevice device) => ((MemoryBlockDevice)device).AllocatedChunks;

    // Takes free blocks back only from whoever was told to give them.
    private sealed class Disk(IBlockDevice device) : PassingDevice(device)
    {
        public override bool IsDiscarding => false;
    }
}
