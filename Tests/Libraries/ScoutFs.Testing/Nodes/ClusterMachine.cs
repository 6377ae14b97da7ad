using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>How a cluster is tried.</summary>
public sealed record ClusterOptions
{
    /// <summary>Rounds: after each of them the volume is compared with the model.</summary>
    public int CountRounds { get; init; } = 6;

    /// <summary>Operations of each caller in a round.</summary>
    public int CountOperations { get; init; } = 40;

    /// <summary>Callers at a time, each in a directory of its own, whose every operation may be on another node.
    /// </summary>
    public int CountCallers { get; init; } = 4;

    /// <summary>What the work is like.</summary>
    public WorkloadProfile Profile { get; init; } = WorkloadProfile.Crash with { Claim = 0, Allocate = 0 };

    /// <summary>Speed of the disks.</summary>
    public SimLatency Latency { get; init; } = SimLatency.Usual;

    /// <summary>What the disks hold until it is flushed; null: by turns as nodes have shared disks and image files.
    /// </summary>
    public SimCache? Cache { get; init; }

    /// <summary>Some nodes are, to the others, such with the Linux module; which ones changes with mounts.</summary>
    public bool HasLinux { get; init; }

    /// <summary>Plants a bug that the Linux stand-ins must find: user-mode leaders ignore the module's rules.</summary>
    public bool LeadersIgnoreLinux { get; init; }

    /// <summary>Nodes die, and networks fail, while the callers work.</summary>
    public bool HasFaults { get; init; }

    /// <summary>With faults: administrators declare live mounts dead, all hosts lose power at once, and hosts vouch
    /// for their dead mounts.</summary>
    public bool HasAdministrator { get; init; }

    /// <summary>With faults: hosts and the array lose their storage, and two voters are partitioned. Without Linux
    /// nodes, some rounds have one such failure alone, and check its result.</summary>
    public bool HasSanFaults { get; init; }

    /// <summary>With faults: how many of 1000 flushes fail, all the time; null: a few, now and then.</summary>
    public int? FailFlushPerMille { get; init; }

    /// <summary>A third of the operations have a token that is canceled at any await, also during commits and freezes.
    /// Every second caller then works on <see cref="WorkloadProfile.SharedLogs"/>.</summary>
    public bool HasCancellations { get; init; }

    /// <summary>Before they mount, some nodes try a clone of either disk or both. Not with Linux nodes.</summary>
    public bool HasClones { get; init; }

    /// <summary>Runs beside the callers until its token is canceled, and returns a failure or null.</summary>
    public Func<ClusterWorld, CancellationToken, Task<string?>>? Bystander { get; init; }
}

/// <summary>Lets programs work on several nodes that share a volume, and compares every answer with a model.</summary>
/// <remarks>
/// <para>The seed draws the cluster, too: 2 to 5 nodes, with and without quorum slots, and how much happens in the
/// background.</para>
/// <para>With faults, nodes are killed at any moment and mount again, machines and disks stand still, flushes and
/// fences fail, connections break, messages of voters are lost, late and repeated, and parts of the network are cut
/// off, one way or both. Faults end before each comparison, and from then on everything has to go on.</para>
/// </remarks>
/// <param name="options">How it is tried.</param>
public sealed class ClusterMachine(ClusterOptions options)
{
    /// <summary>Runs one seed.</summary>
    public CrashResult Run(ulong seed)
    {
        var run = new OneRun(options, seed);
        string? failure;
        try
        {
            failure = run.World.Scheduler.Run(run.WorkAsync);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            failure = exception.ToString();
        }

        // A violation explains whatever failed after it.
        failure = run.World.Violation ?? failure;
        return new CrashResult
        {
            Seed = seed,
            CountOperations = run.Callers.Sum(static caller => caller.Done),
            CountCrashes = run.World.CountLost,
            CountCancellations = run.Callers.Sum(static caller => caller.Canceled),
            CountRollbacks = run.Callers.Sum(static caller => caller.Lost),
            TraceHash = run.World.Scheduler.TraceHash,
            SimulatedTime = TimeSpan.FromTicks(run.World.Scheduler.NowTicks),
            Failure = failure is null ? null : $"{failure}\n{run.Describe()}",
        };
    }

