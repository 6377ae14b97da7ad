using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Devices.Reservations;
using ScoutFs.Hosting;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Service.Fencing;

/// <summary><c>fence=scsi</c>: SCSI-3 persistent reservations make both devices reject a fenced node's
/// writes.</summary>
internal sealed class ReservationFence : IFenceAgent
{
    // A fenced node that only reads gets no reservation conflict, so it detects the fence by polling.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly DiskReservation[] _disks;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private volatile Action<string>? _isolate;

    /// <summary>Creates the agent of a node.</summary>
    /// <param name="meta">Metadata device; the agent disposes it.</param>
    /// <param name="data">Data device; the agent disposes it.</param>
    /// <param name="time">Clock.</param>
    /// <param name="log">Log.</param>
    public ReservationFence(DiskReservation meta, DiskReservation data, TimeProvider time, ILogger log)
    {
        // Always in this order: when two nodes fence each other, the one that is first on the metadata disk wins.
        _disks = [meta, data];
        _time = time;
        _log = log;
    }

    /// <inheritdoc/>
    public string Name => "scsi";

    /// <inheritdoc/>
    public string Remedy => "Check the disks and the paths to them";

    /// <inheritdoc/>
    public bool IsSafeForDeadMounts => true;

    /// <inheritdoc/>
    public IEnumerable<string> Warnings =>
        _disks.Where(static disk => !disk.IsLasting).Select(static disk => disk.PersistenceWarning);

    /// <summary>Opens both disks for reservation commands.</summary>
    /// <exception cref="NodeException">A device is not a disk.</exception>
    public static ReservationFence Open(
        IBlockDevice meta, IBlockDevice data, ulong rid, TimeProvider time, ILogger log)
    {
        var first = OpenDisk(meta, rid);
        try
        {
            return new ReservationFence(first, OpenDisk(data, rid), time, log);
        }
        catch
        {
            first.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task JoinAsync(IReadOnlyList<VolumeHolder> others, CancellationToken cancellationToken)
    {
        var users = others.Select(static other => new DiskUser(other.Rid, other.Address));
        foreach (var disk in _disks)
        {
            if (await Task.Run(() => disk.MayReserve(users), CancellationToken.None) is { IsHeld: false } refused)
                throw Impossible(refused.Text);
        }

        foreach (var disk in _disks)
        {
            var answer = await Task.Run(disk.Register, CancellationToken.None);
            if (!answer.IsHeld)
            {
                // Register has already undone its own part.
                foreach (var earlier in _disks.TakeWhile(other => other != disk))
                    _ = await Task.Run(() => earlier.Leave(hasMounted: false), CancellationToken.None);
                throw Impossible(answer.Text);
            }

            if (answer.Text.Length > 0)
                _log.ReservationTrouble(answer.Text);
        }

        foreach (string warning in Warnings)
            _log.FencingAtRisk(warning);
    }

    /// <inheritdoc/>
    public async Task<FenceCheck> CheckAsync(ulong rid, string address, CancellationToken cancellationToken)
    {
        foreach (var disk in _disks)
        {
            if (await Task.Run(disk.MayFence, cancellationToken) is { IsHeld: false } failure)
                return new FenceCheck(FenceVerdict.Failed, failure.Text);
        }

        return new FenceCheck(
            FenceVerdict.Verified, "Both disks are reserved, and list the key with which that node removes others.");
    }

    /// <inheritdoc/>
    public async Task WatchAsync(Action<string> isolate, CancellationToken cancellationToken)
    {
        _isolate = isolate;
        string[] last = ["", ""];
        try
        {
            while (true)
            {
                for (int i = 0; i < _disks.Length; i++)
                {
                    var answer = await Task.Run(_disks[i].Poll, cancellationToken);
                    if (answer.State == ReservationState.Lost)
                    {
                        isolate(answer.Text);
                        return;
                    }

                    if (answer.Text.Length > 0 && answer.Text != last[i])
                        _log.ReservationTrouble(answer.Text);
                    last[i] = answer.Text;
                }

                await Task.Delay(PollInterval, _time, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // Unmounting.
        }
    }

    /// <inheritdoc/>
    public async Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        foreach (var disk in _disks)
        {
            var answer = await Task.Run(() => disk.Fence(request.Rid, request.Address.Addr), cancellationToken);
            if (answer.State == ReservationState.Lost)
                _isolate?.Invoke(answer.Text);
            if (!answer.IsHeld)
                return new FenceResult(false, answer.Text);
        }

        await Task.Delay(_disks.Max(static disk => disk.LastWrites), _time, cancellationToken);
        return new FenceResult(true, "Both disks reject its writes.");
    }

    /// <inheritdoc/>
    public async Task LeaveAsync(bool hasMounted)
    {
        foreach (var disk in _disks)
        {
            var answer = await Task.Run(() => disk.Leave(hasMounted));
            if (!answer.IsHeld)
                _log.ReservationTrouble(answer.Text);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        foreach (var disk in _disks)
            disk.Dispose();
        return ValueTask.CompletedTask;
    }

    private static DiskReservation OpenDisk(IBlockDevice device, ulong rid) =>
        DiskReservation.Open(device, rid, out string refusal) ?? throw Impossible(refusal);

    private static NodeException Impossible(string reason) => new(
        $"fence=scsi does not work here. {reason} Mount all nodes with fence=redfish, fence=program or fence=confirm "
        + "instead.");
}
