using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Ownership;

/// <summary>A store is seen as rolled back if it has lost records, and only then.</summary>
internal sealed class VolumeEpochTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    [Test]
    public async Task Store_FromABackupDuringThePassThatTaggedAFile_IsRepaired(
        [Values] bool hasContainers, [Values] bool hasData)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        var restore = BackUpBefore(site, hasData ? ObjectKind.Part : ObjectKind.Data);
        site.Write(13);
        Assert.That(await site.CommandAsync("archive file13"), Is.Zero);
        restore();

        _ = await site.RunOnceAsync();
        Assert.That(await site.ListIntactAsync('a'), Does.Contain(13UL));
        Assert.That(site.Said, Has.Some.Contain("was rolled back"));
    }

    [Test]
    [CancelAfter(60_000)]
    public async Task Store_FromABackupDuringAPassWithoutTags_IsRolledBack([Values] bool isOnce, CancellationToken end)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var disk = site.Disks['a'];
        Action? restore = null;
        int markerCount = 0;
        disk.Accepts = key =>
        {
            markerCount += key.Split("/reached/") is [_, [>= '0' and <= '9', ..]] ? 1 : 0;
            if (markerCount > 0 && ObjectKind.Part.Has(key))
                restore ??= disk.TakeBackup();
            return true;
        };
        site.Volume.Write(20, "folder", []);
        site.Volume.SetMode(20, 0x41ed);
        await (isOnce ? site.RunOnceAsync() : ServeAsync(site, () => markerCount >= 2, end));
        restore!();

        Assert.That(await (await FindAsync(site)).FindStoreRollbackAsync(end), Is.Not.Null);
        Assert.That(markerCount, Is.EqualTo(2));
    }

    [Test]
    public async Task Marker_WhoseAnnouncementASlowerArchiverOverwrote_IsNoRollback()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var disk = site.Disks['a'];
        ulong slow = await site.Volume.CommitAsync(default);
        site.Write(13);
        ulong fast = await site.Volume.CommitAsync(default);
        disk.Accepts = key => key == $"{ArchiveKeys.Reached(Fsid)}{fast}" ? throw new StoreException("Killed.") : true;
        var epoch = await FindAsync(site);
        _ = await Assert.CatchAsync<StoreException>(() => epoch.MarkAsync(fast, default));
        await disk.WriteTextAsync(ArchiveKeys.Announced(Fsid), $"{slow}", default);

        Assert.That((await site.Volume.FindMarkAsync(default)).Seq, Is.EqualTo(fast));
        Assert.That(await (await FindAsync(site)).FindStoreRollbackAsync(default), Is.Null);
        Assert.That(await new LostHistory(disk, Fsid).FindPositionAsync(default), Is.EqualTo(fast));
    }

    [Test]
    public async Task Marker_InAStoreThatDeniesDeleting_TakesNoMoreCallsOverTime()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var (disk, epoch, calls) = (site.Disks['a'], await FindAsync(site), new int[20]);
        disk.DeniesDeleting = true;
        for (int i = 0; i < calls.Length; i++)
        {
            disk.CallsLeft = int.MaxValue;
            await epoch.MarkAsync(await site.Volume.CommitAsync(default), default);
            calls[i] = int.MaxValue - disk.CallsLeft;
        }

        Assert.That(calls[^1], Is.EqualTo(calls[10]));
        disk.DeniesDeleting = false;
        await epoch.MarkAsync(await site.Volume.CommitAsync(default), default);
        Assert.That(disk.Objects.Keys.Count(key => key.Contains("/reached/", StringComparison.Ordinal)), Is.AtMost(2));
    }

    private static Task<VolumeEpoch> FindAsync(SimulatedSite site) =>
        VolumeEpoch.FindAsync(site.Volume, site.Contents.Store, default);

    private static Action BackUpBefore(SimulatedSite site, ObjectKind kind)
    {
        Action? restore = null;
        site.Disks['a'].Accepts = key =>
        {
            if (kind.Has(key))
                restore ??= site.Disks['a'].TakeBackup();
            return true;
        };
        return () => restore!();
    }

    // Runs the service until a state is reached, and for some more polls.
    private static async Task ServeAsync(SimulatedSite site, Func<bool> isReached, CancellationToken end)
    {
        var time = new SteppedTime { Calendar = site.Time };
        using var mover = site.MakeMover(time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
        var running = mover.RunAsync(stop.Token);
        int polls = 0;
        await time.StepUntilAsync(() => isReached() && ++polls > 20, end);
        await stop.CancelAsync();
        await running;
    }
}
