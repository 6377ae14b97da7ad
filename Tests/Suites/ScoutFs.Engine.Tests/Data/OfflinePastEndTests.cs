using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Data;

/// <summary>
/// Offline blocks past EOF, which volumes written by other implementations can have. They cannot be staged, so no
/// operation may wait for them.
/// </summary>
internal sealed class OfflinePastEndTests : MountedFixture
{
    private const int Bytes = 10_000;

    /// <summary>What makes a file longer.</summary>
    public enum Growth
    {
        /// <summary>A write at the end.</summary>
        Append,

        /// <summary>A write behind a gap.</summary>
        WriteBehindGap,

        /// <summary>A greater size.</summary>
        Truncate,

        /// <summary>Allocated space that counts.</summary>
        Fallocate,

        /// <summary>Blocks of another file.</summary>
        Move,
    }

    [Test]
    public async Task File_GrownOverOfflineBlocks_ReadsAsZerosThere([Values] Growth growth, [Values] bool isReserved)
    {
        ulong ino = await MakeAsync("f", isReserved);
        ulong free = await FreeBlocksAsync();
        await RemountAsync();
        await GrowAsync(growth, ino);

        // First: a read of what is offline still would not end.
        Assert.That((await InodeAsync(ino)).OfflineBlocks.Value, Is.Zero);
        Assert.That(await ExtentsAsync(ino), Does.Not.Contain("o"));
        byte[] contents = await ContentsAsync(ino);
        Assert.That(contents[..Bytes], Sequence.EqualTo(Random(Bytes)));
        int written = growth is Growth.Truncate or Growth.Fallocate ? contents.Length : contents.Length - 4096;
        Assert.That(contents[Bytes..written], Is.All.Zero);
        Assert.That(contents[written..], Sequence.EqualTo(Random(contents.Length - written, 7)));
        await UnlinkAsync("f");
        await DrainAsync();
        await SyncAsync();
        Assert.That(await FreeBlocksAsync(), Is.GreaterThanOrEqualTo(free));
    }

    [Test]
    public async Task Overwriting_BeforeOfflineBlocks_GoesOn([Values] bool isReserved)
    {
        ulong ino = await MakeAsync("f", isReserved);
        await WithoutArchiveAsync(Fs.WriteAsync(ino, 0, Random(Bytes, 3), false, false, None).AsTask());
        Assert.That(await ContentsAsync(ino), Sequence.EqualTo(Random(Bytes, 3)));
        Assert.That(await CountsAsync(ino), Is.EqualTo((3UL, 0UL)));
    }

