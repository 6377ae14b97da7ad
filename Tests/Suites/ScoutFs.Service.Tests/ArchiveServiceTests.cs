using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Testing;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;
using InodeIndex = ScoutFs.Cluster.Grpc.Archive.InodeIndex;

namespace ScoutFs.Service.Tests;

/// <summary>Archive agents that talk to a node over its socket (archive.proto).</summary>
[Platform("Linux", Reason = "Sockets have names in the tree of files.")]
[CancelAfter(60_000)]
public sealed class ArchiveServiceTests
{
    private const uint Stale = 116;

    [Test]
    public async Task Batches_DoWhatSingleCallsDo_ForEachFileByItself(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        await MakeFileAsync(service, "first", new byte[5000], cancellationToken);
        await MakeFileAsync(service, "second", new byte[5000], cancellationToken);
        ulong first = await archive.FindFileAsync("first", cancellationToken);
        ulong second = await archive.FindFileAsync("second", cancellationToken);
        var state = await archive.GetFileAsync(second, cancellationToken);
        var name = ByteString.CopyFromUtf8("scoutfs.hide.note");
        var failures = (await archive.CallAsync(
            archive.ChangeFilesAsync,
            new ChangeFilesRequest
            {
                Changes =
                {
                    new FileChange { SetXattr = new SetXattrRequest { Ino = first, Name = name, Value = name } },
                    new FileChange { Release = new ReleaseRequest { Ino = first, DataVersion = 999, Length = 8192 } },
                    new FileChange { RemoveXattr = new XattrRequest { Ino = first, Name = name } },
                    new FileChange { RemoveXattr = new XattrRequest { Ino = second, Name = name } },
                    new FileChange
                    {
                        Release = new ReleaseRequest { Ino = second, DataVersion = state.DataVersion, Length = 8192 },
                    },
                },
            },
            cancellationToken)).Failures;
        Assert.That(failures.Select(failure => (failure.Change, failure.Errno)), Is.EqualTo([(1U, Stale)]));

        const ulong nobody = 1 << 20;
        var files = await archive.DescribeFilesAsync([second, nobody, first], cancellationToken)
            .ToListAsync(cancellationToken);
        Assert.That(files.Select(file => file.State.Ino), Is.EqualTo([second, first]));
        Assert.That(files.Select(file => file.State.OfflineBlocks), Is.EqualTo([2UL, 0UL]));
        Assert.That(files.Select(file => file.Links.Single().Name.ToStringUtf8()), Is.EqualTo(["second", "first"]));
        Assert.That(files[0].Xattrs, Is.Empty);
        Assert.That(files[1].Xattrs.Single(), Is.EqualTo(new Xattr { Name = name, Value = name }));
    }

    [Test]
    public async Task ReadFiles_SomeStaleOfflineLongOrGone_ReturnsTheOthers(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        var request = new ReadFilesRequest { Files = { new VersionedFile { Ino = 1 << 20 } } };
        foreach (string name in new[] { "stale", "offline", "long", "good" })
        {
            byte[] contents = name == "long" ? new byte[(1 << 20) + 1] : [1, 2, 3];
            ulong ino = await MakeFileAsync(service, name, contents, cancellationToken);
            ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
            if (name == "offline")
                await archive.ReleaseAsync(ino, version, 0, 4096, cancellationToken);
            request.Files.Add(new VersionedFile { Ino = ino, DataVersion = name == "stale" ? version + 1 : version });
        }

        var files = await archive.ListAsync(
            archive.ReadFiles, request, piece => piece.Files, cancellationToken).ToListAsync(cancellationToken);
        Assert.That(
            files, Is.EqualTo([new VersionedFile(request.Files[^1]) { Contents = ByteString.CopyFrom(1, 2, 3) }]));
    }

    [Test]
    public async Task ChangeFiles_ThatMakesNoSense_SaysWhatTheSingleCallSays(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        ulong ino = await MakeFileAsync(service, "a file", new byte[5000], cancellationToken);
        ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        var single = await Assert.ThrowsAsync<NodeAdminException>(
            () => archive.ReleaseAsync(ino, version, 100, 4096, cancellationToken));
        var release = new ReleaseRequest { Ino = ino, DataVersion = version, Offset = 100, Length = 4096 };
        var failures = (await archive.CallAsync(
            archive.ChangeFilesAsync,
            new ChangeFilesRequest { Changes = { new FileChange { Release = release } } },
            cancellationToken)).Failures;
        Assert.That(
            failures.Select(failure => ((StatusCode)failure.Code, (int)failure.Errno, failure.Message)),
            Is.EqualTo([(single!.Code, single.Errno, single.Message)]));
    }

