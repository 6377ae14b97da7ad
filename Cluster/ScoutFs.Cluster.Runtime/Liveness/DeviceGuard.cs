using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Liveness;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Devices;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Liveness;

/// <summary>The only way for the product to open an existing device for writing. It refuses a device that is in use.
/// </summary>
/// <remarks>No option overrides a sign of life. <see cref="Policy"/> only decides about recorded mounts that show none,
/// and refuses them by default. docs/internals/protocol.md lists the evidence. The guard never writes.</remarks>
/// <param name="time">Clock.</param>
/// <param name="onWait">Receives a message before the guard watches the devices for some seconds.</param>
public sealed class DeviceGuard(TimeProvider time, Action<string> onWait)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HeartbeatWatch = 4 * DiskHeartbeat.Interval;

    // A kernel-module mount commits every 10 seconds, even when it is idle.
    private static readonly TimeSpan CommitWatch = TimeSpan.FromSeconds(12);

    /// <summary>How to treat recorded mounts.</summary>
    public HolderPolicy Policy { get; init; }

    /// <summary>Lets other cluster nodes of this host open the devices too.</summary>
    public bool IsShared { get; init; }

    /// <summary>Opens the metadata device of a pair read-only, though still exclusively.</summary>
    public bool IsMetaReadOnly { get; init; }

    /// <inheritdoc cref="DeviceOpenOptions.Discards"/>
    public bool? Discards { get; init; }

    /// <summary>The mounts of this host. Only needed, and only created, if a device names a mount.</summary>
    public Lazy<LocalMountRegistry> Records { get; init; } = new(LocalMountRegistry.ForHost);

    /// <summary>Opens one device.</summary>
    /// <exception cref="VolumeException">It cannot be opened, or is in use.</exception>
    public async Task<RawBlockDevice> OpenAsync(string path, CancellationToken cancellationToken) =>
        (await OpenAllAsync([path], cancellationToken))[0];

    /// <summary>Opens both devices of a volume.</summary>
    /// <exception cref="VolumeException">One cannot be opened, or is in use.</exception>
    public async Task<DevicePair> OpenAsync(string metaPath, string dataPath, CancellationToken cancellationToken)
    {
        var devices = await OpenAllAsync([metaPath, dataPath], cancellationToken);
        return new(devices[0], devices[1]);
    }

    /// <summary>Examines open devices, the metadata device first.</summary>
    /// <exception cref="VolumeException">One is in use.</exception>
    internal async Task CheckAsync(List<IBlockDevice> devices, CancellationToken cancellationToken)
    {
        var shared = devices.Find(static device => device is RawBlockDevice { HasSharedWriter: true });
        if (shared is not null && Policy != HolderPolicy.Join)
            throw Busy(shared.Name, "a cluster node on this host has it open");
        var found = new List<DeviceEvidence>();
        foreach (var device in devices)
            found.Add(await DeviceEvidence.ReadAsync(device, devices.Find(one => one != device), cancellationToken));
        if (Policy == HolderPolicy.Refuse && found.Find(static one => one.Holders.Count > 0) is { } held)
        {
            throw new VolumeException(
                FsError.VolumeInUse,
                $"The volume on {held.Device.Name} is mounted, or was not unmounted cleanly and needs recovery. Held "
                + $"by: {string.Join("; ", held.Holders)}. Unmount it everywhere; after a crash, mount and unmount it "
                + "once.");
        }

        bool IsDead(ulong rid) =>
            Records.Value.IsDead(rid, devices.TrueForAll(static one => LocalMountRegistry.IsLocalImage(one.Name)));

        // A node of this host that is proven dead restarts without a delay.
        bool IsExplained(HeartbeatBlock beat) => IsRecorded(found, beat.Rid)
            ? Policy == HolderPolicy.LeaveToCaller || (Policy == HolderPolicy.Join && beat.IsCluster)
                || found.TrueForAll(one => one.Holders.All(holder => IsDead(holder.Rid)))
            : !beat.IsCluster && IsDead(beat.Rid);

        var beating = found.FindAll(one => one.Heartbeat is { } beat && !IsExplained(beat));
        var declared = found.FindAll(one => Policy is HolderPolicy.TakeOver or HolderPolicy.Force
            && one.Holders.Any(holder => !IsDead(holder.Rid)));
        foreach (var one in declared)
            await RequireNoRunningNodeAsync(one, cancellationToken);
        if (beating.Count > 0 || declared.Count > 0)
            await WatchAsync(found[0], beating, declared, cancellationToken);
        if (Policy == HolderPolicy.Join)
            await RequireNoUnknownHolderAsync(devices, cancellationToken);
    }

    private static bool IsRecorded(IEnumerable<DeviceEvidence> found, ulong rid) =>
        found.Any(one => one.Holders.Any(holder => holder.Rid == rid));

    // Heartbeats are absent if the mounts run the kernel module or an earlier release.
    private static TimeSpan WatchTimeOf(DeviceEvidence one) =>
        (one.Use is { IsComplete: false } || one.Holders.Any(static holder => holder.IsClient))
        && (one.Heartbeat is null || one.Use!.Quorum.Slots.Any(static slot => QuorumSnapshot.HasLinux(slot.Block)))
            ? CommitWatch
            : HeartbeatWatch;

    private static VolumeException Busy(string name, string holder) => new(
        FsError.DeviceBusy,
        $"{name} is in use: {holder}. Nothing was changed. Check the path, or unmount that volume first; "
        + "\"scoutfs status\" on its host lists the mounts.");

    private async Task<List<RawBlockDevice>> OpenAllAsync(string[] paths, CancellationToken cancellationToken)
    {
        var devices = new List<RawBlockDevice>();
        try
        {
            foreach (string path in paths)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var opened = BlockDevices.Open(path, new DeviceOpenOptions
                {
                    Access = IsMetaReadOnly && devices.Count == 0 ? DeviceAccess.Read : DeviceAccess.ReadWrite,
                    Exclusive = !IsShared,
                    HasOtherWriters = Policy == HolderPolicy.Join,
                    Discards = Discards,
                });
                devices.Add(opened.Device ?? throw new VolumeException(opened.Error, opened.Message));
            }

            await CheckAsync([.. devices], cancellationToken);
            return devices;
        }
        catch
        {
            foreach (var device in devices)
                await device.DisposeAsync();
            throw;
        }
    }

    // The records of a copy name the original's nodes, so only this evidence can be waived.
    private async Task RequireNoRunningNodeAsync(DeviceEvidence one, CancellationToken cancellationToken)
    {
        if (await RunningNodes.FindAsync(Records.Value, one.Use!, cancellationToken) is not { } sign)
            return;
        string refusal = Policy == HolderPolicy.TakeOver ? "--take-over is refused" : $"{one.Device.Name} is in use";
        throw new VolumeException(
            FsError.VolumeInUse,
            $"{refusal}: {sign}. Nothing was changed. Unmount the volume on all nodes first, or mount with -o cluster "
            + "to join a running cluster. If these devices are a snapshot or copy of the volume, set "
            + $"{DeadMountProof.CopyVariable}=1.");
    }

    // Counts polls instead of time, so that an array that stalls for everyone does not look like silence.
    private async Task WatchAsync(
        DeviceEvidence meta,
        List<DeviceEvidence> beating,
        List<DeviceEvidence> declared,
        CancellationToken cancellationToken)
    {
        var length = declared.Select(WatchTimeOf).Append(HeartbeatWatch).Max();
        string names = string.Join(" or ", declared.Union(beating).Select(static one => one.Device.Name));
        onWait($"Checking for up to {length.TotalSeconds:0} seconds that no other node writes to {names}.");
        var before = await Task.WhenAll(declared.Select(one => one.ReadWriteCountsAsync(cancellationToken)));
        var strangers = beating.Select(static (one, i) => (i, one.Heartbeat!.Value.Rid.Value)).ToHashSet();
        for (int poll = 0; poll < length / PollInterval; poll++)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            for (int i = 0; i < beating.Count; i++)
            {
                var (device, fsid, last, _) = beating[i];
                if (await DiskHeartbeat.ReadAsync(device, fsid, cancellationToken) is not { } beat
                    || (beat.Rid == last!.Value.Rid && beat.Header.Seq == last.Value.Header.Seq))
                {
                    continue;
                }

                string sign = $"{DiskHeartbeat.Describe(beat)}, is writing heartbeats to it";
                if (Policy != HolderPolicy.Join || !beat.IsCluster)
                    throw Written(device.Name, sign);
                var now = await DeviceEvidence.ReadAsync(meta.Device, null, cancellationToken);
                if (IsRecorded([now], beat.Rid) || (now.Use is { IsComplete: false, IsInUse: true }))
                    return;

                // After one heartbeat the mount may simply have unmounted.
                if (!strangers.Add((i, beat.Rid)))
                    throw Written(device.Name, $"{sign}, but {meta.Device.Name} does not record it and may be a copy");
                beating[i] = beating[i] with { Heartbeat = beat };
            }

            foreach (var (one, first) in declared.Zip(before))
            {
                var counts = await one.ReadWriteCountsAsync(cancellationToken);
                if (first.Zip(counts).Any(static pair => pair.Second > pair.First))
                    throw Written(one.Device.Name, "a running node is writing to it");
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    private VolumeException Written(string name, string sign) => Policy == HolderPolicy.TakeOver
        ? new(FsError.DeviceBusy, $"--take-over is refused. {Busy(name, sign).Message}")
        : Busy(name, sign);

    // The holder counts as another node if the volume has one. A node that is just starting is recorded soon.
    private async Task RequireNoUnknownHolderAsync(List<IBlockDevice> devices, CancellationToken cancellationToken)
    {
        for (int poll = 0; devices.Find(static one => one is RawBlockDevice { HasUnknownHolder: true }) is { } held;
            poll++)
        {
            if ((await DeviceEvidence.ReadAsync(devices[0], null, cancellationToken)).Holders.Count > 0)
                return;
            if (poll >= HeartbeatWatch / PollInterval)
            {
                throw new VolumeException(
                    FsError.DeviceBusy,
                    $"{held.Name} is in use: another program has opened it exclusively. Release it first, or specify "
                    + "another device.");
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }
}
