using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cli.Bridge;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;

namespace ScoutFs.Integration.Tests;

/// <summary>Which node a cmdlet talks to.</summary>
[Platform("Linux")]
internal sealed class BridgeNodesTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    // A script mounts several volumes within the time that an answer counts as fresh.
    [Test]
    public async Task Find_OfAVolumeMountedAMomentAgo_FindsIt()
    {
        TestDisk.RequireRoot();
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        using var images = await CliImages.FormattedAsync();
        string directory = images.InDirectory("mnt");
        _ = Directory.CreateDirectory(directory);
        using var byMount = new BridgeNodes(new FakeTimeProvider());
        using var byFile = new BridgeNodes(new FakeTimeProvider());
        _ = await byMount.FindAllAsync(None);
        _ = await byFile.FindAllAsync(None);
        _ = (await CliRun.RunAsync("mount", images.Meta, images.Data, directory)).Expect(0);
        try
        {
            Assert.That((await byMount.FindAsync(directory, null, None)).MountPoint, Is.EqualTo(directory));
            Assert.That((await byFile.FindOfFileAsync(Path.Combine(directory, "f"), None)).Path, Is.EqualTo("f"));
        }
        finally
        {
            _ = (await CliRun.RunAsync("umount", directory)).Expect(0);
            CliSession.DeleteLog(directory);
        }
    }
}
