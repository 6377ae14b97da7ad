using System;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Liveness;

namespace ScoutFs.Cluster.Tests.Clusters;

internal sealed class MountLivenessTests
{
    private static readonly TimeSpan Start = TimeSpan.FromHours(1);

    // The times are on both sides of the default timeouts.
    [TestCase("FormerLeader", 9.9, "slot", "FenceIfExited")]
    [TestCase("FormerLeader", 10, "slot", "Fence")]
    [TestCase("FormerLeader", 1.9, "others", "FenceIfExited")]
    [TestCase("FormerLeader", 2, "", "Fence")]
    [TestCase("FormerLeader", 0, "slot dead", "Fence")]
    [TestCase("FormerLeader", 0, "slot silent", "Fence")]
    [TestCase("FormerLeader", 9.9, "slot silent pulses", "FenceIfExited")]
    [TestCase("FormerLeader", 10, "slot silent pulses", "Fence")]
    [TestCase("Recovering", 29.9, "slot silent", "FenceIfExited")]
    [TestCase("Recovering", 30, "slot", "Fence")]
    [TestCase("Recovering", 29.9, "slot connected", "Wait")]
    [TestCase("Recovering", 30, "slot connected", "Fence")]
    [TestCase("Recovering", 4.9, "slot dead", "FenceIfExited")]
    [TestCase("Recovering", 5, "slot dead", "Fence")]
    [TestCase("Recovering", 0, "slot dead proven", "Fence")]
    [TestCase("Recovering", 29.9, "others", "Wait")]
    [TestCase("Disconnected", 19.9, "", "FenceIfExited")]
    [TestCase("Disconnected", 19.9, "slot others silent", "FenceIfExited")]
    [TestCase("Disconnected", 19.9, "others", "Wait")]
    [TestCase("Disconnected", 20, "others", "Fence")]
    [TestCase("Disconnected", 0, "others dead", "Fence")]
    [TestCase("Connected", 3600, "connected dead proven silent", "Wait")]
    [TestCase("Leaving", 3600, "slot dead proven silent", "Wait")]
    public void Judge_PhaseTimeAndEvidence_GiveTheVerdict(string phase, double seconds, string facts, string verdict)
    {
        var mount = new MountLiveness(Enum.Parse<MountPhase>(phase), Start);
        var evidence = new LivenessEvidence(
            Has("dead"), Has("proven"), Has("connected"), Has("slot"), Has("others"), Has("silent"), Has("pulses"));

        Assert.That(
            mount.Judge(evidence, Start + TimeSpan.FromSeconds(seconds), new NodeTiming()),
            Is.EqualTo(Enum.Parse<LivenessVerdict>(verdict)));

        bool Has(string fact) => facts.Contains(fact, StringComparison.Ordinal);
    }

    [TestCase("Disconnected", "Disconnected", false)]
    [TestCase("Disconnected", "Connected", true)]
    [TestCase("Recovering", "Disconnected", true)]
    [TestCase("Leaving", "Connected", false)]
    public void Enter_AnotherPhase_RestartsTheWaitUnlessTheMountIsLeaving(string from, string to, bool isChanged)
    {
        var mount = new MountLiveness(Enum.Parse<MountPhase>(from), TimeSpan.Zero, JoinedAt: 7);
        var phase = Enum.Parse<MountPhase>(to);

        Assert.That(mount.Enter(phase, Start), Is.EqualTo(isChanged ? new MountLiveness(phase, Start, 7) : mount));
    }
}
