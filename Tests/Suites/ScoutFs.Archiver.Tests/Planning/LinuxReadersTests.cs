using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Planning;

/// <summary>Releasing on a volume that allows kernel-module nodes.</summary>
internal sealed class LinuxReadersTests
{
    [Test]
    public async Task Release_BesideLinuxNodes_NeedsTheSetting()
    {
        var archive = new SimulatedArchive();
        archive.Volume.MayHaveLinuxNodes = true;
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();

        Assert.That(await archive.ReleaseAsync(), Is.Zero);
        Assert.That(archive.Volume.Read(10), Is.EqualTo(new byte[] { 1, 2, 3 }));
        Assert.That(archive.Said, Has.One.Contain("release.linuxReadersServed"));

        archive.Release = archive.Release with { AreLinuxReadersServed = true };
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(1), "It was copied before.");
    }

    [Test]
    public async Task Release_WhenANodeIsAllowedMeanwhile_Stops()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();
        archive.Volume.AfterDescription = () => archive.Volume.MayHaveLinuxNodes = true;

        Assert.That(await archive.ReleaseAsync(), Is.Zero);
    }
}