    private sealed class OneRun
    {
        // Longer than all that nodes wait for each other, one after the other.
        private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(10);

        private readonly ClusterOptions _options;
        private readonly Prng _prng;
        private readonly Prng _sanPrng;
        private readonly SanFaults _san;
        private readonly Cancellations? _cancellations;
        private readonly int?[] _places;
        private readonly List<Task> _mounts = [];
        private readonly List<Task> _ends = [];
        private readonly List<Task> _strikes = [];
        private readonly bool _isBusy;
        private readonly Prng? _syncs;
        private string _mountFault = "none";
        private bool _isFaulty;
        private bool _isEnding;
        private long _moment;

        public OneRun(ClusterOptions options, ulong seed)
        {
            _options = options;
            _prng = new Prng(seed);
            int nodes = 2 + _prng.NextInt32(4);
            int slots = 1 + _prng.NextInt32(nodes);
            _places = [.. Enumerable.Range(0, nodes).Select(nr => nr < slots ? nr : (int?)null)];
            _isBusy = _prng.NextInt32(2) == 0;
            _syncs = seed % 3 == 0 ? new Prng(seed).Fork("syncs") : null;
            var node = new ClusterNodeOptions
            {
                Mount = new MountOptions
                {
                    BlockCacheBytes = 16 << 20,
                    ItemCacheBytes = 4 << 20,
                    DataBufferBytes = 8 << 20,
                    FileCacheBytes = 1 << 20,
                    ReadaheadLatency = TimeSpan.Zero,
                    DataPreallocBlocks = 16,
                    LockIdleCount = _isBusy ? 32 : 10_000,
                    InoAllocPerLock = _isBusy ? 8UL : 1024,
                    InoSpreadCount = _prng.Fork("spread").NextInt32(3) * 8,
                    OrphanScanDelay = TimeSpan.FromSeconds(_isBusy ? 1 : 10),
                    SrchCompactDelay = TimeSpan.FromSeconds(_isBusy ? 1 : 10),
                },
            };

            // Files that were open on a node that dies may go at once, or later.
            var profile = options.HasFaults ? options.Profile with { Open = 0, Tmpfile = 0 } : options.Profile;
            var cache = options.Cache
                ?? (_prng.Fork("cache").NextInt32(2) == 0 ? SimCache.WrittenThrough : SimCache.OfEachView);

            // 256 MiB a mount is where Linux mounts start to depend on the low flag. Failed mounts would need more.
            bool isSmall = options is { HasLinux: true, HasFaults: false } && nodes == slots;
            World = new ClusterWorld(seed, slots, options.Latency, node, cache, isSmall ? (slots + 1) * 65536L : null)
            {
                SkewPerMille = options.HasFaults ? 100 : 0,
                HasFenceReports = options.HasAdministrator,
                Network = { HasProbes = _prng.Fork("probes").NextInt32(4) != 0 },
            };
            _sanPrng = _prng.Fork("san");
            _san = new SanFaults(World, _sanPrng);
            _cancellations = options.HasCancellations ? new Cancellations(World, _prng.Fork("cancellations")) : null;
            Callers =
            [
                .. Enumerable.Range(0, options.CountCallers).Select(nr => new ClusterCaller(
                    World,
                    options.HasCancellations && nr % 2 == 1 ? WorkloadProfile.SharedLogs : profile,
                    _prng.Fork($"caller {nr}"),
                    nr)
                {
                    Cancellations = _cancellations,
                }),
            ];
        }

        public ClusterWorld World { get; }

        public ClusterCaller[] Callers { get; }

        public string Describe()
        {
            var calls = Callers.Select(static caller => $"{caller.HomeName}: {caller.Doing}");
            return $"{World.Describe()}\nLast mount that failed: {_mountFault}\n{string.Join("\n", calls)}";
        }

