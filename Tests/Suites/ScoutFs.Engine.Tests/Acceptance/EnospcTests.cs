using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Acceptance;

/// <summary>Scenarios enospc and large-fragmented-free.</summary>
internal sealed class EnospcTests : AcceptanceFixture
{
    // As few as a volume may have, so that it does not take long to fill.
    private const ulong MetaBlocks = MetaReserve.MinTotalBlocks;
    private const ulong DataBlocks = 500_000;

    [Test]
    public async Task Data_FilledAndDeleted_IsAllFreeAgain()
    {
        await SyncAsync();
        ulong free = (await StatFsAsync()).FreeDataBlocks;
        var inos = new List<ulong>();
        for (int i = 0; i < 5; i++)
            inos.Add(await CreateAsync($"f{i}"));
        ulong allocated = 0;
        const ulong Piece = 1UL << 25;
        for (bool isFull = false; !isFull;)
        {
            foreach (ulong ino in inos)
            {
                var error = await Fs.FallocateAsync(ino, allocated, Piece, true, None);
                isFull |= error != FsError.None;
                Assert.That(error, Is.AnyOf(FsError.None, FsError.NoSpace));
            }

            allocated += Piece;
        }

        await SyncAsync();
        Assert.That((await StatFsAsync()).FreeDataBlocks.Value, Is.LessThan(free / 20), "no premature end");
        Assert.That((await Fs.WriteAsync(inos[0], 1UL << 40, new byte[1 << 20], false, false, None)).Error,
            Is.AnyOf(FsError.None, FsError.NoSpace));
        for (int i = 0; i < inos.Count; i++)
            await UnlinkAsync($"f{i}");
        await DrainAsync();
        await RemountAsync();
        Assert.That((await StatFsAsync()).FreeDataBlocks.Value, Is.EqualTo(free));
        Assert.That(
            await Fs.FallocateAsync(await CreateAsync("again"), 0, Piece, true, None), Is.EqualTo(FsError.None));
    }

    [Test]
    [Category(TestCategories.Large)]
    public Task Metadata_FilledAndDeleted_TakesFilesAgain() => SimulateAsync(async time =>
    {
        ulong early = await CreateAsync("early");
        await PutOfflineAsync(early, 2, 1000);
        int made = 0;
        byte[] value = Random(65_535);
        for (var error = FsError.None; error == FsError.None;)
        {
            (error, ulong ino, _) = await TryCreateAsync($"f{made}");
            Assert.That(error, Is.AnyOf(FsError.None, FsError.NoSpace));
            if (error != FsError.None)
                break;
            made++;
            for (int i = 0; i < 4 && error == FsError.None; i++)
                error = await TrySetXattrAsync(ino, $"user.a{i}", value);
            Assert.That(error, Is.AnyOf(FsError.None, FsError.NoSpace));
        }

        Assert.That(made, Is.GreaterThan(100), "no premature end");
        Assert.That((await Fs.GetSpaceAsync(None)).Space.FreeMetaBlocks, Is.Zero);
        Assert.That((await Fs.GetSpaceAsync(None)).Space.AvailableDataBlocks, Is.Zero, "nothing can be written");

        // Growing takes no space, nor does it to drop what is offline there.
        Assert.That((await Fs.TruncateAsync(early, 500 * Block, None)).Error, Is.EqualTo(FsError.None));
        Assert.That(await CountsAsync(early), Is.EqualTo((0UL, 0UL)));
        for (int i = 0; i < made; i++)
            await UnlinkAsync($"f{i}");
        await DrainAsync();
        var created = FsError.NoSpace;
        ulong available = 0;
        for (int i = 0; i < 1000 && available == 0; i++)
        {
            // What was removed is free after a merge, which runs beside the test.
            await Task.Delay(TimeSpan.FromMilliseconds(10), time);
            await SyncAsync();
            if (created != FsError.None)
                (created, _, _) = await TryCreateAsync("again");
            available = (await Fs.GetSpaceAsync(None)).Space.AvailableDataBlocks;
        }

        Assert.That(created, Is.EqualTo(FsError.None));
        Assert.That(available, Is.Positive);
    });

    [Test]
    public async Task Data_RemovedFromAFullDevice_CanBeWrittenAtOnce()
    {
        const ulong Piece = 1UL << 25;
        for (int round = 0; round < 5; round++)
        {
            ulong big = await CreateAsync("big");
            var error = FsError.None;
            for (ulong at = 0; error == FsError.None; at += Piece)
                error = await Fs.FallocateAsync(big, at, Piece, true, None);
            Assert.That(error, Is.EqualTo(FsError.NoSpace));
            await UnlinkAsync("big");
            ulong next = await CreateAsync("next");
            Assert.That(await Fs.FallocateAsync(next, 0, 3 * Piece, true, None), Is.EqualTo(FsError.None), $"{round}");
            await UnlinkAsync("next");
        }
    }

    [Test]
    public async Task Data_Full_ReadsAsFull()
    {
        ulong total = (await Fs.GetSpaceAsync(None)).Space.TotalDataBlocks;
        Assert.That(total, Is.EqualTo(DataBlocks));
        ulong ino = await CreateAsync("f");
        ulong allocated = 0;
        for (ulong piece = 1UL << 30; piece >= Block;)
        {
            var error = await Fs.FallocateAsync(ino, allocated, piece, true, None);
            if (error == FsError.None)
                allocated += piece;
            else
                piece /= 2;
        }

        await SyncAsync();
        var space = (await Fs.GetSpaceAsync(None)).Space;
        Assert.That((space.FreeDataBlocks, space.AvailableDataBlocks), Is.EqualTo((0UL, 0UL)));
        Assert.That(space.FreeMetaBlocks, Is.Positive);
    }

    [Test]
    public async Task Data_FullWithOfflineSpacePastAnEnd_HasRoomForWhoeverAppendsThere()
    {
        ulong ino = await CreateAsync("f");
        await WriteBlocksAsync(ino, 0);
        const ulong Reserved = 1000;
        Assert.That(await Fs.FallocateAsync(ino, 2 * Block, Reserved * Block, true, None), Is.EqualTo(FsError.None));
        await PutOfflineAsync(ino, 2, Reserved);
        ulong other = await CreateAsync("other");
        ulong allocated = 0;
        for (ulong piece = 1UL << 25; piece >= Block;)
        {
            var error = await Fs.FallocateAsync(other, allocated, piece, true, None);
            if (error == FsError.None)
                allocated += piece;
            else
                piece /= 2;
        }

        byte[] bytes = Random(100 * (int)Block);
        Assert.That(await Fs.WriteAsync(other, allocated, bytes, false, false, None), Is.EqualTo((FsError.NoSpace, 0)));
        await WriteAsync(ino, Block, bytes);
        Assert.That(await ReadAsync(ino, Block, bytes.Length), Is.EqualTo(bytes));
    }

    protected override Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync() =>
        TestNode.FormatAsync(MetaBlocks, DataBlocks);
}
