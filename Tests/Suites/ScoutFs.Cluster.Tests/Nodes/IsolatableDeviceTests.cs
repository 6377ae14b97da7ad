using System.Linq;
using NUnit.Framework;
using ScoutFs.Cluster.Storage;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Cluster.Tests.Nodes;

internal sealed class IsolatableDeviceTests
{
    // A default implementation would hide the device's own from the engine.
    [Test]
    public void IsolatableDevice_EveryMemberOfADevice_IsForwarded() => Assert.That(
        typeof(IsolatableDevice).GetInterfaceMap(typeof(IBlockDevice)).TargetMethods
            .Where(static method => method.DeclaringType != typeof(IsolatableDevice)),
        Is.Empty);
}
