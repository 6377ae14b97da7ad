using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Service.Changes;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

internal sealed class ChangeRequestsTests
{
    [Test]
    [CancelAfter(60_000)]
    public async Task Freeze_WhoseCallerHasGivenUp_IsThawed(CancellationToken end)
    {
        var (meta, data) = await TestNode.FormatAsync();
        await using var node = (await StandaloneNode.StartAsync(
            meta, data, new() { Settle = TimeSpan.Zero }, TimeProvider.System, new Prng(1), end)).Node!;
        var freeze = new ChangeRequests(node, meta, new() { Kind = ChangeKind.Freeze });

        _ = await Assert.ThrowsAsync<OperationCanceledException>(() => freeze.RunAsync(new(canceled: true)));

        Assert.That(node.Mount.IsFrozen, Is.False);
        Assert.That(await freeze.RunAsync(end), Does.Contain("is frozen"));
    }
}
