using System;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Operations;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>What the kernel is told of files whose contents are partly in the archive alone.</summary>
[Platform("Linux")]
internal sealed class FuseWaitingTests : MountedFixture
{
    private const uint WriteBack = FuseWriteIn.IsWriteBack;

    private readonly FakeTimeProvider _time = new();
    private FuseOperations _operations = null!;
    private byte[] _contents = null!;
    private ulong _ino;
    private ulong _version;

    [SetUp]
    public async Task ReleaseTheLastBlockAsync()
    {
        _operations = new FuseOperations(
            Fs, new FuseOptions { MountPoint = "/nowhere" }, new FuseNotifier(null), "", _time);
        var init = new FuseInitIn { Major = 7, Minor = 45, Flags = uint.MaxValue, Flags2 = uint.MaxValue };
        Assert.That((await AskAsync(FuseOpcode.Init, 0, init)).Errno, Is.Zero);
        _contents = Random(4 * 4096);
        _ino = await MakeFileAsync("f", _contents);
        _version = await VersionAsync(_ino);
        Assert.That(await Fs.ReleaseAsync(_ino, 3 * Block, Block, _version, None), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Read_BesideAWriteThatWaits_HasItsBytes()
    {
        byte[] changed = Random(100, seed: 8);
        var writing = WriteAsync(50, changed, 0);
        _ = await WaitersAsync(1);
        Assert.That(writing.IsCompleted, Is.False);
        changed.CopyTo(_contents, 50);
        Assert.That(await ReadAsync(0, 4096), Is.EqualTo(_contents[..4096]));
        Assert.That(await VersionAsync(_ino), Is.EqualTo(_version));
        await StageAsync();
        Assert.That(await writing, Is.Zero);
        Assert.That(await ReadAsync(0, 4 * 4096), Is.EqualTo(_contents));
    }

    [Test]
    public async Task Read_BesideAnAppendThatWaits_HasWhatThePageWillHave()
    {
        var cut = new FuseSetAttrIn { Valid = FuseSetAttrValid.Size, Size = 100 };
        await StageAsync();
        Assert.That((await AskAsync(FuseOpcode.SetAttr, _ino, cut)).Errno, Is.Zero);
        _version = await VersionAsync(_ino);
        Assert.That(await Fs.ReleaseAsync(_ino, 0, Block, _version, None), Is.EqualTo(FsError.None));
        byte[] added = Random(5000, seed: 8);
        var writing = WriteAsync(200, added, 0);
        _ = await WaitersAsync(1);
        var reading = ReadAsync(0, 4096);
        Assert.That(reading.IsCompleted, Is.False);

        // Whoever waits longest looks first; either order must give the kernel what the page will have.
        Assert.That(
            await Fs.StageAsync(_ino, 0, _contents.AsMemory(0, 100), _version, None), Is.EqualTo((FsError.None, 100)));
        byte[] read = await reading;
        Assert.That(
            read, Is.EqualTo((byte[])[.. _contents.AsSpan(0, 100), .. new byte[100], .. added.AsSpan(0, 3896)]));
        Assert.That(await writing, Is.Zero);
    }

    [Test]
    public async Task Seek_BesideChangesThatWait_FindsThem()
    {
        ulong ino = await MakeFileAsync("holes", Random(4096));
        var grow = new FuseSetAttrIn { Valid = FuseSetAttrValid.Size, Size = 10 * Block };
        Assert.That((await AskAsync(FuseOpcode.SetAttr, ino, grow)).Errno, Is.Zero);
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, 0, Block, version, None), Is.EqualTo(FsError.None));
        var write = new FuseWriteIn { Offset = 4 * Block, Length = 4096, WriteFlags = WriteBack };
        Assert.That((await AskAsync(FuseOpcode.Write, ino, write, Random(4096))).Errno, Is.Zero);
        Assert.That(await SeekAsync(Block, 3), Is.EqualTo(4 * Block));
        Assert.That(await SeekAsync(4 * Block, 4), Is.EqualTo(5 * Block));
        Assert.That(await SeekAsync(0, 4), Is.EqualTo(Block));

        // The deferred write must not begin during the unmount.
        _ = await WaitersAsync(1);

        async Task<ulong> SeekAsync(ulong offset, uint whence)
        {
            var reply = await AskAsync(FuseOpcode.Seek, ino, new FuseSeekIn { Offset = offset, Whence = whence });
            Assert.That(reply.Errno, Is.Zero);
            return reply.Read<ulong>();
        }
    }

