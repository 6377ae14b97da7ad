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
