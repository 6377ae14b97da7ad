using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation;

/// <summary>Runs cases, and reports their failures grouped by rule.</summary>
internal sealed class Results(TextWriter output)
{
    private readonly List<(string Rule, string Case, string Detail)> _failures = [];
    private int _count;
    private long _commandCount;
    private ulong _hash;

    public bool HasFailed => _failures.Count > 0;

    public async Task RunAsync(string name, string context, World world, Func<Task> run)
    {
        try
        {
            await run();
        }
        catch (ViolationException violation)
        {
            Fail(violation.Rule + context, name, violation.Message);
        }

        foreach (var command in world.Running)
            command.Job.Kill();
        while (ThreadPool.PendingWorkItemCount > 0)
            await Task.Yield();
        (_count, _commandCount) = (_count + 1, _commandCount + world.Started.Count);
        _hash += world.Scheduler.Trace.Hash;
    }

    public void Fail(string rule, string name, string detail)
    {
        output.WriteLine($"{name}: {rule}: {detail}");
        _failures.Add((rule, name, detail));
    }

    /// <returns>The exit code.</returns>
    public int Print()
    {
        foreach (var group in _failures.GroupBy(failure => failure.Rule).OrderByDescending(group => group.Count()))
        {
            string cases = string.Join(' ', group.Take(12).Select(failure => failure.Case));
            output.WriteLine($"FAILED {group.Count()} times: {group.Key}: {cases}");
            foreach (var (_, name, detail) in group.Take(3))
                output.WriteLine($"    {name}: {detail}");
        }

        output.WriteLine(
            $"{_count} runs, {_commandCount} commands, {_failures.Count} failed, "
            + $"{Environment.CpuUsage.TotalTime.TotalSeconds:0.0} CPU seconds, trace hash {_hash:x16}");
        return _failures.Count == 0 && _count > 0 ? 0 : 1;
    }
}
