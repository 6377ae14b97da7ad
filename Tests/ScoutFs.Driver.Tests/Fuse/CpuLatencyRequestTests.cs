using System.IO;
using System.Runtime.InteropServices;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Transport;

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
            using var processors = CpuLatencyRequest.TryCreate(path);
            Assert.That(ReadAsked(path), Is.EqualTo(new[] { -1 }));
            while (!processors!.AreAwake)
                processors.OnRequests();
            Assert.That(ReadAsked(path), Has.Length.EqualTo(2).And.Exactly(1).InRange(0, 10));

            // No more requests.
            Assert.That(() => processors.AreAwake, Is.False.After(60_000, 10));
            Assert.That(() => ReadAsked(path).Length, Is.EqualTo(3).After(60_000, 10));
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
