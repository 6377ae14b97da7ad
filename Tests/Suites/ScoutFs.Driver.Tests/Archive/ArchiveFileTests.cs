using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Archive;

/// <summary>Archive ioctls on one file: the order of their checks, and the cache invalidations they cause.</summary>
internal sealed class ArchiveFileTests : ArchiveFixture
{
    [Test]
    public async Task Release_InvalidArguments_AreRejectedInOrder()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        ulong version = await VersionAsync(ino);
        Assert.That(await ReleaseAsync(ino, 1, 0, 99), Is.EqualTo(Done()));
        Assert.That(await ReleaseAsync(ino, 1, Block, version), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await ReleaseAsync(ino, 0, 9000, version), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await ReleaseAsync(ino, ~(Block - 1), 2 * Block, version), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await ReleaseAsync(ino, 0, Block, version + 1), Is.EqualTo(Fails(FsError.Stale)));
        Assert.That(await ReleaseAsync(Root, 0, Block, 0), Is.EqualTo(Fails(FsError.Invalid)));
        Caller.Uses = OpenUses.Read;
        Assert.That(await ReleaseAsync(ino, 0, Block, version + 1), Is.EqualTo(Fails(FsError.Invalid)));
        Caller.Uses = OpenUses.Write;
        Assert.That(Dropped, Is.Empty);
        Assert.That(await ReleaseAsync(ino, 0, 16 * Block, version), Is.EqualTo(Done()));
        Assert.That(await CountsAsync(ino), Is.EqualTo((0UL, 3UL)));
        Assert.That(Dropped, Is.EqualTo(new[] { $"{ino} 0+{16 * Block}" }));
    }

    [Test]
    public async Task Release_OfAFileChangedInMemory_IsStale()
    {
        byte[] changed = Random(100, seed: 6);
        ulong ino = await MakeFileAsync("f", Random(9000));
        ulong version = await VersionAsync(ino);
        WritesOut = async changedIno => await WriteAsync(changedIno, 0, changed);
        Assert.That(await ReleaseAsync(ino, 0, 3 * Block, version), Is.EqualTo(Fails(FsError.Stale)));
        Assert.That(await CountsAsync(ino), Is.EqualTo((3UL, 0UL)));
        Assert.That(await ReadAsync(ino, 0, 100), Is.EqualTo(changed));
    }

    [Test]
    public async Task Release_WhileChangesWaitForTheArchive_IsStale()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        HasParked = true;
        Assert.That(await ReleaseAsync(ino, 0, 3 * Block, await VersionAsync(ino)), Is.EqualTo(Fails(FsError.Stale)));
        Assert.That(await CountsAsync(ino), Is.EqualTo((3UL, 0UL)));
    }

    [Test]
    public async Task StatMore_OfAFileChangedInMemory_HasTheNewVersion()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        ulong version = await VersionAsync(ino);
        WritesOut = async changedIno => await WriteAsync(changedIno, 9000, Random(100));
        var (error, _, stat) = await CallAsync<ArchiveStatMore>(ArchiveRequest.StatMore, ino, default);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(stat.DataVersion, Is.GreaterThan(version));
        Assert.That(stat.DataVersion, Is.EqualTo(await VersionAsync(ino)));
    }

    [Test]
    public async Task StatMore_AfterAnInterruptedTruncate_InvalidatesTheCachedBlockCount()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        var inode = await InodeAsync(ino);
        inode.Size = 0;
        inode.Flags = inode.Flags | InodeItem.FlagTruncate;
        await PutInodeAsync(ino, inode);
        var (_, _, stat) = await CallAsync<ArchiveStatMore>(ArchiveRequest.StatMore, ino, default);
        Assert.That(stat.OnlineBlocks, Is.Zero);
        Assert.That(Dropped, Is.EqualTo([$"{ino}"]));
    }

    [Test]
    public async Task StatMore_WhileAWriterIsServed_LooksAgain()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        int looks = 0;
        DisturbedHolds = 2;
        WritesOut = async changedIno =>
        {
            looks++;
            await WriteAsync(changedIno, 9000, Random(100));
        };
        var (_, _, stat) = await CallAsync<ArchiveStatMore>(ArchiveRequest.StatMore, ino, default);
        Assert.That(looks, Is.EqualTo(3));
        Assert.That(stat.DataVersion, Is.EqualTo(await VersionAsync(ino)));
    }

    [Test]
    public async Task StatMore_AfterRefusedChanges_NamesAVersionThatNoFileHas()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        ulong version = await VersionAsync(ino);
        await SyncAsync();
        ulong shown = (await InodeAsync(ino)).DataSeq;
        HasRefused = true;
        var (_, _, stat) = await CallAsync<ArchiveStatMore>(ArchiveRequest.StatMore, ino, default);
        Assert.That(await ReleaseAsync(ino, 0, 3 * Block, stat.DataVersion), Is.EqualTo(Fails(FsError.Stale)));
        (_, _, stat) = await CallAsync<ArchiveStatMore>(ArchiveRequest.StatMore, ino, default);
        Assert.That(stat.DataVersion, Is.EqualTo(version));
        Assert.That(stat.DataSeq, Is.GreaterThan(shown));
    }

    [Test]
    public async Task Stage_InvalidArguments_AreRejectedInOrder()
    {
        byte[] contents = Random(9000);
        ulong ino = await MakeFileAsync("f", contents);
        ulong version = await VersionAsync(ino);
        ulong buffer = Put(contents);
        Assert.That(await ReleaseAsync(ino, 0, 3 * Block, version), Is.EqualTo(Done()));
        Dropped.Clear();
        Assert.That(await StageAsync(ino, buffer, 0, -1, version), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await StageAsync(ino, buffer, 1, 0, version), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await StageAsync(ino, 0, 0, 0, 99), Is.EqualTo(Done()));
        Assert.That(await StageAsync(ino, buffer, 0, 100, version), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await StageAsync(ino, buffer, 0, 3 * 4096, version), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await StageAsync(ino, buffer, 0, 9000, version + 1), Is.EqualTo(Fails(FsError.Stale)));
        Assert.That(await StageAsync(ino, 64, 0, 9000, version), Is.EqualTo(Fails(FsError.BadAddress)));
        Assert.That(await StageAsync(Root, buffer, 0, 9000, 0), Is.EqualTo(Fails(FsError.Invalid)));
        Caller.Uses = OpenUses.Read | OpenUses.Write;
        Assert.That(await StageAsync(ino, buffer, 0, 9000, version), Is.EqualTo(Fails(FsError.Invalid)));
        Caller.Uses |= OpenUses.Stage;
        Assert.That(Dropped, Is.Empty);
        Assert.That(await StageAsync(ino, buffer, 0, 9000, version), Is.EqualTo(Done(9000)));
        Assert.That(await ContentsAsync(ino), Is.EqualTo(contents));
        Assert.That(Dropped, Is.EqualTo(new[] { $"{ino}" }));
    }

    [Test]
    public async Task Stage_OfMuch_GoesInPiecesAndEndsWhereMemoryEnds()
    {
        byte[] contents = Random((3 << 20) + 5);
        ulong ino = await MakeFileAsync("f", contents);
        ulong version = await VersionAsync(ino);
        Assert.That(await ReleaseAsync(ino, 0, 4 << 20, version), Is.EqualTo(Done()));
        ulong buffer = Put(contents);
        Assert.That(
            await StageAsync(ino, buffer, 0, contents.Length, version), Is.EqualTo(Done(contents.Length)));
        Assert.That((await ContentsAsync(ino)).AsSpan().SequenceEqual(contents), Is.True);
        Assert.That(Caller.LargestAccessBytes, Is.EqualTo(1 << 20));

        // The last piece lies behind the caller's memory, which begins with the structure here.
        ulong late = Put(contents.AsSpan(0, 1 << 20));
        Assert.That(await StageAsync(ino, late, 0, contents.Length, version), Is.EqualTo(Done(1 << 20)));
    }

    [Test]
    public async Task StatMore_OfAFile_IsItsInode()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        var inode = await InodeAsync(ino);
        var (error, _, stat) = await CallAsync<ArchiveStatMore>(ArchiveRequest.StatMore, ino, default);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(
            (stat.MetaSeq, stat.DataSeq, stat.DataVersion, stat.OnlineBlocks, stat.OfflineBlocks),
            Is.EqualTo((inode.MetaSeq.Value, inode.DataSeq.Value, inode.DataVersion.Value, 3UL, 0UL)));
        Assert.That(
            (stat.CrtimeSec, stat.CrtimeNsec),
            Is.EqualTo(((ulong)inode.Crtime.Sec.Value, inode.Crtime.Nsec.Value)));
    }

    [Test]
    public async Task GetAttrX_WithAMask_TouchesNothingBehindTheLastField()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        var inode = await InodeAsync(ino);
        var filled = new ArchiveAttrX { Mask = 1 << 2, MetaSeq = 77, OnlineBlocks = 88, Project = 99 };
        var (error, _, got) = await CallAsync(ArchiveRequest.GetAttrX, ino, filled);
        Assert.That(error, Is.EqualTo(FsError.None));
        filled.DataVersion = inode.DataVersion;
        Assert.That(got, Is.EqualTo(filled));

        // A program that knows no more than data_version has 40 bytes, at the end of its memory here.
        ulong address = Put(stackalloc byte[40]);
        Caller.At(address, 1)[0] = 1 << 2;
        Assert.That(await TryAtAsync(ArchiveRequest.GetAttrX, ino, address), Is.EqualTo(Done()));
        Assert.That(Read<ulong>(address, 4), Is.EqualTo(inode.DataVersion.Value));
        Caller.At(address, 1)[0] = 1 << 3;
        Assert.That(await TryAtAsync(ArchiveRequest.GetAttrX, ino, address), Is.EqualTo(Fails(FsError.BadAddress)));

        (error, _, got) = await CallAsync(ArchiveRequest.GetAttrX, ino, new ArchiveAttrX { Mask = (1 << 10) - 1 });
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(
            (got.Size, got.OnlineBlocks, got.CtimeSec, got.CtimeNsec, got.Bits, got.Project),
            Is.EqualTo((9000UL, 3UL, (ulong)inode.Ctime.Sec.Value, inode.Ctime.Nsec.Value, 0UL, 0UL)));
        Assert.That(await GetAsync(1 << 10, 0), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await GetAsync(1, 1), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await GetAsync(0, 0), Is.EqualTo(Done()));

        Task<(FsError Error, int Result)> GetAsync(ulong mask, ulong flags) =>
            TryAsync(ArchiveRequest.GetAttrX, ino, new ArchiveAttrX { Mask = mask, Flags = flags });
    }

    [Test]
    public async Task SetAttrX_ByMask_SetsWhatItNames()
    {
        ulong ino = await CreateAsync("f");
        var wanted = new ArchiveAttrX
        {
            Mask = (1 << 10) - 1,
            Flags = ArchiveAttrX.SizeOffline,
            DataVersion = 5,
            Size = 10_000,
            CtimeSec = 11,
            CtimeNsec = 12,
            CrtimeSec = 13,
            CrtimeNsec = 14,
            Bits = 1,
            Project = 15,
        };
        Assert.That(await SetAsync(wanted with { Mask = 1 << 10 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await SetAsync(wanted with { Flags = 2 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await SetAsync(wanted with { Mask = 0 }), Is.EqualTo(Done()));
        Assert.That(await SetAsync(wanted with { Mask = 1 << 7 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(Dropped, Is.Empty);
        Assert.That(await SetAsync(wanted), Is.EqualTo(Done()));
        Assert.That(Dropped, Is.EqualTo(new[] { $"{ino}" }));
        var inode = await InodeAsync(ino);
        Assert.That(
            (inode.DataVersion.Value, inode.Size.Value, inode.OfflineBlocks.Value, inode.Proj.Value),
            Is.EqualTo((5UL, 10_000UL, 3UL, 15UL)));
        Assert.That(inode.Ctime, Is.EqualTo(new Timespec { Sec = 11, Nsec = 12 }));
        Assert.That(inode.Crtime, Is.EqualTo(new Timespec { Sec = 13, Nsec = 14 }));
        Assert.That(await SetAsync(wanted with { Mask = 1 << 9, Flags = 0 }), Is.EqualTo(Fails(FsError.NotPermitted)));
        Assert.That(await SetAsync(wanted with { Mask = 1 << 8, Flags = 0, Bits = 0 }), Is.EqualTo(Done()));

        Task<(FsError Error, int Result)> SetAsync(ArchiveAttrX attributes) =>
            TryAsync(ArchiveRequest.SetAttrX, ino, attributes);
    }

    [Test]
    public async Task SetAttrMore_OfAnEmptyFile_MakesItOffline()
    {
        ulong ino = await CreateAsync("f");
        var wanted = new ArchiveSetAttrMore
        {
            DataVersion = 5,
            Size = 10_000,
            Flags = 1,
            CtimeSec = 11,
            CtimeNsec = 12,
            CrtimeSec = 13,
            CrtimeNsec = 14,
        };
        Assert.That(
            await TryAsync(ArchiveRequest.SetAttrMore, ino, wanted with { Flags = 3 }),
            Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await TryAsync(ArchiveRequest.SetAttrMore, ino, wanted), Is.EqualTo(Done()));
        var inode = await InodeAsync(ino);
        Assert.That((inode.Size.Value, inode.OfflineBlocks.Value), Is.EqualTo((10_000UL, 3UL)));
        Assert.That(
            (inode.Ctime, inode.Crtime),
            Is.EqualTo((new Timespec { Sec = 11, Nsec = 12 }, new Timespec { Sec = 13, Nsec = 14 })));
    }

    [Test]
    public async Task PunchOffline_InvalidArguments_AreRejectedInOrder()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        ulong version = await VersionAsync(ino);
        var punch = new ArchivePunchOffline { Offset = Block, Length = Block, DataVersion = version };
        Assert.That(await PunchAsync(punch with { Length = 0, Flags = 1 }), Is.EqualTo(Done()));
        Assert.That(await PunchAsync(punch with { Length = 1, Flags = 1 }), Is.EqualTo(Fails(FsError.Overflow)));
        Assert.That(await PunchAsync(punch with { Flags = 1 }), Is.EqualTo(Fails(FsError.Invalid)));
        Caller.Forbidden.Add(ino);
        Caller.Uses = OpenUses.Read;
        Assert.That(await PunchAsync(punch), Is.EqualTo(Fails(FsError.Invalid)));
        Caller.Uses = OpenUses.Write;
        Assert.That(await PunchAsync(punch with { DataVersion = 99 }), Is.EqualTo(Fails(FsError.AccessDenied)));
        Caller.Forbidden.Clear();
        Assert.That(await PunchAsync(punch with { DataVersion = 99 }), Is.EqualTo(Fails(FsError.Stale)));
        Assert.That(await PunchAsync(punch), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await ReleaseAsync(ino, 0, 3 * Block, version), Is.EqualTo(Done()));
        Dropped.Clear();
        Assert.That(await PunchAsync(punch), Is.EqualTo(Done()));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("0-1o 2-3o"));
        Assert.That(Dropped, Is.EqualTo(new[] { $"{ino} {Block}+{Block}" }));

        Task<(FsError Error, int Result)> PunchAsync(ArchivePunchOffline call) =>
            TryAsync(ArchiveRequest.PunchOffline, ino, call);
    }

    [Test]
    public async Task MoveBlocks_InvalidArguments_AreRejectedInOrder()
    {
        byte[] contents = Random(9000);
        ulong from = await MakeFileAsync("from", contents);
        ulong to = await CreateAsync("to");
        Caller.Files[3] = from;
        Caller.Files[4] = to;
        Caller.Files[5] = 0;
        Caller.Files[6] = Root;
        var move = new ArchiveMoveBlocks { FromHandle = 3, Length = 9000 };
        Assert.That(await MoveAsync(move with { Length = 0, FromHandle = 9 }), Is.EqualTo(Done()));
        Assert.That(
            await MoveAsync(move with { FromOffset = ulong.MaxValue, FromHandle = 9 }),
            Is.EqualTo(Fails(FsError.Overflow)));
        Assert.That(
            await MoveAsync(move with { ToOffset = ulong.MaxValue }), Is.EqualTo(Fails(FsError.Overflow)));
        Assert.That(await MoveAsync(move with { FromHandle = 9, Flags = 2 }), Is.EqualTo(Fails(FsError.BadHandle)));
        Assert.That(await MoveAsync(move with { FromHandle = 4 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await MoveAsync(move with { FromHandle = 5, Flags = 2 }), Is.EqualTo(Fails(FsError.OtherVolume)));
        Assert.That(await MoveAsync(move with { Flags = 2 }), Is.EqualTo(Fails(FsError.Invalid)));
        Caller.Forbidden.Add(from);
        Assert.That(await MoveAsync(move with { ToOffset = 1 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await MoveAsync(move with { Flags = 1, DataVersion = 9 }), Is.EqualTo(Fails(FsError.Stale)));
        Assert.That(await MoveAsync(move with { FromOffset = 3 * Block, Length = Block }), Is.EqualTo(Done()));
        Assert.That(await MoveAsync(move), Is.EqualTo(Fails(FsError.AccessDenied)));
        Caller.Forbidden.Clear();
        Dropped.Clear();
        Assert.That(await MoveAsync(move), Is.EqualTo(Done()));
        Assert.That(await ContentsAsync(to), Is.EqualTo(contents));
        Assert.That(Dropped, Is.EqualTo(new[] { $"{to} 0+9000", $"{from} 0+9000", $"{to}" }));

        Task<(FsError Error, int Result)> MoveAsync(ArchiveMoveBlocks call) =>
            TryAsync(ArchiveRequest.MoveBlocks, to, call);
    }

    [Test]
    public async Task MoveBlocks_ThatStages_WakesReadersAndKeepsCachedContents()
    {
        byte[] contents = Random(9000);
        ulong to = await MakeFileAsync("to", contents);
        ulong from = await MakeFileAsync("from", contents);
        Caller.Files[3] = from;
        ulong version = await VersionAsync(to);
        Assert.That(await ReleaseAsync(to, 0, 3 * Block, version), Is.EqualTo(Done()));
        byte[] read = new byte[9000];
        var reading = Fs.ReadAsync(to, 0, read, None).AsTask();
        _ = await WaitersAsync(1);
        Dropped.Clear();
        var move = new ArchiveMoveBlocks { FromHandle = 3, Length = 9000, Flags = 1, DataVersion = version };
        Assert.That(await TryAsync(ArchiveRequest.MoveBlocks, to, move), Is.EqualTo(Done()));
        Assert.That(await reading, Is.EqualTo((FsError.None, 9000)));
        Assert.That(read, Is.EqualTo(contents));
        Assert.That(Dropped, Is.EqualTo(new[] { $"{from} 0+9000", $"{to}" }));
    }

    [Test]
    public async Task ReleaseAndStage_UnderRetention_NeedAnAdministrator(
        [Values(ArchiveRequest.Release, ArchiveRequest.Stage, ArchiveRequest.MoveBlocks)] ArchiveRequest request,
        [Values] bool isRetained,
        [Values] bool isAdministrator)
    {
        byte[] contents = Random(9000);
        ulong ino = await MakeFileAsync("f", [.. Enumerable.Reverse(contents)]);
        Caller.Files[3] = await MakeFileAsync("from", contents);
        ulong version = await VersionAsync(ino);
        if (request == ArchiveRequest.MoveBlocks)
            Assert.That(await ReleaseAsync(ino, 0, 3 * Block, version), Is.EqualTo(Done()));
        _ = await Fs.RestoreAsync(ino, new ArchiveAttributes { IsRetained = isRetained }, None);
        ulong offlineBlocks = (await InodeAsync(ino)).OfflineBlocks;

        Caller.IsAdministrator = isAdministrator;
        var move = new ArchiveMoveBlocks { FromHandle = 3, Length = 9000, Flags = 1, DataVersion = version };
        var (error, _) = await (request switch
        {
            ArchiveRequest.Release => ReleaseAsync(ino, 0, 3 * Block, version),
            ArchiveRequest.Stage => StageAsync(ino, Put(contents), 0, 9000, version),
            _ => TryAsync(request, ino, move),
        });
        bool isChanged = (await InodeAsync(ino)).OfflineBlocks != offlineBlocks
            || (offlineBlocks == 0 && (await ContentsAsync(ino)).SequenceEqual(contents));
        Assert.That(
            (error, isChanged),
            Is.EqualTo(isRetained && !isAdministrator ? (FsError.NotPermitted, false) : (FsError.None, true)));
    }

    [Test]
    public async Task Waiters_ThatAnAgentFails_EndWithItsError()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        Assert.That(await ReleaseAsync(ino, 0, 3 * Block, await VersionAsync(ino)), Is.EqualTo(Done()));
        var reads = Enumerable.Range(0, 3).Select(
            block => Fs.ReadAsync(ino, (ulong)block * Block, new byte[1], None).AsTask()).ToArray();
        _ = await WaitersAsync(3);
        ulong entries = Caller.Allocate(3 * 24);
        var wanted = new ArchiveDataWaiting { Entries = entries, EntryCount = 2 };
        Assert.That(await TryAsync(ArchiveRequest.DataWaiting, Root, wanted), Is.EqualTo(Done(2)));
        Assert.That(
            ReadAll<ArchiveDataWaitingEntry>(entries, 2),
            Is.EqualTo(new[]
            {
                new ArchiveDataWaitingEntry { Ino = ino, Ops = 1 },
                new ArchiveDataWaitingEntry { Ino = ino, Block = 1, Ops = 1 },
            }));
        (wanted.AfterIno, wanted.AfterBlock) = (ino, 1);
        Assert.That(await TryAsync(ArchiveRequest.DataWaiting, Root, wanted), Is.EqualTo(Done(1)));
        Assert.That(
            await TryAsync(ArchiveRequest.DataWaiting, Root, wanted with { Flags = 1 }),
            Is.EqualTo(Fails(FsError.Invalid)));

        var fail = new ArchiveDataWaitErr { Ino = ino, Length = 2 * Block, Ops = 1, Error = -110 };
        Assert.That(await FailAsync(fail with { Length = 0, Error = 5 }), Is.EqualTo(Done()));
        Assert.That(await FailAsync(fail with { Ops = 0x101 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await FailAsync(fail with { Ops = 8 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await FailAsync(fail with { Error = 0 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await FailAsync(fail with { Error = -4096 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await FailAsync(fail with { Offset = ulong.MaxValue }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await FailAsync(fail with { Ino = 1_000_000 }), Is.EqualTo(Fails(FsError.Stale)));
        Assert.That(await FailAsync(fail), Is.EqualTo(Done(2)));
        Assert.That(await FailAsync(fail with { Length = 3 * Block, Error = -4095 }), Is.EqualTo(Done(1)));
        Assert.That((await reads[0]).Error, Is.EqualTo(FsError.AgentError + 110));
        Assert.That((await reads[1]).Error, Is.EqualTo(FsError.AgentError + 110));
        Assert.That((await reads[2]).Error, Is.EqualTo(FsError.AgentError + 4095));

        Task<(FsError Error, int Result)> FailAsync(ArchiveDataWaitErr call) =>
            TryAsync(ArchiveRequest.DataWaitErr, Root, call);
    }

    private Task<(FsError Error, int Result)> ReleaseAsync(ulong ino, ulong offset, ulong length, ulong version) =>
        TryAsync(
            ArchiveRequest.Release,
            ino,
            new ArchiveRelease { Offset = offset, Length = length, DataVersion = version });

    private Task<(FsError Error, int Result)> StageAsync(
        ulong ino, ulong buffer, ulong offset, int length, ulong version) =>
        TryAsync(
            ArchiveRequest.Stage,
            ino,
            new ArchiveStage { Buffer = buffer, Offset = offset, Length = length, DataVersion = version });
}
