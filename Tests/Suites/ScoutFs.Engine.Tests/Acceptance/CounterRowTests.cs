using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Acceptance;

/// <summary>The counters that acceptance scenarios read, and the commit counters.</summary>
internal sealed class CounterRowTests : AcceptanceFixture
{
    private Counters Counters => Node.Mount.Counters;

    [Test]
    public async Task Unlink_OfTheLastName_CountsADeletedInode()
    {
        _ = await CreateAsync("a");
        _ = await CreateAsync("b");
        await UnlinkAsync("a");
        await DrainAsync();
        Assert.That(Counters[Counter.InodeDeleted], Is.EqualTo(1));
    }

    [Test]
    public async Task Sync_OfAFileOrOfAll_CountsAsThat()
    {
        long written = Counters[Counter.TransCommitWritten];
        _ = await CreateAsync("a");
        Assert.That(await Fs.SyncFileAsync(None), Is.EqualTo(FsError.None));
        Assert.That(Counters[Counter.TransCommitFsync], Is.EqualTo(1));
        Assert.That(Counters[Counter.TransCommitSyncFs], Is.Zero);
        Assert.That(await Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        Assert.That(Counters[Counter.TransCommitFsync], Is.EqualTo(1));
        Assert.That(Counters[Counter.TransCommitSyncFs], Is.EqualTo(1));
        Assert.That(Counters[Counter.TransCommitWritten], Is.GreaterThan(written));
    }

    [Test]
    [NonParallelizable]
    public async Task Operations_OnCachedItems_CountAndAllocateNothing()
    {
        ulong ino = await CreateAsync("a");
        byte[] name = Name("a");
        long before = 0;
        long lookups = 0;
        for (int i = 0; i < 2000; i++)
        {
            if (i == 1000)
            {
                lookups = Counters[Counter.ItemLookup];
                before = GC.GetAllocatedBytesForCurrentThread();
            }

            var lookup = Fs.LookupAsync(Root, name, None);
            var attributes = Fs.GetAttributesAsync(ino, None);
            bool isOpen = Fs.TryFindName(Root, name, isOpening: true, out _);
            if (!lookup.IsCompletedSuccessfully || !attributes.IsCompletedSuccessfully || !isOpen)
                Assert.Fail("Everything is cached.");
            Fs.Close(ino, hasNoLinks: false);
        }

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.Zero);
        Assert.That(Counters[Counter.ItemLookup] - lookups, Is.EqualTo(2000), "only the open reads items again");
    }

    [Test]
    public void Mount_ThatIsIdle_CountsCommitsAndScans()
    {
        var world = new SimNode(4, new MountOptions());
        world.Run(async () =>
        {
            await world.FormatAsync();
            await world.MountAsync();
            await world.WaitAsync(TimeSpan.FromSeconds(45));
            var counters = world.Node.Mount.Counters;
            Assert.That(counters[Counter.TransCommitTimer], Is.InRange(3, 4));
            Assert.That(counters[Counter.OrphanScan], Is.InRange(3, 5));
            Assert.That(counters[Counter.OrphanScanEmpty], Is.EqualTo(counters[Counter.OrphanScan]));
            Assert.That(counters[Counter.LogMergeNoFinalized], Is.Positive);
            Assert.That(counters[Counter.OrphanScanAttempts], Is.Zero);
            Assert.That(counters[Counter.SrchCompactError], Is.Zero);
            Assert.That(counters[Counter.NetSendMessages], Is.EqualTo(counters[Counter.NetRecvMessages]));
            await world.UnmountAsync();
        });
    }
}
