using System;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver;

/// <summary>The archiver on several nodes: files are archived, released and recalled by ordinary reads, while nodes and
/// archivers are killed.</summary>
internal sealed class ArchiverSoak
{
    private const int SigKill = 9;
    private const int SigTerm = 15;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(10);

    private readonly ArchiverSoakOptions _options;
    private readonly string _place;
    private readonly string _archive;
    private readonly string _scoutfs = Programs.Find("ScoutFs.Cli", "scoutfs");
    private readonly string _archiver = Programs.Find("ScoutFs.Archiver", "scoutfs-archiver");
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Programs _programs = new();

    // Of the volume that is mounted now.
    private string[] _mounts = [];
    private Process?[] _archivers = [];
    private Process? _nodes;
    private ArchivedFiles _files;
    private bool _isArchiving;
    private int _countNodeKills;
    private int _countArchiverKills;

    private ArchiverSoak(ArchiverSoakOptions options)
    {
        _options = options;
        _place = Path.Combine(options.Directory, $"scoutfs-archiver-{Environment.ProcessId}");
        _archive = Path.Combine(_place, "archive");
        _files = new ArchivedFiles(_mounts, options.FileCount, options.Seed);
    }

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(ArchiverSoakOptions options)
    {
        var soak = new ArchiverSoak(options);
        try
        {
            soak.Run();
            Directory.Delete(soak._place, recursive: true);
            Console.WriteLine("0 wrong");
            return 0;
        }
        catch (Exception exception) when (exception is SoakFailure or ProgramFailure or IOException)
        {
            Console.Error.WriteLine($"WRONG: {exception.Message}");
            Console.Error.WriteLine($"Images, archive and logs stay in {soak._place}.");
            return 1;
        }
        finally
        {
            soak.End();
        }
    }

    private void Run()
    {
        _ = Directory.CreateDirectory(_archive);
        Mount("mnt", [.. Enumerable.Range(1, _options.NodeCount).Select(node => $"mnt/{node}")]);
        During("written", _files.Write, isKilling: false);
        _ = _programs.Run("sync", _mounts[0]);
        Configure(startPercent: 0);
        _ = _programs.Run(_archiver, "init", "--config", ConfigurationOf(0));

        // Everything is released as soon as it has a copy.
#pragma warning disable VSTHRD002 // The thread is the step's own.
        During("released", () => _files.AwaitReleaseAsync().GetAwaiter().GetResult(), isKilling: true);
#pragma warning restore VSTHRD002

        // From now on what is recalled stays, so that the end of the reads is in sight.
        StopArchivers();
        Configure(startPercent: 100);
        During("recalled and compared", () => _files.Compare(turn: 1), isKilling: true);
        During("compared again", () => _files.Compare(turn: 2), isKilling: false);
        StopArchivers();
        During("saved again", _files.SaveAgain, isKilling: false);
        _ = _programs.Run("sync", _mounts[0]);
        Finish("run", "--once");
        Finish("verify");
        Unmount("mnt");

        // Now the volume is lost, and comes back from the archive alone.
        Mount("new", ["new"]);
        Finish("rebuild", _mounts[0]);
        Configure(startPercent: 100);
        During("compared on a new volume", () => _files.Compare(turn: 0, isSaved: true), isKilling: false);
        StopArchivers();
        Unmount("new");
        SetBack();
    }

    // A small volume goes back to a snapshot, and gives the same versions and seqs to other contents.
    private void SetBack()
    {
        const int FileCount = 100;
        WriteAndArchive(turn: 1);
        CopyImages("back", "snapshot");
        WriteAndArchive(turn: 2);
        CopyImages("snapshot", "back");
        WriteAndArchive(turn: 3);

        // No crash of the other volume was taken for it, either.
        string[] notices = [.. Directory.GetFiles(_place, "*.log").SelectMany(File.ReadLines)
            .Where(line => line.Contains("The volume was rolled back", StringComparison.Ordinal))];
        if (notices is not [var notice])
            throw new SoakFailure($"One volume was rolled back once, but that was reported {notices.Length} times.");
        Mount("again", ["again"]);
        Finish("rebuild", _mounts[0], "--from", notice.Split(' ')[^1].TrimEnd('.'));
        Configure(startPercent: 100);
        _files = FilesOf(turn: 3);
        During("compared after a return to a snapshot", () => _files.Compare(turn: 0), isKilling: false);
        StopArchivers();
        Unmount("again");

        ArchivedFiles FilesOf(uint turn) => new(_mounts, FileCount, _options.Seed + turn);

        void WriteAndArchive(uint turn)
        {
            Mount("back", ["back"]);
            FilesOf(turn).Write();
            _ = _programs.Run("sync", _mounts[0]);
            Configure(startPercent: 100);
            Finish("run", "--once");
            Unmount("back");
        }

        void CopyImages(string from, string to)
        {
            foreach (string ending in new[] { ".meta.img", ".data.img" })
                _ = _programs.Run("cp", Path.Combine(_place, from + ending), Path.Combine(_place, to + ending));
        }
    }

    // However long it takes: it says what it does in its log.
    private void Finish(string command, params string[] arguments)
    {
        var process = Start(command, _archiver, [command, .. arguments, "--config", ConfigurationOf(0)]);
        process.WaitForExit();
        string log = Path.Combine(_place, command + ".log");
        string last = File.ReadLines(log).LastOrDefault(line => line.Length > 0) ?? "";
        if (process.ExitCode != 0)
            throw new SoakFailure($"scoutfs-archiver {command} ended with {process.ExitCode}: {last}");
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{_watch.Elapsed.TotalSeconds:f0} s: {command}: {last}"));
    }