    [Test]
    public async Task Read_BesideADirectWriteThatWaits_HasTheOldBytes()
    {
        byte[] changed = Random(4096, seed: 8);
        var writing = WriteAsync(0, changed, 0, FuseReadIn.Direct);
        _ = await WaitersAsync(1);
        Assert.That(await ReadAsync(0, 4096), Is.EqualTo(_contents[..4096]));
        await StageAsync();
        Assert.That(await writing, Is.Zero);
        Assert.That(await ReadAsync(0, 4096), Is.EqualTo(changed));
    }

    [Test]
    public async Task WriteBack_ThatWouldWait_IsAnsweredAndAppliedInOrder()
    {
        byte[] first = Random(4096, seed: 8);
        byte[] second = Random(4096, seed: 9);
        Assert.That(await WriteAsync(0, first, WriteBack), Is.Zero);
        Assert.That(await WriteAsync(Block, first, WriteBack), Is.Zero);
        Assert.That(await WriteAsync(0, second, WriteBack), Is.Zero);
        Assert.That(await ReadAsync(0, 8192), Is.EqualTo((byte[])[.. second, .. first]));

        // A program's own write and a sync wait behind them, and the archive is asked.
        var writing = WriteAsync(0, [7], 0);
        var syncing = AskAsync(FuseOpcode.Fsync, _ino, default(FuseFsyncIn));
        Assert.That((await WaitersAsync(1))[0], Is.EqualTo(new DataWaiting(_ino, 3, DataWaitOp.Write)));
        Assert.That(writing.IsCompleted || syncing.IsCompleted, Is.False);
        await StageAsync();
        Assert.That((await syncing).Errno, Is.Zero);
        Assert.That(await writing, Is.Zero);
        second[0] = 7;
        Assert.That(
            await ContentsAsync(_ino), Is.EqualTo((byte[])[.. second, .. first, .. _contents.AsSpan(8192)]));
        Assert.That(_operations.Deferred.FileCount, Is.Zero);
    }

    [Test]
    public async Task WriteBack_ThatWaits_FailsASyncOfTheMount()
    {
        const int Eagain = 11;
        Assert.That(await WriteAsync(0, Random(4096, seed: 8), WriteBack), Is.Zero);
        Assert.That((await AskAsync(FuseOpcode.SyncFs, FormatConstants.RootIno, 0UL)).Errno, Is.EqualTo(Eagain));

        await StageAsync();

        Assert.That((await AskAsync(FuseOpcode.SyncFs, FormatConstants.RootIno, 0UL)).Errno, Is.Zero);
        Assert.That(_operations.Deferred.FileCount, Is.Zero);
    }

    [Test]
    public async Task WriteBack_WhileOlderOnesAreApplied_DoesNotOvertakeThem()
    {
        Assert.That(await WriteAsync(Block, Random(4096, seed: 7), WriteBack), Is.Zero);
        Assert.That(await WriteAsync(0, Random(4096, seed: 8), WriteBack), Is.Zero);

        // The newer page arrives when the file is online and the older one is still queued.
        byte[] newer = Random(4096, seed: 9);
        Task<int>? writing = null;
        _operations.Deferred.Applied = _ => writing ??= WriteAsync(0, newer, WriteBack);
        await StageAsync();
        Assert.That((await AskAsync(FuseOpcode.Fsync, _ino, default(FuseFsyncIn))).Errno, Is.Zero);
        Assert.That(await writing!, Is.Zero);
        Assert.That((await ContentsAsync(_ino))[..4096], Is.EqualTo(newer));
    }

    [Test]
    public async Task WriteBack_BesideAnOlderWrite_IsNotUndoneByIt([Values] bool isWritePartOfThePage)
    {
        // The write waits behind what it does not touch; the page that comes next does not wait for the write.
        Assert.That(await WriteAsync(Block, Random(4096, seed: 7), WriteBack), Is.Zero);
        byte[] written = Random(isWritePartOfThePage ? 1000 : 8192, seed: 8);
        var writing = WriteAsync(0, written, 0);
        byte[] page = Random(4096, seed: 9);
        written.AsSpan(0, 500).CopyTo(page);
        Assert.That(await WriteAsync(0, page, WriteBack), Is.Zero);
        Assert.That(writing.IsCompleted, Is.False);
        await StageAsync();
        Assert.That(await writing, Is.Zero);
        Assert.That((await ContentsAsync(_ino))[..4096], Is.EqualTo(page));
        if (!isWritePartOfThePage)
            Assert.That((await ContentsAsync(_ino))[4096..8192], Is.EqualTo(written[4096..]));
    }

