using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>A backup program gets all streams of a file, or an error.</summary>
internal sealed class StreamListTests
{
    private const uint StreamClass = 22;

    [Test]
    public async Task Query_OnAnIsolatedNode_Fails()
    {
        await using var cluster = await DriveCluster.StartAsync(1, 1, NullLogger.Instance, usesNotifySessions: true);
        var drive = cluster.Drives[0];
        var parameters = new CreateParameters { Access = Rights.AllWrite, Disposition = Disposition.OpenIf };
        Assert.That(drive.Kernel.Create(@"\??\X:\file:stream", parameters, out var file).Status, Is.Zero);

        drive.Node.Isolate("The test has stopped this node.");

        Assert.That(drive.Kernel.QueryInformation(file!, StreamClass, new byte[4096]).IsSuccess, Is.False);
        await cluster.KillAsync(drive);
    }
}
