using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Windows.Crashes;

/// <summary>Lets random Windows programs work on a volume, cuts the power now and then, and looks whether anything is
/// lost or half done.</summary>
/// <remarks>The programs run once. At some writes and flushes both disks are forked as a power cut would leave them.
/// Afterwards each fork is checked, mounted, read as programs do, compared with what was there, unmounted and checked
/// again. A seed decides everything.</remarks>
internal sealed class WindowsCrashMachine
{
    private const int CutPerMille = 200;
    private const int PausePerMille = 50;
    private const long MaxSteps = 20_000_000;

    private readonly VolumeSubject _subject = new();
    private readonly EmptyVolume _empty;
    private readonly int _countPrograms;
    private readonly long _maxCrashes;

    /// <param name="countPrograms">Programs of a run; each opens one file.</param>
    /// <param name="maxCrashes">Crashes of a run at most.</param>
    public WindowsCrashMachine(int countPrograms, long maxCrashes = long.MaxValue)
    {
        _empty = new EmptyVolume(_subject);
        _countPrograms = countPrograms;
        _maxCrashes = maxCrashes;
    }

    private sealed record Crash(SimDisk Meta, SimDisk DataDisk, CrashMoment Moment, string Where);

    /// <summary>Runs one seed.</summary>
    public CrashResult Run(ulong seed)
    {
        var random = new Prng(seed);
        var history = new TreeHistory();
        var crashes = new List<Crash>();
        var world = _empty.Open(seed);
        world.Scheduler.MaxSteps = MaxSteps;
        var result = new CrashResult
        {
            Seed = seed,
            CountOperations = world.Scheduler.Run(() => WorkAsync(world, history, crashes, random)),
            CountCrashes = crashes.Count,
        };
        foreach (var crash in crashes)
        {
            var (failure, isLast) = Recover(crash, history, random.NextUInt64());
            if (failure is not null)
                return result with { Failure = $"{crash.Where}: {failure}" };
            result = result with { CountRollbacks = result.CountRollbacks + (isLast ? 0 : 1) };
        }

        return result;
    }

    private async Task<long> WorkAsync(CrashWorld world, TreeHistory history, List<Crash> crashes, Prng random)
    {
        var time = new CommittingTime(world.Time, random.Fork("commits"));
        var node = await StartAsync(world, time);
        using var windows = Open(node, time);
        var reader = new TreeReader(node.Fs, windows);
        history.Add("nothing", await reader.ReadAsync());
        var programs = new RandomPrograms(windows, reader, history, time, random.Fork("programs"));
        CaptureCrashes(world, history, crashes, random.Fork("cuts"));
        time.Node = node;
        for (int i = 0; i < _countPrograms; i++)
        {
            await programs.RunOneAsync();
            if (random.NextInt32(1000) < PausePerMille)
                await Task.Delay(TimeSpan.FromSeconds(random.NextInt32(8)), time);
        }

        (time.Node, world.Faults.OnChange) = (null, null);
        await StopAsync(node);
        return programs.CountDone;
    }

    private void CaptureCrashes(CrashWorld world, TreeHistory history, List<Crash> crashes, Prng random) =>
        world.Faults.OnChange = kind =>
        {
            if (random.NextInt32(1000) >= CutPerMille || crashes.Count >= _maxCrashes)
                return;
            string where = string.Create(
                CultureInfo.InvariantCulture, $"Power cut at {kind} {world.Faults.Writes + world.Faults.Flushes}");
            crashes.Add(new Crash(
                world.Meta.ForkAfterCut(random), world.DataDisk.ForkAfterCut(random), history.Now, where));
        };

    private (string? Failure, bool IsLast) Recover(Crash crash, TreeHistory history, ulong seed)
    {
        var world = CrashWorld.Of(crash.Meta, crash.DataDisk, seed);
        world.Scheduler.MaxSteps = MaxSteps;
        return world.Scheduler.Run(async () =>
        {
            if (await _subject.CheckAsync(world) is { } damage)
                return ("Before recovery: " + damage, false);
            var node = await StartAsync(world, world.Time);
            Dictionary<string, SeenFile> found;
            using (var windows = Open(node, world.Time))
                found = await new TreeReader(node.Fs, windows).ReadAsync();
            await StopAsync(node);
            string? failure = history.Judge(found, crash.Moment, out bool isLast)
                ?? await _subject.CheckAsync(world);
            return (failure, isLast);
        });
    }

    private static WinFspOperations Open(StandaloneNode node, TimeProvider time) =>
        new(node.Fs, new WinFspOptions { MountPoint = "X:" }, time);

    private async Task<StandaloneNode> StartAsync(CrashWorld world, TimeProvider time)
    {
        var (error, node, message) = await StandaloneNode.StartAsync(
            world.Meta.Open("node"),
            world.DataDisk.Open("node"),
            _subject.Node,
            time,
            new Prng(world.Prng.NextUInt64()),
            CancellationToken.None);
        return node ?? throw new VolumeException(error, message);
    }

    private static async Task StopAsync(StandaloneNode node)
    {
        var error = await node.UnmountAsync();
        await node.DisposeAsync();
        if (error != FsError.None)
            throw new VolumeException(error, $"Unmounting failed: {error}. {node.IsolationReason}");
    }
}
