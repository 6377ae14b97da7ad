using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Change notices in simulated clusters.</summary>
internal sealed class ChangeNoticeTests
{
    private static readonly ChangeNotice Notice = new(NoticeKind.Extended, Ino: 7, SizeBytes: 1000);
    private static readonly ChangeNotice Sizeless = new(NoticeKind.Truncated, Ino: 7);
    private static readonly ChangeNotice Move = new(NoticeKind.Moved, Ino: 8);
    private static readonly ChangeNotice Reconnected = new(NoticeKind.Reconnected, Ino: 0);

    [Test]
    public void Notice_Sent_CompletesWhenAllOthersHandledIt([Values] bool isWatched) => Run(async (cluster, nodes) =>
    {
        var received = new List<(int Node, ChangeNotice Notice)>();
        foreach (var (index, node) in nodes.Index())
        {
            node.Node.Fs.Notices!.SetRecipient(async notice =>
            {
                await Task.Delay(TimeSpan.FromSeconds(1 + index), cluster.Time);
                received.Add((index, notice));
                return isWatched && index == 0;
            });
        }

        Assert.That(await SendAsync(nodes[1]), Is.EqualTo(isWatched));
        Assert.That(received, Is.EqualTo(new[] { (0, Notice), (2, Notice) }));
    });

    [Test]
    public void Notice_WhenARecipientOrTheLeaderDies_Completes([Values(0, 2)] int dying) => Run(async (_, nodes) =>
    {
        nodes[dying].Node.Fs.Notices!.SetRecipient(static _ => new TaskCompletionSource<bool>().Task);
        var sent = SendAsync(nodes[1]);
        await nodes[1].Node.Fs.GetSpaceAsync(CancellationToken.None);
        Assert.That(sent.IsCompleted, Is.False);
        nodes[dying].Kill();
        Assert.That(await sent, Is.True, "nothing is known about the recipient");
    });

    [Test]
    public void Notices_OfADisconnectedMount_AreSentOnceItIsBack() => Run(async (cluster, nodes) =>
    {
        var received = Record(nodes[2]);
        await ReportWhileDisconnectedAsync(cluster, nodes[1], sender: nodes[1]);
        Assert.That(received, Is.EqualTo(new[] { Sizeless, Move }));
    });

    [Test]
    public void Mount_ThatWasDisconnected_LearnsOfThatAndOfMoves() => Run(async (cluster, nodes) =>
    {
        var received = Record(nodes[2]);
        await ReportWhileDisconnectedAsync(cluster, nodes[2], sender: nodes[1]);
        Assert.That(received, Is.EqualTo(new[] { Reconnected, Move }));
    });

    [Test]
    public void Notice_WhoseLeaderDies_ReachesAMountThatGreetsTheNextOneLater() => Run(async (cluster, nodes) =>
    {
        var late = await cluster.MountAsync(slot: null);
        var received = Record(late);
        nodes[0].Node.Fs.Notices!.SetRecipient(static _ => new TaskCompletionSource<bool>().Task);
        cluster.Network.Reject(late.Network);
        var sent = nodes[1].Node.Fs.Notices!.SendAsync(Move);
        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
        nodes[0].Kill();
        _ = await sent;
        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
        cluster.Network.Heal();
        await Task.Delay(TimeSpan.FromSeconds(20), cluster.Time);
        Assert.That(received, Is.EqualTo(new[] { Reconnected, Move }));
    });

    [Test]
    public void Notices_BehindAnOverdueOne_AreSentLater() => Run(async (cluster, nodes) =>
    {
        var received = Record(nodes[2]);
        var slow = Task.Delay(TimeSpan.FromSeconds(8), cluster.Time);
        nodes[0].Node.Fs.Notices!.SetRecipient(async _ =>
        {
            await slow;
            return false;
        });
        foreach (var notice in new[] { Notice, Move, Notice, Notice })
            await nodes[1].Node.Fs.Notices!.ReportAsync(notice);
        Assert.That(slow.IsCompleted, Is.False);
        await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time);
        Assert.That(received, Is.EqualTo(new[] { Notice, Move, Sizeless }));
    });

    private static async Task ReportWhileDisconnectedAsync(SimCluster cluster, SimMember absent, SimMember sender)
    {
        cluster.Network.Reject(absent.Network);
        await Task.Delay(TimeSpan.FromMilliseconds(200), cluster.Time);
        foreach (var notice in new[] { Notice, Move, Notice with { SizeBytes = 2000 }, Move })
            await sender.Node.Fs.Notices!.ReportAsync(notice);
        await sender.Node.Fs.ReportAsync(NoticeKind.LockRefused, ino: 9);
        cluster.Network.Heal();
        await Task.Delay(TimeSpan.FromSeconds(10), cluster.Time);
    }

    private static List<ChangeNotice> Record(SimMember node)
    {
        var received = new List<ChangeNotice>();
        node.Node.Fs.Notices!.SetRecipient(notice =>
        {
            received.Add(notice);
            return Task.FromResult(true);
        });
        return received;
    }

    private static Task<bool> SendAsync(SimMember node) => node.Node.Fs.Notices!.SendAsync(Notice);

    // The first of the three nodes leads.
    private static void Run(Func<SimCluster, SimMember[], Task> test)
    {
        var cluster = new SimCluster(1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1), cluster.MountAsync(2));
            await test(cluster, [.. nodes.OrderBy(static node => !node.Node.IsLeading)]);
            await cluster.UnmountAsync();
        });
    }
}
