using System.Collections.Generic;
using NUnit.Framework;
using ScoutFs.Cluster.Shares;
using ScoutFs.Volume.Locking;
using static ScoutFs.Volume.Locking.ShareBits;

namespace ScoutFs.Cluster.Tests.Shares;

/// <summary>The leader's table of share modes, message by message.</summary>
internal sealed class ShareServerTests
{
    /// <summary>The rule of NTFS, written apart from the server's.</summary>
    public static bool Exclude(ShareBits one, ShareBits other) => Denies(one, other) || Denies(other, one);

    [Test]
    public void Request_BesideAnyUseOfAnotherMount_FollowsTheRuleOfNtfs()
    {
        for (var held = Reads; held <= All; held++)
        {
            for (var wanted = Reads; wanted <= All; wanted++)
            {
                var (server, port) = Start(held);
                server.OnRequest(2, 1, Of(wanted));
                server.OnRecalled(1, Of(held));
                port.Expect(Exclude(held, wanted) ? ["recall 1", "2 gets None"] : [$"2 gets {wanted}"]);
            }
        }
    }

    [Test]
    public void Request_ForOwnFileOrAnotherStream_AsksNobody()
    {
        var (server, port) = Start(All);
        server.OnRequest(1, 1, Of(All));
        server.OnRequest(2, 1, new ShareClaim(new ShareKey(7, Stream: 1), All));
        port.Expect("1 gets All", "2 gets All");
    }

    [Test]
    public void Requests_BehindARecall_AreAnsweredInOrder()
    {
        var (server, port) = Start(All);
        server.OnRequest(2, 1, Of(Writes));
        server.OnRequest(1, 1, Of(Reads));
        server.OnRequest(3, 1, Of(DeniesWriting));
        port.Expect("recall 1");
        server.OnRecalled(1, Of(None));
        port.Expect("2 gets Writes", "1 gets Reads", "recall 2");
    }

    // The file may have been closed between the first answer and the second request.
    [Test]
    public void Request_ThatCameDuringARecall_IsNotRefusedByItsAnswer()
    {
        var (server, port) = Start(All);
        server.OnRequest(2, 1, Of(Reads));
        server.OnRequest(3, 1, Of(Reads));
        server.OnRecalled(1, Of(All));
        server.OnRecalled(1, Of(None));
        port.Expect("recall 1", "2 gets None", "recall 1", "3 gets Reads");
    }

    [Test]
    public void Report_ThatCrossesARecall_DoesNotStandForItsAnswer()
    {
        var (server, port) = Start(All);
        server.OnRequest(2, 1, Of(Reads));
        server.OnReport(1, Of(None));
        port.Expect("recall 1");
        server.OnRecalled(1, Of(None));
        port.Expect("2 gets Reads");
        server.OnReport(2, Of(None));
        Assert.That(server.FileCount, Is.Zero);
    }

    [Test]
    public void Reclaim_OfWaiterAndHolder_LetsTheNextOneIn()
    {
        var (server, port) = Start(All);
        server.OnRequest(2, 1, Of(All));
        server.OnRequest(3, 1, Of(All));
        server.Reclaim(2);
        server.Reclaim(1);
        port.Expect("recall 1", "3 gets All");
        server.Reclaim(3);
        Assert.That(server.FileCount, Is.Zero);
    }

    [Test]
    public void Request_DuringRecovery_MeetsWhatIsReportedLater()
    {
        var (server, port) = Start(None);
        server.Hold();
        server.OnRequest(2, 1, Of(Reads));
        server.OnReport(1, Of(All));
        port.Expect();
        server.Release();
        port.Expect("recall 1");
    }

    private static bool Denies(ShareBits one, ShareBits other) =>
        (one.HasFlag(DeniesReading) && other.HasFlag(Reads)) || (one.HasFlag(DeniesWriting) && other.HasFlag(Writes))
        || (one.HasFlag(DeniesDeleting) && other.HasFlag(Deletes));

    private static ShareClaim Of(ShareBits bits) => new(new ShareKey(7), bits);

    private static (ShareServer Server, Port Port) Start(ShareBits ofFirstMount)
    {
        var port = new Port();
        var server = new ShareServer(port);
        server.OnReport(1, Of(ofFirstMount));
        return (server, port);
    }

    private sealed class Port : IShareServerPort
    {
        private readonly List<string> _sent = [];

        public void ReplyToShare(ulong rid, ulong requestId, ShareClaim granted) =>
            _sent.Add($"{rid} gets {granted.Bits}");

        public void RefuseShare(ulong rid, ulong requestId, ulong holderRid, ShareBits held) =>
            _sent.Add($"{rid} gets {None}");

        public void RecallShare(ulong rid, ShareKey key) => _sent.Add($"recall {rid}");

        public void Expect(params string[] sent)
        {
            Assert.That(_sent, Is.EqualTo(sent));
            _sent.Clear();
        }
    }
}
