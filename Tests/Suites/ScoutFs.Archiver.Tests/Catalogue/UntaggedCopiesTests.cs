using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Catalogue;

/// <summary>An offline file that loses the archiver's xattrs keeps its data.</summary>
internal sealed class UntaggedCopiesTests
{
    [Test]
    public async Task OfflineFile_WithoutXattrs_GetsItsCopyBack([Values] bool hasContainers, [Values] bool losesRoot)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(3));
        site.Volume.LoseXattrs(10);
        if (losesRoot)
            site.Volume.LoseXattrs(SimulatedVolume.RootIno);
        _ = await site.RunOnceAsync();
        await site.CleanAsync();
        Assert.That(await site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
    }

    [Test]
    public async Task OfflineFile_OfAVersionWithoutCopy_FailsAndGetsNoOldData([Values] bool hasContainers)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        site.Volume.Write(10, "file10", SimulatedSite.DataOf(20));
        site.Volume.ReleaseByHand(10);
        site.Volume.LoseXattrs(10);
        _ = await site.RunOnceAsync();
        await site.CleanAsync();
        Assert.That(await site.RecallAsync(10), Is.Null);
        Assert.That(site.Said, Has.Some.Contain("only other versions").And.Some.Contain("Retrying later"));
        Assert.That(await site.ListIntactAsync('a'), Has.Member(10UL));
    }

    [Test]
    public async Task Clean_WhenTheCatalogueHasALaterState_KeepsTheCopyAndItsRecord([Values] bool hasContainers)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        _ = await site.ReleaseAsync();
        var goBack = site.Volume.TakeSnapshot();
        site.Volume.Write(10, "file10", [1]);
        _ = await site.RunOnceAsync();
        goBack();
        site.Volume.LoseXattrs(10);
        await site.CleanAsync();
        _ = await site.RunOnceAsync();
        Assert.That(await site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
    }
}