    [Test]
    public async Task Fallocate_ThatKeepsTheSize_MakesPlainSpaceOfOfflineBlocks([Values] bool isReserved)
    {
        ulong ino = await MakeAsync("f", isReserved);
        Assert.That(await Fs.FallocateAsync(ino, 0, 12 * Block, true, None), Is.EqualTo(FsError.None));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("0-3 3-12u"));
        Assert.That(await CountsAsync(ino), Is.EqualTo((3UL, 0UL)));
    }

    // Both files are all there.
    [Test]
    public async Task Move_OfBlocksBeforeOfflineOnes_IsDone([Values] bool isReserved)
    {
        ulong from = await MakeAsync("from", isReserved);
        ulong to = await MakeAsync("to", isReserved);
        var move = new BlockMove(from, 0, Bytes, to, 6 * Block, false, 0);
        Assert.That(await Fs.MoveBlocksAsync(move, None), Is.EqualTo(FsError.None));
        byte[] contents = await ContentsAsync(to);
        Assert.That(contents[(6 * (int)Block)..], Sequence.EqualTo(Random(Bytes)));
        Assert.That(contents[Bytes..(6 * (int)Block)], Is.All.Zero);
    }

    [Test]
    public async Task Restore_OfAnEmptyFileWithOfflineBlocks_MakesItsOwn([Values] bool isOffline)
    {
        ulong ino = await CreateAsync("f");
        await PutOfflineAsync(ino, 2, 4);
        var restore = new ArchiveAttributes { DataVersion = 3, Size = 4 * Block, IsOffline = isOffline };
        Assert.That((await Fs.RestoreAsync(ino, restore, None)).Error, Is.EqualTo(FsError.None));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo(isOffline ? "0-4o" : ""));
    }

    // An extent that goes on past the last block: staging takes space for all of an extent.
    [Test]
    public async Task Stage_UpToTheEnd_LeavesNothingOffline()
    {
        ulong ino = await MakeLongExtentAsync();
        ulong version = await VersionAsync(ino);
        Assert.That(
            await Fs.StageAsync(ino, 0, Random(4096), version, None), Is.EqualTo((FsError.None, 4096)));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("0-1 1-3o"));
        Assert.That(
            await Fs.StageAsync(ino, Block, Random(Bytes - 4096), version, None),
            Is.EqualTo((FsError.None, Bytes - 4096)));
        Assert.That(await CountsAsync(ino), Is.EqualTo((3UL, 0UL)));
    }

    // Retention does not keep anybody from releasing.
    [Test]
    public async Task Release_OfOfflineBlocksPastTheEnd_MakesThemHoles([Values] bool isReserved)
    {
        ulong ino = await MakeAsync("f", isReserved);
        ulong version = await VersionAsync(ino);
        Assert.That(
            (await Fs.RestoreAsync(ino, new ArchiveAttributes { IsRetained = true }, None)).Error,
            Is.EqualTo(FsError.None));
        Assert.That(await Fs.ReleaseAsync(ino, 2 * Block, 5 * Block, version, None), Is.EqualTo(FsError.None));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo(isReserved ? "0-2 2-3o 7-9ou" : "0-2 2-3o 7-9o"));
        Assert.That(await CountsAsync(ino), Is.EqualTo((2UL, 3UL)));
    }

    [Test]
    public async Task Truncate_ToTheSameOrALesserSize_RemovesThem([Values] bool isReserved, [Values] bool isLess)
    {
        ulong ino = await MakeAsync("f", isReserved);
        ulong size = isLess ? 5000UL : Bytes;
        await WithoutArchiveAsync(Fs.TruncateAsync(ino, size, None).AsTask());
        Assert.That(await ExtentsAsync(ino), Is.EqualTo(isLess ? "0-2" : "0-3"));
        Assert.That((await InodeAsync(ino)).OfflineBlocks.Value, Is.Zero);
    }

    [Test]
    public async Task ManyExtentsPastTheEnd_AmongSpaceThatIsAllocated_GoInBatches()
    {
        ulong ino = await MakeExactAsync("f");
        for (ulong i = 0; i < 80; i++)
        {
            Assert.That(
                await Fs.FallocateAsync(ino, (11 + (2 * i)) * Block, Block, true, None), Is.EqualTo(FsError.None));
        }

        string allocated = await ExtentsAsync(ino);
        for (ulong i = 0; i < 80; i++)
            await PutOfflineAsync(ino, 10 + (2 * i), 1);
        await WithoutArchiveAsync(Fs.TruncateAsync(ino, 100 * Block, None).AsTask());
        Assert.That(await ExtentsAsync(ino), Is.EqualTo(allocated));
        Assert.That(await CountsAsync(ino), Is.EqualTo((3UL, 0UL)));
    }

    [Test]
    public async Task Reader_OfReleasedBlocks_IsNotWokenByWhatGoesBehindThem()
    {
        ulong ino = await MakeAsync("f", isReserved: true);
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, Block, Block, version, None), Is.EqualTo(FsError.None));
        byte[] read = new byte[Bytes];
        var reading = Fs.ReadAsync(ino, 0, read, None).AsTask();
        _ = await WaitersAsync(1);
        ulong waiter = Fs.FindWaiting(ino, blocksWriters: false);

        // Allocating waits for nobody.
        Assert.That(await Fs.FallocateAsync(ino, 0, 4 * Block, true, None), Is.EqualTo(FsError.None));
        Assert.That((await InodeAsync(ino)).OfflineBlocks.Value, Is.EqualTo(1));
        Assert.That(Fs.FindWaiting(ino, blocksWriters: false), Is.EqualTo(waiter));
        Assert.That(
            await Fs.StageAsync(ino, Block, Random(Bytes).AsMemory(4096, 4096), version, None),
            Is.EqualTo((FsError.None, 4096)));
        Assert.That(await reading, Is.EqualTo((FsError.None, Bytes)));
        Assert.That(read, Sequence.EqualTo(Random(Bytes)));
    }

    // Whoever removes the blocks first has to tell him.
    [Test]
    public async Task Reader_OfBlocksThatATruncationCutsOff_IsWokenByARelease()
    {
        ulong ino = await MakeFileAsync("f", Random(Bytes));
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, 0, 3 * Block, version, None), Is.EqualTo(FsError.None));
        var reading = Fs.ReadAsync(ino, Block, new byte[10], None).AsTask();
        _ = await WaitersAsync(1);
        var inode = await InodeAsync(ino);
        inode.Size = 0;
        inode.Flags = inode.Flags | InodeItem.FlagTruncate;
        await PutInodeAsync(ino, inode);
        Assert.That(await Fs.ReleaseAsync(ino, 0, 3 * Block, version, None), Is.EqualTo(FsError.None));
        Assert.That(FailWaiting(), Is.Zero);
        Assert.That(await reading, Is.EqualTo((FsError.None, 0)));
        Assert.That((await Fs.TruncateAsync(ino, 0, None)).Error, Is.EqualTo(FsError.None));
    }

    // An agent would look for a copy of contents that never were.
    [Test]
    public async Task Claim_WhileATruncationCutsBlocksOff_CountsWhatIsLeft()
    {
        ulong ino = await MakeFileAsync("f", Random(Bytes));
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, Block, 2 * Block, version, None), Is.EqualTo(FsError.None));
        var inode = await InodeAsync(ino);
        inode.Size = Block;
        inode.Flags = inode.Flags | InodeItem.FlagTruncate;
        await PutInodeAsync(ino, inode);
        var (error, claimed, _) = await Fs.PinVersionAsync(ino, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That((claimed.OnlineBlocks.Value, claimed.OfflineBlocks.Value), Is.EqualTo((1UL, 0UL)));
    }

    // Three blocks with contents, and four offline ones behind a gap.
    private async Task<ulong> MakeAsync(string name, bool isReserved)
    {
        ulong ino = await MakeExactAsync(name);
        if (isReserved)
            Assert.That(await Fs.FallocateAsync(ino, 5 * Block, 4 * Block, true, None), Is.EqualTo(FsError.None));
        await PutOfflineAsync(ino, 5, 4);
        Assert.That(await ExtentsAsync(ino), Is.EqualTo(isReserved ? "0-3 5-9ou" : "0-3 5-9o"));
        return ino;
    }

    // Without what was allocated ahead.
    private async Task<ulong> MakeExactAsync(string name)
    {
        ulong ino = await MakeFileAsync(name, Random(Bytes));
        Assert.That((await Fs.TruncateAsync(ino, Bytes, None)).Error, Is.EqualTo(FsError.None));
        return ino;
    }

    private async Task<ulong> MakeLongExtentAsync()
    {
        ulong ino = await CreateAsync("f");
        var restore = new ArchiveAttributes { DataVersion = 3, Size = 5 * Block, IsOffline = true };
        Assert.That((await Fs.RestoreAsync(ino, restore, None)).Error, Is.EqualTo(FsError.None));
        var inode = await InodeAsync(ino);
        inode.Size = Bytes;
        await PutInodeAsync(ino, inode);
        return ino;
    }

    private async Task GrowAsync(Growth growth, ulong ino)
    {
        byte[] bytes = Random(4096, 7);
        switch (growth)
        {
            case Growth.Append:
                // Up to the offline blocks, and then over them.
                await WithoutArchiveAsync(Fs.WriteAsync(ino, 0, new byte[4 * Block], true, false, None).AsTask());
                await WithoutArchiveAsync(Fs.WriteAsync(ino, 0, bytes, true, false, None).AsTask());
                break;
            case Growth.WriteBehindGap:
                await WithoutArchiveAsync(Fs.WriteAsync(ino, 7 * Block, bytes, false, false, None).AsTask());
                break;
            case Growth.Truncate:
                await WithoutArchiveAsync(Fs.TruncateAsync(ino, 7 * Block, None).AsTask());
                break;
            case Growth.Fallocate:
                await WithoutArchiveAsync(Fs.FallocateAsync(ino, 0, 7 * Block, false, None).AsTask());
                break;
            case Growth.Move:
                ulong piece = await MakeFileAsync("piece", bytes);
                var move = new BlockMove(piece, 0, Block, ino, 12 * Block, false, 0);
                Assert.That(await Fs.MoveBlocksAsync(move, None), Is.EqualTo(FsError.None));
                break;
        }
    }

    // Fails instead of waiting for ever.
    private async Task WithoutArchiveAsync(Task operation)
    {
        while (!operation.IsCompleted)
        {
            Assert.That(FailWaiting(), Is.Zero);
            await Task.Yield();
        }

        await operation;
    }

    // How many there were; the volume could not be unmounted while they wait.
    private int FailWaiting() => Fs.ListWaiting(0, 0, 100).Sum(
        one => Fs.FailWaiting(one.Ino, one.Block, one.Block, one.Op, FsError.Io));

    private async Task<ulong> FreeBlocksAsync()
    {
        await SyncAsync();
        var (error, counts) = await Fs.StatFsAsync(None);
        Assert.That(error, Is.EqualTo(FsError.None));
        return counts.FreeDataBlocks;
    }
}
