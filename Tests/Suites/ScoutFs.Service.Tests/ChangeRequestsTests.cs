using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Hosting;
using ScoutFs.Service.Admin;
using ScoutFs.Service.Changes;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

internal sealed class ChangeRequestsTests
{
    [Test]
    [CancelAfter(60_000)]
    public async Task ThawById_WithAnyIdButThePrintedOne_LeavesTheVolumeFrozen(CancellationToken end)
    {
        var (meta, data) = await TestNode.FormatAsync();
        await using var node = (await StandaloneNode.StartAsync(
            meta, data, new() { Settle = TimeSpan.Zero }, TimeProvider.System, new Prng(1), end)).Node!;
        string text = await new ChangeRequests(node, meta, new() { Kind = ChangeKind.Freeze }).RunAsync(end);
        Assert.That(text, Does.Match("\nID: [0-9a-f]{16}$"));

        foreach (string wrong in (string[])["", "x", "0", "1"])
            await Assert.ThatAsync(() => ThawAsync(wrong), Throws.Exception.With.Message.Contains("Do not rely on"));
        Assert.That(node.Mount.IsFrozen);
        Assert.That(await ThawAsync(text[^16..]), Does.Contain("is thawed"));

        Task<string> ThawAsync(string id) =>
            new ChangeRequests(node, meta, new() { Kind = ChangeKind.ThawById, Subject = id }).RunAsync(end);
    }

    [Test]
    [CancelAfter(120_000)]
    public async Task Change_ThatSkipsAMount_NamesIt(CancellationToken end)
    {
        await using var cluster = await GrpcCluster.CreateAsync(slots: 1);
        var (node, other) = ((await cluster.MountAsync(0)).Node, (await cluster.MountAsync(null)).Node);
        node.Changes.Forwarded = static request => Task.FromResult(AdminMessage.Done(request.Text));
        other.Changes.Forwarded = static request => Task.FromResult(AdminMessage.Skipped(request.Text));
        var linuxNodes = new LinuxNodesSetting(node.Fs, node, TimeProvider.System);

        string[] results =
        [
            await RunAsync(new() { Kind = ChangeKind.Renew }),
            await RunAsync(new() { Kind = ChangeKind.Revoke, Subject = "node4" }),
            await RunAsync(new() { Kind = ChangeKind.RestoreSettings }),
            await IdMapSetting.PublishAsync(node, end),
            string.Concat((await linuxNodes.ChangeAsync(new() { Allow = { "10.0.0.4" } }, end)).Item2),
        ];

        await cluster.UnmountAsync();
        Assert.That(results, Has.All.Match($@"Not asked: [\d.]+ \(mount {other.Rid:x16}\)\."));

        Task<string> RunAsync(ClusterChange change) => new ChangeRequests(node, cluster.Meta, change).RunAsync(end);
    }

    [Test]
    [CancelAfter(60_000)]
    public async Task Freeze_WhoseCallerHasGivenUp_IsThawed(CancellationToken end)
    {
        var (meta, data) = await TestNode.FormatAsync();
        await using var node = (await StandaloneNode.StartAsync(
            meta, data, new() { Settle = TimeSpan.Zero }, TimeProvider.System, new Prng(1), end)).Node!;
        var freeze = new ChangeRequests(node, meta, new() { Kind = ChangeKind.Freeze, TimeoutS = 180 });
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Changes.FindFreezeObstacle = () =>
        {
            _ = begun.TrySetResult();
            return null;
        };

        _ = await Assert.CatchAsync<OperationCanceledException>(() => freeze.RunAsync(new(canceled: true)));
        await begun.Task.WaitAsync(end);

        // Refused while the freeze begins or lasts.
        while (!(await node.Changes.RequestAsync(new(AdminKind.Grow) { IsDry = true }, end)).IsDone)
            await Task.Delay(50, end);
        Assert.That(node.Mount.IsFrozen, Is.False);
    }

    [Test]
    [CancelAfter(60_000)]
    public async Task Freeze_WhoseCallerGivesUpWhileItIsRefused_IsNotRetried(CancellationToken end)
    {
        var (meta, data) = await TestNode.FormatAsync();
        await using var node = (await StandaloneNode.StartAsync(
            meta, data, new() { Settle = TimeSpan.Zero }, TimeProvider.System, new Prng(1), end)).Node!;
        var freeze = new ChangeRequests(node, meta, new() { Kind = ChangeKind.Freeze, TimeoutS = 180 });
        Assert.That((await node.Changes.RequestAsync(new(AdminKind.Grow) { IsDry = true }, end)).IsDone);
        Task<string>? abandoned = null;
        node.Changes.FindFreezeObstacle = () =>
        {
            // The leader refuses other changes during the dry run, and a retry would be granted after it.
            abandoned ??= freeze.FreezeAsync(new(canceled: true));
            return null;
        };

        Assert.That((await node.Changes.RequestAsync(new(AdminKind.Freeze, 1) { IsDry = true }, end)).IsDone);

        _ = await Assert.ThrowsAsync<NodeException>(() => abandoned!.WaitAsync(end));
        Assert.That(node.Mount.IsFrozen, Is.False);
    }
}
