using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Runtime.KernelPeers;
using ScoutFs.Testing.Linux;
using ScoutFs.Testing.Simulation;

namespace ScoutFs.Service.Tests.Network;

internal sealed class GrantGraceTests
{
    private const int FrameBytes = LinuxFrame.HeaderBytes + 48;

    [Test]
    public void Invalidation_RightAfterTheGrantOfItsLock_IsHeldBack()
    {
        var scheduler = new SimScheduler();
        var time = new SimTime(scheduler);
        scheduler.Run(async () =>
        {
            var grace = new GrantGrace(time);
            byte[] batch = [.. Frame(1024, isGrant: true), .. Frame(0, isGrant: false), .. Frame(1024, isGrant: false)];

            Assert.That(grace.Admit(batch), Is.EqualTo(2 * FrameBytes));
            Assert.That(grace.Admit(batch.AsSpan(2 * FrameBytes)), Is.Zero);
            await Task.Delay(GrantGrace.Interval, time);
            Assert.That(grace.Admit(batch.AsSpan(2 * FrameBytes)), Is.EqualTo(FrameBytes));
        });
    }

    private static byte[] Frame(ulong ino, bool isGrant)
    {
        byte[] bytes = new byte[FrameBytes];
        _ = new LinuxFrame(1, 1, LinuxFrame.Lock, isGrant, 0, [.. LinuxMount.InodeGroup(ino), .. new byte[16]])
            .Write(bytes, receivedSeq: 0);
        return bytes;
    }
}
