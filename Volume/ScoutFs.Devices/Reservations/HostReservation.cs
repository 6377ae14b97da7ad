using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices.Reservations;

/// <summary>Manages the reservations of a volume's disks on behalf of a kernel-module node. User-mode nodes do this
/// themselves.</summary>
/// <remarks>Stateless: the host's key is read from the disks (<see cref="DiskUser"/>). Calls block, and throw
/// <see cref="VolumeException"/>.</remarks>
/// <param name="disks">Metadata disk and data disk, with any key; the caller keeps ownership.</param>
/// <param name="address">IPv4 address from which the leader sees this host connect.</param>
/// <param name="users">All mounts that the volume records; a partial list could spare a running mount.</param>
public sealed class HostReservation(
    IReadOnlyList<DiskReservation> disks, uint address, IReadOnlyList<DiskUser> users)
{
    private readonly DiskUser _machine = new(0, address);

    /// <summary>Registers this host without reserving the disks, so that other running hosts can register
    /// later.</summary>
    /// <param name="isInUse">A mount on this host has the disks open. It may have been fenced.</param>
    public void Join(bool isInUse)
    {
        var states = disks.Select(Read).ToArray();
        if (isInUse && states.Any(static state => state is { IsReserved: true, Keys.Length: 0 }))
        {
            throw new VolumeException(
                FsError.VolumeInUse,
                $"{disks[0].Name} is in use on this host, which may have been fenced. Its writes could now corrupt "
                + "the volume. Unmount with \"umount -f\" first.");
        }

        var ended = isInUse ? _machine : users.FirstOrDefault(user => user.Address == address, _machine);
        foreach (var (disk, state) in disks.Zip(states))
        {
            ulong key = isInUse ? state.Keys.FirstOrDefault(ended.SuccessorKey) : ended.SuccessorKey;
            if (!isInUse || !state.IsReserved)
                Require(disk.WithKey(key).RegisterKey(state.Keys));
        }
    }

    /// <summary>Fences a user-mode or kernel-module mount, so that it can never write to the disks again.</summary>
    /// <returns>How long its queued writes may still take to complete.</returns>
    public TimeSpan Fence(DiskUser gone)
    {
        // A late or repeated request: the mount has ended, and its host's key now belongs to a later one.
        if (users.All(user => user.Rid != gone.Rid) && users.Any(user => user.Address == gone.Address))
            gone = gone with { Address = 0 };
        var own = disks.Select(disk => FindOwn(disk) ?? throw new VolumeException(
            FsError.Isolated,
            $"This host is not registered on {disk.Name}: it was fenced, or \"scoutfs reservation join\" "
            + "was not run on it. Fence from another leader, or unmount here with \"umount -f\", join, and mount "
            + "again.")).ToArray();
        if (disks.Any(disk => Read(disk).Keys.Any(gone.MayWriteBy)))
        {
            throw new VolumeException(
                FsError.VolumeInUse,
                $"Mount {gone.Rid:x16} may be this host's current mount, and a host cannot fence itself. Fence it "
                + "from another leader, or unmount here with \"umount -f\", join, and mount again.");
        }

        foreach (var disk in own)
            Require(disk.MayReserve(users.Where(user => user.Rid != gone.Rid)));
        foreach (var disk in own)
            Require(disk.Fence(gone.Rid, gone.Address));
        return own.Max(static disk => disk.LastWrites);
    }

    /// <summary>Unregisters this host after it has unmounted. Does nothing if it is not registered.</summary>
    public void Leave()
    {
        foreach (var disk in disks)
        {
            if (FindOwn(disk) is { } own)
                Require(Read(disk).IsReserved ? own.Leave() : own.Withdraw());
        }
    }

    // Warnings are errors here: an unregistered path would cause reservation conflicts later.
    private static void Require(ReservationResult answer)
    {
        if (!answer.IsHeld || answer.Text.Length > 0)
            throw new VolumeException(FsError.Io, answer.Text);
    }

    private DiskReservation? FindOwn(DiskReservation disk) =>
        Read(disk).Keys is [var key, ..] ? disk.WithKey(key) : null;

    private (ulong[] Keys, bool IsReserved) Read(DiskReservation disk)
    {
        Require(disk.Read(out var keys, out bool isReserved));
        return ([.. keys.Where(_machine.IsHostKey).Distinct()], isReserved);
    }
}
