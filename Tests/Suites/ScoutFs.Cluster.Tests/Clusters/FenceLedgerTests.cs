using System;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cluster.Liveness;

namespace ScoutFs.Cluster.Tests.Clusters;

internal sealed class FenceLedgerTests
{
    private const ulong Peer = 1;
    private const ulong Rid = 2;

    private static readonly DeathClaim Vouch = new(Rid, DeathClaimKind.Vouch, 0);
    private static readonly DeathClaim Confirmation = new(Rid, DeathClaimKind.Confirmation, 1);

    private FakeTimeProvider _time = null!;
    private FenceLedger _ledger = null!;

    [SetUp]
    public void CreateLedger()
    {
        _time = new FakeTimeProvider();
        _ledger = new FenceLedger(_time);
    }

    [Test]
    public void Vouch_ConnectionOutlivesTheMount_CountsOnceItIsSilent()
    {
        _ledger.Receive(Peer, [Vouch]);
        _time.Advance(TimeSpan.FromSeconds(4));
        _ = _ledger.OnAlive(Rid, TimeSpan.Zero);
        _time.Advance(TimeSpan.FromSeconds(4));
        _ledger.Receive(Peer, [Vouch]);
        Assert.That((_ledger.IsVouchedFor(Rid), _ledger.IsDead(Rid)), Is.EqualTo((true, false)));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(_ledger.IsDead(Rid), Is.True);
    }

    [Test]
    public void Vouch_MountStaysAlive_NeverCountsAgain()
    {
        _ledger.Receive(Peer, [Vouch]);
        _ = _ledger.Claim(Rid, DeathClaimKind.Vouch);
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.That(_ledger.OnAlive(Rid, TimeSpan.Zero), Is.True);
        _time.Advance(TimeSpan.FromSeconds(100));
        _ledger.Receive(Peer, [Vouch]);
        Assert.That(_ledger.Claim(Rid, DeathClaimKind.Vouch), Is.False);
        Assert.That((_ledger.IsVouchedFor(Rid), _ledger.IsDead(Rid)), Is.EqualTo((false, false)));
    }

    [Test]
    public void Confirmation_RepeatedAfterASignOfLife_StaysRefutedUntilANewOne()
    {
        _ledger.Receive(Peer, [Confirmation]);
        Assert.That(_ledger.IsDead(Rid), Is.True);
        _ = _ledger.OnAlive(Rid, TimeSpan.Zero);
        _time.Advance(TimeSpan.FromSeconds(100));
        _ledger.Receive(Peer, []);
        _ledger.Receive(Peer, [Confirmation]);
        Assert.That(_ledger.IsDead(Rid), Is.False);
        _ledger.Receive(Peer, [Confirmation with { Serial = 2 }]);
        Assert.That(_ledger.IsDead(Rid), Is.True);
    }

    [Test]
    public void Confirmation_WithdrawnOrNotRepeated_Expires()
    {
        _ledger.Receive(Peer, [Confirmation]);
        _ledger.Receive(Peer, []);
        Assert.That(_ledger.IsDead(Rid), Is.False);
        _ledger.Receive(Peer, [Confirmation]);
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.That(_ledger.IsDead(Rid), Is.False);
    }

    [Test]
    public void Announced_TakeOverAndClaimsOfOthers_AreLeftOut()
    {
        _ledger.Receive(Peer, [Vouch, Confirmation]);
        _ = _ledger.Claim(Rid, DeathClaimKind.TakeOver);
        Assert.That(_ledger.Announced, Is.Empty);
    }

    [Test]
    public void IsMissing_SilentMountThatNeverReported_IsFalse()
    {
        _ledger.Receive(Peer, []);
        _ = _ledger.OnAlive(Peer, TimeSpan.Zero);
        _ = _ledger.OnAlive(Rid, TimeSpan.Zero);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.That(
            (_ledger.IsMissing(Peer), _ledger.IsMissing(Rid), _ledger.IsMissing(3)), Is.EqualTo((true, false, true)));
    }
}
