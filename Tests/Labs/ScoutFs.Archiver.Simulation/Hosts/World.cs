using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>A site, what its archive guarantees, and the processes that run on it.</summary>
internal sealed class World
{
    private static readonly DateTimeOffset Beginning = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(20);

    private readonly List<Invocation> _started = [];
    private int _lastPid;

    public World(ulong seed, EventTrace trace)
    {
        Site = new Site(new Scheduler(new Choices(seed), trace, Beginning));
        Guarantees = new Guarantees(Site);
    }

    /// <summary>Copies a world without processes or damage. All its copies make the same choices.</summary>
    public World(World original, EventTrace trace)
    {
        _lastPid = original._lastPid;
        Site = original.Site.Copy(new Scheduler(new Choices((ulong)_lastPid << 32), trace, original.Scheduler.Now));
        Guarantees = original.Guarantees.CopyFor(Site);
        Numbers = new(original.Numbers);
    }

    public Site Site { get; }

    public Guarantees Guarantees { get; }

    /// <summary>Null: it has no tape store.</summary>
    public TapeSite? Tapes { get; set; }

    /// <summary>How many copies the rules require for the release of a file; null: there are no rules.</summary>
    public Func<SimInode, int>? PlacedCopies { get; set; }

    public Scheduler Scheduler => Site.Scheduler;

    public Choices Choices => Scheduler.Choices;

    /// <summary>By the name of the node, for each one whose clock has ever been wrong.</summary>
    public Dictionary<string, TimeSpan> ClockErrors { get; } = [];

    /// <summary>For each volume, the number under which its archivers have last recorded changes.</summary>
    public Dictionary<int, string> Numbers { get; } = [];

    /// <summary>The objects that have been lost or damaged, even if they are repaired by now.</summary>
    public List<(SimStore Store, string Key)> Damaged { get; } = [];

    public IReadOnlyList<Invocation> Started => _started;

    public IEnumerable<Invocation> Running => _started.Where(command => command.Job.IsAlive);

    public bool AreStoresWorking => Site.Stores.All(store => store is { IsDown: false, CapacityBytes: null });

    /// <summary>No fault has left a lasting effect that could make a command fail.</summary>
    public bool IsIntact =>
        Damaged is [] && !Guarantees.HasExcusedLoss && Tapes is not { FaultCount: > 0 } && !HasFrozenObjects;

    /// <summary>A lifecycle rule has moved objects to a class that needs a restore.</summary>
    public bool HasFrozenObjects => Site.Stores.Exists(
        store => store.IsBucket && store.Objects.Values.Any(found => store.IsFrozen(found, Scheduler.Now)));

    /// <summary>By the name of the node, the configuration of its last <c>init</c>.</summary>
    public Dictionary<string, ArchiverSettings> Configurations { get; } = [];

    public Invocation Start(Node node, string[] args, (int, Fault) plan = default, List<StoreCall>? calls = null)
    {
        var command = new Invocation(this, node, ++_lastPid, args) { Plan = plan, Calls = calls, RanAlone = true };
        foreach (var other in Running)
            other.RanAlone = command.RanAlone = false;
        _started.Add(command);
        Tapes?.Guarantees.NoteCommand(command.Job, args);
        command.Job.Log(EventTrace.Steps, "$", string.Join(' ', args));
        command.Job.Start(signal =>
        {
            UniqueIds.Source.Value = Choices.NextGuid;
            return Archiver.Program.RunAsync(args, command, signal);
        });
        return command;
    }

