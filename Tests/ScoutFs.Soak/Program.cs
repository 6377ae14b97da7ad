using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Driver.Tests.WinFsp.Crashes;
using ScoutFs.Soak.Archive;
using ScoutFs.Soak.Archiver;
using ScoutFs.Soak.Archiver.Property;
using ScoutFs.Soak.Archiver.Walkthrough;
using ScoutFs.Soak.Faults;
using ScoutFs.Soak.Guides;
using ScoutFs.Soak.Live;
using ScoutFs.Soak.Mounted;
using ScoutFs.Soak.Posix;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;

namespace ScoutFs.Soak;

/// <summary>Runs simulations, or crashes of a real mount, for as long as one likes.</summary>
internal static class Program
{
    private const string Help = """
        soak [MACHINE] [--seeds FIRST[-LAST]] [--ops N] [--rounds N] [--crashes N] [--threads N]

          MACHINE      crash    cut the power at every write (the default)
                       slow     the same on slow disks whose operations fail now and then
                       merge    the same while log merges, srch compactions and orphan scans run;
                                every other seed on slow disks
                       flush    the same on disks so slow that what one part of a node has written is often lost
                                by the failed flush of another; few power cuts
                       recover  the same at every write of recoveries
                       versions the same on few files that are overwritten while an archive agent copies them
                       discard  the same on few files that are replaced all the time while free blocks are discarded;
                                every other seed on slow disks
                       full     the same on volumes that are full again and again: even seeds of data,
                                odd ones of metadata
                       errors   let each device operation fail in turn: once, for a while, for good;
                                every other seed on slow disks
                       model    compare every answer with the model, four callers, no crashes
                       cluster  the same on 2 to 5 nodes that share a volume; every other seed while nodes die and
                                networks fail
                       mixed    the same, and some of the nodes speak as those with the Linux module do
                       threads  the same as model with callers on threads, twenty mounts: does not repeat
                       room     fill and empty volumes ten times, with contents, files or xattrs: 15 seeds are all,
                                from the least that mkfs takes to 64 GiB
                       damage   mount damaged volumes, use, empty and unmount them: each is one of the golden ones with
                                bits, items or blocks changed behind right checksums
                       windows  compare calls of Windows programs with what they do on NTFS;
                                with --crashes cut the power under such programs instead
          Flushes fail now and then in all machines but the last seven.

          --seeds      seeds to run; one repeats a single run; default 1-
          --ops        operations of a run; of each caller for `model`, and a round for `cluster`
          --rounds     of a run of `cluster` and `mixed`; after each the volume is checked and compared
          --crashes    stop after this many crashes
          --threads    runs at a time; default: processors

        Ends with 1 as soon as a seed fails, and prints how to repeat it.

        soak mount [--load NAME,...] [--rounds N] [--minutes N] [--work S] [--scale N] [--seeds FIRST] [--dir DIR]

          Kills the node, or the whole machine, under programs that use a mounted volume, and looks for what they
          lost. Linux with FUSE; as root, or with fusermount3.

          --load       files, sqlite, git, compile, rsync, tar, stream, sparse; default: all
          --rounds     crashes of each load; default: no end
          --minutes    begin no crash later than this
          --work       longest time in seconds that a load works before a crash; default 6
          --scale      how much the loads do; default 1
          --seeds      seed of the first crash: when it comes, and what the loads do
          --dir        where everything is kept; needs 20 GB for a scale of 1; default: the temporary directory

        soak archive [--minutes N] [--kills N] [--seeds FIRST] [--dir DIR] [--nodes 1|2] [--without PART,...]
                     [--on DIR]

          Programs write and read files of a mounted volume in every way there is, while an archive agent copies,
          releases and recalls them, and the node is killed. Linux with FUSE, as root.

          --minutes    begin no round later than this; default: no end
          --kills      end after so many kills
          --seeds      seed of the first round: what the programs do, and when the node is killed
          --dir        where everything is kept; default: the temporary directory
          --nodes      2: a cluster; programs work and the agent recalls on both nodes, and kills hit both
          --without    leave out what shows a known fault, to look for others: direct, mapped, stores, holes, append,
                       extend, truncate, replace, ranges, allocate, release, behind (releases go beyond the
                       end of the file), unasked (mappings are used without stat), refuse, move, audit, kills
          --on         use a directory of another filesystem, without agent and kills, which must find nothing

        soak archiver [--files N] [--nodes N] [--kill-every S] [--seeds SEED] [--dir DIR]

          scoutfs-archiver on several nodes of one volume: files are archived, released and recalled by ordinary reads,
          while nodes and archivers are killed. Linux with FUSE, as root.

          --files      default 100000
          --nodes      default 3
          --kill-every time in seconds between two kills; default 20
          --seeds      what the files have, and who is killed
          --dir        where volume and archive lie; default: the temporary directory

        soak archiver-property [--seed S] [--seconds N] [--timeout S] [--without PART,...] [--dir DIR]
                               [--program SCOUTFS] [--archiver PROGRAM]

          Users and an administrator work on awkward files, most of them offline, through store faults and kills.
          Every read and every rebuilt volume is compared with a model. Linux with FUSE, as root.

          --seed       of the first scenario; default 1
          --seconds    start no round later than this; a last rebuild follows; default 3600
          --timeout    seconds after which a step counts as hung; default 180
          --without    leave out holes, xattrs, times, kills, damage, exclusions, containers, stores or commands
          --dir        where volumes, stores and logs are kept; default: the temporary directory
          --program    the scoutfs to test; default: the one built with this program
          --archiver   the same for scoutfs-archiver

        soak archiver-manual [--dir DIR]

          Runs the commands of the archiving guides as written, from setup to the rebuild of a lost volume, on
          a private root directory. Linux with FUSE, as root.

        soak manual [SCENARIO] [--dir DIR]

          Runs the commands of the other tutorials and how-to guides as written, on simulated hosts and image files.
          Fails for a code block that no test runs and that is not marked with the reason. Linux with FUSE, as root.

          SCENARIO     run only this script of Tests/ScoutFs.Soak/Guides/Scenarios; default: all

        soak live [--minutes N] [--faults NAME,...] [--load 0|1] [--before PROGRAM] [--seeds SEED] [--dir DIR]

          Three nodes, each with a network of its own, unpack, rename, read and remove trees in one directory while
          they fail. Tells how long the others waited for a new leader. Linux with FUSE, as root.

          --minutes    begin no fault later than this, once each has happened; default 10
          --faults     in turn: kill, cut (its network), pause, force (unmount), move and restart of the node that
                       leads; killother, cutother, pauseother, restartother; default: all
          --load       0: no programs work, so that the times are those of the nodes alone
          --before     scoutfsd of an earlier release: nodes begin with it, and are upgraded one by one
          --seeds      what the programs do, and how long faults last
          --dir        where volume and logs lie; default: the temporary directory

        soak upgrade RELEASE [--seeds SEED] [--dir DIR]

          The nodes of "soak live" start with the scoutfsd and scoutfs in the directory RELEASE, and are upgraded one by
          one under load. In between, the leader moves from each release to the other.

        soak reboot [--dir DIR]

          Three hosts are set up by the commands of the manual, lose power together under load, and boot again. They
          must mount unattended, lose nothing, and not run the fence program. Linux with FUSE, as root.

        soak posix [--calls N] [--seconds N] [--seed S] [--dir DIR] [--program SCOUTFS]

          Makes random system calls on three mounts of one volume, on descriptors that stay open, and compares each
          result with that of the same call on ext4. Linux with FUSE and loop devices, as root.

          --calls      stop after this many calls; default: no limit
          --seconds    stop after this time; default: no limit
          --seed       determines the calls; default: random
          --dir        where the images are stored; default: the temporary directory
          --program    the scoutfs that mounts; default: the one built with this program

        soak faults [H-1 ...]

          Plants faults that such systems had in a copy of the sources, builds it, and looks whether the tests find
          each of them; all, or those that are named.
        """;

    private static int Main(string[] args)
    {
        switch (args)
        {
            case [Writer.Verb, .. var rest]:
                return Writer.Run(rest);
            case ["mount", .. var rest] when OperatingSystem.IsLinux() && MountSoakOptions.Parse(rest) is { } options:
                return MountSoak.Run(options);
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
            case ["posix", .. var rest] when OperatingSystem.IsLinux() && PosixSoakOptions.Parse(rest) is { } options:
                return PosixSoak.Run(options);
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
                    $"{simulated.TotalHours:f1} simulated hours, {crashes} nodes lost and {rollbacks} operations"),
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
            "crash", "slow", "merge", "flush", "recover", "versions", "discard", "full", "errors", "model", "cluster",
            "mixed", "threads", "room", "damage", "windows",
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
                    var sound = new ClusterMachine(cluster);
                    var faulty = new ClusterMachine(cluster with { HasFaults = true });
                    var administered = new ClusterMachine(cluster with { HasFaults = true, HasAdministrator = true });
                    return seed => (seed % 2 == 0 ? sound : seed % 4 == 1 ? faulty : administered).Run(seed);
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