    private void Mount(string name, string[] mounts)
    {
        _mounts = Array.ConvertAll(mounts, mount => Path.Combine(_place, mount));
        _archivers = new Process?[mounts.Length];
        _files = new ArchivedFiles(_mounts, _options.FileCount, _options.Seed);
        string[] arguments = ["up", Path.Combine(_place, name), "--nodes", $"{mounts.Length}", "--size", "32G"];
        string log = Path.Combine(_place, name + ".log");
        File.Delete(log);
        _nodes = Start(name, _scoutfs, arguments);

        // It says so when all nodes are there.
        Await("The volume is not mounted", () => _nodes.HasExited
            ? throw new SoakFailure($"The volume cannot be mounted: {File.ReadAllText(log)}")
            : File.Exists(log) && File.ReadAllText(log).Contains("SIGTERM unmounts", StringComparison.Ordinal));
    }

    private void Unmount(string name)
    {
        Stop(_nodes);
        _nodes = null;
        string images = Path.Combine(_place, name);
        _ = _programs.Run(_scoutfs, "check", images + ".meta.img", images + ".data.img");
    }

    private void StopArchivers()
    {
        _isArchiving = false;
        foreach (var archiver in _archivers)
            Stop(archiver);
    }

    private void During(string done, Action work, bool isKilling)
    {
        var step = new Step(work);
        var prng = new Prng(_options.Seed).Fork(done);
        var (killed, reported) = (_watch.Elapsed, _watch.Elapsed);
        while (!step.HasEnded(TimeSpan.FromMilliseconds(200)))
        {
            for (int node = 0; node < _archivers.Length; node++)
            {
                // A service manager would do that.
                if (_isArchiving && (_archivers[node] is null or { HasExited: true }))
                    StartArchiver(node);
            }

            if (isKilling && _watch.Elapsed > killed + _options.BetweenKills)
            {
                killed = _watch.Elapsed;
                Kill(prng);
            }

            if (_watch.Elapsed > reported + ReportEvery)
            {
                reported = _watch.Elapsed;
                Report(done);
            }
        }

        Report(done);
        if (step.Failure is { } failure)
            throw failure;
    }

    private void Report(string done) => Console.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"{_watch.Elapsed.TotalSeconds:f0} s: {_files.CountDone} files {done}, ")
        + string.Create(
            CultureInfo.InvariantCulture,
            $"{_countNodeKills} nodes and {_countArchiverKills} archivers killed"));

    // A node comes back by itself.
    private void Kill(Prng prng)
    {
        int node = prng.NextInt32(_mounts.Length);
        if (prng.NextInt32(2) == 0 && _archivers[node] is { HasExited: false } archiver)
        {
            _ = Programs.Kill(archiver.Id, SigKill);
            _countArchiverKills++;
        }
        else if (FindNode(_mounts[node]) is { } process)
        {
            _ = Programs.Kill(process, SigKill);
            _countNodeKills++;
        }
    }

    private static int? FindNode(string mount)
    {
        foreach (string process in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(process), CultureInfo.InvariantCulture, out int id))
                continue;
            try
            {
                string[] words = File.ReadAllText(Path.Combine(process, "cmdline")).Split('\0');
                if (words[0].EndsWith("scoutfsd", StringComparison.Ordinal) && words.Contains(mount))
                    return id;
            }
            catch (IOException)
            {
                // It has ended.
            }
        }

        return null;
    }

    private void StartArchiver(int node) =>
        _archivers[node] = Start($"archiver{node}", _archiver, "run", "--config", ConfigurationOf(node));

    private void Configure(int startPercent)
    {
        for (int node = 0; node < _mounts.Length; node++)
        {
            File.WriteAllText(
                ConfigurationOf(node),
                $$"""
                {
                  "volume": "{{_mounts[node]}}",
                  "store": { "directory": "{{_archive}}" },
                  "archive": { "quietSeconds": 0 },
                  "release": { "startPercent": {{startPercent}}, "stopPercent": 0, "minAgeHours": 0, "minSize": "0" }
                }
                """);
        }

        _isArchiving = true;
    }

    private string ConfigurationOf(int node) => Path.Combine(_place, $"archiver{node}.json");

    private Process Start(string log, string program, params string[] arguments)
    {
        // The shell becomes the program, and appends what it says to its log.
        string path = Path.Combine(_place, log + ".log");
        string[] shell = ["-c", "log=$1; shift; exec \"$@\" >>\"$log\" 2>&1 </dev/null", "bash", path, program];
        return Process.Start(new ProcessStartInfo("bash", [.. shell, .. arguments]))
            ?? throw new SoakFailure($"{program} does not start.");
    }

    private static void Await(string otherwise, Func<bool> condition)
    {
        var start = Stopwatch.StartNew();
        while (!condition())
        {
            if (start.Elapsed > WaitTimeout)
                throw new SoakFailure($"{otherwise} within {WaitTimeout.TotalMinutes} minutes.");
            Thread.Sleep(500);
        }
    }

    private static void Stop(Process? process)
    {
        if (process is null or { HasExited: true })
            return;
        _ = Programs.Kill(process.Id, SigTerm);
        if (!process.WaitForExit(WaitTimeout))
            throw new SoakFailure($"Process {process.Id} does not end within {WaitTimeout.TotalMinutes} minutes.");
    }

    private void End()
    {
        foreach (var archiver in _archivers)
            archiver?.Kill();
        if (_nodes is not { HasExited: false } nodes)
            return;

        // The second unmounts at once.
        _ = Programs.Kill(nodes.Id, SigTerm);
        Thread.Sleep(1000);
        _ = Programs.Kill(nodes.Id, SigTerm);
        _ = nodes.WaitForExit(WaitTimeout);
    }
}
