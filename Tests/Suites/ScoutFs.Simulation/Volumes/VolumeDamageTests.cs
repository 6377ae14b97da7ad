using System.Linq;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Simulation.Volumes;

public sealed class VolumeDamageTests
{
    [Test]
    public void Damage_OfGoldenVolumes_HangsAndBreaksNothing([SampledRange(1, 70, Usual = 4)] int seed)
    {
        var result = DamageMachine.Run((ulong)seed);

        Assert.That(result.Failure, Is.Null);
    }

    // A free extent in one of its indexes only; a file whose blocks are free already; one in a wrong class of sizes.
    [TestCase("g1-basic", 1041UL, "64:1 152:7 145:6")]
    [TestCase("g1-basic", 9261UL, "24714:4 30136:1 27490:1")]
    [TestCase("g0-empty", 1028UL, "133:0 55645:7 10481:0 26396:5")]
    public void Damage_ThatLeadersMeet_LetsTheMountLeave(string volume, ulong blkno, string bits)
    {
        var flips = bits.Split(' ').Select(static flip => flip.Split(':')).Select(
            static flip => (int.Parse(flip[0]), int.Parse(flip[1])));

        var result = DamageMachine.Run(volume, blkno, [.. flips]);

        Assert.That(result.Failure, Is.Null);
    }
}