    /// <summary>Runs all processes until one has exited or is paused, and checks the guarantees.</summary>
    public async Task WaitAsync(Invocation command)
    {
        // A paused tape mover keeps the devices of its host open.
        if (Tapes is not null && !await Scheduler.RunAsync(TimeSpan.FromMinutes(1), HasStopped))
            Resume();

        // A command may wait for a store that does not work, until the administrator gives up.
        var timeout = AreStoresWorking ? CommandTimeout : TimeSpan.FromMinutes(2);
        if (!await Scheduler.RunAsync(timeout, HasStopped))
        {
            if (AreStoresWorking)
                throw new ViolationException($"{command.Args[0]} does not exit", $"{command}");
            command.Job.Kill();
        }

        await CheckAsync();

        bool HasStopped() => !command.Job.IsAlive || command.Job.IsPaused;
    }

    /// <summary>Sends SIGCONT to all paused processes.</summary>
    public void Resume()
    {
        foreach (var paused in Running.Where(command => command.Job.IsPaused))
        {
            Scheduler.Log("SIGCONT", paused.Job.Name);
            paused.Job.IsPaused = false;
        }
    }

    /// <summary>Runs all processes for some time, and checks the guarantees.</summary>
    public async Task PassAsync(TimeSpan time)
    {
        _ = await Scheduler.RunAsync(time, () => false);
        await CheckAsync();
    }

    public Task CheckAsync()
    {
        Guarantees.Check();
        Tapes?.Guarantees.Check();
        return Scheduler.RunAsync(TimeSpan.Zero, () => true);
    }

    /// <summary>Applies <see cref="Fault.Missing"/>, <see cref="Fault.Corrupt"/> or <see cref="Fault.Unreadable"/> to
    /// an object, if it exists and is intact.</summary>
    public void Damage(SimStore store, string key, Fault fault, long offset = 0, long? length = null)
    {
        if (store[key] is not { DamagedAt: null } intact || (fault != Fault.Missing && offset >= intact.Stored.Length))
            return;
        int span = (int)Math.Min(length ?? long.MaxValue, intact.Stored.Length - offset);
        int at = (int)offset + Choices.Below(Math.Max(1, span));
        Scheduler.Log($"{fault}", $"{store.Name} {key} at {at}");
        Damaged.Add((store, key));

        // The ledger forgets what an entry said if the fault destroys that entry.
        foreach (var command in Started.Where(_ => fault == Fault.Missing && key.Split('/') is [_, _, "problems", _]))
            command.DamageMet.Clear();
        if (Running.Any(command => command.Opened.Contains(intact)))
            Guarantees.ExcuseRace(key, intact);
        Guarantees.Damage(
            () => store.Replace(key, fault == Fault.Missing ? null : intact.Damage(at, fault == Fault.Unreadable)));
    }

    /// <summary>Stops all processes, and replaces the objects of a store with those of its backup.</summary>
    public void RestoreBackup(SimStore backup)
    {
        Scheduler.Log($"{backup.Name} is restored from its backup");
        foreach (var command in Running)
            command.Job.Kill();
        var store = Site.Stores.First(store => store.Name == backup.Name);
        store.Flush();
        Damaged.Add((store, ""));
        Guarantees.Damage(() => store.Restore(backup));

        // The archive may have forgotten every volume but the first.
        Guarantees.Unannounced.UnionWith(Site.Volumes.Skip(1).Select(volume => volume.Id));
    }

    public void LosePower()
    {
        Scheduler.Log("power failure");
        foreach (var command in Running)
            command.Job.Kill();

        // The worst case keeps the deletions and loses the writes.
        bool isWorst = Choices.Percent(60);
        foreach (var store in Site.Stores)
            store.LosePower(key => isWorst ? store[key] is not null : Choices.Percent(50));
        foreach (var volume in Site.Volumes)
            volume.Remount();
        foreach (var unit in Tapes?.Room.Units ?? [])
            unit.Reset(losesPower: true);
    }

    /// <summary>Makes all stores available, with unlimited space. Damage stays.</summary>
    public void RestoreService()
    {
        Scheduler.Log("all stores and nodes work");
        foreach (var store in Site.Stores)
            (store.IsDown, store.CapacityBytes) = (false, null);
        foreach (var volume in Site.Volumes)
            volume.Problems = [];
    }
}