        public async Task<string?> WorkAsync()
        {
            await World.FormatAsync();
            if (_options.HasLinux)
                await World.AllowLinuxAsync();
            if (await EndsAsync(Task.WhenAll(_places.Select(MountAsync)), "mounting") is { } failure)
                return failure;
            await MakeHomesAsync();
            _ = KeepAsync();
            using var done = new CancellationTokenSource();
            var bystander = _options.Bystander?.Invoke(World, done.Token);
            for (int round = 0; round < _options.CountRounds; round++)
            {
                if (await RoundAsync() is { } difference)
                    return $"Round {round}: {difference}";
            }

            Stop(done);
            if (bystander is not null && await bystander is { } objection)
                return objection;
            if (await EndsAsync(BecomeWholeAsync(), "mounting again") is { } incomplete)
                return incomplete;

            // A voter whose mount has failed counts among those that stay until it is fenced: too many others could
            // leave, and the last of them would have nobody to vote for it.
            await Task.Delay(TimeSpan.FromMinutes(_options.HasFaults ? 2 : 0), World.Time);
            _isEnding = true;
            return await EndsAsync(Task.WhenAll(_ends), "closing nodes that were cut off")
                ?? await EndsAsync(UnmountAsync(), "unmounting")
                ?? World.Violation ?? Compare("after unmounting");
        }

        private async Task MakeHomesAsync()
        {
            var fs = World.Living.First().Node!.Fs;
            foreach (var caller in Callers)
            {
                var (error, _, _) = await fs.CreateAsync(
                    FormatConstants.RootIno, ModelText.ToBytes(caller.HomeName), FileMode.Directory | 0x1c0, 0, default,
                    new Creator(0, 0, fs.Now), default);
                Invariant.Require(error == FsError.None);
            }

            Invariant.Require(await fs.SyncAsync(default) == FsError.None);
        }

        private async Task<string?> RoundAsync()
        {
            if (_options.HasAdministrator)
                await MakeMistakesAsync();
            bool isSanRound = _options is { HasSanFaults: true, HasLinux: false, HasAdministrator: false }
                && _sanPrng.NextInt32(2) == 0;
            if (isSanRound)
            {
                // Fences and elections of the previous round must have ended.
                await Task.Delay(TimeSpan.FromMinutes(1), World.Time);
                await BecomeWholeAsync();
            }

            var (damage, state) = World.Inspect();
            if (damage is not null)
                return damage;
            foreach (var caller in Callers)
                caller.Start(state!);
            int pausePerMille = _options.HasFaults ? 200 : 20;
            _isFaulty = _options.HasFaults && !isSanRound;

            // A SAN failure that runs alone has a time limit for the other nodes.
            _cancellations?.MayFreeze = !isSanRound;
            var faults = FaultAsync();
            var san = isSanRound ? _san.RunOneAsync() : Task.FromResult<string?>(null);
            var calls = Callers.Select(caller =>
                caller.RunAsync(_options.CountOperations, pausePerMille, Tick)).ToArray();
            if (await EndsAsync(Task.WhenAll(calls), "working") is { } stalled)
                return stalled;
            foreach (var call in calls)
            {
                if (await call is { } difference)
                    return difference;
            }

            _isFaulty = false;
            World.Note("faults end");
            return await EndsAsync(Task.WhenAll(faults, san), "ending faults")
                ?? await san
                ?? await EndsAsync(BecomeWholeAsync(), "mounting again")
                ?? await EndsAsync(Task.WhenAll(Callers.Select(static caller => caller.CloseAsync())), "closing files")
                ?? await EndsAsync(SyncAsync(), "syncing")
                ?? World.Violation
                ?? (_options.HasFaults || World.CountLost == 0 ? null : "a node was lost without a fault")
                ?? Compare("after syncing")
                ?? await EndsAsync(LeaveAsync(), "leaving and coming back");
        }