    [Test]
    public async Task WriteBack_ThatWaits_IsCutWithTheFile()
    {
        Assert.That(await WriteAsync(0, Random(4096, seed: 8), WriteBack), Is.Zero);
        Assert.That(await WriteAsync(Block, Random(4096, seed: 8), WriteBack), Is.Zero);
        var cut = new FuseSetAttrIn { Valid = FuseSetAttrValid.Size, Size = 0 };
        Assert.That((await AskAsync(FuseOpcode.SetAttr, _ino, cut)).Errno, Is.Zero);
        Assert.That((await AskAsync(FuseOpcode.Fsync, _ino, default(FuseFsyncIn))).Errno, Is.Zero);
        Assert.That((await InodeAsync(_ino)).Size.Value, Is.Zero);
    }

    [Test]
    public async Task WriteBack_ThatTheArchiveEnds_FailsTheNextSync()
    {
        Assert.That(await WriteAsync(0, Random(4096, seed: 8), WriteBack), Is.Zero);
        _ = await WaitersAsync(1);
        Assert.That(Fs.FailWaiting(_ino, 0, 9, DataWaitOp.Write, FsError.AgentError + 5), Is.EqualTo(1));
        Assert.That((await AskAsync(FuseOpcode.Fsync, _ino, default(FuseFsyncIn))).Errno, Is.EqualTo(5));
        Assert.That((await AskAsync(FuseOpcode.Fsync, _ino, default(FuseFsyncIn))).Errno, Is.Zero);
        Assert.That(await ReadAsync(0, 4096), Is.EqualTo(_contents[..4096]));
    }

    [Test]
    public async Task WriteBack_WhoseRecallFindsNoSpace_IsNamedAsLost()
    {
        const int Enospc = 28;
        const FsError Failure = FsError.AgentError + Enospc;
        var lost = new TaskCompletionSource<(ulong, ulong, int, FsError)>();
        _operations.ChangesLost = (ino, offset, bytes, error) => lost.SetResult((ino, offset, bytes, error));
        Assert.That(await WriteAsync(Block, Random(4096), WriteBack), Is.Zero);
        _ = await WaitersAsync(1);
        Assert.That(Fs.FailWaiting(_ino, 0, 9, DataWaitOp.Write, Failure), Is.EqualTo(1));
        Assert.That(await lost.Task, Is.EqualTo((_ino, Block, 4096, Failure)));
        Assert.That((await AskAsync(FuseOpcode.SyncFs, FormatConstants.RootIno, 0UL)).Errno, Is.EqualTo(Enospc));
        Assert.That((await AskAsync(FuseOpcode.SyncFs, FormatConstants.RootIno, 0UL)).Errno, Is.Zero);
        Assert.That((await AskAsync(FuseOpcode.Fsync, _ino, default(FuseFsyncIn))).Errno, Is.EqualTo(Enospc));
    }

    [Test]
    public async Task WriteBack_ThatStillWaitsAtTheEnd_IsNamedAsLost()
    {
        var lost = new TaskCompletionSource<(ulong, ulong, int, FsError)>();
        _operations.ChangesLost = (ino, offset, bytes, error) => lost.SetResult((ino, offset, bytes, error));
        Assert.That(await WriteAsync(Block, Random(4096), WriteBack), Is.Zero);
        _operations.Deferred.Abandon();
        Assert.That(await lost.Task, Is.EqualTo((_ino, Block, 4096, FsError.Cancelled)));
    }

    [Test]
    public async Task Read_ThatTheArchiveEnds_FailsOnceMoreForTheKernel()
    {
        var read = new FuseReadIn { Offset = 3 * Block, Length = 4096 };
        var reading = AskAsync(FuseOpcode.Read, _ino, read);
        _ = await WaitersAsync(1);
        Assert.That(
            Fs.FailWaiting(_ino, 0, 9, DataWaitOp.Read, FsError.AgentError + 5), Is.EqualTo(1));
        Assert.That((await reading).Errno, Is.EqualTo(5));
        Assert.That((await AskAsync(FuseOpcode.Read, _ino, read)).Errno, Is.EqualTo(5));
        reading = AskAsync(FuseOpcode.Read, _ino, read);
        _ = await WaitersAsync(1);
        await StageAsync();
        Assert.That((await reading).Errno, Is.Zero);
    }

