using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>Files of a Windows drive are recalled from merged containers and from copies of other archivers.</summary>
[Platform(Exclude = "Win", Reason = "The archiver gets the simulated drive's paths in their Linux form.")]
[CancelAfter(300_000)]
internal sealed class DriveMaintenanceTests
{
    private static readonly string[] Paths = ["/a", "/b", "/c", "/d", "/e"];

    [Test]
    public async Task ReleasedFiles_InMergedContainers_AreRecalledAndRebuilt(CancellationToken end)
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        foreach (string path in Paths)
        {
            Assert.That(drive.Files.Write(path, path) | drive.Files.Write(path + "~", new('x', 60_000)), Is.Zero);
            await drive.RunOnceAsync();
        }

        Assert.That(Paths.Select(path => drive.Files.Delete(path + "~")), Is.All.Zero);
        await drive.RunOnceAsync();
        while ((await drive.PurgeAsync()).MergedCount == 0)
            await Task.Delay(500, end);

        await RecallAllAsync(drive);
        ulong lost = (await drive.Volume.GetSpaceAsync(end)).Fsid;
        await drive.RebuildAsync();
        await drive.RunOnceAsync();
        await new Retirement((await drive.Volume.GetSpaceAsync(end)).Fsid, 0, 0).WriteAsync(drive.Store, lost, end);
        _ = await drive.PurgeAsync();
        Assert.That(await CatalogueReader.ListAsync(drive.Store, lost, end), Is.Empty);
        await RecallAllAsync(drive);
    }

    [Test]
    public async Task Files_ThatTwoArchiversShare_AreRecalled(CancellationToken end)
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        var writers = new Dictionary<string, TaskCompletionSource> { ["one"] = new(), ["two"] = new() };
        var both = Task.WhenAll(writers.Values.Select(writer => writer.Task));
        ulong fsid = (await drive.Volume.GetSpaceAsync(end)).Fsid;
        foreach (string name in writers.Keys)
            await new MoverGroup(drive.Store, fsid, name, TimeProvider.System).BeatAsync(new(), end);
        Assert.That(Paths.Select(path => drive.Files.Write(path, path)), Is.All.Zero);
        await drive.Volume.SyncAsync(end);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
        var running = Task.WhenAll(writers.Select(async writer =>
        {
            using var store = new RendezvousStore(drive.Store, writer.Value, both);
            await drive.RunSharingAsync(writer.Key, store, stop.Token);
        }));
        await both.WaitAsync(end);
        foreach (string path in Paths)
        {
            while ((await drive.ReleaseAsync(path)).Message is { Length: > 0 })
                await Task.Delay(100, end);
        }

        await stop.CancelAsync();
        await running;
        await RecallAllAsync(drive);
    }

    private static async Task RecallAllAsync(ArchivedDrive drive)
    {
        foreach (string path in Paths)
        {
            var inode = await drive.Volume.FindInodeAsync(await drive.FindAsync(path), default);
            Assert.That((inode!.OfflineBlocks, drive.Files.Read(path)), Is.EqualTo((1, path)));
        }
    }

    // No copy is written before each archiver has begun one.
    private sealed class RendezvousStore(ArchiveView inner, TaskCompletionSource own, Task both)
        : ArchiveView(inner.Set)
    {
        public override string Name => inner.Name;

        public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
            await (await GetInnerAsync(cancellationToken)).AssessAsync(key, cancellationToken);

        protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(inner);

        protected override async ValueTask WriteAsync(
            IObjectWriter writer, string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            if (StoreKeys.IsOfContents(key) && own.TrySetResult())
                await both.WaitAsync(cancellationToken);
            await writer.WriteAsync(bytes, cancellationToken);
        }
    }
}
