using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Transport;
using ScoutFs.Platform.Linux;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Threads that share the work of a queue, which takes the place of the kernel's.</summary>
[Platform("Linux")]
internal sealed class FusePollSchedulerTests
{
    [TestCase(RequestDuration.Short, true)]
    [TestCase(RequestDuration.Transfer, true)]
    [TestCase(RequestDuration.Long, true)]
    [TestCase(RequestDuration.Long, false)]
    public void Request_ThatKeepsItsThread_DoesNotKeepTheNextWaiting(RequestDuration duration, bool canSpin)
    {
        using var crew = new Crew(threads: 3, canSpin);
        for (int round = 0; round < 20; round++)
        {
            using var first = new ManualResetEventSlim();
            using var second = new ManualResetEventSlim();
            using var end = new ManualResetEventSlim();
            crew.Add(duration, () =>
            {
                first.Wait();
                end.Set();
            });
            crew.Add(duration, second.Set);
            second.Wait();
            first.Set();
            end.Wait();
        }
    }

    [Test]
    public void Requests_OfManyCallers_AreAllServed()
    {
        const int callers = 6;
        int each = TestSize.Of(500, 3000);
        using var crew = new Crew(threads: 4, canSpin: true);
        int served = 0;
        var threads = new List<Thread>();
        for (int i = 0; i < callers; i++)
        {
            var duration = (RequestDuration)(i % 3);
            var thread = new Thread(() =>
            {
                using var done = new SemaphoreSlim(0);
                for (int j = 0; j < each; j++)
                {
                    crew.Add(duration, () =>
                    {
                        _ = Interlocked.Increment(ref served);
                        _ = done.Release();
                    });
                    done.Wait();
                }
            });
            thread.Start();
            threads.Add(thread);
        }

        threads.ForEach(thread => thread.Join());
        Assert.That(served, Is.EqualTo(callers * each));
    }

    private sealed class Crew : IDisposable
    {
        private readonly ConcurrentQueue<(RequestDuration Duration, Action Work)> _queue = new();
        private readonly SafeFileHandle _channel = Libc.CreateEvent(0, 0);
        private readonly List<Thread> _threads = [];
        private readonly FusePollScheduler _pollScheduler;
        private volatile bool _hasEnded;

        public Crew(int threads, bool canSpin)
        {
            _pollScheduler = new FusePollScheduler(canSpin);
            FuseNative.SetNonBlocking(_channel);
            for (int i = 0; i < threads; i++)
            {
                var thread = new Thread(Work);
                thread.Start();
                _threads.Add(thread);
            }
        }

        public void Add(RequestDuration duration, Action work)
        {
            _queue.Enqueue((duration, work));
            FuseNative.Signal(_channel);
        }

        public void Dispose()
        {
            _hasEnded = true;
            FuseNative.Signal(_channel);
            _threads.ForEach(thread => thread.Join());
            _channel.Dispose();
        }

        private void Work()
        {
            var turn = default(PollerState);
            while (!_hasEnded)
            {
                if (TryTake(out var request))
                {
                    _pollScheduler.OnFound(ref turn, request.Duration);
                    request.Work();
                }
                else if (!_hasEnded)
                {
                    // The flag is read again because TryTake may have consumed the signal of the end.
                    _pollScheduler.OnEmpty(ref turn, (int)_channel.DangerousGetHandle());
                }
            }

            // Whoever looked last has taken the signal from the others.
            FuseNative.Signal(_channel);
            _pollScheduler.End();
        }

        // Readable for as long as there may be something, as the kernel's device is.
        private unsafe bool TryTake(out (RequestDuration Duration, Action Work) request)
        {
            if (_queue.TryDequeue(out request))
                return true;
            ulong count;
            _ = Libc.Read((int)_channel.DangerousGetHandle(), (byte*)&count, sizeof(ulong));
            if (!_queue.TryDequeue(out request))
                return false;

            // That may have been the signal of several requests.
            FuseNative.Signal(_channel);
            return true;
        }
    }
}
