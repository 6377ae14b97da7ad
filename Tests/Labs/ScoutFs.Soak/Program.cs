using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Archive;
using ScoutFs.Soak.Archiver;
using ScoutFs.Soak.Archiver.Property;
using ScoutFs.Soak.Archiver.Walkthrough;
using ScoutFs.Soak.Drives;
using ScoutFs.Soak.Faults;
using ScoutFs.Soak.Guides;
using ScoutFs.Soak.Live;
using ScoutFs.Soak.Locks;
using ScoutFs.Soak.Mounted;
using ScoutFs.Soak.Names;
using ScoutFs.Soak.Posix;
using ScoutFs.Soak.Repair;
using ScoutFs.Soak.San;
using ScoutFs.Soak.Scale;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Windows.Crashes;

namespace ScoutFs.Soak;

/// <summary>Runs long simulations, and crash tests on real mounts.</summary>
internal static class Program
{
    private const string Help = """
        soak [MACHINE] [--seeds FIRST[-LAST]] [--ops N] [--rounds N] [--crashes N] [--threads N]

          MACHINE      crash    cut the power at every write (default)
                       slow     like crash, on slow disks with intermittent I/O errors
                       merge    like crash, during log merges, srch compactions and orphan scans;
                                every other seed uses slow disks
                       flush    like crash, on disks so slow that one component's failed flush often loses another's
                                writes; few power cuts
                       recover  cut the power at every write of a recovery
                       versions like crash, overwriting a few files while an archive agent copies them
                       overlap  like crash, versions, merge and full by turns, while another caller starts fsyncs,
                                so that operations run during checkpoints
                       discard  like crash, replacing a few files continuously while free blocks are discarded;
                                every other seed uses slow disks
                       full     like crash, on volumes that repeatedly run out of data space (even seeds) or
                                metadata space (odd seeds)
                       errors   fail each device operation in turn: once, temporarily or permanently;
                                every other seed uses slow disks
                       model    compare every result with the model; four callers, no crashes
                       cluster  like model, on 2 to 5 nodes; every other seed adds node and network failures
                       mixed    like cluster, with some simulated kernel-module nodes
                       threads  like model, on real threads with twenty mounts; not reproducible
                       room     fill a volume with data, files or xattrs and empty it, ten times; seeds 1-15 cover
                                all sizes from the mkfs minimum to 64 GiB
                       damage   mount, use, empty and unmount golden volumes with corrupted bits, items or blocks
                                and valid checksums
                       windows  compare Windows calls with a model of NTFS; with --crashes, cut the power instead
          Flushes fail occasionally in all machines except the last seven.

          --seeds      seeds to run; a single seed repeats one run; default 1-
          --ops        operations per run; per caller for `model`, per round for `cluster`
          --rounds     rounds per run of `cluster` and `mixed`; the volume is checked and compared after each
          --crashes    stop after this many crashes
          --threads    concurrent runs; default: the number of CPUs

        Exits with status 1 at the first failing seed, and prints the command that repeats it.

        soak mount [--load NAME,...] [--rounds N] [--minutes N] [--work S] [--scale N] [--seeds FIRST] [--dir DIR]

          Kills the node or simulates a host crash while applications use a mounted volume, and checks for lost
          data. Linux with FUSE; as root, or with fusermount3.

          --load       files, sqlite, git, compile, rsync, tar, stream, sparse; default: all
          --rounds     crashes per load; default: no limit
          --minutes    start no crash after this time
          --work       maximum seconds that a load runs before a crash; default 6
          --scale      size of the loads; default 1
          --seeds      seed of the first crash; determines its timing and the workload
          --dir        working directory; needs 20 GB at scale 1; default: the temporary directory

        soak archive [--minutes N] [--kills N] [--seeds FIRST] [--dir DIR] [--nodes 1|2] [--without PART,...]
                     [--on DIR]

          Applications read and write files through every I/O path while an archive agent copies, releases and
          recalls them and the node is killed. Linux with FUSE, as root.

          --minutes    start no round after this time; default: no limit
          --kills      stop after this many kills
          --seeds      seed of the first round; determines the workload and the time of the kill
          --dir        working directory; default: the temporary directory
          --nodes      2 runs applications, recalls and kills on two nodes; default 1
          --without    omit parts of the workload, to get past a known bug: direct, mapped, stores, holes, append,
                       extend, truncate, replace, ranges, allocate, release, behind (releases go beyond the
                       end of the file), unasked (mappings are used without stat), refuse, move, audit, kills
          --on         validate the test on another filesystem, without agent or kills

        soak archiver [--files N] [--nodes N] [--kill-every S] [--seeds SEED] [--dir DIR]

          scoutfs-archiver on several nodes of one volume: files are archived, released and recalled by ordinary reads,
          while nodes and archivers are killed. Linux with FUSE, as root.

          --files      default 100000
          --nodes      default 3
          --kill-every seconds between kills; default 20
          --seeds      determines the file data and the processes to kill
          --dir        directory for the volume and the archive; default: the temporary directory

        soak archiver-property [--seed S] [--seconds N] [--timeout S] [--without PART,...] [--dir DIR]
                               [--program SCOUTFS] [--archiver PROGRAM]

          Users and an administrator work on unusual files, most of them offline, through store faults and kills.
          Every read and every rebuilt volume is compared with a model. Linux with FUSE, as root.

          --seed       of the first scenario; default 1
          --seconds    start no round later than this; a last rebuild follows; default 3600
          --timeout    seconds after which a step counts as hung; default 180
          --without    leave out holes, xattrs, times, kills, damage, exclusions, containers, stores, commands,
                       losses, strays, clocks (which needs faketime), clones, rollbacks, overwrites or links;
                       "work" leaves only the disasters
          --dir        where volumes, stores and logs are kept; default: the temporary directory
          --program    the scoutfs to test; default: the one built with this program
          --archiver   the same for scoutfs-archiver

        soak archiver-manual [--dir DIR]

          Runs the commands of the archiving guides as written, from setup to the rebuild of a lost volume, on
          a private root directory. Linux with FUSE, as root.

        soak suites [--filter FILTER]

          Runs all test suites with their largest counts, for hours. Only `dotnet run build.cs` has it.

        soak manual [SCENARIO] [--dir DIR]

          Runs the commands of the other tutorials and how-to guides as written, on simulated hosts and image files.
          Fails for a code block that no test runs and that is not marked with the reason. Linux with FUSE, as root.

          SCENARIO     run only this script of Tests/Labs/ScoutFs.Soak/Guides/Scenarios; default: all

        soak live [--minutes N] [--faults NAME,...] [--load 0|1] [--before PROGRAM] [--seeds SEED] [--dir DIR]
                  [--combined 0|1] [--without PART,...] [--programs DIR]

          Three nodes in separate network namespaces unpack, rename, read and remove trees in one directory while
          faults are injected. Reports the failover times. Linux with FUSE, as root.

          --minutes    stop injecting faults after this time, once each has occurred; default 10
          --faults     applied in turn. To the leader: kill, cut (network), pause, force (unmount), move, restart.
                       To another node: killother, cutother, pauseother, restartother; default: all
          --load       0 runs no workload, to measure failover on idle nodes
          --before     scoutfsd of an earlier release: nodes start with it and are upgraded one by one
          --seeds      determines the workload and the duration of faults
          --dir        directory for the volume and the logs; default: the temporary directory
          --combined   1 overlaps the faults with killed applications, online operations, the archiver and copies as
                       root, and verifies every acknowledged byte, every setting, and the reason for each long wait
          --without    omits parts of a combined run: signals, trees, copies, exports, foreign, archiver, freeze,
                       inside, stall, leader, grow, voters, revoke, fence, renew, scrub, check
          --programs   the directory with the programs to test, or the artifacts/bin of another build

        soak upgrade RELEASE [--combined 0|1] [--programs DIR] [--seeds SEED] [--dir DIR]

          The nodes of "soak live" start with the programs in the directory RELEASE, and are upgraded one by one under
          load. In between, the leader moves from each release to the other.

        soak reboot [--dir DIR]

          Three hosts are set up by the commands of the manual, lose power together under load, and boot again. They
          must mount unattended, lose nothing, and not run the fence program. Linux with FUSE, as root.

        soak san SCENARIO... [--deb PACKAGE] [--earlier PACKAGE] [--cache DIR] [--dir DIR] [--slowdown N]

          Two emulated hosts run the Debian package on an iSCSI array with multipath, and lose paths, power and their
          network under load. Debian 12, as root. "soak san --list" lists the scenarios, and "soak san --help" the
          options.

        soak repair-speed [--files N] [--lose nothing|root|super] [--dir DIR]

          Measures the throughput and peak memory of repairing a synthetic volume, including the time to compute it.

          --files      default 1000000
          --lose       destroys the root block of the fs root, or the super block, so that the device is scanned
          --dir        where the new device is stored; needs 2 KB per file; default: the temporary directory

        soak windows-directory [--names N]

          Measures the block reads, CPU time and memory of Windows lookups, misses and creates in one directory of a
          synthetic volume.

          --names      at least 2000; default 10000000

        soak windows-nodes [--calls N] [--seconds N] [--seed S] [--released]

          Spreads random opens, renames, deletes, writes, locks, streams and mappings over two Windows nodes and a
          Linux node, and compares each result with that of a single node. Other files wait for recalls meanwhile,
          and no call may take over 2 s of simulated time. As many further calls compare released files with online
          ones, with fast and slow stores; --released makes only these. Prints the number of calls by kind and status.

          --calls      stop after this many calls; default 1000000
          --seconds    stop after this time; default: no limit
          --seed       the first seed; default 1

        soak windows-load

          256 threads work on two Windows nodes through slow disks, the loss of the leader and an array failover of
          60 s. Fails if any call fails.

        soak posix [--calls N] [--seconds N] [--seed S] [--dir DIR] [--program SCOUTFS] [--options MOUNT_OPTIONS]
                   [--load compare|crosswise]

          Makes random system calls on three mounts of one volume, on descriptors that stay open, and compares each
          result with that of the same call on ext4. Linux with FUSE and loop devices, as root.
          The load `crosswise` instead races creates, renames and mapped writes on all nodes, and compares the nodes.

          --calls      stop after this many calls; default: no limit
          --seconds    stop after this time; default: no limit
          --seed       determines the calls; default: random
          --dir        where the images are stored; default: the temporary directory
          --program    the scoutfs that mounts; default: the one built with this program

        soak locks [--measure] [--dir DIR]

          Tests file locks on three nodes with ping_pong of the package ctdb, and with SQLite while a follower and the
          leader are killed. Linux with FUSE, as root.

          --measure    instead, measure uncontended locks, close and contended handoffs; needs an idle machine

        soak repair [--seeds FIRST[-LAST]] [--checker PROGRAM] [--every N]

          Damages copies of volumes in memory, repairs them, and compares each result and its report with the original.
          Some devices are overwritten, formatted, shortened or rolled back, and some repairs are killed and repeated.
          Prints every seed that fails.

          --seeds      default 1-10000
          --checker    a second checker, run as PROGRAM META DATA, such as Tests/Libraries/volcheck/volcheck.py
          --every      run it on the result of every Nth seed; default 50

        soak scale [PART]

          Measures the engine on synthetic volumes, and fails if a cost grows faster than its bound.
          Known misses of a design target are listed, and do not fail the run.

          PART         cached: CPU time with 10^6, 10^9 and 10^12 files; files: blocks and memory with the same;
                       mounts: 1 to 500 mounts, with 4 GB of memory;
                       space: metadata per file; check: the speed and memory of a check; default: all

        soak faults [H-1 ...]

          Plants known bugs in a copy of the sources, builds it, and checks that the tests detect each one.
          Default: all faults.
        """;

