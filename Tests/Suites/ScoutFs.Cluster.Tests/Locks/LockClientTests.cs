using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Locks;

/// <summary>The mount's half of the locks alone.</summary>
internal sealed class LockClientTests
{
    private const int GivingUpMs = 8;

    private static readonly LockRange Range = LockRange.InodeGroup(5);

    // A new leader believes in the mode that a mount had told it while it was giving it up.
    [Test]
    public void Invalidation_ToMoreThanIsHeld_LeavesNothingHeld()
    {
        var scheduler = new SimScheduler();
        var time = new SimTime(scheduler);
        scheduler.Run(async () =>
        {
            var gate = new Lock();
            var leader = new SilentLeader();
            leader.Carried.SetResult();
            var locks = new LockClient(gate, leader, leader, idleLimit: 32, time, new Counters());
            var reader = locks.WaitAsync(Range, LockMode.Read, CancellationToken.None).AsTask();

            lock (gate)
                locks.OnInvalidate(requestId: 7, Message(LockMode.Write, LockMode.Read));
            await Task.Delay(TimeSpan.FromSeconds(1), time);

            Assert.That(reader.IsCompleted, Is.False, "nothing was granted");
            Assert.That(leader.Answers, Is.EqualTo(new[] { LockMode.Null }));
            lock (gate)
                locks.OnGrant(Message(LockMode.Null, LockMode.Read));
            Assert.That((await reader).Error, Is.EqualTo(FsError.None));
        });
    }

    [TestCase(false, 2)]
    [TestCase(true, 1)]
    public void Request_RightAfterGivingTheLockUp_WaitsOnlyUnderALinuxLeader(bool isLinux, int requestsAtOnce) =>
        RunWithWriteLock(async (gate, leader, locks, time) =>
        {
            leader.IsLedByLinux = isLinux;
            await Task.Delay(TimeSpan.FromSeconds(1), time);
            lock (gate)
                locks.OnInvalidate(requestId: 1, Message(LockMode.Write, LockMode.Read));
            var writer = locks.WaitAsync(Range, LockMode.Write, CancellationToken.None).AsTask();
            leader.Carried.SetResult();

            await Task.Delay(TimeSpan.FromMilliseconds(4), time);
            Assert.That(leader.Answers, Is.EqualTo(new[] { LockMode.Read }));
            Assert.That(leader.RequestCount, Is.EqualTo(requestsAtOnce));
            await Task.Delay(TimeSpan.FromMilliseconds(4), time);
            Assert.That(leader.RequestCount, Is.EqualTo(2));
            lock (gate)
                locks.OnGrant(Message(LockMode.Read, LockMode.Write));
            Assert.That((await writer).Error, Is.EqualTo(FsError.None));
        });

    // H-15: it was parked for ever.
    [Test]
    public void Invalidation_WhileAnotherIsCarriedOut_FollowsIt() => RunWithWriteLock(async (gate, leader, locks, _) =>
    {
        lock (gate)
        {
            locks.OnInvalidate(requestId: 1, Message(LockMode.Write, LockMode.Read));
            locks.OnInvalidate(requestId: 2, Message(LockMode.Read, LockMode.Null));
        }

        Assert.That(leader.Answers, Is.Empty);
        leader.Carried.SetResult();
        for (int i = 0; i < 100; i++)
            await Task.Yield();

        Assert.That(leader.Answers, Is.EqualTo(new[] { LockMode.Read, LockMode.Null }));
    });

    // H-16: another mount got the lock while changes under it were still on their way.
    [Test]
    public void Recovery_WhileALockIsGivenUp_TellsTheModeThatItHad() => RunWithWriteLock((gate, leader, locks, _) =>
    {
        lock (gate)
        {
            locks.OnInvalidate(requestId: 1, Message(LockMode.Write, LockMode.Null));
            locks.OnRecover(requestId: 2, default);
        }

        Assert.That(leader.Recovered, Is.EqualTo(new[] { LockMode.Write }));
        leader.Carried.SetResult();
        return Task.CompletedTask;
    });

    // Two mounts that work in one directory would hand it over, and commit, for each file.
    [Test]
    public void Lock_ThatWasMissed_StaysWhileItIsUsed() => RunMissed(async (gate, leader, locks, time) =>
    {
        long start = time.GetTimestamp();
        while (leader.Answers.Count == 1)
        {
            lock (gate)
            {
                if (locks.TryAcquire(Range, LockMode.Write, out var held))
                    locks.Release(held, LockMode.Write, transSeq: 0);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(1), time);
        }

        // As long as it took to give it up before.
        Assert.That(time.GetElapsedTime(start).TotalMilliseconds, Is.InRange(GivingUpMs - 1, GivingUpMs + 2));
    });

