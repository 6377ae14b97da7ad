using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Liveness;

/// <summary>Decides whether the holders of a volume are dead, so that it can be recovered without confirmation.
/// </summary>
/// <remarks>A mount of an earlier boot on shared disks needs two proofs: its record was written by this very host, and
/// nothing writes to the volume for <see cref="QuietTime"/>. The second alone proves nothing, because a paused node
/// does not write. Not thread-safe.</remarks>
/// <param name="records">Mounts of this host.</param>
/// <param name="meta">Metadata device; only read.</param>
/// <param name="areLocalImages">Both devices are image files of a local filesystem.</param>
/// <param name="time">Clock.</param>
/// <param name="onWait">Receives a message when the wait for writes begins.</param>
public sealed class DeadMountProof(
    LocalMountRegistry records, IBlockDevice meta, bool areLocalImages, TimeProvider time, Action<string> onWait)
{
    /// <summary>Environment variable. Its value 1 declares that the devices are a snapshot or copy, which the recorded
    /// mounts cannot write to although they are alive.</summary>
    public const string CopyVariable = "SCOUTFS_VOLUME_IS_COPY";

    /// <summary>Longer than the 10 seconds within which a mount commits its changes.</summary>
    public static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(15);

    private const int PollCount = 5;

    private string? _activity;
    private string? _liveNode;

    /// <summary>Why the last mount was not proven dead, as a sentence after a space; otherwise empty.</summary>
    public string Refusal { get; private set; } = "";

    /// <summary>Why a take-over was refused, as a whole message; otherwise empty.</summary>
    public string TakeOverRefusal { get; private set; } = "";

    /// <summary>Judges a holder that an administrator declares dead. Accepts that, unless the holder or its cluster is
    /// evidently still running.</summary>
    /// <exception cref="OperationCanceledException">The check was cancelled.</exception>
    public async ValueTask<MountVerdict> CheckTakeOverAsync(ulong rid, CancellationToken cancellationToken)
    {
        if (records.IsDead(rid, areLocalImages))
            return await EvaluateAsync(rid, cancellationToken);
        string sign = RunningNodes.IsCopy ? ""
            : RunningNodes.FindProcess(records, rid) ?? (_liveNode ??= await FindLiveNodeAsync(cancellationToken));
        if (sign.Length == 0)
            return new(true, "as declared with --take-over");
        TakeOverRefusal = $"--take-over is refused: {sign}. Nothing was changed. Unmount the volume there, or mount "
            + "with -o cluster to join a running cluster. If these devices are a snapshot or copy of the volume, set "
            + $"{CopyVariable}=1.";
        return new(false, sign);
    }

    /// <summary>Judges one holder of the volume.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public async ValueTask<MountVerdict> EvaluateAsync(ulong rid, CancellationToken cancellationToken)
    {
        if (records.IsDead(rid, areLocalImages))
            return new(true, "its process on this host has exited");
        string doubt = records.FindRebootObjection(rid) ?? (_activity ??= await FindActivityAsync(cancellationToken));
        if (doubt.Length == 0)
            return new(true, "this host has rebooted since it was mounted, and nothing writes to the volume");
        Refusal = $" Mount {rid:x16} is not recovered automatically: {doubt}.";
        return new(false, doubt);
    }

    /// <summary>The holders of a volume that only this host had mounted before it rebooted, all proven dead; empty for
    /// any other volume.</summary>
    public async Task<IReadOnlyList<VolumeHolder>> FindRebootedAsync(CancellationToken cancellationToken)
    {
        var (_, use) = await StandaloneOwnership.InspectAsync(meta, cancellationToken);
        if (use is not { IsComplete: true })
            return [];
        var unproven = use.Holders.Where(holder => !records.IsDead(holder.Rid, areLocalImages)).ToArray();
        if (unproven.Length == 0 || unproven.Any(holder => records.FindRebootObjection(holder.Rid) is not null))
            return [];
        return (await EvaluateAsync(unproven[0].Rid, cancellationToken)).IsDead ? unproven : [];
    }

    private async Task<string> FindLiveNodeAsync(CancellationToken cancellationToken) =>
        await StandaloneOwnership.InspectAsync(meta, cancellationToken) is { Use: { } use }
            ? await RunningNodes.FindListenerAsync(use, cancellationToken) ?? ""
            : "";

    // Empty if the volume stayed unchanged.
    private async Task<string> FindActivityAsync(CancellationToken cancellationToken)
    {
        onWait($"This host rebooted with the volume mounted. Checking for {QuietTime.TotalSeconds:0} seconds that "
            + "nothing writes to the volume.");
        ulong[]? first = await ReadWriteCountsAsync(cancellationToken);
        for (int poll = 0; poll < PollCount; poll++)
        {
            await Task.Delay(QuietTime / PollCount, time, cancellationToken);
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
        var (_, use) = await StandaloneOwnership.InspectAsync(meta, cancellationToken);
        var heartbeat = await DiskHeartbeat.ReadAsync(meta, super.Header.Fsid, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (error != FsError.None || use is null)
            return null;
        return
        [
            super.Header.Seq.Value,
            heartbeat?.Header.Seq.Value ?? 0,
            .. use.Quorum.Slots.Select(static slot => slot.Block.WriteNr.Value),
        ];
    }
}
