using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Operations;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Requests of the kernel, bytes in and bytes out, without a kernel.</summary>
[Platform("Linux")]
internal sealed class FuseOperationsTests : MountedFixture
{
    private const uint AllFlags = uint.MaxValue;

    private FuseOperations _operations = null!;
    private FakeRequest _request = null!;

    [SetUp]
    public async Task InitializeAsync()
    {
        _operations = new FuseOperations(
            Fs, new FuseOptions { MountPoint = "/nowhere" }, new FuseNotifier(null), "");
        _request = new FakeRequest();
        var init = new FuseInitIn { Major = 7, Minor = 45, Flags = AllFlags, Flags2 = AllFlags };
        Assert.That(await AskAsync(FuseOpcode.Init, 0, init), Is.Zero);
    }

    [Test]
    public void Init_WhenTheKernelOffersSyncfs_AcceptsIt() =>
        Assert.That(_request.Read<FuseInitOut>().Flags2 & (1U << (44 - 32)), Is.Not.Zero);

    [Test]
    public async Task Init_OfAnOtherMajorVersion_NamesOurs()
    {
        Assert.That(await AskAsync(FuseOpcode.Init, 0, new FuseInitIn { Major = 8 }), Is.Zero);
        Assert.That(_request.Read<FuseInitOut>().Major, Is.EqualTo(7));
        Assert.That(_operations.Flags.HasFlag(FuseFlags.NoOpenSupport), Is.True);
    }