    [Test]
    public async Task Cycle_ReleaseWaitStage_GivesReadersTheirContents(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        byte[] contents = new byte[(1 << 20) + 9000];
        new Random(1).NextBytes(contents);
        await MakeFileAsync(service, "a file", contents, cancellationToken);
        ulong ino = await archive.FindFileAsync("a file", cancellationToken);
        var state = await archive.GetFileAsync(ino, cancellationToken);
        Assert.That((state.Size, state.OnlineBlocks), Is.EqualTo(((ulong)contents.Length, 259UL)));

        var failure = await Assert.ThrowsAsync<NodeAdminException>(
            () => archive.ReleaseAsync(ino, state.DataVersion + 1, 0, 2 << 20, cancellationToken));
        Assert.That((failure!.Code, failure.Errno), Is.EqualTo((StatusCode.Aborted, (int)Stale)));
        await archive.ReleaseAsync(ino, state.DataVersion, 0, 2 << 20, cancellationToken);
        var extents = await archive.ListAsync(
            archive.ListExtents,
            new ExtentsRequest { Ino = ino },
            piece => piece.Extents,
            cancellationToken).ToListAsync(cancellationToken);
        Assert.That(extents.Single(), Is.EqualTo(new Extent { Length = 259 * 4096, IsOffline = true, IsLast = true }));

        await using var waits = archive.ListWaitingAsync(follows: true, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        byte[] read = new byte[contents.Length];
        var reading = service.FrontEnd.Fs.ReadAsync(ino, 8192, read.AsMemory(8192), cancellationToken).AsTask();
        Assert.That(await waits.MoveNextAsync(), Is.True);
        Assert.That(
            (waits.Current.Ino, waits.Current.Offset, waits.Current.Operation),
            Is.EqualTo((ino, 8192UL, WaitingOperation.Read)));

        failure = await Assert.ThrowsAsync<NodeAdminException>(() => archive.StageAsync(
            ino, state.DataVersion + 1, 0, new MemoryStream(contents), cancellationToken));
        Assert.That(failure!.Errno, Is.EqualTo((int)Stale));
        ulong staged = await archive.StageAsync(
            ino, state.DataVersion, 0, new MemoryStream(contents), cancellationToken);
        Assert.That(staged, Is.EqualTo((ulong)contents.Length));
        Assert.That((await reading).Error, Is.EqualTo(FsError.None));
        Assert.That(read.AsSpan(8192).SequenceEqual(contents.AsSpan(8192)), Is.True);
        Assert.That((await archive.GetFileAsync(ino, cancellationToken)).OfflineBlocks, Is.Zero);
    }

    [Test]
    public async Task Stage_ThatIsRefused_RespondsAfterTheWholeRequest(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        ulong ino = await MakeFileAsync(service, "file", new byte[8192], cancellationToken);
        using var contents = new MemoryStream(new byte[16 << 20]);
        var failure = await Assert.ThrowsAsync<NodeAdminException>(
            () => service.Client.Archive.StageAsync(ino, dataVersion: 999, 0, contents, cancellationToken));
        Assert.That(failure!.Errno, Is.Not.Zero);
        Assert.That(contents.Position, Is.EqualTo(contents.Length), "An early response can break the connection");
    }

    [Test]
    public async Task Stage_OfAnOpenUnlinkedFile_WakesItsReader(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var (archive, fs) = (service.Client.Archive, service.FrontEnd.Fs);
        ulong ino = await MakeFileAsync(service, "file", new byte[8192], cancellationToken);
        ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        await archive.ReleaseAsync(ino, version, 0, 8192, cancellationToken);
        fs.Open(ino);
        _ = await fs.UnlinkAsync(1, "file"u8.ToArray(), isRmdir: false, cancellationToken);
        Assert.That(await archive.DescribeFilesAsync([ino], cancellationToken).CountAsync(cancellationToken), Is.Zero);

        var reading = fs.ReadAsync(ino, 0, new byte[1], cancellationToken).AsTask();
        _ = await archive.ListWaitingAsync(follows: true, cancellationToken).FirstAsync(cancellationToken);
        _ = await archive.StageAsync(ino, version, 0, new MemoryStream(new byte[4096]), cancellationToken);
        Assert.That((await reading).Error, Is.EqualTo(FsError.None));
        _ = await archive.StageAsync(ino, version, 4096, new MemoryStream(new byte[4096]), cancellationToken);
        Assert.That((await archive.GetFileAsync(ino, cancellationToken)).OfflineBlocks, Is.Zero);

        fs.Close(ino, hasNoLinks: true);
        Assert.That(await archive.DescribeFilesAsync([ino], cancellationToken).CountAsync(cancellationToken), Is.Zero);
    }

    [Test]
    public async Task Recall_OfArchivedContents_StandsAmongThoseWhoWait(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        byte[] contents = new byte[20_000];
        ulong ino = await MakeFileAsync(service, "a file", contents, cancellationToken);
        ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        await archive.RecallAsync(ino, waits: true, cancellationToken);
        await archive.ReleaseAsync(ino, version, 0, 20_480, cancellationToken);

        // Asked three times, it is one request; who stops waiting leaves it.
        await using var waits = archive.ListWaitingAsync(follows: true, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        await archive.RecallAsync(ino, waits: false, cancellationToken);
        Assert.That(await waits.MoveNextAsync(), Is.True);
        Assert.That((waits.Current.Ino, waits.Current.Offset, waits.Current.ProcessId), Is.EqualTo((ino, 0UL, 0U)));
        using (var impatient = new CancellationTokenSource(TimeSpan.FromMilliseconds(100)))
        {
            Assert.That(
                () => archive.RecallAsync(ino, waits: true, impatient.Token),
                Throws.InstanceOf<OperationCanceledException>());
        }

        var waiting = archive.RecallAsync(ino, waits: true, cancellationToken);
        Assert.That(
            await archive.ListWaitingAsync(follows: false, cancellationToken).CountAsync(cancellationToken),
            Is.EqualTo(1));
        _ = await archive.StageAsync(ino, version, 0, new MemoryStream(contents, 0, 8192), cancellationToken);
        Assert.That(await waits.MoveNextAsync(), Is.True);
        Assert.That(waits.Current.Offset, Is.EqualTo(8192));
        Assert.That(waiting.IsCompleted, Is.False);
        _ = await archive.StageAsync(ino, version, 0, new MemoryStream(contents), cancellationToken);
        await waiting;

        await archive.ReleaseAsync(ino, version, 0, 20_480, cancellationToken);
        waiting = archive.RecallAsync(ino, waits: true, cancellationToken);
        Assert.That(await waits.MoveNextAsync(), Is.True);
        var request = new FailWaitingRequest { Ino = ino, Length = ulong.MaxValue, Errno = 110 };
        var reply = await archive.CallAsync(archive.FailWaitingAsync, request, cancellationToken);
        Assert.That(reply.Count, Is.EqualTo(1));
        var failure = await Assert.ThrowsAsync<NodeAdminException>(() => waiting);
        Assert.That((failure!.Code, failure.Errno), Is.EqualTo((StatusCode.DataLoss, 110)));

        // One that nobody ends does not keep the volume.
        await archive.RecallAsync(ino, waits: false, cancellationToken);
        Assert.That(await waits.MoveNextAsync(), Is.True);
        await service.Client.UnmountAsync(isForced: false, cancellationToken);
    }

    [Test]
    public async Task CreateLink_OfAFile_GivesItOneMoreName(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        ulong ino = await MakeFileAsync(service, "a file", new byte[10], cancellationToken);
        await archive.CallAsync(
            archive.CreateLinkAsync,
            new CreateLinkRequest { Ino = ino, Path = archive.ToName("other") },
            cancellationToken);
        Assert.That(await archive.FindFileAsync("other", cancellationToken), Is.EqualTo(ino));
        Assert.That((await archive.GetFileAsync(ino, cancellationToken)).Nlink, Is.EqualTo(2));
        await ExpectAsync(ino, "other", StatusCode.AlreadyExists);
        await ExpectAsync(ino, "", StatusCode.AlreadyExists);
        await ExpectAsync(ino, "nowhere/other", StatusCode.NotFound);
        await ExpectAsync(1, "root", StatusCode.PermissionDenied);

        async Task ExpectAsync(ulong file, string path, StatusCode code) => Assert.That(
            (await Assert.ThrowsAsync<NodeAdminException>(
                () => archive.CallAsync(
                    archive.CreateLinkAsync,
                    new CreateLinkRequest { Ino = file, Path = archive.ToName(path) },
                    cancellationToken)))!.Code,
            Is.EqualTo(code));
    }

    [Test]
    public async Task CreateInode_Repeated_FindsTheSameAndRefusesOthers(CancellationToken cancellationToken)
    {
        const uint Device = 0x12345678;
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        var link = await CreateAsync("a\udcff", FileMode.Symlink, "b\\c");
        var device = await CreateAsync("device", FileMode.CharDevice, device: Device);
        var again = await CreateAsync("a\udcff", FileMode.Symlink, "b\\c");
        Assert.That((link.IsNew, again.IsNew, again.Ino), Is.EqualTo((true, false, link.Ino)));
        var special = await archive.CallAsync(
            archive.ReadSpecialFileAsync, new FileRequest { Ino = link.Ino }, cancellationToken);
        Assert.That(special.Target.ToStringUtf8(), Is.EqualTo("b\\c"));
        var reply = await archive.CallAsync(
            archive.ReadSpecialFileAsync, new FileRequest { Ino = device.Ino }, cancellationToken);
        Assert.That(reply.Device, Is.EqualTo(Device));
        await ExpectAsync(CreateAsync("a\udcff", FileMode.Symlink, "elsewhere"), StatusCode.AlreadyExists);
        await ExpectAsync(CreateAsync("device", FileMode.Regular), StatusCode.AlreadyExists);
        await ExpectAsync(CreateAsync("", FileMode.Regular), StatusCode.InvalidArgument);
        await ExpectAsync(CreateAsync("../up", FileMode.Regular), StatusCode.InvalidArgument);
        await ExpectAsync(CreateAsync("typeless", 0), StatusCode.InvalidArgument);

        await LinkAsync(device.Ino);
        await LinkAsync(device.Ino);
        await ExpectAsync(LinkAsync(link.Ino), StatusCode.AlreadyExists);
        var mtime = new Time { Seconds = -5, Nanoseconds = 6 };
        await archive.CallAsync(
            archive.SetPosixAttributesAsync,
            new PosixAttributesRequest { Ino = device.Ino, Uid = 7, Gid = 8, Mode = 0xded, Mtime = mtime },
            cancellationToken);
        var state = await archive.GetFileAsync(device.Ino, cancellationToken);
        Assert.That(
            (state.Nlink, state.Uid, state.Gid, state.Mode, state.Mtime),
            Is.EqualTo((2U, 7U, 8U, FileMode.CharDevice | 0xded, mtime)));

        Task LinkAsync(ulong ino) => archive.CallAsync(
            archive.LinkInodeAsync,
            new LinkInodeRequest { Ino = ino, DirectoryIno = 1, Name = archive.ToName("second") },
            cancellationToken);

        Task<CreateInodeReply> CreateAsync(string name, uint mode, string target = "", ulong device = 0) =>
            archive.CallAsync(
                archive.CreateInodeAsync,
                new CreateInodeRequest
                {
                    DirectoryIno = 1,
                    Name = archive.ToName(name),
                    Mode = mode,
                    Target = archive.ToName(target),
                    Device = device,
                },
                cancellationToken);

        static async Task ExpectAsync(Task call, StatusCode code) => Assert.That(
            (await Assert.ThrowsAsync<NodeAdminException>(() => call.WaitAsync(CancellationToken.None)))!.Code,
            Is.EqualTo(code));
    }

    [Test]
    public async Task ListWaiting_AfterAnExplanation_HasTheReason(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        ulong ino = await MakeFileAsync(service, "a file", new byte[4096], cancellationToken);
        ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        await archive.ReleaseAsync(ino, version, 0, 4096, cancellationToken);
        await archive.RecallAsync(ino, waits: false, cancellationToken);
        Assert.That(await ExplainAsync(0, "Store away."), Is.EqualTo("Store away."));
        Assert.That(await ExplainAsync(ino, "Cold."), Is.EqualTo("Cold."));
        Assert.That(await ExplainAsync(0, ""), Is.EqualTo("Cold."));
        Assert.That(await ExplainAsync(ino, ""), Is.Empty);

        async Task<string> ExplainAsync(ulong file, string reason)
        {
            await archive.CallAsync(
                archive.ExplainWaitingAsync,
                new ExplainWaitingRequest { Ino = file, Reason = reason },
                cancellationToken);
            var waits = archive.ListWaitingAsync(follows: true, cancellationToken);
            return (await waits.FirstAsync(cancellationToken)).Reason;
        }
    }

    [Test]
    public async Task Stage_FromAnArchiveThatFails_SaysWhatItSays(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        ulong ino = await MakeFileAsync(service, "a file", new byte[5000], cancellationToken);
        ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        await archive.ReleaseAsync(ino, version, 0, 8192, cancellationToken);
        var closed = new MemoryStream(new byte[5000]);
        closed.Close();
        Assert.That(
            () => archive.StageAsync(ino, version, 0, closed, cancellationToken),
            Throws.TypeOf<ObjectDisposedException>());

        // Nothing of it is there; a good copy is taken after that.
        Assert.That((await archive.GetFileAsync(ino, cancellationToken)).OfflineBlocks, Is.EqualTo(2));
        foreach (int length in new[] { 4096, 5000 })
        {
            ulong staged = await archive.StageAsync(
                ino, version, 0, new MemoryStream(new byte[length]), cancellationToken);
            Assert.That(staged, Is.EqualTo((ulong)length));
        }
    }

    [Test]
    public async Task WalkInodes_Following_TellsEachChangeOnce(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        ulong first = await MakeFileAsync(service, "first", new byte[10], cancellationToken);
        _ = await service.FrontEnd.Fs.SyncAsync(cancellationToken);
        var request = new WalkRequest { Index = InodeIndex.DataSeq, Follows = true };
        InodePlace next;
        await using (var pieces = archive.WalkInodesAsync(request, cancellationToken)
            .GetAsyncEnumerator(cancellationToken))
        {
            (ulong found, next) = await NextAsync(pieces);
            Assert.That(found, Is.EqualTo(first));
            ulong second = await MakeFileAsync(service, "second", new byte[10], cancellationToken);
            _ = await service.FrontEnd.Fs.SyncAsync(cancellationToken);
            (found, next) = await NextAsync(pieces);
            Assert.That(found, Is.EqualTo(second));
        }

        request = new WalkRequest { Index = InodeIndex.DataSeq, First = next };
        ulong third = await MakeFileAsync(service, "third", new byte[10], cancellationToken);
        _ = await service.FrontEnd.Fs.SyncAsync(cancellationToken);
        var rest = await archive.WalkInodesAsync(request, cancellationToken).ToListAsync(cancellationToken);
        Assert.That(rest.SelectMany(piece => piece.Inodes).Select(inode => inode.Ino), Is.EqualTo([third]));
    }

    [Test]
    public async Task Unmount_WhileSomebodyFollows_EndsHisCall(CancellationToken cancellationToken)
    {
        var time = new SteppedTime();
        await using var service = await TestService.ListenAsync(adminTime: time);
        await service.MountAsync();
        var request = new WalkRequest { Index = InodeIndex.MetaSeq, Follows = true };
        await using var pieces = service.Client.Archive.WalkInodesAsync(request, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        Assert.That(await pieces.MoveNextAsync(), Is.True);

        // Until the call waits for changes: an unmount during a write resets the stream instead.
        _ = await time.WaitForTimerAsync(cancellationToken);
        var unmounting = service.Client.UnmountAsync(isForced: false, cancellationToken);
        var failure = await Assert.ThrowsAsync<NodeAdminException>(async () =>
        {
            while (await pieces.MoveNextAsync())
            {
                // What comes in between does not matter.
            }
        });
        Assert.That(failure!.Code, Is.EqualTo(StatusCode.FailedPrecondition));
        Assert.That(failure.Message, Does.Contain("/mnt/test is being unmounted"));
        await unmounting;
        Assert.That(await service.ExitCode, Is.Zero);
        failure = await Assert.ThrowsAsync<NodeAdminException>(
            () => service.Client.Archive.CallAsync(
                service.Client.Archive.GetVolumeAsync, new VolumeRequest(), cancellationToken));
        Assert.That(failure!.Message, Does.Contain("No volume is mounted"));
    }

    [Test]
    public async Task Lists_VolumeOfLinux_AreWhatLinuxSays(CancellationToken cancellationToken)
    {
        var golden = await GoldenVolume.LoadAsync("g4-archive", cancellationToken);
        await using var service = await TestService.ListenAsync(volume: (golden.Meta, golden.DataDevice));
        await service.MountAsync();
        var archive = service.Client.Archive;
        var found = archive.ListAsync(
            archive.SearchXattrs,
            new SearchRequest { Name = archive.ToName("scoutfs.hide.srch.all") },
            piece => piece.Inos,
            cancellationToken);
        Assert.That(
            await found.ToListAsync(cancellationToken),
            Is.EqualTo(new ulong[] { 11287, 11297, 11307, 11317, 11327, 11337 }));
        var totals = await archive.ListAsync(
            archive.ListTotals,
            new TotalsRequest(),
            piece => piece.Totals,
            cancellationToken).ToListAsync(cancellationToken);
        Assert.That(totals, Has.Count.EqualTo(7));
        Assert.That(totals[2], Is.EqualTo(new Total { Name = { 1, 2, 3 }, Sum = 618, Count = 17 }));
        var index = archive.ListAsync(
            archive.ListXattrIndex, new XattrIndexRequest(), piece => piece.Places, cancellationToken);
        Assert.That(await index.CountAsync(cancellationToken), Is.EqualTo(23));
        ulong ino = await archive.FindFileAsync("xattr/f15", cancellationToken);
        Assert.That(ino, Is.EqualTo(11302));
        var names = archive.ListAsync(
            archive.ListHiddenXattrs,
            new FileRequest { Ino = ino },
            piece => piece.Names.Select(ArchiveStub.ToText),
            cancellationToken);
        Assert.That(
            await names.ToListAsync(cancellationToken),
            Is.EqualTo(new[] { "scoutfs.hide.srch.beta.0", "scoutfs.hide.totl.tt.3.0.1" }));
        var links = await archive.ListAsync(
            archive.ListLinks,
            new LinksRequest { Ino = ino, WithPaths = true },
            piece => piece.Links,
            cancellationToken)
            .ToListAsync(cancellationToken);
        Assert.That(ArchiveStub.ToText(links.Single().Path), Is.EqualTo("xattr/f15"));
        var rules = await archive.ListAsync(
            archive.ListQuotaRules,
            new QuotaRulesRequest(),
            piece => piece.Rules,
            cancellationToken).ToListAsync(cancellationToken);
        Assert.That(rules, Is.Not.Empty);
        var failure = await Assert.ThrowsAsync<NodeAdminException>(
            () => archive.CallAsync(archive.AddQuotaRuleAsync, rules[0], cancellationToken));
        Assert.That(failure!.Code, Is.EqualTo(StatusCode.AlreadyExists));
        await archive.CallAsync(archive.DeleteQuotaRuleAsync, rules[0], cancellationToken);
        failure = await Assert.ThrowsAsync<NodeAdminException>(
            () => archive.CallAsync(archive.DeleteQuotaRuleAsync, rules[0], cancellationToken));
        Assert.That(failure!.Code, Is.EqualTo(StatusCode.NotFound));
        var volume = await archive.CallAsync(archive.GetVolumeAsync, new VolumeRequest(), cancellationToken);
        var allocators = (await archive.CallAsync(
            archive.ListAllocatorsAsync, new AllocatorsRequest(), cancellationToken)).Allocators;
        Assert.That(
            allocators.Where(part => !part.IsMeta).Aggregate(0UL, (sum, part) => sum + part.Blocks),
            Is.EqualTo(volume.FreeDataBlocks));
    }

    [Test]
    public async Task SetFile_OfANewFile_MakesItOfflineUntilItsAgentGivesUp(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        ulong ino = await MakeFileAsync(service, "restored", [], cancellationToken);
        await archive.CallAsync(
            archive.SetFileAsync,
            new SetFileRequest
            {
                Ino = ino,
                DataVersion = 5,
                Size = 5 * 4096,
                IsOffline = true,
                Crtime = new Time { Seconds = 7, Nanoseconds = 8 },
            },
            cancellationToken);
        await archive.CallAsync(
            archive.PunchOfflineAsync,
            new PunchOfflineRequest { Ino = ino, DataVersion = 5, Offset = 4096, Length = 4096 },
            cancellationToken);
        var state = await archive.GetFileAsync(ino, cancellationToken);
        Assert.That((state.DataVersion, state.Size, state.OfflineBlocks), Is.EqualTo((5UL, 5 * 4096UL, 4UL)));
        Assert.That(state.Crtime, Is.EqualTo(new Time { Seconds = 7, Nanoseconds = 8 }));

        var reading = service.FrontEnd.Fs.ReadAsync(ino, 0, new byte[1], cancellationToken).AsTask();
        while (!await archive.ListWaitingAsync(follows: false, cancellationToken).AnyAsync(cancellationToken))
            await Task.Delay(10, cancellationToken);
        var request = new FailWaitingRequest { Ino = ino, Length = 4096, Errno = 110 };
        var reply = await archive.CallAsync(archive.FailWaitingAsync, request, cancellationToken);
        Assert.That(reply.Count, Is.EqualTo(1));
        Assert.That((await reading).Error, Is.EqualTo(FsError.AgentError + 110));

        service.FrontEnd.IsReadOnly = true;
        var failure = await Assert.ThrowsAsync<NodeAdminException>(
            () => archive.CallAsync(
                archive.PunchOfflineAsync,
                new PunchOfflineRequest { Ino = ino, DataVersion = 5, Length = 4096 },
                cancellationToken));
        Assert.That((failure!.Code, failure.Errno), Is.EqualTo((StatusCode.PermissionDenied, 30)));
    }

    [Test]
    public async Task ListWaiting_Following_TellsEachWaitOnceWithoutAsking(CancellationToken cancellationToken)
    {
        const int readers = 50;
        await using var service = await TestService.StartAsync();
        var (archive, fs) = (service.Client.Archive, service.FrontEnd.Fs);
        ulong ino = await MakeFileAsync(service, "a file", new byte[readers * 4096], cancellationToken);
        ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        await archive.ReleaseAsync(ino, version, 0, readers * 4096, cancellationToken);

        // Whoever waits for waiters needs no clock.
        var next = fs.NextWaitAsync();
        Assert.That(next.IsCompleted, Is.False);
        await using var waits = archive.ListWaitingAsync(follows: true, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        var reads = new List<Task>();
        for (ulong i = 0; i < readers; i++)
        {
            reads.Add(fs.ReadAsync(ino, i * 4096, new byte[1], cancellationToken).AsTask());
            Assert.That(await waits.MoveNextAsync(), Is.True);
            Assert.That(waits.Current.Offset, Is.EqualTo(i * 4096));
        }

        await next;
        _ = await archive.StageAsync(ino, version, 0, new MemoryStream(new byte[readers * 4096]), cancellationToken);
        await Task.WhenAll(reads);
    }

    [Test]
    public async Task ReadContents_OfAVersion_IsThatOrNothing(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var (archive, fs) = (service.Client.Archive, service.FrontEnd.Fs);
        byte[] contents = new byte[(3 << 20) + 9000];
        new Random(2).NextBytes(contents);
        ulong ino = await MakeFileAsync(service, "a file", contents, cancellationToken);
        var request = new ReadRequest
        {
            Ino = ino,
            DataVersion = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion,
        };
        Assert.That((await ReadAsync(request)).AsSpan().SequenceEqual(contents), Is.True);
        var part = request.Clone();
        (part.Offset, part.Length) = (5000, 2 << 20);
        Assert.That(
            (await ReadAsync(part)).AsSpan().SequenceEqual(contents.AsSpan(5000, 2 << 20)), Is.True);
        part.Offset = 1 << 30;
        Assert.That(await ReadAsync(part), Is.Empty);

        // Changed while it is read.
        await using (var pieces = archive.ReadContentsAsync(request, cancellationToken)
            .GetAsyncEnumerator(cancellationToken))
        {
            Assert.That(await pieces.MoveNextAsync(), Is.True);
            _ = await fs.WriteAsync(ino, 0, new byte[1], false, false, cancellationToken);
            var failure = await Assert.ThrowsAsync<NodeAdminException>(async () =>
            {
                while (await pieces.MoveNextAsync())
                {
                    // The copy is void, whatever comes.
                }
            });
            Assert.That((failure!.Code, failure.Errno), Is.EqualTo((StatusCode.Aborted, (int)Stale)));
        }

        // Nobody is there to bring it back.
        request.DataVersion = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        await archive.ReleaseAsync(ino, request.DataVersion, 2 << 20, 1 << 20, cancellationToken);
        var offline = await Assert.ThrowsAsync<NodeAdminException>(
            () => ReadAsync(request));
        Assert.That((offline!.Code, offline.Errno), Is.EqualTo((StatusCode.InvalidArgument, 61)));
        var directory = await Assert.ThrowsAsync<NodeAdminException>(
            () => ReadAsync(new ReadRequest { Ino = 1 }));
        Assert.That(directory!.Message, Is.EqualTo("Only regular files have data."));

        async Task<byte[]> ReadAsync(ReadRequest what)
        {
            var copy = new MemoryStream();
            await foreach (var piece in archive.ReadContentsAsync(what, cancellationToken))
                copy.Write(piece.Contents.Span);
            return copy.ToArray();
        }
    }

    [Test]
    public async Task ReadBytes_AfterLongerAndAbandonedReads_ReturnsExactlyItsRange(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        byte[] contents = new byte[(3 << 20) + 9000];
        new Random(3).NextBytes(contents);
        ulong ino = await MakeFileAsync(service, "a file", contents, cancellationToken);
        foreach (int offset in new[] { 0, 5000, 3 << 20, contents.Length })
        {
            var abandoned = new ReadRequest { Ino = ino, IsAnyVersion = true, Offset = 1, Length = 3 << 20 };
            _ = await archive.ReadBytesAsync(abandoned, cancellationToken).FirstAsync(cancellationToken);
            using var copy = new MemoryStream();
            var request = new ReadRequest { Ino = ino, IsAnyVersion = true, Offset = (ulong)offset, Length = 4 << 20 };
            await foreach (var bytes in archive.ReadBytesAsync(request, cancellationToken))
                copy.Write(bytes.Span);
            Assert.That(copy.ToArray().AsSpan().SequenceEqual(contents.AsSpan(offset)), Is.True);
        }
    }

    [Test]
    [Platform("Linux")]
    public async Task ReadContents_WithASharedBuffer_UsesItOnlyIfTheTokenMatches(
        [Values] bool matches, CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        ulong ino = await MakeFileAsync(service, "a file", [1, 2, 3], cancellationToken);
        using var shared = SharedBuffer.TryCreate()!;
        var id = new SharedBufferId(shared.Id) { Token = matches ? shared.Id.Token : "other" };
        var piece = await service.Client.Archive
            .ReadContentsAsync(new ReadRequest { Ino = ino, IsAnyVersion = true, SharedBuffer = id }, cancellationToken)
            .SingleAsync(cancellationToken);
        Assert.That((piece.SharedBytes, piece.Contents.Length), Is.EqualTo(matches ? (3U, 0) : (0U, 3)));
        if (!matches)
            _ = Assert.Throws<IOException>(() => shared.Read(new byte[1], 0));
    }

    [Test]
    public async Task Stage_FromAnExposedMemoryStream_WritesTheDataAtItsOffset(
        [Values((1 << 20) + 5, SharedBuffer.MaxBytes + 5)] int length, CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        byte[] data = System.Security.Cryptography.RandomNumberGenerator.GetBytes(4096 + length);
        ulong ino = await MakeFileAsync(service, "a file", data, cancellationToken);
        ulong version = (await archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        await archive.ReleaseAsync(ino, version, 4096, 16 << 20, cancellationToken);
        using var source = new MemoryStream(data, 96, data.Length - 96, false, true) { Position = 4000 };
        Assert.That(await archive.StageAsync(ino, version, 4096, source, cancellationToken), Is.EqualTo(length));
        using var read = new MemoryStream();
        await foreach (var bytes in archive.ReadBytesAsync(new() { Ino = ino, IsAnyVersion = true }, cancellationToken))
            read.Write(bytes.Span);
        Assert.That(read.ToArray().AsSpan().SequenceEqual(data));
    }

    [Test]
    public async Task Xattrs_SetByNumber_AreFoundByTheirTags(CancellationToken cancellationToken)
    {
        const string name = "scoutfs.hide.srch.test";
        await using var service = await TestService.StartAsync();
        var archive = service.Client.Archive;
        ulong ino = await MakeFileAsync(service, "a file", [], cancellationToken);
        var xattr = new XattrRequest { Ino = ino, Name = archive.ToName(name) };
        await archive.SetXattrAsync(ino, name, ByteString.CopyFromUtf8("old"), cancellationToken);
        await archive.SetXattrAsync(ino, name, ByteString.CopyFromUtf8("new"), cancellationToken);
        _ = await service.FrontEnd.Fs.SyncAsync(cancellationToken);
        var reply = await archive.CallAsync(archive.GetXattrAsync, xattr, cancellationToken);
        Assert.That(reply.Value.ToStringUtf8(), Is.EqualTo("new"));
        Assert.That(
            await archive.ListAsync(
                archive.ListXattrs,
                new FileRequest { Ino = ino },
                piece => piece.Names.Select(ArchiveStub.ToText),
                cancellationToken).ToListAsync(cancellationToken),
            Is.EqualTo(new[] { name }));
        Assert.That(
            await archive.ListAsync(
                archive.SearchXattrs,
                new SearchRequest { Name = archive.ToName(name) },
                piece => piece.Inos,
                cancellationToken).ToListAsync(cancellationToken),
            Is.EqualTo(new[] { ino }));
        await archive.CallAsync(archive.RemoveXattrAsync, xattr, cancellationToken);
        foreach (var call in new Func<Task>[]
        {
            () => archive.CallAsync(archive.GetXattrAsync, xattr, cancellationToken),
            () => archive.CallAsync(archive.RemoveXattrAsync, xattr, cancellationToken),
        })
        {
            var missing = await Assert.ThrowsAsync<NodeAdminException>(() => call());
            Assert.That((missing!.Code, missing.Errno), Is.EqualTo((StatusCode.NotFound, 61)));
        }

        var large = await Assert.ThrowsAsync<NodeAdminException>(
            () => archive.SetXattrAsync(ino, name, ByteString.CopyFrom(new byte[65536]), cancellationToken));
        Assert.That((large!.Code, large.Errno), Is.EqualTo((StatusCode.InvalidArgument, 7)));
    }

    [Test]
    public async Task Call_ForAnotherVolume_DoesNothing(CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        ulong ino = await MakeFileAsync(service, "a file", new byte[10], cancellationToken);
        ulong fsid = service.FrontEnd.Fs.Fsid;
        using var right = NodeAdminClient.Connect(service.Plan.SocketPath, fsid);
        using var wrong = NodeAdminClient.Connect(service.Plan.SocketPath, fsid + 1);
        ulong version = (await right.Archive.GetFileAsync(ino, cancellationToken)).DataVersion;
        var failure = await Assert.ThrowsAsync<NodeAdminException>(
            () => wrong.Archive.ReleaseAsync(ino, version, 0, 4096, cancellationToken));
        Assert.That(failure!.Code, Is.EqualTo(StatusCode.FailedPrecondition));
        Assert.That(failure.Message, Does.StartWith("A different volume is mounted at /mnt/test"));
        Assert.That((await right.Archive.GetFileAsync(ino, cancellationToken)).OfflineBlocks, Is.Zero);
    }

    private static async Task<(ulong Ino, InodePlace Next)> NextAsync(IAsyncEnumerator<InodesPiece> pieces)
    {
        do
            Assert.That(await pieces.MoveNextAsync(), Is.True);
        while (pieces.Current.Inodes.Count == 0);

        return (pieces.Current.Inodes.Single().Ino, pieces.Current.Next);
    }

    internal static async Task<ulong> MakeFileAsync(
        TestService service, string name, byte[] contents, CancellationToken cancellationToken)
    {
        var fs = service.FrontEnd.Fs;
        var (error, ino, _) = await fs.CreateAsync(
            1,
            System.Text.Encoding.UTF8.GetBytes(name),
            FileMode.Regular | 0x1a4,
            0,
            default,
            new Creator(0, 0, fs.Now),
            cancellationToken);
        Assert.That(error, Is.EqualTo(FsError.None));
        if (contents.Length > 0)
            _ = await fs.WriteAsync(ino, 0, contents, false, false, cancellationToken);
        return ino;
    }
}
