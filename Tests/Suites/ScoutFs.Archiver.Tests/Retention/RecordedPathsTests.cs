using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Retention;

internal sealed class RecordedPathsTests
{
    [Test]
    public async Task Moves_OfMoreDirectoriesThanFitInMemory_AreAllFound([Values(21UL, 30UL, 39UL)] ulong moved)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        for (ulong ino = 20; ino < 40; ino++)
        {
            site.Volume.Write(ino, $"d{ino}", []);
            site.Volume.SetMode(ino, 0x41ed);
            site.Volume.Rename(ino, $"d{ino}", ino == 20 ? SimulatedVolume.RootIno : 20);
        }

        using var paths = new RecordedPaths(site.Volume, site.Contents.Store, SimulatedVolume.Fsid) { MaxLinks = 4 };
        for (ulong ino = 21; ino < 40; ino++)
        {
            var entry = new LinkRecord { Directory = ino, Name = "file" };
            Assert.That(await paths.ListAllAsync(entry, 0, default), Is.EqualTo([$"/d20/d{ino}/file"]));
            Assert.That(paths.LinkCount, Is.AtMost(4));
        }

        site.Volume.Rename(moved, "moved", SimulatedVolume.RootIno);
        Assert.That(await paths.TakeMovesAsync(default), Is.EqualTo([($"/d20/d{moved}", "/moved")]));
        Assert.That(await paths.TakeMovesAsync(default), Is.Empty);
    }
}
