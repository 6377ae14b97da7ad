using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Keeps the elections of nodes on real connections independent of the load of the host.</summary>
internal static class Elections
{
    /// <summary>Timeouts that a stalled thread does not reach.</summary>
    public static readonly NodeTiming Timing = new()
    {
        Heartbeat = TimeSpan.FromSeconds(20),
        StepDown = TimeSpan.FromSeconds(10),
        Reconnect = TimeSpan.FromSeconds(40),
    };

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Advances clocks to just before the heartbeat timeout of a leader that has fallen silent.</summary>
    /// <remarks>This only saves time: after a late heartbeat, the timeout expires in real time.</remarks>
    public static async Task SkipTimeoutAsync(IEnumerable<AdjustableTime> clocks)
    {
        await Task.Delay(HeartbeatInterval, GrpcCluster.Token);

        // A voter that finds its deadline long past concludes that it has stalled itself.
        foreach (var clock in clocks)
            clock.Advance(Timing.Heartbeat - (3 * HeartbeatInterval));
    }

    /// <summary>Waits until one voter leads and all others receive its heartbeats, and returns it.</summary>
    /// <remarks>Until then, a voter starts another election after a quarter of a second, even if it is mounted.
    /// </remarks>
    public static async Task<T> SettleAsync<T>(
        IReadOnlyList<T> voters, Func<T, bool> isLeading, Func<T, Counters> countersOf)
        where T : class
    {
        (T? Leader, long Elections) seen = default;
        long[] before = [];
        while (true)
        {
            long[] heard = [.. voters.Select(voter => countersOf(voter)[Counter.QuorumRecvHeartbeat])];
            var leader = voters.Where(isLeading).ToArray() is [var only] ? only : null;
            var now = (leader, leader is null ? 0 : countersOf(leader)[Counter.QuorumElected]);
            if (leader is null || now != seen)
                (seen, before) = (now, heard);
            else if (Enumerable.Range(0, voters.Count).All(i => voters[i] == leader || heard[i] >= before[i] + 2))
                return leader;
            await Task.Delay(10, GrpcCluster.Token);
        }
    }
}
