using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Offline.Repair;

namespace ScoutFs.Testing;

/// <summary>One repair to a memory device, whose result must pass the checker without a warning.</summary>
public sealed class RepairRun : IRepairObserver
{
    /// <summary>Options for a volume whose nodes are known to be down.</summary>
    public static RepairOptions Options { get; } = new() { Seed = 1, Now = DateTimeOffset.UnixEpoch, TakeOver = true };

    /// <summary>The new metadata device.</summary>
    public MemoryBlockDevice Target { get; init; } = NewTarget();

    /// <summary>The files that were reported.</summary>
    public List<AffectedFile> Files { get; } = [];

    /// <summary>The phases that reported progress.</summary>
    public HashSet<string> Phases { get; } = [];

    /// <summary>The steps of an interrupted run that it says it has skipped.</summary>
    public int ResumedSteps { get; private set; }

    /// <summary>The phase in which the repair is cancelled; null for none.</summary>
    public string? CancelledPhase { get; init; }

    /// <summary>The summary.</summary>
    public RepairReport Report { get; private set; } = null!;

    /// <summary>Each reported file as "path: damage".</summary>
    public IEnumerable<string> Lines => Files.Select(static file => $"{PathOf(file)}: {file.Damage}");

    /// <summary>An empty device of 8 GiB.</summary>
    public static MemoryBlockDevice NewTarget() => new("new", 8L << 30);

    /// <summary>The path of a reported file, or its inode number.</summary>
    public static string PathOf(AffectedFile file) =>
        file.Path is null ? FormattableString.Invariant($"{file.Ino}") : Encoding.UTF8.GetString(file.Path);

    /// <summary>The lines of a volume's manifest.</summary>
    public static async Task<string[]> ManifestAsync(IBlockDevice meta, IBlockDevice data)
    {
        using var volume = await OfflineVolume.OpenAsync(meta, data, 8 << 20, CancellationToken.None);
        using var reader = new VolumeReader(volume);
        using var output = new MemoryStream();
        var top = await new PathResolver(reader).ResolveAsync("/"u8.ToArray(), true, CancellationToken.None);
        await new ManifestWriter(reader, output).WriteAsync(
            top, static problem => Assert.Fail(problem.Message), null, CancellationToken.None);
        return Encoding.UTF8.GetString(output.ToArray()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Repairs a volume and checks the result.</summary>
    public async Task<RepairRun> RunAsync(IBlockDevice meta, IBlockDevice data, RepairOptions? options = null)
    {
        Report = await VolumeRepair.RunAsync(
            meta, data, Target, (options ?? Options) with { Observer = this }, CancellationToken.None);
        var check = await VolumeChecker.CheckAsync(
            Target, data, new CheckOptions { CacheBytes = 4 << 20 }, null, CancellationToken.None);
        Assert.That(check.Findings.Select(static finding => finding.ToString()), Is.Empty);
        Assert.That(check.NotChecked, Is.Empty);
        return this;
    }

    /// <summary>What was reported for an inode.</summary>
    public FileDamage DamageOf(ulong ino) =>
        Files.Where(file => file.Ino == ino).Aggregate(FileDamage.None, static (all, file) => all | file.Damage);

    /// <inheritdoc/>
    public void OnFile(AffectedFile file) => Files.Add(file);

    /// <inheritdoc/>
    public void OnProgress(string phase, long done, long total)
    {
        _ = Phases.Add(phase);
        if (phase == CancelledPhase)
            throw new OperationCanceledException();
    }

    /// <inheritdoc/>
    public void OnResumed(int doneSteps, int totalSteps) => ResumedSteps = doneSteps;
}
