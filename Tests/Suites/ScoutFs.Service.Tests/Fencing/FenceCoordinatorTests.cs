using System;
using System.Diagnostics;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Fencing;

[CancelAfter(60_000)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class FenceCoordinatorTests
{
    private static readonly FenceRequest Request = new(
        0x123, new InetAddress { Family = 1, Addr = 0x0a000102, Port = 5000 }, FenceReason.FormerLeader);

    private readonly ListLog _log = new();
    private readonly AdjustableTime _time = new();
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("scoutfs-");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [Test]
    public async Task Fence_AgentFails_TriesAgainAndShowsWhy(CancellationToken cancellationToken)
    {
        var agent = new TestAgent();
        await using var fences = Create(agent);
        var fencing = fences.FenceAsync(Request, cancellationToken).AsTask();
        agent.Answer.SetResult(new FenceResult(false, "The outlet is unknown."));
        while (fences.Waits[0].TryCount <= 2)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(10, cancellationToken);
        }

        var status = ClusterStatusText.Of(null, fences, "/mnt/a").Fences[0];
        using (Assert.EnterMultipleScope())
        {
            Assert.That(status.Rid, Is.EqualTo(0x123));
            Assert.That(status.Address, Is.EqualTo("10.0.1.2"));
            Assert.That(status.Reason, Is.EqualTo("FormerLeader"));
            Assert.That(status.Agent, Is.EqualTo("test"));
            Assert.That(status.LastResult, Is.EqualTo("The outlet is unknown."));
            Assert.That(status.Advice, Is.EqualTo(
                "See to the test. Or power its host off, and then confirm that: "
                + "\"scoutfs fence /mnt/a 0000000000000123\"."));
            Assert.That(_log.Lines, Has.Exactly(1).Contains("The outlet is unknown."));
        }

        agent.Answer = new TaskCompletionSource<FenceResult>();
        agent.Answer.SetResult(new FenceResult(true, "Off."));
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.That(await fencing, Is.True);
        Assert.That(fences.Waits, Is.Empty);
        Assert.That(fences.FencedCount, Is.EqualTo(1));
    }

    [Test]
    public async Task Fence_LeaderGivesUp_NextOneGetsTheAnswer(CancellationToken cancellationToken)
    {
        var agent = new TestAgent();
        await using var fences = Create(agent);
        using (var timeout = new CancellationTokenSource())
        {
            var fencing = fences.FenceAsync(Request, timeout.Token).AsTask();
            await timeout.CancelAsync();
            Assert.That(async () => await fencing, Throws.InstanceOf<OperationCanceledException>());
        }

        Assert.That(fences.Waits[0].IsWanted, Is.False);
        var next = fences.FenceAsync(Request, cancellationToken).AsTask();
        Assert.That(fences.Waits[0].IsWanted, Is.True);
        agent.Answer.SetResult(new FenceResult(true, "Off."));
        Assert.That(await next, Is.True);
        Assert.That(agent.TryCount, Is.EqualTo(1), "it was under way already");
        Assert.That(fences.IsDead(Request.Rid), Is.True);
        Assert.That(await fences.FenceAsync(Request, cancellationToken), Is.True);
        Assert.That(agent.TryCount, Is.EqualTo(1), "who is cut off stays so");
    }

    [Test]
    public async Task Confirm_AgentHangs_IsEnough(CancellationToken cancellationToken)
    {
        await using var fences = Create(new TestAgent());
        var fencing = fences.FenceAsync(Request, cancellationToken).AsTask();
        _ = fences.Confirm(Request.Rid);
        Assert.That(await fencing, Is.True);
    }

    [Test]
    public async Task Fence_OnlyPersonsKnow_WaitsForOne(CancellationToken cancellationToken)
    {
        await using var fences = Create(new ManualFence());
        var fencing = fences.FenceAsync(Request, cancellationToken).AsTask();
        var status = ClusterStatusText.Of(null, fences, "/mnt/a").Fences[0];
        Assert.That(status.Tries, Is.Zero);
        Assert.That(status.Advice, Does.StartWith("Make sure that its host is off"));
        _ = fences.Confirm(Request.Rid);
        Assert.That(await fencing, Is.True);
    }

    [Test]
    public async Task Fence_ConfirmedButHarmless_IsTriedAllTheSame(CancellationToken cancellationToken)
    {
        var agent = new TestAgent { IsSafeForDeadMounts = true };
        agent.Answer.SetResult(new FenceResult(false, "The disk does not answer."));
        await using var fences = Create(agent);
        _ = fences.Confirm(Request.Rid);
        Assert.That(await fences.FenceAsync(Request, cancellationToken), Is.True);
        Assert.That(agent.TryCount, Is.EqualTo(1));
    }

    [Test]
    [Platform("Linux", Reason = "Starts sleep(1).")]
    public async Task Fence_MountOfThisHost_LogsWhichProcessItKillsAndWhy(CancellationToken cancellationToken)
    {
        using var victim = Process.Start("sleep", "60");
        var records = new LocalMountRegistry(_folder.FullName, "boot");
        using var record = records.Record(Request.Rid);
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "0000000000000123.process"),
            records.IdentityOf(victim.Id),
            cancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "0000000000000123.pid"), $"{victim.Id}", cancellationToken);
        await using var fences = Create(new ManualFence());
        var fencing = fences.FenceAsync(Request, cancellationToken).AsTask();
        await victim.WaitForExitAsync(cancellationToken);
        record!.Dispose();
        Assert.That(await fencing, Is.True);
        Assert.That(_log.Lines, Has.Exactly(1).Match($"Killing process {victim.Id} .* did not step down"));
    }

    [Test]
    public async Task Confirm_MountShowsLifeAfterwards_Expires(CancellationToken cancellationToken)
    {
        await using var fences = Create(new ManualFence());
        _ = fences.Confirm(Request.Rid);
        fences.OnAlive(Request.Rid, TimeSpan.FromHours(1));
        Assert.That(await fences.FenceAsync(Request, cancellationToken), Is.True, "That was before the confirmation.");
        Assert.That(fences.IsDeadWithoutClaim(Request.Rid), Is.False);
        fences.OnAlive(Request.Rid, TimeSpan.Zero);
        Assert.That(fences.IsDead(Request.Rid), Is.False);
    }

    [Test]
    public async Task TakeOver_AnotherNodeLeads_ExpiresButProofsStay()
    {
        await using var fences = Create(new ManualFence());
        _ = fences.Confirm(1, DeathClaimKind.TakeOver);
        fences.MarkDead(2);
        fences.OnFollowing();
        Assert.That((fences.IsDead(1), fences.IsDead(2)), Is.EqualTo((false, true)));
    }

    [Test]
    public async Task Confirm_ProcessRunsOnThisHost_IsRefused()
    {
        using var record = new LocalMountRegistry(_folder.FullName, "boot").Record(1);
        await using var fences = Create(new ManualFence());
        Assert.That((fences.Confirm(1), fences.IsDead(1)), Is.EqualTo((false, false)));
    }

    private FenceCoordinator Create(IFenceAgent agent) => new(
        new LocalMountRegistry(_folder.FullName, "boot"), areLocalImages: false, agent, _time, _log);
}
