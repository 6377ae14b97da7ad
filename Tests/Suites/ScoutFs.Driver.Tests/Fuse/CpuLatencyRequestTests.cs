using System;
using System.IO;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Threads;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>What the kernel is asked for; a file takes the place of its device.</summary>
[Platform("Linux")]
internal sealed class CpuLatencyRequestTests
{
    [Test]
    public void Requests_InQuickSuccession_KeepProcessorsAwake()
    {
        string path = Path.GetTempFileName();
        try
        {
            var time = new FakeTimeProvider();
            using var processors = CpuLatencyRequest.TryCreate(path, time);
            Assert.That(ReadAsked(path), Is.EqualTo(new[] { -1 }));
            while (!processors!.AreAwake)
                processors.OnRequests();
            Assert.That(ReadAsked(path), Has.Length.EqualTo(2).And.Exactly(1).InRange(0, 10));

            // No more requests. The first poll may still count the earlier ones.
            time.Advance(TimeSpan.FromSeconds(1));
            time.Advance(TimeSpan.FromSeconds(1));
            Assert.That(processors.AreAwake, Is.False);
            Assert.That(ReadAsked(path), Has.Length.EqualTo(3));
            Assert.That(ReadAsked(path)[2], Is.EqualTo(-1));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Test]
    public void Device_ThatIsNotThere_IsDoneWithout() =>
        Assert.That(CpuLatencyRequest.TryCreate("/dev/null/none"), Is.Null);

    private static int[] ReadAsked(string path) =>
        MemoryMarshal.Cast<byte, int>(File.ReadAllBytes(path)).ToArray();
}
