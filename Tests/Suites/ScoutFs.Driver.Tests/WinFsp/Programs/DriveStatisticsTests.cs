using System.Collections.Concurrent;
using System.Linq;
using NUnit.Framework;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>The latencies and callers that a drive records.</summary>
internal sealed class DriveStatisticsTests : DriveFixture
{
    [Test]
    public void Requests_OfAProcess_AreTimedAndAttributedToIt()
    {
        var seen = new ConcurrentQueue<CompletedRequest>();
        Mount.Requests.Completed += seen.Enqueue;
        Kernel.Caller = Kernel.Caller with { ProcessId = 4711 };
        Write(@"X:\file", "twelve bytes");
        Assert.That(Read(@"X:\file"), Is.EqualTo("twelve bytes"));
        Kernel.Activity.WaitUntilSettled();
        using (Assert.EnterMultipleScope())
        {
            foreach (var (operation, bytes) in new[]
            {
                (FileOperation.Create, 0), (FileOperation.Open, 0), (FileOperation.Write, 12), (FileOperation.Read, 12),
            })
            {
                var requests = seen.Where(request => request.Operation == operation).ToList();
                Assert.That(requests.Select(request => request.CallerId), Is.Not.Empty.And.All.EqualTo(4711));
                Assert.That(requests.Sum(request => request.Bytes), Is.EqualTo(bytes), operation.ToString());
                Assert.That(Mount.Requests[operation].Read().Count, Is.EqualTo(requests.Count));
            }
        }
    }
}
