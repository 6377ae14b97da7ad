using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Shares;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Shares;

/// <summary>What share modes make a mount send.</summary>
internal sealed class ShareClientTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly ShareClaim Reading = new(new ShareKey(1), ShareBits.Reads);

    [Test]
    public async Task Opens_OfOneFile_AskOnceUntilItIsRecalled()
    {
        var (client, sent) = Start();
        var first = client.AcquireAsync(Reading, None);
        client.OnReply(1, Reading.Bits);
        Assert.That(client.OnRecall(Reading.Key), Is.EqualTo(Reading), "right behind the grant");
        Assert.That(await first, Is.EqualTo(FsError.None));
        client.Release(Reading);
        var second = client.AcquireAsync(Reading, None);
        Assert.That(sent, Has.Count.EqualTo(1));
        Assert.That(await second, Is.EqualTo(FsError.None));
        client.Release(Reading);

        Assert.That(client.OnRecall(Reading.Key).Bits, Is.EqualTo(ShareBits.None));
        var third = client.AcquireAsync(Reading, None);
        client.OnReply(2, ShareBits.None);
        Assert.That(await third, Is.EqualTo(FsError.WouldBlock));
    }

    [Test]
    public async Task Grant_AfterALeaderChange_StaysOnlyIfALeaderHasCheckedIt([Values] bool isChecked)
    {
        var (client, sent) = Start();
        var asking = client.AcquireAsync(Reading, None);
        if (isChecked)
            client.OnReply(1, Reading.Bits);
        else
            client.OnNewLeader(isServed: false);
        Assert.That(await asking, Is.EqualTo(FsError.None));
        client.Release(Reading);

        client.OnNewLeader(isServed: true);
        Assert.That(sent.Contains((WireCommand.ShareReport, Reading)), Is.EqualTo(isChecked));
        Assert.That(client.TryAcquire(Reading), Is.EqualTo(isChecked));
    }

    [Test]
    public async Task Grant_ForWhoHasGivenUp_IsNoUse()
    {
        var (client, _) = Start();
        var error = await client.AcquireAsync(Reading, new CancellationToken(canceled: true));
        client.OnReply(1, Reading.Bits);
        Assert.That((error, client.OnRecall(Reading.Key).Bits), Is.EqualTo((FsError.Cancelled, ShareBits.None)));
    }

    [Test]
    public async Task OldestFile_OfTooMany_IsGivenUpBeforeItIsAskedForAgain()
    {
        var (client, sent) = Start();
        for (ulong ino = 1; ino <= ShareClient.IdleLimit + 1; ino++)
        {
            client.AcquireNew(Reading with { Key = new ShareKey(ino) });
            client.Release(Reading with { Key = new ShareKey(ino) });
        }

        Assert.That(sent, Has.Count.EqualTo(ShareClient.IdleLimit / WireShare.MaxRows));
        var again = client.AcquireAsync(Reading, None);
        Assert.That(sent.TakeLast(2), Is.EqualTo(new[]
        {
            (WireCommand.ShareReport, Reading with { Bits = ShareBits.None }), (WireCommand.Share, Reading),
        }));
        client.End();
        Assert.That(await again, Is.EqualTo(FsError.Isolated));
    }

    // Of each frame the last row is kept.
    private static (ShareClient Client, List<(WireCommand, ShareClaim)> Sent) Start()
    {
        var sent = new List<(WireCommand, ShareClaim)>();
        var client = new ShareClient(new Lock(), Send);
        client.OnNewLeader(isServed: true);
        return (client, sent);

        ulong Send(WireCommand command, ReadOnlySpan<byte> payload)
        {
            sent.Add((command, ShareRows.FromWire(payload[^Disk.SizeOf<WireShare>()..])));
            return (ulong)sent.Count;
        }
    }
}