    [TestCase(45U, 10UL)]
    [TestCase(43U, 0UL)]
    public async Task Attributes_OfASharedVolume_AreKeptWhereTheKernelNoticesOldAnswers(uint minor, ulong keptSec)
    {
        ulong ino = await CreateAsync("file");
        await InitializeSharedAsync(minor);
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, "file\0"u8), Is.Zero);
        var found = _request.Read<FuseEntryOut>();
        ulong entrySec = CallerStack.IsAvailable ? 10UL : 1;
        Assert.That((found.Node, found.EntryValidSec, found.AttrValidSec), Is.EqualTo((ino, entrySec, keptSec)));
        Assert.That(await AskAsync<byte>(FuseOpcode.GetAttr, ino, 0), Is.Zero);
        Assert.That(_request.Read<FuseAttrOut>().ValidSec, Is.EqualTo(10));

        // It takes these as they come, however late.
        var make = new FuseMkNodIn { Mode = FileMode.Regular | 0x1b6 };
        Assert.That(await AskAsync(FuseOpcode.MkNod, Root, make, "new\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseEntryOut>().AttrValidSec, Is.Zero);
        Assert.That(await AskAsync(FuseOpcode.SetAttr, ino, default(FuseSetAttrIn)), Is.Zero);
        Assert.That(_request.Read<FuseAttrOut>().ValidSec, Is.Zero);
    }

    [TestCase("", true)]
    [TestCase("dirsync", false)]
    public async Task Dentry_OfANewName_IsCachedUnlessTheReplyWaitsForACommit(string generalOptions, bool isCached)
    {
        await InitializeSharedAsync(generalOptions: generalOptions);
        Assert.That(await AskAsync(FuseOpcode.MkDir, Root, default(FuseMkDirIn), "new\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseEntryOut>().EntryValidSec > 0, Is.EqualTo(isCached));
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, "new\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseEntryOut>().EntryValidSec, Is.Positive);
    }

    [TestCase(46U, "", true)]
    [TestCase(46U, "dirsync", false)]
    [TestCase(45U, "", false)]
    public async Task Create_OnASharedVolume_CachesAttributesOnlyOfANewInode(uint minor, string options, bool caches)
    {
        await InitializeSharedAsync(minor, options);
        var create = new FuseCreateIn { Flags = FuseCreateIn.WriteOnly, Mode = FileMode.Regular | 0x1b6 };
        foreach (bool isNew in new[] { true, false })
        {
            Assert.That(await AskAsync(FuseOpcode.Create, Root, create, "file\0"u8), Is.Zero);
            var entry = _request.Read<FuseEntryOut>();
            Assert.That((entry.AttrValidSec, entry.AttrValidNsec > 0), Is.EqualTo((0UL, caches && isNew)));
        }
    }

    [Test]
    public async Task Create_OfAFileThatAnotherNodeJustCreated_OpensAndTruncatesIt()
    {
        ulong ino = await MakeFileAsync("file", Random(100));
        await InitializeSharedAsync();
        var create = new FuseCreateIn { Flags = FuseCreateIn.WriteOnly | FuseCreateIn.Truncate };
        var exclusive = create with { Flags = create.Flags | FuseCreateIn.Exclusive };
        Assert.That(await AskAsync(FuseOpcode.Create, Root, exclusive, "file\0"u8), Is.EqualTo(ErrnoMap.Exists));
        Assert.That(await AskAsync(FuseOpcode.Create, Root, create, "file\0"u8), Is.Zero);
        var opened = _request.Read<FuseEntryOut>();
        Assert.That((opened.Node, opened.Attr.Size), Is.EqualTo((ino, 0UL)));

        // The kernel looks the name up again, and decides.
        Assert.That(await AskAsync(FuseOpcode.MkDir, Root, default(FuseMkDirIn), "dir\0"u8), Is.Zero);
        Assert.That(await AskAsync(FuseOpcode.Create, Root, create, "dir\0"u8), Is.EqualTo(116));
    }

    [Test]
    public async Task Link_OnASharedVolume_NamesATemporaryFileButNotARemovedOne()
    {
        await InitializeSharedAsync();
        Assert.That(await AskAsync(FuseOpcode.TmpFile, Root, default(FuseCreateIn), "/\0"u8), Is.Zero);
        ulong ino = _request.Read<FuseEntryOut>().Node;
        Assert.That(await AskAsync(FuseOpcode.Link, Root, ino, "name\0"u8), Is.Zero);
        Assert.That(await AskAsync<byte>(FuseOpcode.Unlink, Root, 0, "name\0"u8), Is.Zero);
        Assert.That(await AskAsync(FuseOpcode.Link, Root, ino, "again\0"u8), Is.EqualTo(ErrnoMap.NoEntry));
    }

    [Test]
    public async Task Name_ThatIsMade_IsFoundAndForgotten()
    {
        var make = new FuseMkNodIn { Mode = FileMode.Regular | 0x1b6, Umask = 0x12 };
        Assert.That(await AskAsync(FuseOpcode.MkNod, Root, make, "file\0"u8), Is.Zero);
        var made = _request.Read<FuseEntryOut>();
        Assert.That(made.Attr.Mode, Is.EqualTo(FileMode.Regular | 0x1a4));
        Assert.That(await AskAsync(FuseOpcode.MkNod, Root, make, "file\0"u8), Is.EqualTo(17));
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, "file\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseEntryOut>().Node, Is.EqualTo(made.Node));
        Assert.That(await AskAsync<byte>(FuseOpcode.Unlink, Root, 0, "file\0"u8), Is.Zero);
        await DrainAsync();
        Assert.That(await AskAsync<byte>(FuseOpcode.GetAttr, made.Node, 0), Is.Zero, "in use");
        Assert.That(await AskAsync(FuseOpcode.Forget, made.Node, 2UL), Is.Zero);
        Assert.That(_request.HasNoReply, Is.True);
        await DrainAsync();
        Assert.That(await AskAsync<byte>(FuseOpcode.GetAttr, made.Node, 0), Is.EqualTo(2));
    }

    [Test]
    public async Task Blocks_PreallocatedPastEof_AreCountedUnlessWritesPreallocatedThem()
    {
        ulong ino = await MakeFileAsync("f", Random(4 * 4096));
        await WriteAsync(ino, 4 * Block, Random(4096));

        // What these writes would leave on a kernel-module node.
        Assert.That(await Fs.FallocateAsync(ino, 0, 8 * Block, true, None), Is.EqualTo(FsError.None));
        Assert.That(await ExtentsAsync(ino), Does.EndWith("u"));
        Assert.That(await AskAsync<byte>(FuseOpcode.GetAttr, ino, 0), Is.Zero);
        Assert.That(_request.Read<FuseAttrOut>().Attr.Blocks, Is.EqualTo(5 * 8));
        Assert.That(await Fs.FallocateAsync(ino, 0, 1 << 30, true, None), Is.EqualTo(FsError.None));
        Assert.That(await AskAsync<byte>(FuseOpcode.GetAttr, ino, 0), Is.Zero);
        Assert.That(_request.Read<FuseAttrOut>().Attr.Blocks, Is.EqualTo((1 << 30) / 512));
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, "f\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseEntryOut>().Attr.Blocks, Is.EqualTo((1 << 30) / 512));
    }

    [Test]
    public async Task Lookup_OfAPreallocatedFileInClusterMode_LeavesTheCountToGetAttr()
    {
        await InitializeSharedAsync();
        ulong ino = await CreateAsync("f");
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, "f\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseEntryOut>().AttrValidSec, Is.Not.Zero);
        Assert.That(await Fs.FallocateAsync(ino, 0, 1 << 30, true, None), Is.EqualTo(FsError.None));
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, "f\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseEntryOut>().AttrValidSec, Is.Zero);
        Assert.That(await AskAsync<byte>(FuseOpcode.GetAttr, ino, 0), Is.Zero);
        Assert.That(_request.Read<FuseAttrOut>().Attr.Blocks, Is.EqualTo((1 << 30) / 512));
    }

    [Test]
    public async Task StatFs_OfAVolume_ShowsTheDataDevice()
    {
        ulong ino = await CreateAsync("f");
        Assert.That(await Fs.FallocateAsync(ino, 0, 1 << 30, true, None), Is.EqualTo(FsError.None));
        await SyncAsync();
        Assert.That(await AskAsync<byte>(FuseOpcode.StatFs, Root, 0), Is.Zero);
        var answer = _request.Read<FuseStatFsOut>();
        Assert.That(answer.Blocks, Is.EqualTo((ulong)Data.SizeBytes / Block));
        Assert.That(answer.FreeBlocks, Is.InRange(answer.Blocks - 263_000, answer.Blocks - (1 << 18)));
        Assert.That(answer.AvailableBlocks, Is.EqualTo(answer.FreeBlocks));
        Assert.That(answer.Files - answer.FreeFiles, Is.EqualTo(2));
    }

    [Test]
    public async Task Lookup_OfNothing_IsRememberedAsNothing()
    {
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, "none\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseEntryOut>().Node, Is.Zero);
        byte[] name = Encoding.ASCII.GetBytes(new string('n', 256) + "\0");
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, name), Is.EqualTo(36));
    }

    [Test]
    public async Task Contents_ThatAreWritten_AreRead()
    {
        ulong ino = await CreateAsync("f");
        byte[] contents = Random(10_000);
        var write = new FuseWriteIn { Offset = 5, Length = (uint)contents.Length };
        Assert.That(await AskAsync(FuseOpcode.Write, ino, write, contents), Is.Zero);
        Assert.That(_request.Read<FuseWriteOut>().Length, Is.EqualTo(contents.Length));
        Assert.That(await AskAsync(FuseOpcode.Read, ino, new FuseReadIn { Offset = 5, Length = 1 << 20 }), Is.Zero);
        Assert.That(_request.ReplyPayload.SequenceEqual(contents), Is.True);
        Assert.That(await AskAsync(FuseOpcode.Read, ino, new FuseReadIn { Offset = 1 << 20, Length = 9 }), Is.Zero);
        Assert.That(_request.ReplyBytes, Is.Zero);
        Assert.That(await AskAsync(FuseOpcode.Read, Root, new FuseReadIn { Length = 9 }), Is.EqualTo(21));
        Assert.That(await AskAsync(FuseOpcode.Write, 99_999, write, contents), Is.EqualTo(2));
        Assert.That(_operations.Counts.WrittenBytes, Is.EqualTo(10_000));
    }

    [Test]
    public async Task Read_AheadOfOfflineContents_FailsAndLetsWhatIsWantedWait()
    {
        byte[] contents = Random(8 * 4096);
        ulong ino = await MakeFileAsync("f", contents);
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, 0, 8 * Block, version, None), Is.EqualTo(FsError.None));
        var ahead = new FuseReadIn { Length = 8 * 4096 };

        // A page, a larger piece of the cache, and what somebody reads directly.
        FuseReadIn[] wanted =
        [
            new FuseReadIn { Offset = Block, Length = 4096 },
            new FuseReadIn { Offset = 2 * Block, Length = 2 * 4096 },
            ahead with { FileFlags = 0x4000 },
        ];
        foreach (var read in wanted)
        {
            Assert.That(await AskAsync(FuseOpcode.Read, ino, ahead), Is.EqualTo(61));
            var waiting = AskAsync(FuseOpcode.Read, ino, read);
            Assert.That((await WaitersAsync(1))[0].Block, Is.EqualTo(read.Offset / Block));
            Assert.That(
                await Fs.StageAsync(ino, 0, contents, version, None), Is.EqualTo((FsError.None, contents.Length)));
            Assert.That(await waiting, Is.Zero);
            Assert.That(
                _request.ReplyPayload.SequenceEqual(contents.AsSpan((int)read.Offset, (int)read.Length)), Is.True);
            Assert.That(await Fs.ReleaseAsync(ino, 0, 8 * Block, version, None), Is.EqualTo(FsError.None));
        }

        Assert.That(await AskAsync(FuseOpcode.Read, ino, ahead), Is.EqualTo(61));
    }

