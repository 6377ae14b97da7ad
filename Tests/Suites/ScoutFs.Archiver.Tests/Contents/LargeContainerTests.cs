using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Archiver.Tests.Contents;

/// <summary>Containers above 16 MiB work like small ones, and exist only where every archiver can read them.</summary>
internal sealed class LargeContainerTests
{
    private static readonly ulong[] All = [.. Enumerable.Range(20, 36).Select(ino => (ulong)ino)];

    [Test]
    public async Task Archive_OfFormat3_IgnoresTheContainerSize()
    {
        var site = await MakeAsync("a", format: 3);
        Assert.That(LargestOf(site, 'a'), Has.Length.InRange(15 << 20, 16 << 20));
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task Container_Above16MiB_IsReplicatedRepairedRepackedAndRecalled()
    {
        var site = await MakeAsync("ab", format: 4);
        Assert.That(LargestOf(site, 'b'), Has.Length.GreaterThan(32 << 20));
        _ = await site.ReleaseAsync();
        _ = await site.RunOnceAsync();
        LargestOf(site, 'a')[33 << 20] ^= 1;
        LargestOf(site, 'b')[16 << 20] ^= 1;
        Assert.That(await site.VerifyAsync(), Is.EqualTo((2L, 2L)));
        Assert.That(LargestOf(site, 'a').AsSpan().SequenceEqual(LargestOf(site, 'b')));

        Array.ForEach(All[..19], site.Volume.Delete);
        await site.CleanAsync();
        Assert.That(await site.ReplicateAsync());
        Assert.That(LargestOf(site, 'b'), Has.Length.InRange((16 << 20) + 1, 17 << 20));
        site.Disks['a'].CallsLeft = 0;
        foreach (ulong ino in All[19..])
        {
            Assert.That(site.Volume.Read(ino), Is.Null);
            Assert.That((await site.RecallAsync(ino)).AsSpan().SequenceEqual(DataOf(ino)));
        }
    }

    [Test]
    public void Edits_OfALargeBatch_AreSplitBetweenFiles()
    {
        var edits = Enumerable.Range(0, 9000).Select(i => ((ulong)i / 3, i)).ToList();
        Assert.That(ClientCalls.SplitEdits(edits).ToList(), Is.EqualTo(edits.Chunk(4002)));
    }

    [Test]
    public async Task Window_ThatWasEvicted_IsNotFetchedAgainAndHasNoData()
    {
        var volume = new SimulatedVolume();
        var windows = Enumerable.Range(0, 9).Select(i => new ContainerWindows.Window(
            ContainerWindows.Of(volume), _ => Task.FromResult<Stream>(new MemoryStream([(byte)i])))).ToList();
        byte[] data = [0];
        foreach (var (i, window) in windows.Index())
            Assert.That((await window.TryFillAsync(0, data, default), (int)data[0]), Is.EqualTo((true, i)));
        Assert.That(await windows[0].TryFillAsync(0, data, default), Is.False);
        Assert.That(await windows[8].TryFillAsync(1, data, default), Is.False);
    }

    private static byte[] LargestOf(SimulatedSite site, char store) =>
        site.Disks[store].Objects.Values.MaxBy(bytes => bytes.Length)!;

    private static byte[] DataOf(ulong ino) => [.. Enumerable.Repeat((byte)ino, 1_000_000)];

    private static async Task<SimulatedSite> MakeAsync(string stores, int format)
    {
        var site = await SimulatedSite.BeginAsync(stores, hasContainers: true, format);
        site.Archive = site.Archive with { ContainerSize = 1 << 30 };
        foreach (ulong ino in All)
            site.Volume.Write(ino, $"file{ino}", DataOf(ino));
        Assert.That(await site.RunOnceAsync());
        return site;
    }
}