    [Test]
    public void Lock_ThatWasMissed_GoesWhenNobodyUsesItAnyMore() => RunMissed(async (_, leader, _, time) =>
    {
        await Task.Delay(TimeSpan.FromMilliseconds(3), time);

        Assert.That(leader.Answers, Has.Count.EqualTo(2));
    });

    // Others wait for nothing that an operation here has not missed.
    [Test]
    public void Lock_ThatNobodyMissed_GoesAtOnce() => RunWithWriteLock(async (gate, leader, locks, time) =>
    {
        leader.Carried.SetResult();
        long start = time.GetTimestamp();
        lock (gate)
            locks.OnInvalidate(requestId: 1, Message(LockMode.Write, LockMode.Null));
        for (int i = 0; i < 100; i++)
            await Task.Yield();

        Assert.That(leader.Answers, Has.Count.EqualTo(1));
        Assert.That(time.GetElapsedTime(start), Is.EqualTo(TimeSpan.Zero));
    });

    [TestCase(LockMode.Read, LockMode.Null)]
    [TestCase(LockMode.Write, LockMode.Null)]
    [TestCase(LockMode.Write, LockMode.Read)]
    public void Lock_ThatIsLent_StaysUsableUntilAllIsBack(LockMode lent, LockMode left) =>
        RunWithWriteLock(async (gate, leader, locks, time) =>
        {
            leader.Carried.SetResult();
            var borrower = new Borrower();
            var (_, lease) = await locks.LeaseAsync(Range, lent, borrower, CancellationToken.None);
            lock (gate)
                locks.OnInvalidate(requestId: 1, Message(LockMode.Write, left));
            await Task.Delay(TimeSpan.FromSeconds(1), time);
            Assert.That(borrower.IsAsked, Is.False, "it is still fetching");
            locks.EndFetch(lease!);
            await Task.Delay(TimeSpan.FromMilliseconds(3), time);
            Assert.That(borrower.IsAsked, Is.False, "it has had no time to use it");
            await Task.Delay(TimeSpan.FromMilliseconds(5), time);
            Assert.That(borrower.IsAsked, Is.True);

            var next = locks.LeaseAsync(Range, LockMode.Write, borrower, CancellationToken.None).AsTask();
            await Task.Delay(TimeSpan.FromSeconds(1), time);
            lock (gate)
                Assert.That(locks.TryFind(Range, LockMode.Write, out _), Is.True, "to write out what was changed");
            Assert.That(leader.Answers, Is.Empty);
            borrower.Back.SetResult();
            await Task.Delay(TimeSpan.FromSeconds(1), time);

            Assert.That(leader.Answers, Is.EqualTo(new[] { left }));
            Assert.That(next.IsCompleted, Is.False, "it needs another grant");
            lock (gate)
                locks.OnGrant(Message(left, LockMode.Write));
            Assert.That((await next).Lease, Is.Not.Null.And.Not.SameAs(lease));
        });

    [Test]
    public void Waiter_ThatCameJustBeforeALoan_GoesOnWithIt() => RunWithWriteLock(async (gate, leader, locks, time) =>
    {
        leader.Carried.SetResult();
        lock (gate)
            locks.OnInvalidate(requestId: 1, Message(LockMode.Write, LockMode.Null));
        await Task.Delay(TimeSpan.FromSeconds(1), time);
        var lending = locks.LeaseAsync(Range, LockMode.Write, new Borrower(), CancellationToken.None).AsTask();
        Task<(FsError Error, ClusterLock? Lock)> late;
        lock (gate)
        {
            locks.OnGrant(Message(LockMode.Null, LockMode.Write));
            locks.OnInvalidate(requestId: 2, Message(LockMode.Write, LockMode.Null));
            late = locks.WaitAsync(Range, LockMode.Read, CancellationToken.None).AsTask();
        }

        await Task.Delay(TimeSpan.FromSeconds(1), time);

        Assert.That((lending.IsCompleted, late.IsCompleted), Is.EqualTo((true, true)));
    });

    [Test]
    public void Lock_LentForReading_IsLoweredToThatAtOnce() => RunWithWriteLock(async (gate, leader, locks, time) =>
    {
        leader.Carried.SetResult();
        var borrower = new Borrower();
        locks.EndFetch((await locks.LeaseAsync(Range, LockMode.Read, borrower, CancellationToken.None)).Lease!);
        lock (gate)
            locks.OnInvalidate(requestId: 1, Message(LockMode.Write, LockMode.Read));
        await Task.Delay(TimeSpan.FromSeconds(1), time);
        Assert.That((leader.Answers.Count, borrower.IsAsked), Is.EqualTo((1, false)));

        lock (gate)
            locks.OnInvalidate(requestId: 2, Message(LockMode.Read, LockMode.Null));
        await Task.Delay(TimeSpan.FromSeconds(1), time);

        Assert.That((leader.Answers.Count, borrower.IsAsked), Is.EqualTo((1, true)));
    });

