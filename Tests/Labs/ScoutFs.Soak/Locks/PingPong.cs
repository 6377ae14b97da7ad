using System;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Locks;

/// <summary>Runs ping_pong of ctdb on every mount. The processes chase each other around a ring of byte locks; with -rw
/// each adds 1 to the byte that it holds, and prints the increment since its last visit whenever that changes.
/// </summary>
internal static class PingPong
{
    /// <summary>Requires progress on all mounts and, with data, a steady increment of their number.</summary>
    public static void Run(string[] roots, params string[] options)
    {
        var programs = new Programs();
        string name = "ping_pong" + string.Concat(options);
        var outputs = Array.ConvertAll(roots, static _ => new ConcurrentQueue<string>());
        var runs = roots.Select((root, node) => Task.Factory.StartNew(
            () => programs.Follow(
                outputs[node].Enqueue, "ping_pong", [.. options, Path.Combine(root, name), $"{roots.Length + 1}"]),
            default,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)).ToArray();
        try
        {
            string wanted = $"data increment = {roots.Length}";
            if (options.Length > 0)
                LockSoak.WaitUntil(() => outputs.All(lines => lines.LastOrDefault(IsIncrement) == wanted), Describe);

            // Each prints its rate once a second. The second rate is of a time in which all were running.
            int[] starts = Array.ConvertAll(outputs, static lines => lines.Count);
            LockSoak.WaitUntil(() => Since().All(static lines => lines.Count(IsRate) >= 2), Describe);
            var steady = Since();
            if (steady.Any(static lines => !lines.All(IsRate)))
                throw new SoakFailure(Describe());
            string rates = string.Join(", ", steady.Select(static lines => lines[^1].Trim()));
            Console.WriteLine($"{name}: {rates}{(options.Length > 0 ? "; " + wanted : "")}");

            string[][] Since() => [.. outputs.Select((lines, node) => lines.Skip(starts[node]).ToArray())];
        }
        finally
        {
            programs.KillAll();
            LockSoak.WaitUntil(() => runs.All(static run => run.IsCompleted), () => $"{name} cannot be killed.");
        }

        string Describe() => $"{name} has stalled or seen wrong data:\n"
            + string.Join('\n', outputs.Select(static lines => string.Join("; ", lines.TakeLast(20))));
    }

    private static bool IsIncrement(string line) => line.StartsWith("data increment", StringComparison.Ordinal);

    private static bool IsRate(string line) => line.EndsWith("locks/sec", StringComparison.Ordinal);
}