        // Orders what callers do. Logs are merged all the time where much is to happen in the background.
        private long Tick()
        {
            if (_isBusy && _prng.NextInt32(100) == 0)
                World.ForceMerge();
            if (_syncs?.NextInt32(4) == 0 && World.Living.ToArray() is { Length: > 0 } living)
                _ = SyncBesideAsync(living[_syncs.NextInt32(living.Length)], _moment);
            return ++_moment;
        }

        // Operations that meet these fsyncs make the node use checkpoints.
        private static async Task SyncBesideAsync(ClusterMember member, long moment)
        {
            if (await member.Node!.Fs.SyncFileAsync(default) == FsError.None && !member.IsGone)
                member.SyncedTo = Math.Max(member.SyncedTo, moment);
        }

        private string? Compare(string when)
        {
            var (damage, state) = World.Inspect();
            if (damage is not null)
                return $"{when}: {damage}";
            return Callers.Select(caller => caller.Judge(state!)).FirstOrDefault(static wrong => wrong is not null)
                is { } difference ? $"{when}: {difference}" : null;
        }

        // CancelAsync would go to a thread of the pool.
        private static void Stop(CancellationTokenSource source) => source.Cancel();

        private async Task<string?> EndsAsync(Task work, string doing)
        {
            using var timeout = new CancellationTokenSource();
            var tooLong = Task.Delay(WaitTimeout, World.Time, timeout.Token);
            if (await Task.WhenAny(work, tooLong) == tooLong)
                return $"{doing} did not end within {WaitTimeout}";
            Stop(timeout);
            await work;
            return null;
        }

        private async Task SyncAsync()
        {
            foreach (var member in World.Living.ToArray())
            {
                var sync = member.Node!.Fs.SyncAsync(default).AsTask();
                _ = await Task.WhenAny(sync, member.Gone);
            }

            World.NoteIsolated();
        }

        // A node leaves in an orderly way, and another takes its place. The last majority of voters leaves together.
        private async Task LeaveAsync()
        {
            var living = World.Living.ToArray();
            var member = living[_prng.NextInt32(living.Length)];
            int slots = _places.Count(static slot => slot is not null);
            int majority = slots < 3 ? 1 : (slots / 2) + 1;
            if (_prng.NextInt32(3) != 0
                || (member.Slot is not null && living.Count(static other => other.Slot is not null) <= majority))
            {
                return;
            }

            await member.UnmountAsync();

            // A node ignores --take-over while it hears a Linux node.
            bool isTakeOver = _options is { HasAdministrator: true, HasLinux: false };
            _ = await MountAsync(
                member.Slot, isTakeOver ? World.Living.Select(static live => (live, DeathClaimKind.TakeOver)) : []);
        }

        private Task<ClusterMember> MountAsync(int? slot) => MountAsync(slot, []);

        private async Task<ClusterMember> MountAsync(int? slot, IEnumerable<(ClusterMember, DeathClaimKind)> claims)
        {
            // A host that is late after a power failure may be powered off.
            if (_options.HasClones && World.Rebooting.Count == 0)
                await World.TryCloneFirstAsync(slot, isCalm: !_options.HasFaults);
            return await World.MountAsync(slot, _options.HasLinux && _prng.NextInt32(2) == 0, claims);
        }

        // Nothing can expose a mistake about a mount that is unreachable, so the faults come afterwards. The vouch is
        // that of a perfect clone; only the reports of a user-mode leader are sure to reach and refute it.
        private async Task MakeMistakesAsync()
        {
            await Task.Delay(TimeSpan.FromMinutes(1), World.Time);
            await BecomeWholeAsync();
            var living = World.Living.ToArray();
            foreach (var mount in living)
            {
                var kind = _options.HasLinux || _prng.NextInt32(3) != 0
                    ? DeathClaimKind.Confirmation
                    : DeathClaimKind.Vouch;
                var chosen = living[_prng.NextInt32(living.Length)];

                // Administrators also repeat a confirmation on the leader.
                foreach (var node in living.Where(node =>
                    node == chosen || (kind == DeathClaimKind.Confirmation && node.Node!.IsLeading)))
                {
                    World.DeclareDead(node, mount, kind);
                }
            }

            await Task.Delay(TimeSpan.FromSeconds(20), World.Time);
        }