    [Test]
    public void Lock_ThatIsBorrowedAllTheTime_GoesAllTheSame() => RunWithWriteLock(async (gate, leader, locks, time) =>
    {
        leader.Carried.SetResult();
        var borrower = new Borrower();
        borrower.Back.SetResult();
        _ = BorrowAsync();
        _ = BorrowAsync();
        lock (gate)
            locks.OnInvalidate(requestId: 1, Message(LockMode.Write, LockMode.Null));
        await Task.Delay(TimeSpan.FromMilliseconds(20), time);

        Assert.That(leader.Answers, Is.EqualTo(new[] { LockMode.Null }));

        async Task BorrowAsync()
        {
            while (await locks.LeaseAsync(Range, LockMode.Write, borrower, CancellationToken.None) is (_, { } lease))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(2), time);
                locks.EndFetch(lease);
            }
        }
    });

    // A lock that an operation came for while it was given up, that was granted again, used, and is wanted once more.
    private static void RunMissed(Func<Lock, SilentLeader, LockClient, SimTime, Task> test) =>
        RunWithWriteLock(async (gate, leader, locks, time) =>
        {
            lock (gate)
                locks.OnInvalidate(requestId: 1, Message(LockMode.Write, LockMode.Null));
            var missing = locks.WaitAsync(Range, LockMode.Write, CancellationToken.None).AsTask();
            await Task.Delay(TimeSpan.FromMilliseconds(GivingUpMs), time);
            int requests = leader.RequestCount;
            leader.Carried.SetResult();
            for (int i = 0; i < 100; i++)
                await Task.Yield();
            Assert.That(leader.RequestCount, Is.EqualTo(requests + 1), "it is asked for again");
            lock (gate)
            {
                locks.OnGrant(Message(LockMode.Null, LockMode.Write));
                locks.OnInvalidate(requestId: 2, Message(LockMode.Write, LockMode.Null));
            }

            var (_, held) = await missing;
            lock (gate)
                locks.Release(held!, LockMode.Write, transSeq: 0);
            await test(gate, leader, locks, time);
        });

    // A lock that was used for writing and is idle.
    private static void RunWithWriteLock(Func<Lock, SilentLeader, LockClient, SimTime, Task> test)
    {
        var scheduler = new SimScheduler();
        var time = new SimTime(scheduler);
        scheduler.Run(async () =>
        {
            var gate = new Lock();
            var leader = new SilentLeader();
            var locks = new LockClient(gate, leader, leader, idleLimit: 32, time, new Counters());
            var writer = locks.WaitAsync(Range, LockMode.Write, CancellationToken.None).AsTask();
            lock (gate)
                locks.OnGrant(Message(LockMode.Null, LockMode.Write));
            var (_, held) = await writer;
            leader.Carried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (gate)
                locks.Release(held!, LockMode.Write, transSeq: 0);
            await test(gate, leader, locks, time);
        });
    }

    private static WireLock Message(LockMode from, LockMode to) =>
        new() { Key = Range.Start, OldMode = (byte)from, NewMode = (byte)to };

    private sealed class Borrower : IPageCacheLeaseHolder
    {
        public bool IsAsked { get; private set; }

        public TaskCompletionSource Back { get; } = new();

        public Task FlushAndDropAsync(LockRange range)
        {
            IsAsked = true;
            return Back.Task;
        }
    }

    private sealed class SilentLeader : ILockTransport, ILockInvalidation
    {
        public List<LockMode> Answers { get; } = [];

        public List<LockMode> Recovered { get; } = [];

        /// <summary>Completed when caches under a lock are written and dropped.</summary>
        public TaskCompletionSource Carried { get; set; } = new();

        public bool IsLedByLinux { get; set; }

        public int RequestCount { get; private set; }

        public void Request(in WireLock request) => RequestCount++;

        public void AckInvalidation(ulong requestId, in WireLock answer) => Answers.Add((LockMode)answer.NewMode);

        public void ReplyToRecovery(ulong requestId, ReadOnlySpan<WireLock> locks)
        {
            foreach (var one in locks)
                Recovered.Add((LockMode)one.OldMode);
        }

        public async ValueTask InvalidateAsync(ClusterLock clusterLock, LockMode from, LockMode to) =>
            await Carried.Task;
    }
}
