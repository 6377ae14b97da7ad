using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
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

    // SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGCHLD, SIGCONT and SIGWINCH. On such a thread .NET's handler would abort.
    [Test]
    [Platform("Linux")]
    public async Task Thread_WithItsOwnDescriptors_BlocksProcessSignals([Values(1, 2, 3, 15, 17, 18, 28)] int nr)
    {
        const string field = "SigBlk:";
        string[] status = await new BlockingThreads(sharesHandles: false).RunAsync(ReadStatus);

        string mask = status.Single(static line => line.StartsWith(field, StringComparison.Ordinal))[field.Length..];
        ulong blocked = ulong.Parse(mask, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        Assert.That(blocked & (1UL << (nr - 1)), Is.Not.Zero);

        static string[] ReadStatus() => File.ReadAllLines("/proc/thread-self/status");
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