        // The hosts boot up to 30 seconds apart. Without other faults, none of them may be powered off.
        private async Task CutPowerAsync(ClusterMember[] living)
        {
            World.Ambush(0, null);
            World.LoseCommitResponse(isArmed: false);
            World.Faults.Clear();
            World.Note("all hosts lose power");
            foreach (var member in living)
                World.Kill(member);
            if (!_options.HasLinux)
                World.Rebooting.UnionWith([.. living]);
            await BecomeWholeAsync();
            await Task.Delay(TimeSpan.FromSeconds(40), World.Time);
            World.Rebooting.Clear();
        }

        private async Task UnmountAsync()
        {
            bool isTogether = _prng.NextInt32(2) == 0;
            var leaving = World.Living.OrderBy(_ => _prng.NextUInt64()).Select(async member =>
            {
                if (!isTogether)
                    await Task.Delay(TimeSpan.FromMilliseconds(_prng.NextInt32(5000)), World.Time);
                await member.UnmountAsync();
            });
            await Task.WhenAll(leaving.ToArray());
        }

        // One fault after the other, each of which ends by itself.
        private async Task FaultAsync()
        {
            while (_isFaulty)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(_prng.NextInt32(6000)), World.Time);
                var living = World.Living.ToArray();
                if (!_isFaulty || living.Length == 0)
                    continue;
                if (_options.HasAdministrator && living.Length == _places.Length && _prng.NextInt32(6) == 0)
                {
                    await CutPowerAsync(living);
                    continue;
                }

                var one = living[_prng.NextInt32(living.Length)];
                var other = living[_prng.NextInt32(living.Length)];
                var length = TimeSpan.FromMilliseconds(_prng.NextInt32(_prng.NextInt32(4) == 0 ? 60_000 : 9000));
                World.Network.LossPerMille = _prng.NextInt32(3) == 0 ? _prng.NextInt32(500) : 0;
                World.Network.LatePerMille = _prng.NextInt32(3) == 0 ? _prng.NextInt32(500) : 0;
                World.FailFencePerMille = _prng.NextInt32(4) == 0 ? 300 : 0;
                World.Faults.FailFlushPerMille = _options.FailFlushPerMille ?? (_prng.NextInt32(4) == 0 ? 50 : 0);
                if (_prng.NextInt32(2) == 0)
                    World.Ambush(_prng.NextInt32(_prng.NextInt32(2) == 0 ? 8 : 100), Strike);
                World.LoseCommitResponse(_options.HasLinux && _prng.NextInt32(3) == 0);
                switch (_prng.NextInt32(10))
                {
                    case 8:
                        one.Node!.Isolate("It was unmounted by force.");
                        World.NoteIsolated();
                        break;
                    case 9:
                        World.Note("the leader hands over");
                        _ = living.FirstOrDefault(static member => member.Node!.IsLeading)?.Node!
                            .HandOverAsync(other.Slot, default).AsTask();
                        break;
                    case var kind and (0 or 1):
                        World.Kill(one, isHostUp: kind == 1);
                        break;
                    case 3 when one != other:
                        World.Note($"a firewall rejects {one.Name} for {length}");
                        World.Network.Reject(one.Network);
                        await Task.Delay(length, World.Time);
                        break;
                    case 2 or 3:
                        World.Note($"connections of {one.Name} break");
                        World.Network.Break(one.Network);
                        break;
                    case 4 when one != other:
                        World.Note($"{one.Name} and {other.Name} are cut off from each other for {length}");
                        World.Network.Cut(one.Network, other.Network);
                        await Task.Delay(length, World.Time);
                        break;
                    case 5 when _options.HasSanFaults && _sanPrng.NextInt32(2) == 0:
                        var fault = (StorageFault)_sanPrng.NextInt32(2);
                        var hosts = _sanPrng.NextInt32(3) == 0 ? living : [one];
                        await Task.WhenAll(hosts.Select(host => _san.FailAsync(host, fault, length * 2)));
                        break;
                    case 5:
                        World.Stall(one, length);
                        await Task.Delay(length, World.Time);
                        break;
                    case 6:
                        await World.PauseAsync(one, length);
                        break;
                    default:
                        World.Note($"{one.Name} is cut off for {length}");
                        World.Network.CutOff(one.Network);
                        await Task.Delay(length, World.Time);
                        break;
                }

