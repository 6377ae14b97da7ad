using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Tests.Replication;

/// <summary>An administrator's mistakes cost no data.</summary>
internal sealed class StoreSetupTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task TwoStores_InOneLocation_AreRefusedAndNeverCountTwice()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        site.Disks['b'] = site.Disks['a'];
        Assert.That(await site.ReleaseAsync(), Is.Zero);
        string[] before = [.. site.Disks['a'].Objects.Keys];
        Assert.That(() => site.InitAsync(), Throws.TypeOf<NodeException>().With.Message.Contain("same location"));
        Assert.That(site.Disks['a'].Objects.Keys, Is.EqualTo(before));
    }

    [Test]
    public async Task Store_OfAnotherArchive_IsNeverWrittenToOrCounted()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        site.Disks['b'] = (await SimulatedSite.BeginAsync("ab", hasContainers: false)).Disks['b'];
        string[] before = [.. site.Disks['b'].Objects.Keys];
        site.Write(13);
        Assert.That(await site.RunOnceAsync(), Is.False);
        Assert.That(await site.ReleaseAsync(), Is.Zero);
        Assert.That(() => site.InitAsync(), Throws.TypeOf<NodeException>().With.Message.Contain("different archives"));
        Assert.That(site.Disks['b'].Objects.Keys, Is.EqualTo(before));
    }

    [Test]
    public async Task Init_WhenTheOnlyStoreWithTheArchiveIsAway_BeginsNoOtherArchive()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        (site.Disks['a'], site.Disks['b'].CallsLeft) = (new SimulatedStore(), 0);
        Assert.That(() => site.InitAsync("a"), Throws.TypeOf<NodeException>());
        Assert.That(site.Disks['a'].Objects, Is.Empty);
    }

    [Test]
    public async Task Node_WithOtherStores_OnlyRecallsUntilInit([Values("ba", "a")] string names)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        _ = await site.ReleaseAsync();
        site.Names = names;
        site.Write(13);
        Assert.That(site.RunOnceAsync, Throws.TypeOf<StoreException>().With.Message.Contain("same stores"));
        Assert.That(await site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
        _ = await site.InitAsync();
        Assert.That(await site.RunOnceAsync());
        Assert.That(await site.ListIntactAsync('a'), Has.Count.EqualTo(4));
    }

    [Test]
    public async Task Archivers_WithOtherPolicies_ReleaseNothing()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        await new MoverGroup(site.Contents.Store, SimulatedVolume.Fsid, "two", site.Time) { Policies = "other" }
            .BeatAsync(new(), None);

        _ = await site.RunOnceAsync();

        Assert.That(site.Said, Has.Some.Contain("release no files"));
    }

    [Test]
    public async Task Init_WithoutTheOnlyFilledStore_IsRefusedUnlessItIsAbandoned([Values] bool hasContainers)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        _ = await site.ReleaseAsync();
        (site.Disks['b'], site.Names) = (new SimulatedStore(), "ab");
        _ = await site.InitAsync();
        site.Names = "b";
        await Assert.ThatAsync(() => site.InitAsync(), Throws.TypeOf<NodeException>().With.Message.Contain("offline"));
        Assert.That(await StoreLabel.ReadAsync(site.Disks['b'], None), Is.EqualTo(new StoreLabel("b", "a b")));
        site.Abandoned = ["a"];
        Assert.That(await site.InitAsync(), Is.Empty);
    }

    [Test]
    public async Task Volume_OfAnotherArchive_IsRefusedUntilItIsTakenOver()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var stranger = new SimulatedVolume { OtherMark = ("other", 1) };
        Assert.That(
            () => ArchiveAccess.RequireAsync(stranger, site.Contents.Store, None),
            Throws.TypeOf<NodeException>().With.Message.Contain("\"stores\""));

        site.Volume.OtherMark = ("other", (await site.Volume.GetSpaceAsync(None)).CommittedSeq);
        site.Write(13);
        Assert.That(site.RunOnceAsync, Throws.TypeOf<StoreException>().With.Message.Contain("--take-over"));
        await ArchiveAccess.TakeOverAsync(site.Volume, site.Contents.Store, None);
        Assert.That(await site.RunOnceAsync());
        Assert.That((await site.ListIntactAsync('a')).Last(), Is.EqualTo(13));
    }
}
