using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Testing.Scale;
using static ScoutFs.Testing.Scale.ScaleWorld;

namespace ScoutFs.Soak.Scale;

/// <summary>Compares the CPU time of cached operations on volumes of several sizes.</summary>
/// <remarks>The speed of a virtual CPU changes by more than the bound within seconds. All volumes are therefore mounted
/// at once and take turns in short rounds, and times are compared within each round.</remarks>
internal static class CachedTimes
{
    private const int WarmUpRounds = 3;
    private const int Rounds = 45;
    private const int OperationsPerRound = 800;

    /// <summary>Returns for each operation and volume the median time, and the median ratio to the first volume.
    /// </summary>
    public static IEnumerable<(string Operation, double[] Microseconds, double[] Ratios)> Measure(ScaleWorld[] worlds)
    {
        var operations = worlds.Select(Mount).ToArray();
        int kinds = operations[0].Count;
        double[,,] times = new double[kinds, worlds.Length, Rounds];
        for (int round = -WarmUpRounds; round < Rounds; round++)
        {
            for (int kind = 0; kind < kinds; kind++)
            {
                for (int turn = 0; turn < worlds.Length; turn++)
                {
                    // Each volume goes first equally often.
                    int nr = (WarmUpRounds + round + turn) % worlds.Length;
                    var run = operations[nr][kind].Run;
                    var cost = worlds[nr].Scheduler.Run(() => worlds[nr].MeasureAsync(OperationsPerRound, run));
                    times[kind, nr, Math.Max(0, round)] = cost.CpuMicroseconds;
                }
            }
        }

        return Enumerable.Range(0, kinds).Select(kind => (
            operations[0][kind].Name,
            Medians((nr, round) => times[kind, nr, round]),
            Medians((nr, round) => times[kind, nr, round] / times[kind, 0, round])));

        double[] Medians(Func<int, int, double> valueOf) => [.. Enumerable.Range(0, worlds.Length)
            .Select(nr => Median(Enumerable.Range(0, Rounds).Select(round => valueOf(nr, round))))];
    }

    private static IReadOnlyList<CachedOperation> Mount(ScaleWorld world) =>
        world.Scheduler.Run(new FileCountRun(world, operations: 0).MountForCachedAsync);
}
