using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Tape.Scsi;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>One command line on a node, and the host that it sees.</summary>
internal sealed class Invocation : ArchiverHost
{
    public Invocation(World world, Node node, int pid, string[] args)
    {
        (World, Node, Args) = (world, node, args);
        Job = new SimProcess(world.Scheduler, $"{node.Name}:{pid}");
        Time = new SimClock(world.Scheduler, Job, () => world.ClockErrors.GetValueOrDefault(node.Name));
        Process = new ProcessIdentity(node.Name, pid, other => world.Running.All(one => one.Process.Id != other));
        Settings = node.ToSettings(world.Site.Stores);
    }

    public World World { get; }

    public Node Node { get; }

    public string[] Args { get; }

    public SimProcess Job { get; }

    public ArchiverSettings Settings { get; }

    public override TimeProvider Time { get; }

    public override ProcessIdentity Process { get; }

    public override string User => "administrator";

    public override SecretFiles Secrets => World.Site.Secrets;

    public override IScsiBus Scsi => new ScsiConnection(this, World.Tapes!);

    public SimVolume Volume => World.Site.Volumes[Node.Volume];

    public bool IsService => Args is ["run"];

    /// <summary>The fault for the first store call that admits it, from a zero-based number on.</summary>
    public (int Call, Fault Fault) Plan { get; set; }

    /// <summary>The only calls to which that applies; null: all.</summary>
    public Predicate<StoreCall>? Target { get; set; }

    /// <summary>The fault that has happened.</summary>
    public Fault Suffered { get; set; }

    public bool HasMetFullStore { get; set; }

    public bool HasMetColdMetadata { get; set; }

    public int CallCount { get; set; }

    /// <summary>The keys that its listings have returned.</summary>
    public int ListedCount { get; set; }

    /// <summary>Receives the store calls unless it is null.</summary>
    public List<StoreCall>? Calls { get; set; }

    /// <summary>No other process has run at the same time.</summary>
    public bool RanAlone { get; set; }

    /// <summary>The objects that it has opened.</summary>
    public HashSet<SimObject> Opened { get; } = [];

    /// <summary>The objects of which it has read the damaged byte.</summary>
    public List<(SimStore Store, string Key, SimObject Object)> DamageMet { get; } = [];

    public override ArchiverSettings ReadSettings(string? file) => Settings;

    public override ArchiverSettings? RecallSettings(string archiveId, string volume) =>
        World.Configurations.GetValueOrDefault(Node.Name);

    public override string? RememberSettings(string archiveId, string file, IEnumerable<StoreSettings> stores)
    {
        World.Configurations[Node.Name] = Settings;
        return null;
    }

    public override string[] ListCopiedStores(string archiveId, ArchiverSettings settings) => [];

    public override IObjectStore OpenMedium(StoreSettings settings)
    {
        var store = World.Site.Media.FirstOrDefault(store => Node.Describe(store).Location == settings.Location)
            ?? throw new StoreException($"{settings.Location} does not exist.");
        store.MayBeProven |= Args[0] == "prove-key";
        var connection = new StoreConnection(this, store);
        return store.Tier is { } tier ? new TieredStore(connection, tier, Time) : connection;
    }

    public override Task RequireKeyApartAsync(
        string file, ArchiverSettings settings, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public override Task<IArchiveVolume> OpenVolumeAsync(
        string mountPoint, string archiveId, CancellationToken cancellationToken) =>
        Task.FromResult<IArchiveVolume>(new VolumeConnection(this, archiveId));

    public override IDisposable? TakeNameLock(string name, ulong fsid, string store) => null;

    public override Task RequireOffVolumeAsync(string store, string volume, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <summary>Whether a line of its output has all of some texts.</summary>
    public bool Prints(params string[] texts) =>
        Job.Output.Exists(line => texts.All(text => line.Contains(text, StringComparison.Ordinal)));

    public override string ToString() =>
        $"{Job.Name} \"{string.Join(' ', Args)}\" exit {Job.ExitCode}: {string.Join(" | ", Job.Output.TakeLast(4))}";
}