#if !DEBUG
    // Of what the JIT optimizes: unoptimized async methods are objects.
    [TestCase(FuseOpcode.GetAttr)]
    [TestCase(FuseOpcode.Lookup)]
    [TestCase(FuseOpcode.GetXattr)]
    [TestCase(FuseOpcode.Write)]
    [NonParallelizable]
    public async Task Request_ThatNeedsMemoryOnly_AllocatesNothing(FuseOpcode opcode)
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        byte[] payload = opcode switch
        {
            FuseOpcode.Lookup => "f\0"u8.ToArray(),
            FuseOpcode.GetXattr => "security.capability\0"u8.ToArray(),
            _ => new byte[4096],
        };
        ulong node = opcode == FuseOpcode.Lookup ? Root : ino;
        _ = _request.Ask(opcode, node, new FuseWriteIn { Length = (uint)payload.Length }, payload);
        long bytes = await Allocations.MeasureAsync(5, async () =>
        {
            for (int i = 0; i < 1000; i++)
                await _operations.HandleAsync(_request);
        });
        Assert.That(bytes, Is.Zero);
    }
#endif

    [TestCase(false)]
    [TestCase(true)]
    public async Task Listing_InSmallPieces_HasEveryNameOnce(bool isPlus)
    {
        for (int i = 0; i < 40; i++)
            _ = await CreateAsync($"name{i}");
        var names = await ListAllAsync(isPlus);
        Assert.That(names, Has.Count.EqualTo(42));
        Assert.That(names, Is.Unique);
        Assert.That(names[..2], Is.EqualTo(new[] { ".", ".." }));
    }

    [Test]
    public async Task Listing_WithACorruptLeaf_HasEveryNameOnce()
    {
        var (meta, data) = await TestNode.FormatAsync();
        await FsLeaves.FillAndCorruptAsync(meta, data, 1500);
        await using var node = await TestNode.StartAsync(meta, data);
        _operations = new FuseOperations(node.Fs, new() { MountPoint = "/nowhere" }, new FuseNotifier(null), "");
        var init = new FuseInitIn { Major = 7, Minor = 45, Flags = AllFlags, Flags2 = AllFlags };
        Assert.That(await AskAsync(FuseOpcode.Init, 0, init), Is.Zero);

        Assert.That(await ListAllAsync(isPlus: true), Has.Count.EqualTo(1502).And.Unique);
        Assert.That(await AskAsync<byte>(FuseOpcode.Lookup, Root, 0, "750\0"u8), Is.EqualTo(5), "EIO");
    }

    // An entry's offset is the position of the next entry, unless the reply ends before that entry.
    [TestCase(FuseOpcode.ReadDir, 900u)]
    [TestCase(FuseOpcode.ReadDirPlus, 900u)]
    [TestCase(FuseOpcode.ReadDir, 100u)]
    public async Task Position_BeforeAGap_IsThatOfTheNextEntry(FuseOpcode opcode, uint length)
    {
        foreach (string name in new[] { "a", "b", "c", "d", "e" })
            _ = await CreateAsync(name);
        await UnlinkAsync("a");
        await UnlinkAsync("c");
        var positions = new List<ulong>();
        do
        {
            ulong offset = positions.Count == 0 ? 0 : positions[^1];
            Assert.That(await AskAsync(opcode, Root, new FuseReadIn { Offset = offset, Length = length }), Is.Zero);
            for (int at = 0; at < _request.ReplyBytes; at += Unsafe.SizeOf<FuseDirent>() + 8)
            {
                if (opcode == FuseOpcode.ReadDirPlus)
                    at += Unsafe.SizeOf<FuseEntryOut>();
                positions.Add(_request.Read<FuseDirent>(at).NextOffset);
            }
        }
        while (_request.ReplyBytes > 0);

        Assert.That(positions, Is.EqualTo(new ulong[] { 1, 3, 5, 6, 7 }));
    }

    [Test]
    public async Task Attributes_ThatAreSet_AreInTheReply()
    {
        ulong ino = await MakeFileAsync("f", Random(9000));
        var set = new FuseSetAttrIn
        {
            Valid = FuseSetAttrValid.Mode | FuseSetAttrValid.Size | FuseSetAttrValid.Mtime | FuseSetAttrValid.Uid,
            Mode = 0x180,
            Size = 5000,
            MtimeSec = 77,
            Uid = 12,
        };
        Assert.That(await AskAsync(FuseOpcode.SetAttr, ino, set), Is.Zero);
        var attributes = _request.Read<FuseAttrOut>().Attr;
        Assert.That(
            (attributes.Mode, attributes.Size, attributes.MtimeSec, attributes.Uid, attributes.Blocks),
            Is.EqualTo((FileMode.Regular | 0x180U, 5000UL, 77L, 12U, 16UL)));
    }

    [Test]
    public async Task Xattr_ThatIsSet_IsReadListedAndRemoved()
    {
        ulong ino = await CreateAsync("f");
        var set = new FuseSetXattrIn { ValueBytes = 5 };
        Assert.That(await AskAsync(FuseOpcode.SetXattr, ino, set, "user.a\0value"u8), Is.Zero);
        Assert.That(
            await AskAsync(FuseOpcode.SetXattr, ino, set with { Flags = 1 }, "user.a\0value"u8), Is.EqualTo(17));
        Assert.That(await AskAsync(FuseOpcode.GetXattr, ino, default(FuseXattrSize), "user.a\0"u8), Is.Zero);
        Assert.That(_request.Read<FuseXattrSize>().Bytes, Is.EqualTo(5));
        Assert.That(
            await AskAsync(FuseOpcode.GetXattr, ino, new FuseXattrSize { Bytes = 4 }, "user.a\0"u8), Is.EqualTo(34));
        Assert.That(await AskAsync(FuseOpcode.GetXattr, ino, new FuseXattrSize { Bytes = 9 }, "user.a\0"u8), Is.Zero);
        Assert.That(_request.ReplyPayload.SequenceEqual("value"u8), Is.True);
        Assert.That(await AskAsync(FuseOpcode.ListXattr, ino, new FuseXattrSize { Bytes = 99 }), Is.Zero);
        Assert.That(_request.ReplyPayload.SequenceEqual("user.a\0"u8), Is.True);
        Assert.That(await AskAsync<byte>(FuseOpcode.RemoveXattr, ino, 0, "user.a\0"u8), Is.Zero);
        Assert.That(await AskAsync<byte>(FuseOpcode.RemoveXattr, ino, 0, "user.a\0"u8), Is.EqualTo(61));
    }

    [Test]
    public async Task Request_OfAnUnknownKind_IsNotImplemented() =>
        Assert.That(await AskAsync<byte>((FuseOpcode)99, Root, 0), Is.EqualTo(38));

    [Test]
    public async Task Ioctl_TakesTheStructureFromTheKernel_AndTheRestFromMemory()
    {
        ulong ino = await CreateAsync("f");
        var ioctl = new FuseIoctlIn
        {
            Command = (uint)ArchiveRequest.StatMore,
            Argument = 64,
            RoomBytes = (uint)Unsafe.SizeOf<ArchiveStatMore>(),
        };
        Assert.That(await AskAsync(FuseOpcode.Ioctl, ino, ioctl), Is.Zero);
        Assert.That(_request.ReplyBytes, Is.EqualTo(16 + 56));
        Assert.That(_request.Read<ArchiveStatMore>(16).MetaSeq, Is.EqualTo((await InodeAsync(ino)).MetaSeq.Value));

        await SyncAsync();
        int count = await WalkOwnMemoryAsync(1);
        Assert.That(count, Is.EqualTo(1));
        ioctl = ioctl with { Command = 0x80087601 };
        Assert.That(await AskAsync(FuseOpcode.Ioctl, ino, ioctl), Is.EqualTo(25));
    }

    // This process is its own caller.
    private async Task<int> WalkOwnMemoryAsync(uint entryCount)
    {
        nint entries = Marshal.AllocHGlobal(24);
        try
        {
            byte[] walk = new byte[Unsafe.SizeOf<ArchiveWalkInodes>()];
            MemoryMarshal.Write(walk, new ArchiveWalkInodes
            {
                Last = new ArchiveInodeEntry { Major = ulong.MaxValue },
                Entries = (ulong)entries,
                EntryCount = entryCount,
            });
            var ioctl = new FuseIoctlIn
            {
                Command = (uint)ArchiveRequest.WalkInodes,
                Argument = 64,
                SentBytes = (uint)walk.Length,
            };
            Assert.That(await AskAsync(FuseOpcode.Ioctl, Root, ioctl, walk), Is.Zero);
            Assert.That((ulong)Marshal.ReadInt64(entries, 8), Is.EqualTo(Root));
            return _request.Read<FuseIoctlOut>().Result;
        }
        finally
        {
            Marshal.FreeHGlobal(entries);
        }
    }

    private Task<int> AskAsync<T>(FuseOpcode opcode, ulong node, in T arguments, ReadOnlySpan<byte> payload = default)
        where T : unmanaged =>
        AnswerAsync(_request.Ask(opcode, node, arguments, payload));

    private async Task InitializeSharedAsync(uint minor = 45, string generalOptions = "")
    {
        var options = new FuseOptions { MountPoint = "/nowhere", IsShared = true, GeneralOptions = generalOptions };
        _operations = new FuseOperations(Fs, options, new FuseNotifier(null), "");
        var init = new FuseInitIn { Major = 7, Minor = minor, Flags = AllFlags, Flags2 = AllFlags };
        Assert.That(await AskAsync(FuseOpcode.Init, 0, init), Is.Zero);
    }

    private async Task<int> AnswerAsync(FakeRequest request)
    {
        await _operations.HandleAsync(request);
        request.End();
        return request.Errno;
    }

    private async Task<List<string>> ListAllAsync(bool isPlus)
    {
        var opcode = isPlus ? FuseOpcode.ReadDirPlus : FuseOpcode.ReadDir;
        var names = new List<string>();
        ulong offset = 0;
        while (true)
        {
            Assert.That(await AskAsync(opcode, Root, new FuseReadIn { Offset = offset, Length = 900 }), Is.Zero);
            if (_request.ReplyBytes == 0)
                break;
            for (int at = 0; at < _request.ReplyBytes;)
            {
                if (isPlus)
                    at += Unsafe.SizeOf<FuseEntryOut>();
                var entry = _request.Read<FuseDirent>(at);
                at += Unsafe.SizeOf<FuseDirent>();
                names.Add(Encoding.UTF8.GetString(_request.ReplyPayload.Slice(at, (int)entry.NameBytes)));
                at += ((int)entry.NameBytes + 7) & ~7;
                offset = entry.NextOffset;
            }
        }

        return names;
    }
}
