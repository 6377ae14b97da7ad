using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc;

/// <summary>Decides whether the holders of a volume are dead, so that it can be recovered without confirmation.
/// </summary>
/// <remarks>A mount of an earlier boot on shared disks needs two proofs: its record was written by this very host, and
/// nothing writes to the volume for <see cref="QuietTime"/>. The second alone proves nothing, because an idle mount
/// does not write. Not thread-safe.</remarks>
/// <param name="records">Mounts of this host.</param>
/// <param name="meta">Metadata device; only read.</param>
/// <param name="areLocalImages">Both devices are image files of a local filesystem.</param>
/// <param name="time">Clock.</param>
/// <param name="onWait">Receives a sentence when the wait for writes begins.</param>
public sealed class DeadMountProof(
    MountRecords records, IBlockDevice meta, bool areLocalImages, TimeProvider time, Action<string> onWait)
{
    /// <summary>Longer than the 10 seconds within which a mount commits its changes.</summary>
    public static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(15);

    private const int CountPolls = 5;

    private string? _activity;

    /// <summary>Why the last mount was not proven dead, as a sentence after a space; otherwise empty.</summary>
    public string Refusal { get; private set; } = "";

    /// <summary>Judges one holder of the volume.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public async ValueTask<MountVerdict> JudgeAsync(ulong rid, CancellationToken cancellationToken)
    {
        if (records.IsDead(rid, areLocalImages))
            return new(true, "its process on this machine has ended");
        string doubt = records.FindDoubtOfReboot(rid) ?? (_activity ??= await FindActivityAsync(cancellationToken));
        if (doubt.Length == 0)
            return new(true, "this host has rebooted since it was mounted, and nothing writes to the volume");
        Refusal = $" Mount {rid:x16} is not recovered automatically: {doubt}.";
        return new(false, doubt);
    }

    /// <summary>The holders of a volume that only this host had mounted before it rebooted, all proven dead; empty for
    /// any other volume.</summary>
    public async Task<IReadOnlyList<VolumeHolder>> FindRebootedAsync(CancellationToken cancellationToken)
    {
        var (_, use) = await VolumeClaim.InspectAsync(meta, cancellationToken);
        if (use is not { IsComplete: true })
            return [];
        var unproven = use.Holders.Where(holder => !records.IsDead(holder.Rid, areLocalImages)).ToArray();
        if (unproven.Length == 0 || unproven.Any(holder => records.FindDoubtOfReboot(holder.Rid) is not null))
            return [];
        return (await JudgeAsync(unproven[0].Rid, cancellationToken)).IsDead ? unproven : [];
    }

    // Empty if the volume stayed unchanged.
    private async Task<string> FindActivityAsync(CancellationToken cancellationToken)
    {
        onWait($"This host rebooted with the volume mounted. Checking for {QuietTime.TotalSeconds:0} seconds that "
            + "nothing writes to the volume.");
        ulong[]? first = await ReadWriteCountsAsync(cancellationToken);
        for (int poll = 0; poll < CountPolls; poll++)
        {
            await Task.Delay(QuietTime / CountPolls, time, cancellationToken);
            if (first is null || await ReadWriteCountsAsync(cancellationToken) is not { } now)
                return "the superblock or a quorum block cannot be read";
            if (!now.SequenceEqual(first))
                return "a running node is writing to the volume, possibly on a clone of this host";
        }

        return "";
    }

    // Each commit advances the seq of the superblock, and each quorum event the write number of its block.
    private async Task<ulong[]?> ReadWriteCountsAsync(CancellationToken cancellationToken)
    {
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(meta, cancellationToken);
        var (_, use) = await VolumeClaim.InspectAsync(meta, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (error != FsError.None || use is null)
            return null;
        return [super.Header.Seq.Value, .. use.Quorum.Slots.Select(static slot => slot.Block.WriteNr.Value)];
    }
}