    private static int Main(string[] args)
    {
        switch (args)
        {
            case [Writer.Verb, .. var rest]:
                return Writer.Run(rest);
            case ["mount", .. var rest] when OperatingSystem.IsLinux() && MountSoakOptions.Parse(rest) is { } options:
                return MountSoak.Run(options);
            case [RepairSpeed.Verb, .. var rest] when RepairSpeed.Parse(rest) is { } speed:
                return speed.Run();
            case [DirectorySoak.Verb, .. var rest] when DirectorySoak.Parse(rest) is { } names:
                return DirectorySoak.Run(names);
#pragma warning disable VSTHRD002 // The nodes use other threads.
            case [NodeComparisonSoak.Verb, .. var rest] when NodeComparisonSoak.Parse(rest) is { } comparison:
                return comparison.RunAsync().GetAwaiter().GetResult();
            case [DriveLoadSoak.Verb]:
                return new DriveLoadSoak().RunAsync().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            case [ArchiveProcess.Verb, .. var rest]:
                return ArchiveProcess.Run(rest);
            case ["archiver", .. var rest]
                when OperatingSystem.IsLinux() && ArchiverSoakOptions.Parse(rest) is { } options:
                return ArchiverSoak.Run(options);
            case [PropertySoak.Verb, .. var rest]
                when OperatingSystem.IsLinux() && PropertySoakOptions.Parse(rest) is { } options:
                return PropertySoak.Run(options);
            case [ManualWalkthrough.Verb, .. var rest] when OperatingSystem.IsLinux() && rest is [] or ["--dir", _]:
                return ManualWalkthrough.Run(rest is [_, var directory] ? directory : Path.GetTempPath());
            case [GuideSoak.Verb, .. var rest] when OperatingSystem.IsLinux()
                && rest is [] or [_] or ["--dir", _] or [_, "--dir", _]:
                return GuideSoak.Run(
                    rest is [.., "--dir", _] ? rest[^1] : Path.GetTempPath(), rest.Length % 2 == 1 ? rest[0] : null);
            case ["live", .. var rest] when OperatingSystem.IsLinux() && LiveSoakOptions.Parse(rest) is { } options:
                return LiveSoak.Run(options);
            case ["upgrade", var release, .. var rest]
                when OperatingSystem.IsLinux() && LiveSoakOptions.Parse(rest) is { } options:
                return LiveSoak.Run(options.ForUpgrade(release));
            case ["reboot", .. var rest] when OperatingSystem.IsLinux() && rest is [] or ["--dir", _]
                && LiveSoakOptions.Parse(rest) is { } options:
                return RebootSoak.Run(options.Directory);
            case [SanSoak.Verb, .. var rest] when OperatingSystem.IsLinux():
                return SanSoak.Run(rest);
            case ["posix", .. var rest] when OperatingSystem.IsLinux() && PosixSoakOptions.Parse(rest) is { } options:
                return PosixSoak.Run(options);
            case [LockSoak.Verb, .. var rest] when OperatingSystem.IsLinux()
                && rest is [] or ["--measure"] or ["--dir", _] or ["--measure", "--dir", _]:
                return LockSoak.Run(
                    rest is [.., "--dir", _] ? rest[^1] : Path.GetTempPath(), measures: rest is ["--measure", ..]);
            case [RepairSoak.Verb, .. var rest] when RepairSoak.Parse(rest) is { } soak:
                return soak.Run();
            case [ScaleSoak.Verb, .. var rest]
                when rest is [] or ["cached" or "files" or "mounts" or "space" or "check"]:
                return ScaleSoak.Run(rest.FirstOrDefault());
            case [FaultSoak.Verb, .. var rest]:
                return FaultSoak.Run(rest);
            case ["archive", .. var rest]
                when OperatingSystem.IsLinux() && ArchiveSoakOptions.Parse(rest) is { } options:
                return ArchiveSoak.Run(options);
        }

        if (Arguments.Parse(args) is not { } arguments)
        {
            Console.Error.WriteLine(Help);
            return 2;
        }

        return Soak(arguments);
    }

