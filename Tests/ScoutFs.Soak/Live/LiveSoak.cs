using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;
using static System.FormattableString;

namespace ScoutFs.Soak.Live;

/// <summary>Three real nodes work in one tree while they are killed, paused, cut off and restarted.</summary>
internal sealed class LiveSoak(LiveSoakOptions options, string place)
{
    private const int Nodes = 3;
    private const int SigKill = 9;
    private const int SigCont = 18;
    private const int SigStop = 19;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(2);

    private readonly string _program = Programs.Find("ScoutFs.Service", "scoutfsd");
    private readonly List<LiveMachine> _machines = [];
    private readonly List<(LiveFault Fault, double Seconds)> _waits = [];
    private readonly Prng _prng = new(options.Seed);
    private volatile bool _isEnding;

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(LiveSoakOptions options)
    {
        string place = Path.Combine(options.Directory, $"scoutfs-live-{Environment.ProcessId}");
        try
        {
            new LiveSoak(options, place).Run();
            Directory.Delete(place, recursive: true);
            Console.WriteLine("0 wrong");
            return 0;
        }
        catch (Exception exception) when (exception is SoakFailure or ProgramFailure or IOException)
        {
            Console.Error.WriteLine($"WRONG: {exception.Message}\nImages and logs stay in {place}.");
            return 1;
        }
    }

    private static void Finish(string what, params Step[] steps)
    {
        foreach (var step in steps)
        {
            if (!step.HasEnded(Patience))
                throw new SoakFailure($"{what} did not end within {Patience.TotalMinutes} minutes.");
            if (step.Failure is { } failure)
                throw failure;
        }
    }

    // Something that needs a leader; returns how long it took, or null when it failed.
    private static TimeSpan? Probe(LiveMachine machine)
    {
        var watch = Stopwatch.StartNew();
        TimeSpan? took = null;
        Finish($"A sync on {machine.Name}", new Step(() =>
        {
            try
            {
                using var file = new FileStream($"{machine.Root}/{machine.Name}/probe", FileMode.Append);
                file.WriteByte(0);
                file.Flush(flushToDisk: true);
                took = watch.Elapsed;
            }
            catch (IOException) when (machine.IsDisturbed)
            {
                // It was fenced.
            }
        }));
        return took;
    }

