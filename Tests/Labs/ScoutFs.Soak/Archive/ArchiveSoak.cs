using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archive;

/// <summary>Programs write and read files of a mounted volume while an archive agent copies, releases and recalls them,
/// and the node is killed now and then.</summary>
/// <remarks>
/// A round: programs work for some seconds. Then the node is killed and mounted again, or everybody closes their files
/// and the volume is unmounted cleanly, or is not. After each the files are compared with the model and with the
/// agent's copies, and the agent must have heard of every change.
/// </remarks>
internal sealed class ArchiveSoak
{
    private const int WriterCount = 3;
    private const int ReaderCount = 2;
    private const int LeastWorkMs = 500;
    private const int MostWorkMs = 5000;
    private const int LeastWrites = 100;

    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(5);

    private readonly ArchiveSoakOptions _options;
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly string _place;
    private readonly string _files;
    private readonly SoakVolume? _volume;

    // The same volume on a second node, which has every other program.
    private readonly SoakVolume? _other;
    private readonly Programs _programs = new();
    private readonly List<Step> _workers = [];
    private readonly Board _board;
    private Step? _agent;
    private int _countKills;
    private int _countUnmounts;
    private int _countRounds;
    private ulong _seed;
    private TimeSpan _reported;

    private ArchiveSoak(ArchiveSoakOptions options)
    {
        _options = options;
        string name = $"scoutfs-archive-{Environment.ProcessId}";
        _place = Path.Combine(options.Directory, name);
        if (options.On is null && options.NodeCount == 2)
        {
            _volume = new SoakVolume(_place) { Options = "cluster,quorum_slot_nr=0" };
            _other = new SoakVolume(_place, "other") { Options = "cluster,quorum_slot_nr=1" };
            _ = Directory.CreateDirectory(_other.MountPoint);
        }

        _volume ??= options.On is null ? new SoakVolume(_place) : null;
        _files = Path.Combine(_volume?.MountPoint ?? options.On!, _volume is null ? $"{name}-files" : "files");
        _ = Directory.CreateDirectory(_place);
        _board = new Board(_place);
    }

    // The directory of the files on each node.
    private string[] Ways => _other is null ? [_files] : [_files, Path.Combine(_other.MountPoint, "files")];

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(ArchiveSoakOptions options)
    {
        try
        {
            return new ArchiveSoak(options).Run();
        }
        catch (SoakFailure failure)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
    }

    private int Run()
    {
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
        using var end = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
        try
        {
            using (new HangWatch(_board))
            {
                Prepare();
                while (_watch.Elapsed < _options.Limit && _countKills < _options.CountKills
                    && _board.Now < Board.MaxClock * 9 / 10)
                {
                    _seed = _options.Seed + (ulong)_countRounds;
                    Round(new Prng(_seed));
                    _countRounds++;
                    if (_watch.Elapsed > _reported + ReportEvery)
                        Report();
                }

                Leave();
            }

            Report();
            Directory.Delete(_place, recursive: true);
            Console.WriteLine("0 wrong");
            return 0;
        }
        catch (Exception exception)
        {
            string what = exception switch
            {
                StoppedException => _board.Failure,
                SoakFailure or ProgramFailure => exception.Message,
                _ => exception.ToString(),
            };
            Report();
            Console.Error.WriteLine($"WRONG, seed {_seed}: {what}");
            string without = _options.Abilities.Without is "-" ? "" : $" --without {_options.Abilities.Without}";
            string where = _options.On is null ? $" --nodes {_options.NodeCount}" : $" --on {_options.On}";
            Console.Error.WriteLine($"Again: dotnet run build.cs soak archive --seeds {_seed}{without}{where}");
            KeepLogs();
            Console.Error.WriteLine(
                $"Images, logs, copies and the board stay in {_place}; crashed-*.img are as the last kill left them.");
            (_board.Phase, _board.AgentPhase) = (Phase.Dead, Phase.Dead);
            _programs.KillAll();
            _other?.Abandon();
            _volume?.Abandon();
            return 1;
        }
    }

    // Nothing stays mounted, and nobody goes on.
    private void Interrupt(PosixSignalContext context)
    {
        context.Cancel = true;
        _board.Fail("Interrupted.");
    }

    // Nodes write theirs where those of all mounts are, under names made of the mount points.
    private void KeepLogs()
    {
        var logs = new DirectoryInfo("/var/log/scoutfs");
        foreach (var log in logs.Exists ? logs.GetFiles($"*{Path.GetFileName(_place)}*") : [])
            _ = log.CopyTo(Path.Combine(_place, log.Name), overwrite: true);
    }

    private void Prepare()
    {
        _volume?.Create(_other is null ? [] : ["0,127.0.0.1,5100", "1,127.0.0.1,5101"]);
        Mount();
        _ = Directory.CreateDirectory(_files);
        foreach (var file in _board.Files)
            File.WriteAllBytes(Path.Combine(_files, file.Name), []);
        _ = _programs.Run("sync", _files);
        StartAgent();
    }

