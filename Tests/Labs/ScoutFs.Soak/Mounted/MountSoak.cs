using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Mounted;

/// <summary>Kills nodes and machines under real programs, and looks for what they lost.</summary>
/// <remarks>
/// Each crash: a load works on the mounted volume until something is safe, and for a random time more; then the node
/// dies, or everything does. The volume is mounted again as if nothing had happened, sometimes with another crash in
/// between. The load looks for all that was safe and goes on; then the volume is unmounted and checked. One volume
/// serves all loads of a run.
/// </remarks>
internal sealed class MountSoak
{
    private const int LeastWorkMs = 300;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(6);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private static readonly (string Name, Func<LoadPlace, Load> Create)[] Loads =
    [
        ("files", place => new FilesLoad(place)),
        ("sqlite", place => new SqliteLoad(place)),
        ("git", place => new GitLoad(place)),
        ("compile", place => new CompileLoad(place)),
        ("rsync", place => new RsyncLoad(place)),
        ("tar", place => new TarLoad(place)),
        ("stream", place => new StreamLoad(place)),
        ("sparse", place => new SparseLoad(place)),
    ];

    private readonly MountSoakOptions _options;
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly string _directory;
    private readonly SoakVolume _volume;
    private readonly Programs _programs = new();
    private int _countCrashes;

    private MountSoak(MountSoakOptions options)
    {
        _options = options;
        _directory = Path.Combine(options.Directory, $"scoutfs-soak-{Environment.ProcessId}");
        _volume = new SoakVolume(_directory);
    }

    /// <summary>Names of the loads.</summary>
    public static IEnumerable<string> LoadNames => Loads.Select(load => load.Name);

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(MountSoakOptions options)
    {
        MountSoak soak;
        try
        {
            soak = new MountSoak(options);
        }
        catch (SoakFailure failure)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }

        return soak.Run();
    }

    private int Run()
    {
        string now = "making the volume";
        try
        {
            _ = Directory.CreateDirectory(_directory);
            _volume.Create();
            _volume.Mount();
            var loads = Loads.Where(load => _options.Loads.Contains(load.Name))
                .Select(load => (load.Name, Load: Prepare(load.Name, load.Create)))
                .ToList();
            for (int round = 0; round < _options.CountRounds; round++)
            {
                for (int i = 0; i < loads.Count && _watch.Elapsed < _options.Limit; i++)
                {
                    ulong seed = _options.Seed + (ulong)_countCrashes;
                    var kind = (round + i) % 2 == 0 ? CrashKind.Node : CrashKind.Machine;
                    now = $"{loads[i].Name}, crash {_countCrashes + 1}, seed {seed}, {kind}";
                    Crash(loads[i].Name, loads[i].Load, kind, seed);
                }
            }

            _volume.Unmount();
            Directory.Delete(_directory, recursive: true);
            WriteLog($"{_countCrashes} crashes, nothing lost.");
            return 0;
        }
        catch (Exception exception)
        {
            string what = exception is SoakFailure or ProgramFailure ? exception.Message : exception.ToString();
            Console.Error.WriteLine($"FAILED ({now}): {what}");
            Console.Error.WriteLine($"The volume stays in {_directory}, crashed-*.img are as the last crash left it.");
            _programs.KillAll();
            _volume.Abandon();
            return 1;
        }
    }

    private Load Prepare(string name, Func<LoadPlace, Load> create)
    {
        var place = new LoadPlace(
            Path.Combine(_volume.MountPoint, name),
            Path.Combine(_directory, name),
            _programs,
            _options.Scale,
            new Prng(_options.Seed).Fork(name));
        _ = Directory.CreateDirectory(place.Mounted);
        _ = Directory.CreateDirectory(place.Outside);
        var load = create(place);
        load.Prepare();
        return load;
    }

    private void Crash(string name, Load load, CrashKind kind, ulong seed)
    {
        var prng = new Prng(seed);

        // The directories of all loads are there, whatever happens.
        _ = _programs.Run("sync", _volume.MountPoint);
        var time = TimeSpan.FromMilliseconds(LeastWorkMs + prng.NextInt32((int)_options.MaxWork.TotalMilliseconds));
        var work = new Step(load.Work);
        long begin = Stopwatch.GetTimestamp();
        while (!load.HasWork && Stopwatch.GetElapsedTime(begin) < WaitTimeout && !work.HasEnded(Pause))
        {
        }

        if (work.HasEnded(time))
            throw work.Failure ?? new SoakFailure("The load ended by itself.");
        _volume.Crash(kind, _programs);

        // Who uses a dead node gets errors, and ends.
        if (!work.HasEnded(WaitTimeout))
            throw new SoakFailure("The load still waits for a node that is dead.");
        if (work.Failure is not ProgramFailure)
            throw work.Failure ?? new SoakFailure("The load ended without an error although its node died.");
        _programs.Revive();
        string again = "";
        if (prng.NextInt32(3) == 0)
        {
            var pause = TimeSpan.FromMilliseconds(prng.NextInt32(1500));
            _volume.MountAndKill(pause);
            again = string.Create(
                CultureInfo.InvariantCulture, $", again {pause.TotalMilliseconds:f0} ms after the start of the next");
        }

        long start = Stopwatch.GetTimestamp();
        _volume.Mount();
        var mounted = Stopwatch.GetElapsedTime(start);
        string found = "";
        var verification = new Step(() => found = load.Verify());
        if (!verification.HasEnded(WaitTimeout))
            throw new SoakFailure("The recovered volume does not answer.");
        if (verification.Failure is { } failure)
            throw failure;
        _volume.Unmount();
        _volume.Check();
        _volume.Mount();
        _countCrashes++;
        string what = kind == CrashKind.Node ? "node" : "machine";
        WriteLog(string.Create(
            CultureInfo.InvariantCulture,
            $"{name} (seed {seed}): {what} killed after {time.TotalSeconds:f2} s{again}; "
            + $"back in {mounted.TotalSeconds:f1} s; {found}; volume clean"));
    }

    private void WriteLog(string text) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{_watch.Elapsed.TotalSeconds:f0} s: {text}"));
}
