using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Benchmarks.Figures;

namespace ScoutFs.Benchmarks;

/// <summary><c>locks</c>: measures the lock server with few and many locks, the recovery of a million locks, and the
/// rate of grants over the network.</summary>
internal static class LockRates
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "locks";

    private const int Operations = 200_000;
    private const int Rounds = 3;
    private const int ManyLocks = 1_000_000;
    private const int ManyMounts = 10;

    // The number of locks requested over the network must fit in a mount's lock cache.
    private const int KeptLocks = 100_000;
    private const int NetworkRounds = 5;
    private const int OneByOne = 1000;
    private const int AtOnce = 1000;

    /// <summary>Runs the benchmark.</summary>
    public static async Task<int> RunAsync()
    {
        foreach (int locks in new[] { 1000, 10_000, 100_000, ManyLocks })
            MeasureLeader(ManyMounts, locks);
        MeasureLeader(1, KeptLocks);
        MeasureLeader(100, KeptLocks);
        await MeasureRecoveryAsync();
        await MeasureNetworkAsync(isProtected: false);
        await MeasureNetworkAsync(isProtected: true);
        return 0;
    }

    private static void MeasureLeader(int mounts, int locks)
    {
        var leader = new LockConversations();
        for (int i = 0; i < locks; i++)
            leader.Ask(i % mounts, i, LockMode.Read);
        var prng = new Prng(1);

        // A lock that the mount already holds is granted again without invalidating other mounts.
        double granted = Time(() =>
        {
            int index = prng.NextInt32(locks);
            leader.Ask(index % mounts, index, LockMode.Read);
        });
        double handed = Time(() => leader.Ask(prng.NextInt32(mounts), prng.NextInt32(locks), LockMode.Write));
        Print($"{mounts} mounts, {locks:n0} locks: {1e9 / granted:n0} grants/s, {1e9 / handed:n0} hand-overs/s");
    }

    // CPU nanoseconds per lock, independent of other load. The first round warms up the JIT compiler and changes the
    // locks' modes.
    private static double Time(Action operation)
    {
        double[] times = new double[Rounds];
        for (int round = -1; round < Rounds; round++)
        {
            var start = Process.GetCurrentProcess().TotalProcessorTime;
            for (int i = 0; i < Operations; i++)
                operation();
            if (round >= 0)
                times[round] = (Process.GetCurrentProcess().TotalProcessorTime - start).TotalNanoseconds / Operations;
        }

        return Median(times);
    }

    private static async Task MeasureRecoveryAsync()
    {
        var mounts = await LockHolders.CreateAsync(ManyMounts, ManyLocks / ManyMounts);
        double[] times = new double[Rounds];
        for (int round = -1; round < Rounds; round++)
        {
            var start = Process.GetCurrentProcess().TotalProcessorTime;
            int recovered = mounts.Recover();
            Invariant.Require(recovered == ManyLocks);
            if (round >= 0)
                times[round] = (Process.GetCurrentProcess().TotalProcessorTime - start).TotalMilliseconds;
        }

        Print($"{ManyMounts} mounts tell a new leader of {ManyLocks:n0} locks: {Median(times):n0} ms of a processor");
    }

    // The first round warms up the JIT compiler.
    private static async Task MeasureNetworkAsync(bool isProtected)
    {
        var rounds = new List<NetworkRound>();
        for (int round = -1; round < NetworkRounds; round++)
            rounds.Add(await RunNetworkAsync(isProtected));
        string how = isProtected ? "TLS" : "plain text";
        Print($"one lock after another, {how}: p50 {Of(r => r.P50):n0} µs, p99 {Of(r => r.P99):n0} µs");
        Print($"{AtOnce} at a time, {how}: {Of(r => r.Rate):n0} locks/s, {Of(r => r.RateOfOne):n0} of one processor");

        double Of(Func<NetworkRound, double> figure) => Median([.. rounds.Skip(1).Select(figure)]);
    }

    private static async Task<NetworkRound> RunNetworkAsync(bool isProtected)
    {
        // Do not charge this measurement for the garbage of earlier ones.
        GC.Collect();
        await using var cluster = await ClusterInProcess.StartAsync(
            2, isProtected, new MountOptions { LockIdleCount = KeptLocks });
        var locks = cluster.Nodes[1].Mount.Locks;
        int taken = 0;
        double[] times = new double[OneByOne];
        for (int i = 0; i < times.Length; i++, taken++)
        {
            long start = Stopwatch.GetTimestamp();
            await TakeAsync(locks, taken);
            times[i] = Stopwatch.GetElapsedTime(start).TotalMicroseconds;
        }

        Array.Sort(times);
        int count = KeptLocks - taken - AtOnce;
        int next = taken - 1;
        var processors = Process.GetCurrentProcess().TotalProcessorTime;
        long begin = Stopwatch.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, AtOnce).Select(_ => Task.Run(async () =>
        {
            while (Interlocked.Increment(ref next) is var index && index < taken + count)
                await TakeAsync(locks, index);
        })));
        double seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        double used = (Process.GetCurrentProcess().TotalProcessorTime - processors).TotalSeconds;
        return new NetworkRound(Median(times), times[times.Length * 99 / 100], count / seconds, count / used);
    }

    private static async ValueTask TakeAsync(LockClient locks, int index)
    {
        // These keys do not overlap the locks of files.
        var (error, _) = await locks.WaitAsync(
            LockRange.InodeGroup(((ulong)index + (1 << 30)) * 1024), LockMode.Read, CancellationToken.None);
        Invariant.Require(error == FsError.None);
    }

    // Returns microseconds per lock, locks per second, and locks per CPU second.
    private readonly record struct NetworkRound(double P50, double P99, double Rate, double RateOfOne);
}