    // The longest wait of another node meanwhile.
    private static TimeSpan ProbeDuring(LiveMachine other, Action action)
    {
        var step = new Step(action);
        var longest = TimeSpan.Zero;
        for (bool isLast = false; !isLast;)
        {
            isLast = step.HasEnded(TimeSpan.FromMilliseconds(10));
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Probe(other)!.Value.Ticks));
        }

        Finish("A command", step);
        return longest;
    }

    private void Run()
    {
        var volume = new SoakVolume(place);
        volume.Create([.. Enumerable.Range(0, Nodes).Select(slot => $"{slot},{LiveMachine.AddressOf(slot)},5000")]);
        using var @switch = new Namespaces();
        LiveMachine.Prepare(place, volume, @switch);
        try
        {
            for (int slot = 0; slot < Nodes; slot++)
                _machines.Add(new LiveMachine(slot, place, volume, @switch));
            _machines.ForEach(machine => machine.Start(options.Before ?? _program));
            _machines.ForEach(static machine => machine.AwaitMount());
            Work();
            Finish("Unmounting", [.. _machines.Select(static machine => new Step(machine.Unmount))]);
        }
        finally
        {
            _isEnding = true;
            _machines.ForEach(static machine => machine.Dispose());
        }

        volume.Check();
        foreach (var kind in _waits.GroupBy(static wait => wait.Fault, static wait => wait.Seconds))
        {
            double[] sorted = [.. kind.Order()];
            Console.WriteLine(Invariant(
                $"{kind.Key}, {sorted.Length} times: p50 {sorted[sorted.Length / 2]:f2} s, longest {sorted[^1]:f2} s"));
        }
    }

    private void Work()
    {
        var trees = new LiveTrees(place);
        foreach (string name in _machines.Select(static machine => machine.Name).Append(LiveTrees.Folder))
            _ = Directory.CreateDirectory(Path.Combine(_machines[0].Root, name));
        _machines.ForEach(static machine => Probe(machine));
        Step[] loads = options.HasLoad ? [.. _machines.Select(machine => Load(machine, trees))] : [];
        var watch = Stopwatch.StartNew();
        foreach (var machine in options.Before is null ? [] : _machines)
        {
            Thread.Sleep(Calm);
            machine.Unmount();
            Restart(machine);
            Report($"{machine.Name} upgraded");
        }

        for (int turn = 0; turn < options.Faults.Length || watch.Elapsed < options.Limit; turn++)
        {
            Thread.Sleep(Calm);
            Report(Disturb(options.Faults[turn % options.Faults.Length]));
        }

        _isEnding = true;
        Finish("A program", loads);
        Finish("Comparing", new Step(() => _machines.ForEach(trees.CompareAll)));
        if (options.HasLoad && trees.CountSteps == 0)
            throw new SoakFailure("No program got anything done.");

        void Report(string what)
        {
            Console.WriteLine(Invariant($"{watch.Elapsed.TotalSeconds:f0} s: {trees.CountSteps} steps; {what}"));
            Finish("A program", [.. loads.Where(static load => load.HasEnded(TimeSpan.Zero))]);
        }
    }

    private Step Load(LiveMachine machine, LiveTrees trees)
    {
        var prng = _prng.Fork(machine.Name);
        return new Step(() =>
        {
            while (!_isEnding)
            {
                if (!trees.TryStep(machine, prng))
                    Thread.Sleep(200);
            }
        });
    }

    private string Disturb(LiveFault fault)
    {
        // Between two leaders any node will do.
        int leader = Math.Max(0, _machines.FindIndex(static machine => machine.IsLeading));
        bool isLeader = fault < LiveFault.KillOther;
        int slot = isLeader ? leader : (leader + 1 + _prng.NextInt32(Nodes - 1)) % Nodes;
        var (victim, other) = (_machines[slot], _machines[(slot + 1 + _prng.NextInt32(Nodes - 1)) % Nodes]);
        victim.IsDisturbed = fault is not (LiveFault.Move or LiveFault.Restart or LiveFault.RestartOther);
        var wait = fault switch
        {
            LiveFault.Kill or LiveFault.KillOther => Silence(() => victim.Signal(SigKill), undo: null),
            LiveFault.Cut or LiveFault.CutOther => Silence(() => victim.Plug(false), () => victim.Plug(true)),
            LiveFault.Pause or LiveFault.PauseOther =>
                Silence(() => victim.Signal(SigStop), () => victim.Signal(SigCont)),
            LiveFault.Force => ProbeDuring(other, () => victim.Command("umount", "--force")),
            LiveFault.Move => ProbeDuring(other, () => victim.Command("cluster", "move-leader")),
            _ => ProbeDuring(other, victim.Unmount),
        };
        bool goesOn = victim.Life is not null && Probe(victim) is not null;
        if (!goesOn)
            Restart(victim);
        victim.IsDisturbed = false;
        string what = $"{fault} {victim.Name}, which {(goesOn ? "went on" : "mounted again")}";
        if (!isLeader)
            return what;
        _waits.Add((fault, wait.TotalSeconds));
        return Invariant($"{what}; {other.Name} waited {wait.TotalSeconds:f2} s beside the heartbeat timeout");

        // A leader stays away until it is replaced, others for a moment or until they are fenced.
        TimeSpan Silence(Action begin, Action? undo)
        {
            begin();
            var took = isLeader ? Probe(other)!.Value - LiveMachine.HeartbeatTimeout : default;
            if (!isLeader && undo is not null)
                Thread.Sleep(_prng.NextInt32(4) == 0 ? 30_000 : _prng.NextInt32(6000));
            undo?.Invoke();
            return took;
        }
    }

    private void Restart(LiveMachine machine)
    {
        machine.Start(_program);
        machine.AwaitMount();
    }
}
