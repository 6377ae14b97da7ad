using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Verifying;

/// <summary>Verifying finds what volume, catalogue and store disagree on, and repairs it.</summary>
internal sealed class ArchiveCheckTests
{
    private static readonly (long, long) Clean = (0, 0);
    private static readonly (long, long) Repaired = (1, 1);

    [Test]
    public async Task Changes_NotYetArchived_AreNoFaults()
    {
        var archive = await MakeAsync();
        archive.Volume.Rename(10, "renamed");
        archive.Volume.Write(5000, "new", [4]);
        string[] before = [.. archive.Store.Objects.Keys];
        Assert.That(await archive.VerifyAsync(), Is.EqualTo(Clean));
        Assert.That(archive.Store.Objects.Keys, Is.EqualTo(before));
    }

    [Test]
    public async Task Copy_OfAnOnlineFile_IsRepaired([Values] bool isMissing)
    {
        var archive = await MakeAsync();
        string key = archive.KeysIn("contents").Single();
        archive.Store.Damage(key);
        if (isMissing)
            await archive.Store.DeleteAsync(key, CancellationToken.None);
        Assert.That(await archive.VerifyAsync(), Is.EqualTo(Repaired));
        Assert.That(archive.Said.Single(), Does.StartWith("Inode 10 (file)"));
        Assert.That(archive.Store.Objects[key], Is.EqualTo(new byte[] { 1, 2, 3 }));
    }

    [Test]
    public async Task Copy_OfAnOfflineFile_IsReportedAndLeftAsItIs()
    {
        var archive = await MakeAsync();
        _ = await archive.ReleaseAsync();
        string key = archive.KeysIn("contents").Single();
        archive.Store.Damage(key);
        Assert.That(await archive.VerifyAsync(), Is.EqualTo((1L, 0L)));
        Assert.That(archive.Said.Single(), Does.Contain("(file)").And.Contain("offline"));
        Assert.That(archive.Store.Objects[key], Is.EqualTo(new byte[] { 0, 2, 3 }));
    }

    [Test]
    public async Task Repair_ThatCannotBeReplicated_IsAFault()
    {
        var site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        var restore = site.Disks['a'].TakeBackup();
        site.Volume.Rename(10, "renamed");
        await site.ArchiveAsync();
        restore();
        site.Disks['b'].Accepts = key => ObjectKind.Part.Has(key) ? throw new StoreException("It is full.") : true;

        Assert.That(await site.VerifyAsync(), Is.EqualTo((2L, 1L)));
        Assert.That(site.Said[^1], Does.StartWith("The store \"b\" is not up to date"));
    }

    [Test]
    public async Task Record_ThatTheStoreHasLost_IsWrittenAgain([Values] bool isOffline)
    {
        var archive = await MakeAsync();
        var restore = archive.Store.TakeBackup();
        archive.Volume.Rename(10, "renamed");
        await archive.ArchiveAsync();
        if (isOffline)
            _ = await archive.ReleaseAsync();
        restore();
        Assert.That(await archive.VerifyAsync(), Is.EqualTo(Repaired));
        Assert.That(await archive.VerifyAsync(), Is.EqualTo(Clean));
    }

    [Test]
    public async Task File_WithoutACopy_IsQueuedAgain()
    {
        var archive = await MakeAsync();
        archive.Archive = archive.Archive with { Exclude = ["*.raw"] };
        archive.Volume.Write(11, "a.raw", [4]);
        await archive.ArchiveAsync();
        await archive.ArchiveAsync();
        Assert.That(await archive.VerifyAsync(), Is.EqualTo(Clean));
        archive.Archive = archive.Archive with { Exclude = [] };
        Assert.That((await archive.VerifyAsync()).Faults, Is.EqualTo(1));
        await archive.ArchiveAsync();
        Assert.That(archive.KeysIn("contents"), Has.Length.EqualTo(2));
    }

    [Test]
    public async Task Part_ThatIsAcknowledgedAndDropped_LeavesItsFilesOnline()
    {
        var archive = new SimulatedArchive();
        archive.Store.Accepts = key => !key.Contains("/catalogue/", StringComparison.Ordinal);
        archive.Volume.Write(10, "file", [1]);
        _ = await Assert.ThrowsAsync<StoreException>(() => archive.ArchiveAsync());
        Assert.That(await archive.ReleaseAsync(), Is.Zero);
    }

    [Test]
    public async Task Verify_WithACorruptLeaf_ChecksTheOtherFiles()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        await site.DamageAsync('a', 10);
        (site.Volume.CorruptGroup, site.Volume.Oversized) = (0, 11);

        // A repair of the catalogue must not end without those inodes.
        _ = await Assert.ThrowsAsync<VolumeCallException>(
            async () => await site.Volume.ListAllInodesAsync(0, default).ToListAsync());
        Assert.That(await site.VerifyAsync(), Is.EqualTo((2L, 1L)));
    }

    private static async Task<SimulatedArchive> MakeAsync()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();
        await archive.ArchiveAsync();
        return archive;
    }
}
