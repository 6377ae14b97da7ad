using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.StoreSets;

/// <summary>A failure makes "status" unhealthy for as long as its cause lasts.</summary>
internal sealed class FailureLedgerTests
{
    [TestCase("clean", 'a')]
    [TestCase("verify", 'a')]
    [TestCase("run --once", 'a')]
    [TestCase("run --once", 'b')]
    public async Task DeniedWrite_InAnyCommand_LastsUntilTheCommandSucceeds(string command, char store)
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        site.Write(13);
        site.Disks[store].Accepts = _ => throw new StoreException("Denied.") { IsDenied = true };
        Assert.That(await site.CommandAsync(command), Is.EqualTo(1));
        Assert.That(await site.CommandAsync("status"), Is.EqualTo(1));

        site.Disks[store].Accepts = _ => true;
        Assert.That(await site.CommandAsync(command), Is.Zero);
        Assert.That(await site.CommandAsync("status"), Is.Zero);
    }

    [Test]
    public async Task DeniedWrite_InACommandWithoutAVolume_LastsUntilTheCommandSucceeds()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false, StoreMark.IndexFormat);
        foreach (int exitCode in new[] { 1, 0 })
        {
            site.Disks['a'].Accepts = _ => exitCode == 0 ? true : throw new StoreException("Denied.");
            Assert.That(await site.CommandAsync("upgrade"), Is.EqualTo(exitCode));
            Assert.That(await site.CommandAsync("status"), Is.EqualTo(exitCode));
        }
    }

    [Test]
    public async Task DeniedRead_ThatWorksAgain_ClearsWithoutACommand()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Disks['a'].Opening = key => _ = ObjectKind.Data.Has(key) ? throw new StoreException("Denied.") : 0;
        Assert.That(await site.CommandAsync("verify"), Is.EqualTo(1));
        Assert.That(await site.CommandAsync("verify --quick"), Is.Zero);
        Assert.That(await site.CommandAsync("status"), Is.EqualTo(1));

        site.Disks['a'].Opening = _ => { };
        Assert.That(await site.CommandAsync("status"), Is.Zero);
    }

    [Test]
    public async Task Outage_ThatHasEnded_IsNoProblem()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        site.Disks['b'].CallsLeft = 20;
        Assert.That(await site.CommandAsync("clean"), Is.EqualTo(1));

        site.Disks['b'].CallsLeft = int.MaxValue;
        Assert.That(await site.Contents.Store.Set.Failures.ListAsync(site.Volume, default), Is.Empty);
    }

    [Test]
    public async Task FailureOfTheService_ThatRecurs_LastsUntilSuchARequestSucceeds()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var store = site.Contents.Store;
        foreach (var (works, exitCode) in new[] { (false, 0), (false, 1), (true, 0) })
        {
            site.Disks['a'].Accepts = _ => works ? true : throw new StoreException("Denied.");
            _ = await Attempt.OnStoreAsync(() => store.ProbeAsync(SimulatedVolume.Fsid, default));
            await store.Set.Failures.ReviewAsync(site.Volume, "one", default);
            Assert.That(await site.CommandAsync("status"), Is.EqualTo(exitCode));
        }
    }
}
