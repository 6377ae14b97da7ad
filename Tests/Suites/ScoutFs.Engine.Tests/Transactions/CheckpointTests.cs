using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Engine.Tests.Transactions;

/// <summary>Changes that are made while a checkpoint writes the previous generation.</summary>
internal sealed class CheckpointTests : MountedFixture
{
    private HeldFlushDevice MetaDevice => (HeldFlushDevice)Meta;

    private HeldFlushDevice DataDevice => (HeldFlushDevice)Data;

    private Transaction Transaction => Node.Mount.Transaction;

    // After a failed assertion, the unmount would wait for a flush that is still held.
    [TearDown]
    public void ReleaseFlushes()
    {
        MetaDevice.Release();
        DataDevice.Release();
    }

    [Test]
    public async Task Changes_DuringACheckpoint_CompleteAndAreNotPartOfIt()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        ulong synced = await MakeFileAsync("synced", Random(5000));
        var sync = await HoldCheckpointAsync();

        ulong later = await MakeFileAsync("later", Random(100_000, 6));
        await WriteAsync(synced, 5000, Random(5000, 7));
        Assert.That(await ContentsAsync(later), Sequence.EqualTo(Random(100_000, 6)));
        await FinishAsync(sync);
        await CrashAndMountAsync();

        Assert.That(await ContentsAsync(synced), Sequence.EqualTo(Random(5000)));
        Assert.That((await Fs.GetAttributesAsync(later, None)).Error, Is.EqualTo(FsError.NotFound));
    }

    [Test]
    public async Task Fsync_OfAChangeMadeDuringACheckpoint_WaitsForTheNextCommit()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        _ = await MakeFileAsync("first", Random(100));
        var first = await HoldCheckpointAsync();
        ulong ino = await MakeFileAsync("second", Random(5000));
        var second = Fs.SyncFileAsync(None).AsTask();

        await FinishAsync(first);
        Assert.That(await second, Is.EqualTo(FsError.None));
        await CrashAndMountAsync();

        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(Random(5000)));
    }

    // The agent gets the version when the checkpoint ends, and a crash then leaves exactly that version.
    [Test]
    public async Task Overwrite_OfAClaimedVersionThatACheckpointIsWriting_WaitsForANewVersion([Values] bool hasGrown)
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        await Checkpoints.ArmAsync(Node.Mount);
        await WriteAsync(ino, 8192, Random(4096, 6));
        var (_, claimed, _) = await Fs.PinVersionAsync(ino, None);
        var sync = await HoldCheckpointAsync();
        if (hasGrown)
            await WriteAsync(ino, 12_288, Random(4096, 8));

        var write = WriteAsync(ino, 8192, Random(4096, 7));
        Assert.That(write.IsCompleted, Is.False);
        Assert.That(await ReadAsync(ino, 8192, 4096), Sequence.EqualTo(Random(4096, 6)));
        await FinishAsync(sync);
        await write;
        await CrashAndMountAsync();

        Assert.That(await VersionAsync(ino), Is.GreaterThan(claimed.DataVersion.Value));
    }

    // A crash before the checkpoint ends leaves the version before it.
    [Test]
    public async Task Overwrite_OfAClaimedVersionThatACheckpointIsReplacing_WaitsForIt()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        _ = await Fs.PinVersionAsync(ino, None);
        await Checkpoints.ArmAsync(Node.Mount);
        await WriteAsync(ino, 8192, Random(4096, 6));
        var sync = await HoldCheckpointAsync();
        await WriteAsync(ino, 12_288, Random(4096, 8));

        var write = WriteAsync(ino, 0, Random(4096, 7));
        Assert.That(write.IsCompleted, Is.False);
        await FinishAsync(sync);
        await write;
    }

    [Test]
    public async Task Truncate_DuringACheckpoint_LeavesTheSyncedBytes()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        ulong ino = await MakeFileAsync("f", Random(4000));
        DataDevice.Hold();
        var sync = await Checkpoints.BeginAsync(Node.Mount);

        var truncate = Fs.TruncateAsync(ino, 100, None).AsTask();
        Assert.That(truncate.IsCompleted, Is.False);
        DataDevice.Release();
        Assert.That((await sync, (await truncate).Error), Is.EqualTo((FsError.None, FsError.None)));
        await CrashAndMountAsync();

        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(Random(4000)));
    }

    [Test]
    public async Task Deletion_OfAFileThatACheckpointIsWriting_LeavesItsDataForACrash()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        ulong ino = await MakeFileAsync("f", Random(50_000));
        var sync = await HoldCheckpointAsync();
        await UnlinkAsync("f");
        await DrainAsync();
        _ = await MakeFileAsync("other", Random(50_000, 6));
        await FinishAsync(sync);
        await CrashAndMountAsync();

        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(Random(50_000)));
    }

    [Test]
    public async Task Index_AfterACheckpoint_ListsTheSyncedFile()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        ulong ino = await MakeFileAsync("f", Random(100));
        await Checkpoints.RunAsync(Node.Mount);

        var listed = new List<IndexedInode>();
        var error = await Fs.WalkInodesAsync(
            InodeIndex.DataSeq, default, new IndexedInode(ulong.MaxValue, ulong.MaxValue), listed, 10, None);

        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(listed.Select(static entry => entry.Ino), Is.EqualTo(new[] { ino }));
    }

    [Test]
    public async Task SyncOrClaim_AfterACheckpoint_GivesLaterChangesAGreaterSeq([Values] bool isClaim)
    {
        await Checkpoints.ArmAsync(Node.Mount);
        ulong ino = await MakeFileAsync("f", Random(100));
        await Checkpoints.RunAsync(Node.Mount);
        ulong before = (await InodeAsync(ino)).DataSeq;

        var error = isClaim
            ? await Fs.WaitUntilDurableAsync((await Fs.PinVersionAsync(ino, None)).Claim, None)
            : await Fs.SyncAsync(None);
        Assert.That(error, Is.EqualTo(FsError.None));
        await WriteAsync(ino, 100, Random(100));

        Assert.That((await InodeAsync(ino)).DataSeq.Value, Is.GreaterThan(before));
    }

    [Test]
    public async Task StatFs_AcrossCheckpoints_CountsEveryChangeOnce()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        var (_, before) = await Fs.StatFsAsync(None);
        for (int i = 1; i <= 6; i++)
        {
            _ = await MakeFileAsync($"f{i}", Random(4096));
            if (i % 2 == 0)
                await Checkpoints.RunAsync(Node.Mount);
            var (_, now) = await Fs.StatFsAsync(None);
            Assert.That(
                (before.FreeDataBlocks.Value - now.FreeDataBlocks, now.InodeCount.Value - before.InodeCount),
                Is.EqualTo(((ulong)i, (ulong)i)));
        }
    }

    [Test]
    public async Task Fsyncs_BesideAWriter_EndTheTransactionBeforeItsBlocksRunOut()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        ulong first = Transaction.TransSeq;
        for (int i = 0; i < 400; i++)
        {
            _ = await CreateAsync($"f{i}");
            Task<FsError> sync;
            lock (Node.Mount.Gate)
            {
                sync = Fs.SyncFileAsync(None).AsTask();
                _ = Transaction.TryHold(isAllocating: false);
            }

            Assert.That(await sync, Is.EqualTo(FsError.None));
        }

        Assert.That(Transaction.CheckpointCount, Is.InRange(380, 399));
        Assert.That(Transaction.TransSeq, Is.GreaterThan(first));
    }

    [Test]
    public async Task Fsync_WhenTheMountHasNoDataBlocksLeft_EndsTheTransaction()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        ulong seq = Transaction.TransSeq;
        ulong bytes = Transaction.GrantedDataBlocks * Block;
        Assert.That(await Fs.FallocateAsync(await CreateAsync("f"), 0, bytes, false, None), Is.EqualTo(FsError.None));
        Assert.That(Transaction.TransSeq, Is.EqualTo(seq));

        Assert.That(await Fs.SyncFileAsync(None), Is.EqualTo(FsError.None));

        Assert.That(Transaction.CheckpointCount, Is.Zero);
    }

    [Test]
    public async Task Write_ToACorruptFileThatMapsBlocksTwice_Ends()
    {
        ulong ino = await MakeFileAsync("f", Random(32_768));
        var extents = new List<DataExtent>();
        _ = await Fs.ListExtentsAsync(ino, 0, ulong.MaxValue, extents, 1, None);
        var item = new DataExtentItem { Blkno = extents[0].Blkno };
        await Node.PutItemAsync(ino, Keys.DataExtent(ino, 15, 8), Disk.Bytes(in item).ToArray());

        await WriteAsync(ino, 0, Random(65_536));

        // The corruption must not reach the checker.
        await CrashAndMountAsync();
    }

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var (meta, data) = await TestNode.FormatAsync();
        return (new HeldFlushDevice(meta), new HeldFlushDevice(data));
    }

    private Task<Task<FsError>> HoldCheckpointAsync()
    {
        MetaDevice.Hold();
        return Checkpoints.BeginAsync(Node.Mount);
    }

    private async Task FinishAsync(Task<FsError> sync)
    {
        Assert.That(sync.IsCompleted, Is.False);
        MetaDevice.Release();
        Assert.That(await sync, Is.EqualTo(FsError.None));
    }
}