    private static int Soak(Arguments arguments)
    {
        var watch = Stopwatch.StartNew();
        var gate = new Lock();
        ulong next = arguments.First;
        long crashes = 0;
        long operations = 0;
        long rollbacks = 0;
        long refusals = 0;
        long cancellations = 0;
        long runs = 0;
        var simulated = TimeSpan.Zero;
        var failures = new List<CrashResult>();
        var last = TimeSpan.Zero;

        var threads = new Thread[arguments.Threads];
        for (int i = 0; i < threads.Length; i++)
        {
            threads[i] = new Thread(Work);
            threads[i].Start();
        }

        foreach (var thread in threads)
            thread.Join();
        Report();
        foreach (var failure in failures)
        {
            Console.Error.WriteLine($"Seed {failure.Seed} failed: {failure.Failure}");
            Console.Error.WriteLine(
                $"Again: dotnet run build.cs soak {arguments.Machine} --seeds {failure.Seed} "
                + $"--ops {arguments.CountOps}{(arguments.CutsWindows ? " --crashes 1" : "")}"
                + (arguments.Rounds is { } rounds ? $" --rounds {rounds}" : ""));
        }

        return failures.Count == 0 ? 0 : 1;

        void Work()
        {
            var run = arguments.CreateMachine();
            while (true)
            {
                ulong seed;
                lock (gate)
                {
                    if (failures.Count > 0 || next > arguments.Last || crashes >= arguments.Crashes)
                        return;
                    seed = next++;
                }

                var result = run(seed);
                lock (gate)
                {
                    runs++;
                    crashes += result.CountCrashes;
                    operations += result.CountOperations;
                    rollbacks += result.CountRollbacks;
                    refusals += result.CountNoSpace;
                    cancellations += result.CountCancellations;
                    simulated += result.SimulatedTime;
                    if (result.Failure is not null)
                        failures.Add(result);
                    if (watch.Elapsed - last > TimeSpan.FromSeconds(5))
                        Report();
                }
            }
        }

        void Report()
        {
            last = watch.Elapsed;
            double minutes = Math.Max(last.TotalMinutes, 0.001);
            string outcomes = arguments.Machine switch
            {
                "damage" => FormattableString.Invariant($"{refusals} volumes refused, {rollbacks} mounts cut off"),
                "cluster" or "mixed" => FormattableString.Invariant(
                    $"{cancellations} canceled, {simulated.TotalHours:f1} simulated hours, ")
                + FormattableString.Invariant($"{crashes} nodes lost and {rollbacks} operations"),
                _ => FormattableString.Invariant(
                    $"{crashes} crashes ({crashes / minutes:f0} a minute), {rollbacks} lost unsynced work, ")
                + FormattableString.Invariant($"{refusals} operations without space"),
            };
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{last.TotalSeconds:f0} s: {runs} runs up to seed {next - 1}, {operations} operations, "
                + $"{outcomes}, {failures.Count} failures"));
        }
    }

    private sealed record Arguments
    {
        private static readonly string[] Machines =
        [
            "crash", "slow", "merge", "flush", "recover", "versions", "overlap", "discard", "full", "errors", "model",
            "cluster", "mixed", "threads", "room", "damage", "windows",
        ];

        public string Machine { get; private init; } = "crash";

        public ulong First { get; private init; } = 1;

        public ulong Last { get; private init; } = ulong.MaxValue - 1;

        public int? Ops { get; private init; }

        public int? Rounds { get; private init; }

        public int CountOps => Ops ?? Machine switch
        {
            "threads" => 20_000,
            "errors" => 30,
            "cluster" or "mixed" => 40,
            "windows" => CutsWindows ? 150 : 3000,
            _ => 150,
        };

        public long Crashes { get; private init; } = long.MaxValue;

        // Windows programs on a volume that loses power, rather than compared with NTFS.
        public bool CutsWindows => Machine == "windows" && Crashes < long.MaxValue;

        public int Threads { get; private init; } = Environment.ProcessorCount;

        public static Arguments? Parse(string[] args)
        {
            var parsed = new Arguments();
            for (int i = 0; i < args.Length; i++)
            {
                if (Machines.Contains(args[i]))
                    parsed = parsed with { Machine = args[i] };
                else if (i + 1 == args.Length || parsed.With(args[i], args[++i]) is not { } changed)
                    return null;
                else
                    parsed = changed;
            }

            return parsed;
        }

        public Func<ulong, CrashResult> CreateMachine()
        {
            var subject = new VolumeSubject();
            var crash = new CrashOptions { CountOperations = CountOps, FailFlushPerMille = 20 };
            switch (Machine)
            {
                case "slow":
                    crash = crash with { Latency = SimLatency.Usual, FailPerMillion = 10_000 };
                    return new CrashMachine(subject, crash).Run;
                case "merge":
                    crash = crash with { PausePerMille = 200 };
                    var merge = new CrashMachine(VolumeSubject.Busy, crash);
                    var slowMerge = new CrashMachine(VolumeSubject.Busy, crash with { Latency = SimLatency.Usual });
                    return seed => (seed % 2 == 0 ? slowMerge : merge).Run(seed);
                case "flush":
                    crash = crash with
                    {
                        Latency = SimLatency.Slow,
                        FailFlushPerMille = 100,
                        PausePerMille = 100,
                        CutPerMille = 20,
                    };
                    return new CrashMachine(VolumeSubject.Busy, crash).Run;
                case "recover":
                    crash = crash with { PausePerMille = 200, CutPerMille = 30, CutAgainPerMille = 1000 };
                    return new CrashMachine(VolumeSubject.Busy, crash).Run;
                case "versions":
                    crash = crash with { Profile = WorkloadProfile.Versions, RecoverPerMille = 100 };
                    return new CrashMachine(subject, crash).Run;
                case "overlap":
                    crash = crash with
                    {
                        Latency = new SimLatency(2000, 10_000, 2),
                        SyncBesidePerMille = 400,
                        PausePerMille = 10,
                        RecoverPerMille = 100,
                    };

                    // In a short run, the removed half of the files may have no blocks.
                    var filling = crash with { Profile = WorkloadProfile.Filling, IsFilling = true, ComesBack = false };
                    CrashMachine[] machines =
                    [
                        new(subject, crash with { FailPerMillion = 2000 }),
                        new(subject, crash with { Profile = WorkloadProfile.Versions }),
                        new(VolumeSubject.Busy, crash),
                        new(VolumeSubject.SmallData, filling),
                    ];
                    return seed => machines[seed % 4].Run(seed);
                case "discard":
                    crash = crash with
                    {
                        Profile = WorkloadProfile.Replacing,
                        FailFlushPerMille = 100,
                        CutPerMille = 300,
                        RecoverPerMille = 200,
                    };
                    var discard = new CrashMachine(VolumeSubject.Discarding, crash);
                    var slowDiscard = new CrashMachine(
                        VolumeSubject.Discarding, crash with { Latency = SimLatency.Usual });
                    return seed => (seed % 2 == 0 ? slowDiscard : discard).Run(seed);
                case "full":
                    crash = crash with { Profile = WorkloadProfile.Filling, IsFilling = true };
                    var data = new CrashMachine(VolumeSubject.SmallData, crash);
                    var meta = new CrashMachine(VolumeSubject.SmallMeta, crash with { ComesBack = false });
                    return seed => (seed % 2 == 0 ? data : meta).Run(seed);
                case "errors":
                    var error = new ErrorOptions { CountOperations = CountOps };
                    var fast = new ErrorMachine(subject, error);
                    var slow = new ErrorMachine(subject, error with { Latency = SimLatency.Usual });
                    return seed => (seed % 2 == 0 ? slow : fast).Run(seed);
                case "model":
                    var model = new ModelOptions
                    {
                        CountOperations = CountOps,
                        CountCallers = 4,
                        Latency = SimLatency.Usual,
                    };
                    return new ModelMachine(subject, model).Run;
                case "cluster" or "mixed":
                    var cluster = new ClusterOptions { CountOperations = CountOps, HasLinux = Machine == "mixed" };
                    cluster = cluster with { CountRounds = Rounds ?? cluster.CountRounds };
                    cluster = cluster with { HasClones = !cluster.HasLinux };
                    return seed => new ClusterMachine(cluster with
                    {
                        HasFaults = seed % 2 != 0,
                        HasSanFaults = seed % 2 != 0,
                        HasAdministrator = seed % 4 == 3,
                        HasCancellations = true,
                        Bystander = new StaleReadBystander(seed).RunAsync,
                    }).Run(seed);
                case "threads":
                    var watch = Stopwatch.StartNew();
                    var threads = new ThreadsOptions
                    {
                        CountOperations = CountOps,
                        OnUnmounted = done => Console.WriteLine(string.Create(
                            CultureInfo.InvariantCulture,
                            $"{watch.Elapsed.TotalSeconds:f0} s: {done} operations of this run, checked clean")),
                    };
                    return new ThreadsMachine(threads).Run;
                case "room":
                    return seed => new RoomMachine(
                        RoomMachine.OptionsOf(seed) with { OnRound = Console.WriteLine }).Run(seed);
                case "damage":
                    return DamageMachine.Run;
                case "windows" when CutsWindows:
                    return new WindowsCrashMachine(CountOps).Run;
                case "windows":
                    return seed => WindowsMachine.Run(seed, CountOps);
                default:
                    return new CrashMachine(subject, crash).Run;
            }
        }

        private Arguments? With(string option, string value)
        {
            string[] range = value.Split('-');
            bool isNumber = ulong.TryParse(range[0], NumberStyles.None, CultureInfo.InvariantCulture, out ulong number);
            if (!isNumber)
                return null;
            switch (option)
            {
                case "--ops":
                    return this with { Ops = (int)number };
                case "--rounds":
                    return this with { Rounds = (int)number };
                case "--crashes":
                    return this with { Crashes = (long)number };
                case "--threads":
                    return this with { Threads = (int)number };
                case "--seeds" when range.Length == 1:
                    return this with { First = number, Last = number };
                case "--seeds" when range[1].Length == 0:
                    return this with { First = number };
                case "--seeds" when ulong.TryParse(range[1], out ulong last):
                    return this with { First = number, Last = last };
                default:
                    return null;
            }
        }
    }
}
