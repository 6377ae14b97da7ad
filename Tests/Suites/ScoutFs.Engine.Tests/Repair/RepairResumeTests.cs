using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Repair;

/// <summary>An interrupted repair of a volume with a lost leaf gives the result of an uninterrupted one.</summary>
public sealed class RepairResumeTests
{
    private static readonly string[] Steps = ["reading items", "checking extents", "linking inodes", "writing inodes"];
    private static readonly RepairOptions Options = RepairRun.Options with { MemoryBytes = 1 << 20 };

    private VolumeEditor _volume = null!;
    private ulong _otherLeaf;

    [OneTimeSetUp]
    public async Task DamageAsync()
    {
        var golden = await GoldenVolume.LoadAsync("g8-srch");
        _volume = new VolumeEditor(
            await VolumeEditorDevice.CopyAsync(golden.Meta, CancellationToken.None),
            await VolumeEditorDevice.CopyAsync(golden.DataDevice, CancellationToken.None));
        var leaves = _volume.BlocksAt(_volume.Super.FsRoot, 0);
        _otherLeaf = leaves[^4];
        Destroy(_volume, leaves[^2]);
    }

    [Test]
    public async Task Run_AfterAnInterruption_SkipsTheFinishedSteps([Values(0, 2, 3)] int step)
    {
        var (volume, target) = (_volume.Fork(), RepairRun.NewTarget());
        await InterruptAsync(volume, target, Steps[step]);

        var run = await FinishAsync(volume, target, Options with { Seed = 2 });

        Assert.That(run.Phases.Intersect(Steps[..step]), Is.Empty);
        Assert.That(run.Phases, Does.Contain(Steps[step]));
        Assert.That(run.ResumedSteps, Is.EqualTo(step));
    }

    [Test]
    public async Task Target_OfAnInterruptedRun_IsNotCalledDamaged()
    {
        var (volume, target) = (_volume.Fork(), RepairRun.NewTarget());
        await InterruptAsync(volume, target, Steps[0]);

        var checking = await Assert.ThrowsAsync<VolumeException>(
            async () => await VolumeChecker.CheckAsync(target, volume.Data, new(), null, default));
        var opening = await Assert.ThrowsAsync<VolumeException>(
            async () => await OfflineVolume.OpenAsync(target, volume.Data, 4 << 20, default));

        Assert.That(new[] { checking.Message, opening.Message }, Has.All.Contain("Repeat that repair"));
    }

    [Test]
    public async Task Run_InterruptedAgainAndAgain_KeepsItsProgress()
    {
        var (volume, target) = (_volume.Fork(), RepairRun.NewTarget());
        foreach (string phase in new[] { "checking names", "resuming the interrupted repair", "writing indexes" })
            await InterruptAsync(volume, target, phase);

        var run = await FinishAsync(volume, target, Options, interruptions: 3);

        Assert.That(run.Phases.Intersect(Steps[..^1]), Is.Empty);
    }

    [Test]
    public async Task Run_AfterAnInputChanged_StartsAgain([Values("source", "option", "checkpoint")] string changed)
    {
        var (volume, target) = (_volume.Fork(), RepairRun.NewTarget());
        await InterruptAsync(volume, target, Steps[^1]);
        if (changed == "source")
            Destroy(volume, _otherLeaf);
        if (changed == "checkpoint")
        {
            var zeros = AlignedBuffer.Create(16 << 20);
            _ = await target.WriteAsync(target.SizeBytes - zeros.Length, zeros, CancellationToken.None);
        }

        var run = await FinishAsync(volume, target, Options with { KeepUnproven = changed == "option" });

        Assert.That(run.Phases, Does.Contain(Steps[0]));
    }

    private static void Destroy(VolumeEditor volume, ulong blkno) =>
        volume.WriteLarge(blkno, new byte[FormatConstants.LargeBlockBytes], isChecksumRenewed: false);

    private static async Task InterruptAsync(VolumeEditor volume, MemoryBlockDevice target, string phase) =>
        _ = await Assert.ThrowsAsync<OperationCanceledException>(() =>
            new RepairRun { Target = target, CancelledPhase = phase }.RunAsync(volume.Meta, volume.Data, Options));

    private static async Task<RepairRun> FinishAsync(
        VolumeEditor volume, MemoryBlockDevice target, RepairOptions options, int interruptions = 1)
    {
        // Each attempt raises the seq that changed inodes get. These end before their first checkpoint.
        var (copy, expected) = (volume.Fork(), new RepairRun());
        for (int i = 0; i < interruptions; i++)
            await InterruptAsync(copy, expected.Target, Steps[0]);
        _ = await expected.RunAsync(copy.Meta, copy.Data, options);
        var run = await new RepairRun { Target = target }.RunAsync(volume.Meta, volume.Data, options);
        Assert.That(run.Lines, Is.Not.Empty.And.EqualTo(expected.Lines));
        Assert.That(run.Report.Notes, Is.EquivalentTo(expected.Report.Notes));
        Assert.That(run.Report.Gaps, Is.EqualTo(expected.Report.Gaps));
        Assert.That(
            (run.Report.Items, run.Report.DamagedBlocks, run.Report.NewestChange),
            Is.EqualTo((expected.Report.Items, expected.Report.DamagedBlocks, expected.Report.NewestChange)));
        Assert.That(
            await RepairRun.ManifestAsync(target, volume.Data),
            Sequence.EqualTo(await RepairRun.ManifestAsync(expected.Target, copy.Data)));
        return run;
    }
}
