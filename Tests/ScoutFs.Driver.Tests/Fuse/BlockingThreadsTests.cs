using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Threads;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Calls that wait for each other.</summary>
internal sealed class BlockingThreadsTests
{
    [Test]
    public async Task Calls_ThatWaitForEachOther_AllEnd()
    {
        const int count = 40;
        var threads = new BlockingThreads();
        for (int round = 0; round < 20; round++)
        {
            using var all = new Barrier(count);
            var calls = Enumerable.Range(0, count).Select(i => threads.RunAsync(() =>
            {
                all.SignalAndWait();
                return i;
            }));
            Assert.That(await Task.WhenAll(calls), Is.EqualTo(Enumerable.Range(0, count)));
        }
    }

    [Test]
    public async Task Call_AfterAnother_GetsItsThread()
    {
        var threads = new BlockingThreads();
        int first = await threads.RunAsync(static () => System.Environment.CurrentManagedThreadId);

        // The thread is idle a moment after its call has ended.
        int second;
        do
        {
            second = await threads.RunAsync(static () => System.Environment.CurrentManagedThreadId);
        }
        while (second != first);
    }
}