    private void Round(Prng prng)
    {
        _board.Phase = Phase.Working;
        for (int i = 0; i < WriterCount + ReaderCount; i++)
            _workers.Add(Start(i < WriterCount ? "writer" : "reader", Ways[i % Ways.Length], prng.NextUInt64() >> 8));
        var end = _watch.Elapsed + TimeSpan.FromMilliseconds(LeastWorkMs + prng.NextInt32(MostWorkMs - LeastWorkMs));
        var latest = end + HangWatch.WaitTimeout;
        long least = _board.Get(Count.Writes) + LeastWrites;

        // On a busy machine programs take their time to start.
        while (_watch.Elapsed < end || (_board.Get(Count.Writes) < least && _watch.Elapsed < latest))
        {
            Thread.Sleep(20);
            ThrowIfFailed();
        }

        // The first round ends with a kill, so that short runs have one.
        int ending = _countRounds == 0 ? 0 : prng.NextInt32(8);
        if (_volume is not null && ending < 5 && _options.Abilities.Has(Act.Kill))
        {
            Kill(_volume, prng);
            return;
        }

        _board.Phase = Phase.Stopping;
        Await(_workers, "A program does not end");
        _board.Clear(withAgent: false);
        Verify(isAfterKill: false);
        if (_volume is not null && ending == 5)
            Remount(_volume);
    }

    private void Kill(SoakVolume volume, Prng prng)
    {
        (_board.Phase, _board.AgentPhase) = (Phase.Dying, Phase.Dying);
        _other?.KillNode();
        volume.Crash(CrashKind.Node, _programs);
        (_board.Phase, _board.AgentPhase) = (Phase.Dead, Phase.Dead);
        Await([.. _workers, _agent!], "A program still waits for a dead node");
        _workers.Clear();
        _board.Clear(withAgent: true);
        foreach (var file in _board.Files)
            file.Note(Act.Kill, 0, 0);
        _countKills++;
        if (prng.NextInt32(4) == 0)
            volume.MountAndKill(TimeSpan.FromMilliseconds(prng.NextInt32(1500)));
        Mount();
        _board.Calm++;
        StartAgent();
        Verify(isAfterKill: true);
        _board.Calm++;
    }

    private void Remount(SoakVolume volume)
    {
        StopAgent();
        Unmount(volume);
        foreach (var file in _board.Files)
            file.SetAllSynced();
        volume.Check();
        Mount();
        _countUnmounts++;
        StartAgent();
        Verify(isAfterKill: false);
    }

    private void Leave()
    {
        if (_volume is null)
        {
            Directory.Delete(_files, recursive: true);
            return;
        }

        StopAgent();
        Unmount(_volume);
        _volume.Check();
    }

    private void Mount()
    {
        _volume?.Mount();
        _other?.Mount();
    }

    private void Unmount(SoakVolume volume)
    {
        var unmount = new Step(() =>
        {
            _other?.Unmount();
            volume.Unmount();
        });
        if (!unmount.HasEnded(HangWatch.StepTimeout))
            throw new SoakFailure($"Unmounting takes longer than {HangWatch.StepTimeout.TotalSeconds} s.");
        if (unmount.Failure is { } failure)
            throw failure;
    }

    private void Verify(bool isAfterKill)
    {
        var verification = new Step(() =>
        {
            using var inspection = new Inspection(_board, _files, _volume is null ? null : $"{_place}/archive");
            inspection.Run(isAfterKill);
        });
        while (!verification.HasEnded(TimeSpan.FromMilliseconds(20)))
            ThrowIfFailed();
        ThrowIfFailed();
        if (verification.Failure is { } failure)
            throw failure;
    }

    private void StartAgent()
    {
        if (_volume is null)
            return;
        _board.AgentPhase = Phase.Working;
        _agent = Start("agent", string.Join(Path.PathSeparator, Ways), _options.Seed + (ulong)_countRounds);
    }

    private void StopAgent()
    {
        _board.AgentPhase = Phase.Stopping;
        Await([_agent!], "The agent does not end");
        _board.Clear(withAgent: true);
    }

    private Step Start(string kind, string files, ulong seed)
    {
        string[] arguments = ArchiveProcess.Arguments(kind, _place, files, seed, _options.Abilities);
        return new Step(() => _ = _programs.Run(Environment.ProcessPath!, arguments));
    }

    private void Await(List<Step> steps, string otherwise)
    {
        var end = _watch.Elapsed + HangWatch.StepTimeout;
        foreach (var step in steps)
        {
            while (!step.HasEnded(TimeSpan.FromMilliseconds(20)))
            {
                ThrowIfFailed();
                if (_watch.Elapsed > end)
                    throw new SoakFailure($"{otherwise} within {HangWatch.StepTimeout.TotalSeconds} s.");
            }

            if (step.Failure is { } failure)
                throw failure;
        }

        ThrowIfFailed();
        steps.Clear();
    }

    private void ThrowIfFailed()
    {
        if (_board.HasFailed)
            throw new StoppedException();
    }

    private void Report()
    {
        _reported = _watch.Elapsed;
        var counts = Enum.GetValues<Count>().Where(count => _board.Get(count) != 0)
            .Select(count => $"{_board.Get(count)} {NameOf(count)}");
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"{_reported.TotalSeconds:f0} s: {_countRounds} rounds, {_countKills} kills, {_countUnmounts} unmounts, ");
        Console.WriteLine(text + string.Join(", ", counts));
    }

    private static string NameOf(Count count) => count switch
    {
        Count.VoidCopies => "void copies",
        Count.Audits => "copies compared",
        Count.RefusedReleases => "stale releases",
        Count.Refusals => "refusals",
        Count.Errors => "errors for them",
        _ => count.ToString().ToLowerInvariant(),
    };
}
