using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Cleaning;

/// <summary>Cleaning deletes nothing that anybody needs.</summary>
internal sealed class CatalogueCleanerTests
{
    private static readonly TimeSpan Keep = TimeSpan.FromDays(30);

    /// <summary>A volume that went back to a snapshot has older states of files than the catalogue.</summary>
    [Test]
    public async Task Copy_WithOfflineBlocksOfTheVolume_StaysWhateverTheCatalogueSays()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();
        _ = await archive.ReleaseAsync();
        var goBack = archive.Volume.TakeSnapshot();
        archive.Volume.Write(10, "file", [4]);
        await archive.ArchiveAsync();
        goBack();
        Assert.That(archive.Volume.Read(10), Is.Null);
        for (int i = 0; i < 3; i++)
        {
            archive.Time.Advance(TimeSpan.FromDays(31));
            await CleanAsync(archive, Keep);
        }

        _ = await archive.RecallAsync(10);
        Assert.That(archive.Volume.Read(10), Is.EqualTo(new byte[] { 1, 2, 3 }));
    }

    [Test]
    public async Task File_WhoseDeletionACrashHasUndone_KeepsItsCopy()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();
        archive.Volume.Commit();

        // After the cleaning's sync, so the deletion is not committed.
        archive.Store.Opening = key =>
        {
            if (key == ArchiveKeys.Clock(SimulatedVolume.Fsid))
                archive.Volume.Delete(10);
        };
        Assert.That((await CleanAsync(archive, Keep)).DeletedCount, Is.EqualTo(1));
        archive.Store.Opening = _ => { };
        archive.Volume.Crash();
        archive.Time.Advance(TimeSpan.FromDays(31));
        await CleanAsync(archive, Keep);
        Assert.That(archive.Store.Objects.Keys, Has.Member((await FindLastAsync(archive))!.Copy?.Key));
    }

    [Test]
    public async Task Copies_ThatAnotherVolumeWasRebuiltFrom_AreNeverDeleted()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();
        archive.Volume.Delete(10);
        await CleanAsync(archive, Keep);
        await VolumeRecord.AddHeirAsync(archive.Store, SimulatedVolume.Fsid, 0xdef, CancellationToken.None);
        archive.Time.Advance(TimeSpan.FromDays(31));
        await CleanAsync(archive, Keep);
        Assert.That(archive.Store.Objects.Keys, Has.Some.Contain("/contents/"));
    }

    /// <summary>A merge that began before two cleanings ends after them, and writes what was just forgotten.</summary>
    [Test]
    public async Task Merge_BesideCleanings_BringsNoDeletedFileBack()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();
        archive.Volume.Delete(10);
        var (key, bytes) = archive.Store.Objects.Single(
            item => item.Key.Contains("/catalogue/", StringComparison.Ordinal));
        for (int i = 0; i < 2; i++)
        {
            await CleanAsync(archive, TimeSpan.Zero);
            archive.Time.Advance(TimeSpan.FromSeconds(10));
        }

        Assert.That(archive.Store.Objects.Keys, Has.None.Contain("/contents/"));
        await using (var writer = archive.Store.Create(key, bytes.Length))
        {
            await writer.WriteAsync(bytes, CancellationToken.None);
            await writer.CompleteAsync(CancellationToken.None);
        }

        Assert.That((await FindLastAsync(archive))!.IsGone);

        // And all of it is forgotten in the end.
        archive.Time.Advance(TimeSpan.FromDays(10));
        await CleanAsync(archive, TimeSpan.Zero);
        Assert.That(await FindLastAsync(archive), Is.Null);
    }

    [Test]
    public async Task Part_ThatIsDamaged_StaysWhileTheRestIsCleaned()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "kept", [1]);
        await archive.ArchiveAsync();
        string part = archive.Store.Objects.Keys.Single(key => key.Contains("/catalogue/", StringComparison.Ordinal));
        archive.Store.Damage(part);
        archive.Volume.Write(11, "deleted", [2]);
        await archive.ArchiveAsync();
        archive.Volume.Delete(11);
        await CleanAsync(archive, Keep);
        archive.Time.Advance(TimeSpan.FromDays(31));
        await CleanAsync(archive, Keep);
        Assert.That(archive.Store.Objects.Keys, Has.Member(part).And.One.Contain("/contents/"));
    }

    [Test]
    public async Task Cleaning_ThatFailsAtAnyCall_LeavesItsCopiesToTheNext([Values] bool hasContainers)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        var disk = site.Disks['a'];
        for (ulong ino = 10; ino < 13; ino++)
            site.Volume.Delete(ino);
        await CleanOnceAsync();
        var restore = disk.TakeBackup();
        for (int calls = 0, left = -1; left < 0; calls++)
        {
            restore();
            disk.CallsLeft = calls;
            await CleanOnceAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (left, disk.CallsLeft) = (disk.CallsLeft, int.MaxValue);
            await CleanOnceAsync();
            Assert.That(disk.Objects.Keys, Has.None.Match("/(contents|indexes|expired)/"), $"after {calls} calls");
        }

        Task CleanOnceAsync()
        {
            site.Time.Advance(TimeSpan.FromSeconds(1));
            return new CatalogueCleaner(site.Volume, site.Contents.Store, new(default, default), site.Time)
                .CleanAsync(SimulatedVolume.Fsid, isDry: false, null, CancellationToken.None);
        }
    }

    private static Task<CleanResult> CleanAsync(SimulatedArchive archive, TimeSpan keep) =>
        new CatalogueCleaner(archive.Volume, archive.Store, new CleanSettings(TimeSpan.Zero, keep), archive.Time)
        {
            TrustsClock = true,
        }.CleanAsync(SimulatedVolume.Fsid, isDry: false, null, CancellationToken.None);

    private static async Task<InodeRecord?> FindLastAsync(SimulatedArchive archive)
    {
        var parts = await CatalogueReader.ListAsync(archive.Store, SimulatedVolume.Fsid, CancellationToken.None);
        return await CatalogueReader.ReadAsync(archive.Store, parts, null, CancellationToken.None)
            .LastOrDefaultAsync(record => record.Ino != SimulatedVolume.RootIno);
    }
}
