using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests.Devices;

public sealed partial class RawBlockDeviceTests
{
    [Test]
    [Platform("Win")]
    public async Task Open_FileWithTheLongPathPrefix_IsAnImage()
    {
        MakeImage("a.img");
        await using var device = TestDisk.OpenPath(@"\\?\" + At("a.img"), DeviceOpenOptions.ForWriting);
        Assert.That(device.IsImage, Is.True);
    }
}
