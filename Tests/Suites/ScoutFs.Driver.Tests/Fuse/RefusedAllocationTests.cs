using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>A refused fallocate(2) leaves the file and the free space as they were.</summary>
internal sealed class RefusedAllocationTests : MountedFixture
{
    [Test]
    public async Task Fallocate_LargerThanTheFreeSpace_IsRefusedBeforeItAllocates([Values] bool keepsSize)
    {
        ulong ino = await MakeFileAsync("f", Random(4096));
        ulong free = await FreeBlocksAsync();
        var before = await InodeAsync(ino);
        Assert.That(await Fs.FallocateAsync(ino, 0, (free + 2) * Block, keepsSize, None), Is.EqualTo(FsError.NoSpace));
        Assert.That((await InodeAsync(ino)).Version.Value, Is.EqualTo(before.Version.Value));
        Assert.That(await FreeBlocksAsync(), Is.EqualTo(free));
    }

    [Test]
    public async Task Fallocate_ThatFailsPartWay_FreesOnlyWhatItAllocated([Values] bool keepsSize)
    {
        ulong ino = await MakeFileAsync("f", Random(4096));
        await WriteAsync(ino, 10 * Block, Random(4096));
        await PutOfflineAsync(ino, 2, 3);
        Assert.That(await Fs.FallocateAsync(ino, 50 * Block, 7 * Block, true, None), Is.EqualTo(FsError.None));
        ulong free = await FreeBlocksAsync();
        string extents = await ExtentsAsync(ino);
        var before = await InodeAsync(ino);

        // The range needs several commits. The caller is interrupted during the first.
        using var interrupt = new CancellationTokenSource();
        ((InterruptingDevice)Meta).Interrupt = interrupt;
        var error = await Fs.FallocateAsync(ino, 0, free / 3 * Block, keepsSize, interrupt.Token);
        Assert.That(error, Is.EqualTo(FsError.Cancelled));

        var after = await InodeAsync(ino);
        Assert.That(await ExtentsAsync(ino), Is.EqualTo(extents));
        Assert.That(
            (after.Size.Value, after.DataVersion.Value, after.OfflineBlocks.Value),
            Is.EqualTo((before.Size.Value, before.DataVersion.Value, 3UL)));
        Assert.That(await ReadAsync(ino, 10 * Block, 4096), Is.EqualTo(Random(4096)));
        Assert.That(await FreeBlocksAsync(), Is.EqualTo(free));
    }

    [Test]
    public async Task ZeroRange_LargerThanTheFreeSpace_KeepsTheData()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        Assert.That(await Fs.ZeroAsync(ino, 0, 1UL << 40, keepsSize: true, None), Is.EqualTo(FsError.NoSpace));
        Assert.That(await ContentsAsync(ino), Is.EqualTo(Random(8192)));
    }

    [Test]
    public async Task ZeroRange_ThatFailsWhileItAllocates_KeepsTheData([Values] bool keepsSize)
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        ulong free = await FreeBlocksAsync();
        using var interrupt = new CancellationTokenSource();
        ((InterruptingDevice)Meta).Interrupt = interrupt;
        var error = await Fs.ZeroAsync(ino, 0, free / 3 * Block, keepsSize, interrupt.Token);
        Assert.That(error, Is.EqualTo(FsError.Cancelled));
        Assert.That(await ContentsAsync(ino), Is.EqualTo(Random(8192)));
        Assert.That(await FreeBlocksAsync(), Is.EqualTo(free));
    }

    [Test]
    public async Task Preallocation_LeftByACrash_IsFoundOffline()
    {
        ulong written = await MakeFileAsync("written", Random(4 * 4096));
        await WriteAsync(written, 4 * Block, Random(4096));
        ulong ino = await MakeFileAsync("f", Random(10));
        Assert.That(await Fs.FallocateAsync(ino, 0, 1 << 20, true, None), Is.EqualTo(FsError.None));
        await SyncAsync();
        await CrashAndMountAsync();
        await Node.UnmountAsync();
        var found = new List<ulong>();
        using (var volume = await OfflineVolume.OpenAsync(Meta, Data, 4 << 20, None))
        {
            using var reader = new VolumeReader(volume);
            var finder = new VolumeFinder(reader, new FindCriteria { IsPreallocated = true });
            finder.Walk.Start(await new PathResolver(reader).ResolveAsync(Name("/"), false, None));
            while (await finder.MoveNextAsync(None))
                found.Add(finder.Walk.Ino);
        }

        await StartAsync();
        Assert.That(found, Is.EqualTo(new[] { ino }));
    }

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var (meta, data) = await TestNode.FormatAsync(dataBlocks: 30_000_000);
        return (new InterruptingDevice(meta), data);
    }

    private async Task<ulong> FreeBlocksAsync()
    {
        await SyncAsync();
        return (await Fs.GetSpaceAsync(None)).Space.FreeDataBlocks;
    }

    private sealed class InterruptingDevice(IBlockDevice device) : PassingDevice(device)
    {
        public CancellationTokenSource? Interrupt { get; set; }

        public override async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
        {
            var interrupt = Interrupt;
            Interrupt = null;
            if (interrupt is not null)
                await interrupt.CancelAsync();
            return await base.FlushAsync(cancellationToken);
        }
    }
}
