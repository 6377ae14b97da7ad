using System.Collections.Generic;
using System.IO;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Hosting;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.WinFsp.Host;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>The flush of the system cache before an unmount.</summary>
internal sealed class VolumeFlushTests : MountedFixture
{
    [TestCase("X:", @"\\.\X:")]
    [TestCase(@"\\.\X:", @"\\.\X:")]
    [TestCase(@"C:\archive", @"\\?\GLOBALROOT\Device\Volume{1}")]
    public void DeviceOf_MountPoint_IsItsVolume(string mountPoint, string device) =>
        Assert.That(VolumeFlush.DeviceOf(mountPoint, static _ => @"\Device\Volume{1}\"), Is.EqualTo(device));

    [Test]
    public void DeviceOf_OrdinaryDirectory_Fails() => Assert.That(
        static () => VolumeFlush.DeviceOf(@"C:\archive", static _ => @"\Device\HarddiskVolume2\archive"),
        Throws.TypeOf<IOException>());

    [Test]
    public async Task Unmount_WithTheSystemCache_FlushesAndSurvivesAFailure(
        [Values("X:", @"C:\archive")] string mountPoint)
    {
        SimulatedHost.Install();
        var flushed = new List<string>();
        var mount = await WinFspMount.StartAsync(
            Fs, new WinFspOptions { MountPoint = mountPoint, IsCached = true }, NullLogger.Instance, None);
        mount.FlushVolume = path =>
        {
            flushed.Add(path);
            throw new IOException("The device is not ready");
        };
        await mount.DisposeAsync();
        Assert.That(flushed, Is.EqualTo(new[] { mountPoint }));
    }
}
