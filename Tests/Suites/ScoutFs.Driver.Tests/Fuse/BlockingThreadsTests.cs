using System.Collections.Generic;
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
        var used = new HashSet<Thread>();

        // A thread is idle only a moment after its call has ended, so the first calls may get new ones.
        while (used.Add(await threads.RunAsync(static () => Thread.CurrentThread)))
            Assert.That(used, Has.Count.LessThan(1000));
    }
}
