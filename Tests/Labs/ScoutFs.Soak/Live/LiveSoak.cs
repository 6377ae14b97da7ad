using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Live.Combined;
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
    private const string SharedProbe = "probe";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(2);

    private readonly List<LiveMachine> _machines = [];
    private readonly List<(LiveFault Fault, double Seconds)> _waits = [];
    private readonly Prng _prng = new(options.Seed);
    private volatile bool _isEnding;

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(LiveSoakOptions options)
    {
        int code = RunIn(options.Directory, place =>
        {
            string?[] daemons = [options.Before?.Daemon, options.Release.Daemon];
            if (daemons.OfType<string>().FirstOrDefault(static path => !File.Exists(path)) is { } missing)
                throw new SoakFailure($"{missing} does not exist. Each release needs its scoutfsd.");
            if (options.IsCombined)
                CombinedSoak.Run(options, place);
            else
                new LiveSoak(options, place).Run();
        });
        if (code != 0)
            Console.Error.WriteLine($"The seed was {options.Seed}.");
        return code;
    }

    /// <summary>Runs a test in a new subdirectory, which is kept if the test fails.</summary>
    /// <returns>The exit code.</returns>
    public static int RunIn(string directory, Action<string> run)
    {
        string place = Path.Combine(directory, $"scoutfs-live-{Environment.ProcessId}");
        try
        {
            run(place);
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

    /// <summary>Waits for steps, and throws the first failure.</summary>
    public static void Finish(string what, params Step[] steps)
    {
        foreach (var step in steps)
        {
            if (!step.HasEnded(WaitTimeout))
                throw new SoakFailure($"{what} did not end within {WaitTimeout.TotalMinutes} minutes.");
            if (step.Failure is { } failure)
                throw failure;
        }
    }

    // Something that needs a leader; returns how long it took, or null when it failed.
    private static TimeSpan? Probe(LiveMachine machine, string? name = null)
    {
        var watch = Stopwatch.StartNew();
        TimeSpan? took = null;
        Finish($"A sync on {machine.Name}", new Step(() =>
        {
            try
            {
                string path = $"{machine.Root}/{name ?? $"{machine.Name}/probe"}";
                using var file = new FileStream(path, FileMode.Append);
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
        string scoutfs = options.Release.Scoutfs;
        var volume = new SoakVolume(place, program: scoutfs);
        volume.Create([.. Enumerable.Range(0, Nodes).Select(slot => $"{slot},{LiveMachine.AddressOf(slot)},5000")]);
        using var @switch = new Namespaces();
        LiveMachine.Prepare(place, @switch);
        _ = @switch.Run(scoutfs, "cert", "authority", place, volume.Meta);
        try
        {
            for (int slot = 0; slot < Nodes; slot++)
                _machines.Add(new LiveMachine(slot, place, volume, @switch));
            _machines.ForEach(machine => machine.Run(scoutfs, "cert", "node", place, machine.Name, machine.Address));
            _machines.ForEach(machine => machine.Start(options.Before ?? options.Release));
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
        Step[] loads = options.HasLoad
            ? [.. _machines.Select(machine => trees.Load(machine, _prng.Fork(machine.Name), () => _isEnding))]
            : [];
        var watch = Stopwatch.StartNew();
        if (options.Before is not null)
            Upgrade(Report);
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

    // Release mixes must work under a leader of either release, and across each change between them.
    private void Upgrade(Action<string> report)
    {
        for (int slot = 0; slot < Nodes; slot++)
        {
            Thread.Sleep(Calm);
            _machines[slot].Unmount();
            Restart(_machines[slot]);
            report($"{_machines[slot].Name} upgraded");
            int[] leaders = slot == Nodes - 1 ? [] : [slot, Nodes - 1, slot];
            foreach (int next in leaders.SkipWhile(next => _machines[next].IsLeading))
            {
                Thread.Sleep(Calm);
                var leader = _machines.Find(static machine => machine.IsLeading)
                    ?? throw new SoakFailure("No node is the leader.");
                _ = leader.Command("cluster", "move-leader", "--to", $"{next}");
                report($"leader moved to {_machines[next].Name}, {(next == slot ? "this" : "the earlier")} release");
            }
        }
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
            LiveFault.Kill or LiveFault.KillOther => Kill(),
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
        if (!isLeader && fault != LiveFault.KillOther)
            return what;
        _waits.Add((fault, wait.TotalSeconds));
        string excluded = fault is LiveFault.Cut or LiveFault.Pause ? " beside the heartbeat timeout" : "";
        return Invariant($"{what}; {other.Name} waited {wait.TotalSeconds:f2} s{excluded}");

        // The other node needs a lock that the victim holds.
        TimeSpan Kill()
        {
            _ = Probe(victim, SharedProbe);
            victim.Signal(SigKill);
            return Probe(other, SharedProbe)!.Value;
        }

        // A leader stays away until it is replaced, others for a moment or until they are fenced.
        TimeSpan Silence(Action begin, Action undo)
        {
            begin();
            var took = isLeader ? Probe(other)!.Value - LiveMachine.HeartbeatTimeout : default;
            if (!isLeader)
                Thread.Sleep(_prng.NextInt32(4) == 0 ? 30_000 : _prng.NextInt32(6000));
            undo();
            return took;
        }
    }

    private void Restart(LiveMachine machine)
    {
        machine.Start(options.Release);
        machine.AwaitMount();
    }
}