    [TestCase(400, false, 5)]
    [TestCase(400, true, 0)]
    [TestCase(1000, false, 6)]
    public async Task Read_AfterAFailedRecall_RepeatsTheErrorOnlyIfRecentAndStillOffline(
        int delayMs, bool isStaged, int errno)
    {
        var read = new FuseReadIn { Offset = 3 * Block, Length = 4096 };
        var reading = AskAsync(FuseOpcode.Read, _ino, read);
        _ = await WaitersAsync(1);
        _ = Fs.FailWaiting(_ino, 0, 9, DataWaitOp.Read, FsError.AgentError + 5);
        Assert.That((await reading).Errno, Is.EqualTo(5));
        _time.Advance(TimeSpan.FromMilliseconds(delayMs));
        if (isStaged)
            await StageAsync();

        // A read that waits again gets another error.
        reading = AskAsync(FuseOpcode.Read, _ino, read);
        while (!reading.IsCompleted)
        {
            _ = Fs.FailWaiting(_ino, 0, 9, DataWaitOp.Read, FsError.AgentError + 6);
            await Task.Yield();
        }

        Assert.That((await reading).Errno, Is.EqualTo(errno));
    }

    [Test]
    public async Task Change_OfACallerInAnotherPidNamespace_EndsAtASignal([Values] bool truncates)
    {
        const int interrupted = 4;
        var request = new FakeRequest { Thread = 0 };
        _ = truncates
            ? request.Ask(FuseOpcode.SetAttr, _ino, new FuseSetAttrIn { Valid = FuseSetAttrValid.Size, Size = 20000 })
            : request.Ask(FuseOpcode.Write, _ino, new FuseWriteIn { Length = 100 }, new byte[100]);
        var handling = _operations.HandleAsync(request).AsTask();
        _ = await WaitersAsync(1);
        new FuseInterruptions(_ => request, _operations.AreWritersWaiting).Add(request.Header.Unique);
        await handling.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.That(request.Errno, Is.EqualTo(interrupted));
        await StageAsync();
        Assert.That(await ReadAsync(0, 4 * 4096), Is.EqualTo(_contents));
    }

    [Test]
    public async Task Attributes_SetToNothing_LoseSetId()
    {
        var set = new FuseSetAttrIn { Valid = FuseSetAttrValid.Mode, Mode = 0xdff };
        Assert.That((await AskAsync(FuseOpcode.SetAttr, _ino, set)).Errno, Is.Zero);
        var reply = await AskAsync(FuseOpcode.SetAttr, _ino, default(FuseSetAttrIn));
        Assert.That(reply.Read<FuseAttrOut>().Attr.Mode, Is.EqualTo(FileMode.Regular | 0x1ffU));
    }

    private async Task StageAsync() => Assert.That(
        await Fs.StageAsync(_ino, 3 * Block, _contents.AsMemory(3 * 4096), _version, None),
        Is.EqualTo((FsError.None, 4096)));

    private async Task<byte[]> ReadAsync(ulong offset, uint length)
    {
        var reply = await AskAsync(FuseOpcode.Read, _ino, new FuseReadIn { Offset = offset, Length = length });
        Assert.That(reply.Errno, Is.Zero);
        return reply.ReplyPayload.ToArray();
    }

    private async Task<int> WriteAsync(ulong offset, byte[] bytes, uint writeFlags, uint fileFlags = 0)
    {
        var write = new FuseWriteIn
        {
            Offset = offset,
            Length = (uint)bytes.Length,
            WriteFlags = writeFlags,
            FileFlags = fileFlags,
        };
        return (await AskAsync(FuseOpcode.Write, _ino, write, bytes)).Errno;
    }

    // Each has a request of its own: several wait at a time.
    private async Task<FakeRequest> AskAsync<T>(FuseOpcode opcode, ulong node, T arguments, byte[]? payload = null)
        where T : unmanaged
    {
        var request = new FakeRequest().Ask(opcode, node, arguments, payload);
        await _operations.HandleAsync(request);
        request.End();
        return request;
    }
}
