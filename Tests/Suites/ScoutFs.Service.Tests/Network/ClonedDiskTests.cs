using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>The comparison of disks over real connections.</summary>
internal sealed class ClonedDiskTests
{
    [TestCase(1)]
    [TestCase(null)]
    public async Task Mount_WithACloneOfTheDataDisk_IsRefused(int? slot)
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 2);
        var leader = await cluster.MountAsync(0);

        var (error, _, message) = await cluster.TryMountCloneAsync(slot);

        Assert.That(error, Is.EqualTo(FsError.Invalid), message);
        Assert.That(message, Does.Contain("data device").And.Contain("a clone or snapshot"));
        Assert.That(leader.Node.LedMembers, Has.Count.EqualTo(1));
        await cluster.UnmountAsync();
    }

    [Test]
    public async Task Mount_UnderAnEarlierRelease_JoinsAndSaysWhatIsNotProven()
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 2);
        cluster.ComparesDisks = false;
        _ = await cluster.MountAsync(0);
        cluster.ComparesDisks = true;

        _ = await cluster.MountAsync(1);

        Assert.That(cluster.Log.Lines, Has.Some.Contains("not proven that it uses the data device"));
        await cluster.UnmountAsync();
    }
}