                World.Network.Heal();
            }

            World.Ambush(0, null);
            World.LoseCommitResponse(isArmed: false);
            await Task.WhenAll(_strikes);
            World.Network.LossPerMille = World.Network.LatePerMille = World.FailFencePerMille = 0;
            World.Faults.Clear();
        }

        private void Strike(ClusterMember member) => _strikes.Add(_prng.NextInt32(2) == 0
            ? World.PauseAsync(member, TimeSpan.FromMilliseconds(_prng.NextInt32(25_000)))
            : KillSoonAsync(member));

        // Before the write has ended, or just after it.
        private async Task KillSoonAsync(ClusterMember member)
        {
            await Task.Yield();
            await Task.Delay(TimeSpan.FromMilliseconds(_prng.NextInt32(2)), World.Time);
            if (member.IsUsable)
                World.Kill(member);
        }

        // Puts another node in the place of each that was lost.
        private async Task KeepAsync()
        {
            while (!_isEnding)
            {
                World.NoteLeaders();
                if (_options.LeadersIgnoreLinux)
                    World.MakeLeaderIgnoreLinux();
                _ = _mounts.RemoveAll(static mount => mount.IsCompletedSuccessfully);
                foreach (var lost in World.TakeLost())
                {
                    _mounts.Add(ReplaceAsync(lost));
                    _ends.Add(EndAsync(lost));
                }

                await Task.Delay(TimeSpan.FromMilliseconds(500), World.Time);
            }
        }

        // A fence may be under way for a node that is back.
        private async Task BecomeWholeAsync()
        {
            for (int calm = 0; calm < 5; calm++)
            {
                if (World.Living.Count() < _places.Length)
                    calm = 0;
                foreach (var failed in _mounts.Where(static mount => mount.IsFaulted).ToArray())
                    await failed;
                await Task.Delay(TimeSpan.FromSeconds(1), World.Time);
                World.NoteIsolated();
            }
        }

        // A node that was cut off must be able to end, once its disks have answered what was under way.
        private async Task EndAsync(ClusterMember lost)
        {
            await Task.Delay(TimeSpan.FromMinutes(2), World.Time);
            if (!lost.IsKilled)
                await lost.Node!.DisposeAsync();
        }

        private async Task ReplaceAsync(ClusterMember lost)
        {
            if (_prng.NextInt32(2) == 0)
                await Task.Delay(TimeSpan.FromMilliseconds(_prng.NextInt32(30_000)), World.Time);

            // A quorum slot has one writer: an isolated node must have exited before its successor starts.
            long stalled = lost.Meta.StalledUntilTicks - World.Scheduler.NowTicks;
            if (stalled > 0 && lost.Meta is { IsDead: false, Error: FsError.None })
                await Task.Delay(TimeSpan.FromTicks(stalled) + TimeSpan.FromSeconds(1), World.Time);
            bool hasRebooted = lost is { IsKilled: true, Network.IsLinux: false };
            while (!_isEnding)
            {
                try
                {
                    _ = await MountAsync(lost.Slot, hasRebooted ? [(lost, DeathClaimKind.Vouch)] : []);
                    return;
                }
                catch (Volume.Primitives.VolumeException fault) when (_options.HasFaults)
                {
                    // Fenced before it had mounted, or a flush failed.
                    _mountFault = fault.Message;
                    await Task.Delay(TimeSpan.FromSeconds(1), World.Time);
                }
            }
        }
    }
}
