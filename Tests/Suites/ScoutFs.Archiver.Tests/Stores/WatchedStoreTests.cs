using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Commands;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>A store whose calls never return, and ignore cancellation.</summary>
[CancelAfter(120_000)]
internal sealed class WatchedStoreTests
{
    [Test]
    public async Task Recall_WhileReadsOfTheFirstStoreHang_UsesTheNext(CancellationToken cancellationToken)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        _ = await site.ReleaseAsync();
        var time = new SteppedTime();
        var hanging = new Hanging(site.Disks['a']);
        var nextOpened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stores = new StoreSet(
            (await StoreMark.ReadAsync(site.Disks['a'], cancellationToken)).Id,
            [new("/a", null, "", "") { Name = "a" }, new("/b", null, "", "") { Name = "b" }],
            Open,
            time);
        var recall = new ContentsRecall(site.Volume, new ContentsArchive(site.Volume, stores.First, readsBack: true));
        var recalling = recall.RecallAsync(10, 0, long.MaxValue, cancellationToken);
        _ = await hanging.Buffer.Task.WaitAsync(cancellationToken);

        // Each step is one poll of the watchdog, which is too short to time out the health check of the next store.
        while (await Task.WhenAny(nextOpened.Task, time.WaitForTimerAsync(cancellationToken)) != nextOpened.Task)
        {
            cancellationToken.ThrowIfCancellationRequested();
            time.Advance(TimeSpan.FromSeconds(10));
        }

        _ = await recalling.WaitAsync(cancellationToken);
        Assert.That(site.Volume.Read(10), Is.EqualTo(SimulatedSite.DataOf(10)));
        Assert.That(stores.First.TakeStall(), Does.Contain("does not respond"));
        Assert.That(stores.InReadOrder[0].Label.Name, Is.EqualTo("b"));

        IObjectStore Open(StoreSettings settings)
        {
            if (settings.Name == "a")
                return hanging;
            _ = nextOpened.TrySetResult();
            return site.Disks['b'];
        }
    }

    [Test]
    public async Task Read_ThatReturnsAfterItWasAbandoned_LeavesTheCallersBuffer(CancellationToken cancellationToken)
    {
        var time = new SteppedTime();
        var hanging = new Hanging(new SimulatedStore());
        using var store = new WatchedStore(hanging, new StoreWatchdog("a", () => Task.FromResult<string?>("x"), time));
        await using var stream = await store.OpenAsync(ArchiveKeys.OfContents(1, 1, 1), 0, null, cancellationToken);
        byte[] buffer = [0];
        var reading = stream.ReadAsync(buffer, cancellationToken).AsTask();
        var lent = await hanging.Buffer.Task.WaitAsync(cancellationToken);
        _ = await Assert.ThrowsAsync<StoreException>(() => time.RunAsync(reading));
        lent.Span[0] = 1;
        Assert.That(buffer[0], Is.Zero);
    }

    [Test]
    public async Task Status_WhileAReadOfTheOnlyStoreHangs_ShowsIt(CancellationToken cancellationToken)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var hanging = new Hanging(site.Disks['a']);
        using var stores = new StoreSet(
            (await StoreMark.ReadAsync(site.Disks['a'], cancellationToken)).Id,
            [new("/a", null, "", "") { Name = "a" }],
            _ => hanging,
            site.Time);
        string key = (await site.CopyOfAsync(10)).Key;
        await using var stream = await stores.First.OpenAsync(key, 0, null, cancellationToken);
        var reading = stream.ReadAsync(new byte[1], cancellationToken).AsTask();
        Assert.That(stores.First.Hang, Is.Null);

        site.Time.Advance(TimeSpan.FromMinutes(3));
        await new MoverGroup(stores.First, SimulatedVolume.Fsid, "one", site.Time)
            .BeatAsync(new ChangePositions(), cancellationToken);
        var epoch = await VolumeEpoch.FindAsync(site.Volume, stores.First, cancellationToken);
        var status = await new StatusReader(site.Volume, stores.First, site.Time)
            .ReadAsync(epoch, site.Release, cancellationToken);
        Assert.That(status.Hangs, Has.One.Contain("does not return"));
        Assert.That(reading.IsCompleted, Is.False);
    }

    [Test]
    public async Task Run_CanceledWhileACallHangs_Ends(CancellationToken cancellationToken)
    {
        var time = new SteppedTime();
        var stopping = RunCommand.RunUntilStoppedAsync(
            _ => new TaskCompletionSource().Task, time, new CancellationToken(canceled: true));
        _ = await Assert.ThrowsAsync<StoreException>(() => time.RunAsync(stopping).WaitAsync(cancellationToken));
    }

    // Reads of file data never return.
    private sealed class Hanging(SimulatedStore disk) : ForwardingStore
    {
        public override string Name => disk.Name;

        public TaskCompletionSource<Memory<byte>> Buffer { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override Task<Stream> OpenAsync(
            string key, long offset, long? length, CancellationToken cancellationToken) =>
            StoreKeys.IsOfContents(key)
                ? Task.FromResult<Stream>(new Reader(this))
                : base.OpenAsync(key, offset, length, cancellationToken);

        public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
            await (await GetInnerAsync(cancellationToken)).AssessAsync(key, cancellationToken);

        protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(disk);

        private sealed class Reader(Hanging store) : ReadOnlyStream
        {
            public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
            {
                _ = store.Buffer.TrySetResult(buffer);
                return new(new TaskCompletionSource<int>().Task);
            }
        }
    }
}
