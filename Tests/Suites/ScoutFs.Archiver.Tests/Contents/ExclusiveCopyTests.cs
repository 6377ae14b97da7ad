using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Contents;

/// <summary>No write replaces file data with other bytes.</summary>
internal sealed class ExclusiveCopyTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;
    private const int Limit = 90_000;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Copy_UnderAKeyThatIsTaken_KeepsBoth(
        [Values(1000, 200_000)] int firstBytes, [Values(1000, 200_000)] int secondBytes)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Disks['a'].MaxObjectBytes = Limit;
        var clone = site.Volume.Clone();
        var first = await CopyAsync(site, site.Volume, [.. Enumerable.Repeat((byte)1, firstBytes)]);
        var second = await CopyAsync(site, clone, [.. Enumerable.Repeat((byte)2, secondBytes)]);
        Assert.That(second.Key, Does.StartWith(first.Key));
        Assert.That(StoreKeys.IsOfContents(second.Key));
        Assert.That(await site.Contents.FindFaultAsync(first, None), Is.Null);
        Assert.That(await site.Contents.FindFaultAsync(second, None), Is.Null);
    }

    [Test]
    public async Task Copy_Repeated_UsesTheSameObject([Values(1000, 200_000)] int bytes)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Disks['a'].MaxObjectBytes = Limit;
        var clone = site.Volume.Clone();
        var first = await CopyAsync(site, site.Volume, new byte[bytes]);
        string[] keys = [.. site.Disks['a'].Objects.Keys];
        Assert.That(await CopyAsync(site, clone, new byte[bytes]), Is.EqualTo(first));
        Assert.That(site.Disks['a'].Objects.Keys, Is.EqualTo(keys));
    }

    [Test]
    public async Task Repair_WithTheRecordedBytes_ReplacesTheObject()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var copy = await site.CopyOfAsync(10);
        await site.DamageAsync('a', 10);
        Assert.That(await site.VerifyAsync(), Is.EqualTo((1L, 1L)));
        Assert.That(await site.Contents.FindFaultAsync(copy, None), Is.Null);
    }

    [Test]
    public async Task Container_UnderAKeyThatIsTaken_IsRefused()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: true);
        var (copy, containers) = (await site.CopyOfAsync(12), new ContainerStore(site.Disks['a']));
        var member = (await containers.ReadIndexAsync(copy.Key, None))[0];
        (MemberRecord, ReadOnlyMemory<byte>)[] files = [(member, SimulatedSite.DataOf(member.Ino))];
        var writer = new ContainerWriter(site.Disks['a'], copy.Key, readsBack: true);
        var failure = await Assert.ThrowsAsync<StoreException>(
            () => writer.WriteAsync(files.ToAsyncEnumerable(), 0, None));
        Assert.That(failure.IsConflict);
        Assert.That(await site.VerifyAsync(), Is.EqualTo((0L, 0L)));
    }

    private static async Task<CopyRecord> CopyAsync(SimulatedSite site, SimulatedVolume volume, byte[] data)
    {
        volume.Write(13, "file", data);
        var contents = new ContentsArchive(volume, site.Contents.Store, readsBack: true);
        return (await contents.CopyAsync(Fsid, (await volume.FindInodeAsync(13, None))!, null, None))!;
    }
}
