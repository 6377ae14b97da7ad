using System.IO;
using NUnit.Framework;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Which faults cut a mount off.</summary>
internal sealed class FuseConnectionTests
{
    [Test]
    public void Fault_OfTheEngineAlone_IsTakenForABrokenVolume()
    {
        var outside = Assert.Catch(() => File.ReadAllText("/proc/none/of/these"))!;
        var inodes = new OpenInodes(new());
        inodes.Open(1);
        var inside = Assert.Catch(() => inodes.Read(0, []))!;
        Assert.That(InvariantException.IsOfEngine(outside), Is.False);
        Assert.That(InvariantException.IsOfEngine(new InvariantException("A condition.")), Is.True);
        Assert.That(inside, Is.Not.InstanceOf<InvariantException>());
        Assert.That(InvariantException.IsOfEngine(inside), Is.True);
    }
}
