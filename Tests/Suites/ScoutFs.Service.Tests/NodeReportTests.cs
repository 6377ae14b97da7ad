using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Client;

namespace ScoutFs.Service.Tests;

public sealed class NodeReportTests
{
    [Test]
    public async Task GetNodeReport_AfterIsolation_HasTheReasonAndTheSameDisks()
    {
        await using var service = await TestService.StartAsync();
        using var volume = await ScoutFsVolume.ConnectAsync(service.Client.SocketPath);
        var healthy = await volume.GetNodeReportAsync();

        service.Node.Mount!.Isolate("The disk was removed.");
        while (service.Node.Condition.Message.Length == 0)
            await Task.Delay(10);
        var isolated = await volume.GetNodeReportAsync();

        Assert.That(healthy.Problems, Is.Empty);
        Assert.That(healthy.MetadataDiskId, Does.Match("^[0-9a-f]{8}-[0-9a-f]{16}$"));
        Assert.That(isolated.DataDiskId, Is.EqualTo(healthy.DataDiskId).And.Not.EqualTo(healthy.MetadataDiskId));
        Assert.That(isolated.Problems, Has.One.Contains("The disk was removed."));
        Assert.That(isolated.ProblemCodes, Is.EqualTo(["mount-isolated"]));
    }

    [Test]
    public async Task GetNodeReport_AfterLostWrites_HasThemWithTheirOwnCode()
    {
        await using var service = await TestService.StartAsync();
        using var volume = await ScoutFsVolume.ConnectAsync(service.Client.SocketPath);
        service.FrontEnd.Problems = [("writes-lost", "Changes were not written.")];

        var report = await volume.GetNodeReportAsync();

        Assert.That(report.Problems, Is.EqualTo([service.Node.Condition.Message]));
        Assert.That(report.ProblemCodes, Is.EqualTo(["writes-lost"]));
    }
}
