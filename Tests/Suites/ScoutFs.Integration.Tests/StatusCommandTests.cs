using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;

namespace ScoutFs.Integration.Tests;

internal sealed class StatusCommandTests
{
    [TestCase("/mnt/a", null, true)]
    [TestCase("/mnt/a", "/mnt/a", true)]
    [TestCase("/mnt/a", "/mnt/b", false)]
    [TestCase(null, "/mnt/b", true)]
    public void FindUnresponsive_NodeTimedOut_FailsIfItMayServeTheMount(string? served, string? asked, bool fails)
    {
        string path = NodeSockets.PathOf(served is null ? "configured" : NodeSockets.NameOf(served));
        var node = new FoundNode(path, null, "No answer.");
        Assert.That(StatusCommand.FindUnresponsive([node], asked), Is.Null, "It has exited.");
        Assert.That(
            StatusCommand.FindUnresponsive([node with { IsUnresponsive = true }], asked)?.Message,
            fails ? Does.Contain(path).And.Contain("does not respond") : Is.Null);
    }
}
