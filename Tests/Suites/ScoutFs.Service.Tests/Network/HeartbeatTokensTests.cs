using System;
using System.Collections.Generic;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Quorum;

namespace ScoutFs.Service.Tests.Network;

internal sealed class HeartbeatTokensTests
{
    private const ulong Token = 0x1234567;

    private static readonly QuorumMessage Beat = new(QuorumMessageKind.Heartbeat, From: 1, Term: 7);

    private List<QuorumMessage> _heard = null!;
    private FakeTimeProvider _clock = null!;
    private HeartbeatTokens _tokens = null!;

    [SetUp]
    public void HearOne()
    {
        (_heard, _clock) = ([], new FakeTimeProvider());
        _tokens = new HeartbeatTokens(_clock, _heard.Add);
        _tokens.Receive(Beat, Token);
        _heard.Clear();
    }

    [TestCase(100, 0)]
    [TestCase(300, 1)]
    [TestCase(19_000, 1)]
    [TestCase(20_000, 0)]
    public void Datagram_WithTheToken_CountsWhileProtectedHeartbeatsAreLate(int afterMs, int heard)
    {
        _clock.Advance(TimeSpan.FromMilliseconds(afterMs));

        Assert.That((_tokens.TryAcceptDatagram(Beat, Token), _heard.Count), Is.EqualTo((true, heard)));
    }

    [Test]
    public void Datagram_WithoutTheTokenOfItsSlot_IsNobodys()
    {
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.That(_tokens.TryAcceptDatagram(Beat, Token + 1), Is.False);
        Assert.That(_tokens.TryAcceptDatagram(Beat, 0), Is.False);
        Assert.That(_tokens.TryAcceptDatagram(Beat with { From = 2 }, Token), Is.False);
        Assert.That(_tokens.TryAcceptDatagram(Beat with { From = 2 }, 0), Is.False);
        Assert.That(_heard, Is.Empty);
    }

    // Whoever has seen a datagram knows its token.
    [Test]
    public void Datagram_ThatSaysAnythingNew_DoesNotCount()
    {
        var resignation = Beat with { Kind = QuorumMessageKind.Resignation };
        _clock.Advance(TimeSpan.FromSeconds(1));
        _ = _tokens.TryAcceptDatagram(Beat with { Term = 8 }, Token);
        _ = _tokens.TryAcceptDatagram(resignation, Token);
        Assert.That(_heard, Is.Empty);

        _tokens.Receive(resignation, Token);
        _clock.Advance(TimeSpan.FromSeconds(1));
        _ = _tokens.TryAcceptDatagram(Beat, Token);
        _ = _tokens.TryAcceptDatagram(resignation, Token);

        Assert.That(_heard, Is.EqualTo(new[] { resignation }));
    }
}
