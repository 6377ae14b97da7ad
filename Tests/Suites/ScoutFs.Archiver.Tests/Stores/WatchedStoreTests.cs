using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Commands;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Copies;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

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
        var time = new HurriedTime();
        var hanging = new Hanging(site.Disks['a'], time);
        using var stores = new StoreSet(
            (await StoreMark.ReadAsync(site.Disks['a'], cancellationToken)).Id,
            [new("/a", null, "", "") { Name = "a" }, new("/b", null, "", "") { Name = "b" }],
            Open,
            time);
        var recall = new ContentsRecall(site.Volume, new ContentsArchive(site.Volume, stores.First, readsBack: true));
        _ = await recall.RecallAsync(10, 0, long.MaxValue, cancellationToken).WaitAsync(cancellationToken);
        Assert.That(site.Volume.Read(10), Is.EqualTo(SimulatedSite.DataOf(10)));
        Assert.That(stores.First.TakeStall(), Does.Contain("does not respond"));
        Assert.That(stores.InReadOrder[0].Label.Name, Is.EqualTo("b"));

        IObjectStore Open(StoreSettings settings)
        {
            time.IsRunning = false;
            return settings.Name == "a" ? hanging : site.Disks['b'];
        }
    }

    [Test]
    public async Task Read_ThatReturnsAfterItWasAbandoned_LeavesTheCallersBuffer(CancellationToken cancellationToken)
    {
        var time = new HurriedTime();
        var hanging = new Hanging(new SimulatedStore(), time);
        using var store = new WatchedStore(hanging, new StoreWatchdog("a", () => Task.FromResult<string?>("x"), time));
        await using var stream = await store.OpenAsync(ArchiveKeys.OfContents(1, 1, 1), 0, null, cancellationToken);
        byte[] buffer = [0];
        _ = await Assert.ThrowsAsync<StoreException>(() => stream.ReadAsync(buffer, cancellationToken).AsTask());
        (await hanging.Buffer.Task).Span[0] = 1;
        Assert.That(buffer[0], Is.Zero);
    }

    [Test]
    public async Task Status_WhileAReadOfTheOnlyStoreHangs_ShowsIt(CancellationToken cancellationToken)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var hanging = new Hanging(site.Disks['a'], new HurriedTime());
        using var stores = new StoreSet(
            (await StoreMark.ReadAsync(site.Disks['a'], cancellationToken)).Id,
            [new("/a", null, "", "") { Name = "a" }],
            _ => hanging,
            site.Time);
        string key = (await site.CopyOfAsync(10)).Key;
        await using var stream = await stores.First.OpenAsync(key, 0, null, cancellationToken);
        var reading = stream.ReadAsync(new byte[1], cancellationToken).AsTask();
        Assert.That(stores.First.Hang, Is.Null);

        site.Time.Pass(TimeSpan.FromMinutes(3));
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
        var stopping = RunCommand.RunUntilStoppedAsync(
            _ => new TaskCompletionSource().Task, new ShortPauses(), new CancellationToken(canceled: true));
        _ = await Assert.ThrowsAsync<StoreException>(() => stopping.WaitAsync(cancellationToken));
    }

    // Polls take 10 ms once a read hangs. Until then they are postponed, so that a busy host times nothing out.
    private sealed class HurriedTime : TimeProvider
    {
        private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

        public bool IsRunning { get; set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            dueTime > TimeSpan.FromSeconds(10)
                ? base.CreateTimer(callback, state, dueTime, period)
                : base.CreateTimer(_ => (IsRunning ? callback : null)?.Invoke(state), null, Tick, Tick);
    }

    // Reads of file data never return.
    private sealed class Hanging(SimulatedStore disk, HurriedTime time) : ForwardingStore
    {
        public override string Name => disk.Name;

        public TaskCompletionSource<Memory<byte>> Buffer { get; } = new();

        public override Task<Stream> OpenAsync(
            string key, long offset, long? length, CancellationToken cancellationToken) =>
            ArchiveKeys.IsOfContents(key)
                ? Task.FromResult<Stream>(new Reader(this, time))
                : base.OpenAsync(key, offset, length, cancellationToken);

        protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(disk);

        private sealed class Reader(Hanging store, HurriedTime time) : ReadOnlyStream
        {
            public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
            {
                _ = store.Buffer.TrySetResult(buffer);
                time.IsRunning = true;
                return new(new TaskCompletionSource<int>().Task);
            }
        }
    }
}
